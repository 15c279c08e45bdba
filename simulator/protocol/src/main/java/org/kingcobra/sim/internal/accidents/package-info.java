/**
 * The {@code accidents} workload, which tampers with the folders of a group between its starts.
 *
 * <p>Start reading at {@link FolderAccidents}, which performs one run of the {@link AccidentsWorkload}.
 *
 * <p>The code runs on the single thread of a simulation, and takes all randomness from its seed. This package is
 * internal and may change in any release.
 */
@NullMarked
package org.kingcobra.sim.internal.accidents;

import org.jspecify.annotations.NullMarked;
