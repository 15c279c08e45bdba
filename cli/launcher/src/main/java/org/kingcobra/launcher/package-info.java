/**
 * The entry point of the {@code kingcobra} script in a source checkout.
 *
 * <p>{@link Launcher} combines the commands of all modules: the server, the tools, the simulator and the benchmarks.
 * This package is not a library API.
 */
@NullMarked
package org.kingcobra.launcher;

import org.jspecify.annotations.NullMarked;
