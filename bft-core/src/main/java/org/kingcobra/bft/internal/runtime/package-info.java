/**
 * The threads, clocks and files around the pure replica and the pure client. Embedded groups and groups on the network both use them.
 * Start with {@link org.kingcobra.bft.internal.runtime.RunningReplica} and {@link org.kingcobra.bft.internal.runtime.GroupClient}.
 */
@NullMarked
package org.kingcobra.bft.internal.runtime;

import org.jspecify.annotations.NullMarked;
