/** The start of replicas as on the network: first boots, the founding of a history, and accidents with folders. */
@NullMarked
package org.kingcobra.sim.internal.start;

import org.jspecify.annotations.NullMarked;
