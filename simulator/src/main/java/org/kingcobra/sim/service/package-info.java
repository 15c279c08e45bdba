/**
 * Property-based testing of typed services, with requests that are generated from the service's record types.
 *
 * <p>Start with {@link ServiceSim}, which a {@link org.kingcobra.sim.junit.SimTest} uses to declare invariants and
 * custom generators. An invariant inspects the state through a {@link ServiceView}, or an answered request through a
 * {@link Call}. A separate, unreplicated instance of the service acts as the test oracle: every correct replica must
 * match its answers, events and state.
 *
 * <p>Generators must be stateless and take all randomness from their {@link Draw}, so that failures can be replayed.
 * Checks must not modify the state. See {@code docs/how-to/test-a-service.md}.
 */
@NullMarked
package org.kingcobra.sim.service;

import org.jspecify.annotations.NullMarked;
