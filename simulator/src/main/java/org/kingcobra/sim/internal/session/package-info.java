/** The programs of simulated clients, and what they know about their group. */
@NullMarked
package org.kingcobra.sim.internal.session;

import org.jspecify.annotations.NullMarked;
