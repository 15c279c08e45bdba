/**
 * Unit-tests services and client code without starting a group.
 *
 * <p>Start with {@link ServiceHarness}, which runs services on the real executor in the calling thread, with a clock
 * that the test controls. {@link UnreliableNetwork} adds fault injection for client code, by losing and delaying
 * requests, answers and events. Both are deterministic, so a failure can be reproduced.
 *
 * <p>For property-based tests of a whole group under crashes, network partitions and Byzantine faults, use
 * {@code @SimTest} from the {@code simulator} module.
 */
@NullMarked
package org.kingcobra.bft.testing;

import org.jspecify.annotations.NullMarked;
