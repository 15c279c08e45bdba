/**
 * Mutation testing of the simulator: bugs that are planted on purpose to verify that the simulation detects them.
 *
 * <p>Start reading at {@link PlantedBug}, which applies small {@link Edit}s to a copy of a production class's source.
 * {@link PlantedBugs} lists all bugs. An edit matches source text, so it must be updated when that text changes.
 *
 * <p>This package uses no compiler, class loader, files or threads. {@code kingcobra sim planted} compiles and runs the
 * mutated classes. This package is not a library API.
 */
@NullMarked
package org.kingcobra.planted;

import org.jspecify.annotations.NullMarked;
