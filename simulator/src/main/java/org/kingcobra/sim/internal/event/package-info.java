/** The events of a simulated run, and the interfaces of the checks that observe them. */
@NullMarked
package org.kingcobra.sim.internal.event;

import org.jspecify.annotations.NullMarked;
