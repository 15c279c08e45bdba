/**
 * The entry point of the server distribution.
 *
 * <p>{@link KingCobra} registers the commands that run and operate a group. It leaves out the demo, the analysis tools,
 * the simulator and the benchmarks. This package is not a library API.
 */
@NullMarked
package org.kingcobra.server;

import org.jspecify.annotations.NullMarked;
