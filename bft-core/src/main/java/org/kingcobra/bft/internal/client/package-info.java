/**
 * What a client of a group does, without threads, clocks or links: open {@link org.kingcobra.bft.internal.client.ClientCore} first. The library
 * runs it in {@code runtime}, the simulator in virtual time.
 */
@NullMarked
package org.kingcobra.bft.internal.client;

import org.jspecify.annotations.NullMarked;
