/**
 * The services of a run, the operations that its clients send, and the model of the expected replies. Start with
 * {@link org.kingcobra.sim.workload.Workload}.
 */
@NullMarked
package org.kingcobra.sim.workload;

import org.jspecify.annotations.NullMarked;
