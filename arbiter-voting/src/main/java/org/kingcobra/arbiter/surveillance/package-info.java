/** Turns prices and money flows into statistical evidence for the arbiters. Mounted above them. Open
 * {@link org.kingcobra.arbiter.surveillance.Indicator} first. See docs/surveillance.md. */
@NullMarked
package org.kingcobra.arbiter.surveillance;

import org.jspecify.annotations.NullMarked;
