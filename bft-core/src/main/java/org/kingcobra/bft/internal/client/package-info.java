/**
 * The logic of a client, without threads, clocks or links. Start with
 * {@link org.kingcobra.bft.internal.client.ClientCore}. The library runs it in {@code runtime}, and the simulator runs
 * it in virtual time.
 */
@NullMarked
package org.kingcobra.bft.internal.client;

import org.jspecify.annotations.NullMarked;
