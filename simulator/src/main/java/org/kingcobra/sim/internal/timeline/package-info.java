/**
 * Presents a simulated run to the developer who has to debug it.
 *
 * <p>Start reading at {@link ReportText}, which summarizes the outcome and any violated invariant. {@link Timeline}
 * records the run's events, and {@link HtmlTimeline} renders them as a self-contained page with one column per node.
 * This package is internal and may change in any release.
 */
@NullMarked
package org.kingcobra.sim.internal.timeline;

import org.jspecify.annotations.NullMarked;
