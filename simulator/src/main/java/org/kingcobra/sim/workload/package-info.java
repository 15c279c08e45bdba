/**
 * The extension point for custom simulation workloads, which define the services, the clients' operations and the
 * expected replies.
 *
 * <p>Start with {@link Workload}, which creates a {@link Session} for each run. An {@link Actor} or a
 * {@link ClientProgram} plays one honest client. To test a single service, {@link org.kingcobra.sim.junit.SimTest} is
 * usually simpler.
 *
 * <p>A workload runs on the simulation's single thread, and must be deterministic: the same {@link Setting} must
 * produce the same session.
 */
@NullMarked
package org.kingcobra.sim.workload;

import org.jspecify.annotations.NullMarked;
import org.kingcobra.sim.internal.session.Actor;
import org.kingcobra.sim.internal.session.ClientProgram;
import org.kingcobra.sim.internal.session.Session;
import org.kingcobra.sim.internal.session.Setting;
