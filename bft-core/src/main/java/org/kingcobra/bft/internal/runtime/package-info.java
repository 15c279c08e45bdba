/**
 * Threads, timers and life cycle around the pure core: groups in one JVM and their clients.
 * Open {@code GroupLauncher} first.
 */
@NullMarked
package org.kingcobra.bft.internal.runtime;

import org.jspecify.annotations.NullMarked;
