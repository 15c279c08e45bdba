/**
 * The built-in workloads, which test the protocol with small services.
 */
@NullMarked
package org.kingcobra.sim.internal.workload;

import org.jspecify.annotations.NullMarked;
