/**
 * Pictures and reports as self-contained SVG and HTML, without scripts or links. Equal input gives equal text. The
 * package does no input or output. Open {@link org.kingcobra.picture.FlowPicture} first.
 */
@NullMarked
package org.kingcobra.picture;

import org.jspecify.annotations.NullMarked;
