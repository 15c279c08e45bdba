/**
 * The discrete-event simulation kernel, which replaces real time, networks and disks with deterministic models.
 *
 * <p>Start reading at {@link EventQueue}, which runs scheduled events in virtual time. {@link SimNetwork} delays,
 * drops, duplicates and corrupts messages. {@link SimDisk} distinguishes synced from unsynced writes, and
 * {@link SimClock} models clock skew and process pauses.
 *
 * <p>The code runs on the single thread of a simulation, and takes all randomness from its seed. This package is
 * internal and may change in any release.
 */
@NullMarked
package org.kingcobra.sim.internal.kernel;

import org.jspecify.annotations.NullMarked;
