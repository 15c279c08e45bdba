/**
 * Runs each measured system in a JVM of its own, so that no system shares jars, a heap or compiled code with another.
 * {@link org.kingcobra.bench.compare.BenchJvm} starts such a JVM, and {@link org.kingcobra.bench.compare.BenchJvmMain}
 * runs in it. These classes also run against other builds of the library, so they keep to its public API where they can.
 */
@NullMarked
package org.kingcobra.bench.compare;

import org.jspecify.annotations.NullMarked;
