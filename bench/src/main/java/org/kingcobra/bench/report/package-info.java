/**
 * The results of the built-in benchmarks.
 *
 * <p>Start reading at {@link Report}, which contains the results of one run. {@link TextTable} renders it. The code has
 * no side effects, except that {@link Machine} reads a description of the host from the operating system. This package
 * is not a library API.
 */
@NullMarked
package org.kingcobra.bench.report;

import org.jspecify.annotations.NullMarked;
