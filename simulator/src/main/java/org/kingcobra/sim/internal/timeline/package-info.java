/**
 * The report of a run for people, as text and as an HTML timeline.
 */
@NullMarked
package org.kingcobra.sim.internal.timeline;

import org.jspecify.annotations.NullMarked;
