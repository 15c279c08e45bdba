package org.kingcobra.sim.junit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.apiguardian.api.API;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * A simulation test. The method gets a {@link Sim} and describes the test with it. After the method has returned,
 * schedules of faults are drawn and run, each in its own group in virtual time.
 *
 * <p>The test fails with the first schedule that violates an invariant. The failure lists the fewest faults that show
 * the violation, a replay string, and a page with a column for each node. Equal seeds give equal tests.
 *
 * <p>The test warns of each command that never succeeded, with the statuses of its refusals. It fails if the clients
 * have had no success at all, because a service that refuses everything keeps every invariant.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Test
@ExtendWith(SimExtension.class)
@API(status = API.Status.STABLE)
public @interface SimTest {
    /** How many schedules are run. */
    int schedules() default 1_000;

    /** The seed from which the schedules are drawn. */
    long seed() default 1;

    /** Replicas in the group, 4 or more. */
    int replicas() default 4;

    /**
     * The distances between the hosts and the rates of their links, such as {@code "thin"} or {@code "rtt=80,mbit=20"}.
     * With {@code "drawn"}, each schedule has its own. See {@link org.kingcobra.sim.scenario.Geography}.
     */
    String geography() default "";

    /** A replay string from a failure. If it is set, only that schedule runs. */
    String replay() default "";
}
