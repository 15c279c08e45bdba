/**
 * Property-based tests with fault injection, which run your service under random requests and faults from JUnit.
 *
 * <p>Start with {@link SimTest}. The annotated method receives a {@link Sim}, and uses it to declare the service and
 * its invariants. After the method returns, the simulator runs random command sequences against the service alone, and
 * then against a simulated group with faults.
 *
 * <p>Runs are deterministic and use virtual time. A failing run is shrunk, and can be replayed exactly. See
 * {@code docs/how-to/test-a-service.md}.
 */
@NullMarked
package org.kingcobra.sim.junit;

import org.jspecify.annotations.NullMarked;
