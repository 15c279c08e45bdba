/**
 * Threads, timers and life cycle around the pure core: groups in one JVM, their clients, the engine that orders in one thread.
 * Open {@link org.kingcobra.bft.Replicas} first.
 */
@NullMarked
package org.kingcobra.bft.internal.runtime;

import org.jspecify.annotations.NullMarked;
