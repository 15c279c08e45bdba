package org.kingcobra.sim.jqwik;

import java.io.Serializable;
import java.lang.invoke.MethodType;
import java.lang.invoke.SerializedLambda;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Optional;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.RandomDistribution;
import net.jqwik.api.statistics.Statistics;
import org.apiguardian.api.API;
import org.kingcobra.sim.junit.SequenceStage;
import org.kingcobra.sim.junit.Sim;

/**
 * A random sequence of requests to a typed service, for property-based tests with jqwik. It runs the first stage of
 * {@code @SimTest} (requests without consensus), with the same generator, checks, shrinking and failure report.
 *
 * <pre>{@code
 * @Property(tries = 500)
 * void noShowIsOversold(@ForAll("sequences") CommandSequence sequence) {
 *     sequence.check();
 * }
 *
 * @Provide
 * Arbitrary<CommandSequence> sequences() {
 *     return CommandSequence.of(sim -> sim.service(Tickets::new)
 *             .always(tickets -> assertTrue(tickets.leftFor("a").tickets() >= 0)));
 * }
 * }</pre>
 *
 * <p>A request can depend on earlier answers, so the requests are generated while the sequence runs. For the same
 * reason, a failing sequence is shrunk by the simulator instead of jqwik.
 *
 * <p>This class is not thread-safe.
 */
@API(status = API.Status.STABLE)
public final class CommandSequence {
    /**
     * Configures the test, like the body of a {@code @SimTest} method. It must be a lambda or a method reference. The
     * interface is serializable only so that the simulator can locate the method, and call it again in a replica's
     * class loader.
     */
    @FunctionalInterface
    public interface Description extends Serializable {
        /**
         * Declares the service under test and its invariants.
         *
         * @param sim a new configuration, on which to call {@link Sim#service}
         */
        void describe(Sim sim);
    }

    private static final int NUMBER_MAX = 1_000;

    private final SequenceStage stage;
    private final long seed;
    private final int number;

    private CommandSequence(SequenceStage stage, long seed, int number) {
        this.stage = stage;
        this.seed = seed;
        this.number = number;
    }

    /**
     * Creates a jqwik generator of sequences. Any {@linkplain Sim#example fixed examples} of the description run
     * immediately.
     *
     * @param description declares the service under test and its invariants
     * @return the arbitrary to return from a {@code @Provide} method
     * @throws IllegalArgumentException if the description is not a lambda or method reference, declares no typed
     *     service, or declares a nondeterministic service
     */
    public static Arbitrary<CommandSequence> of(Description description) {
        SequenceStage stage = stageOf(description);
        return Arbitraries.longs()
                .withDistribution(RandomDistribution.uniform())
                .withoutEdgeCases()
                .map(seed -> new CommandSequence(stage, seed, 1 + Math.floorMod(seed, NUMBER_MAX)))
                .dontShrink();
    }

    private static SequenceStage stageOf(Description description) {
        try {
            Method replace = description.getClass().getDeclaredMethod("writeReplace");
            replace.setAccessible(true);
            SerializedLambda lambda = (SerializedLambda) replace.invoke(description);
            ClassLoader loader = description.getClass().getClassLoader();
            Method method = Class.forName(lambda.getImplClass().replace('/', '.'), false, loader)
                    .getDeclaredMethod(
                            lambda.getImplMethodName(),
                            MethodType.fromMethodDescriptorString(lambda.getImplMethodSignature(), loader)
                                    .parameterArray());
            return SequenceStage.of(
                    description::describe,
                    method,
                    Modifier.isStatic(method.getModifiers())
                            ? Optional.empty()
                            : Optional.of(lambda.getCapturedArg(0)));
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException("expected a lambda or a method reference, got " + description, e);
        }
    }

    /**
     * Runs this sequence, and checks the invariants. After its last try, the jqwik property searches longer for each handler,
     * postcondition and condition that it has not reached, as a {@code @SimTest} does. It fails if one remains.
     *
     * @throws AssertionError if an invariant is violated; the message contains the shrunk case
     */
    public void check() {
        stage.run(seed, number);
        // jqwik runs coverage checks after the last try. Their label needs a value, or jqwik 1.9.3 fails the property
        // with "Entries must not be empty".
        Statistics.label("sequences").collect("passed").coverage(_ -> stage.finish(seed));
    }

    @Override
    public String toString() {
        return "sequence:" + seed + ":" + number;
    }
}
