/**
 * The output of a benchmark run, as text, JSON and HTML. The package is pure, except that it reads the machine's
 * description from the system. Open {@link org.kingcobra.bench.report.Report} first.
 */
@NullMarked
package org.kingcobra.bench.report;

import org.jspecify.annotations.NullMarked;
