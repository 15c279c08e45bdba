/** Simulated sensors, with which a property-based test reaches a service's listeners for rounds and alarms. */
@NullMarked
package org.kingcobra.fusion.testing;

import org.jspecify.annotations.NullMarked;
