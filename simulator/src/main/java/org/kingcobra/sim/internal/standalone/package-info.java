/** The registry of the workloads that bring their own group. */
@NullMarked
package org.kingcobra.sim.internal.standalone;

import org.jspecify.annotations.NullMarked;
