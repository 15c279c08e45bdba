/**
 * Renders charts and reports as self-contained SVG and HTML, without scripts or external resources.
 *
 * <p>Start reading at {@link FlowPicture}, which draws a graph of payments. {@link Charts} and {@link CurveChart} draw
 * line charts, and {@link HtmlReport} combines figures, pictures and tables into a page.
 *
 * <p>The code does no I/O, and the same input always produces the same text. This package is not a library API.
 */
@NullMarked
package org.kingcobra.picture;

import org.jspecify.annotations.NullMarked;
