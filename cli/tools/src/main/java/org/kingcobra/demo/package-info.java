/**
 * The demo: members trade on a group with a court, and some of them misbehave. The acts play the members through the
 * public API. They report nobody: the group finds the offenders, and the demo compares its record with the true
 * offenders. Open {@link org.kingcobra.demo.Cloud} first.
 */
@NullMarked
package org.kingcobra.demo;

import org.jspecify.annotations.NullMarked;
