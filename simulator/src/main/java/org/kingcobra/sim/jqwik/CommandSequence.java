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
 * A random command sequence for a typed service, as a parameter of a jqwik property. It is the first stage of {@code @SimTest}, with
 * the same generator, checks, shrinking and report.
 *
 * <pre>
 * &#64;Property(tries = 500)
 * void noShowIsOversold(&#64;ForAll("sequences") CommandSequence sequence) {
 *     sequence.check();
 * }
 *
 * &#64;Provide
 * Arbitrary&lt;CommandSequence&gt; sequences() {
 *     return CommandSequence.of(sim -&gt; sim.service(Tickets::new)
 *             .always(tickets -&gt; assertTrue(tickets.leftFor("a").tickets() &gt;= 0)));
 * }
 * </pre>
 *
 * <p>A request depends on earlier answers, so the steps are generated while the sequence runs. For the same reason the sequence shrinks
 * itself, and jqwik does not. It is not thread-safe.
 */
@API(status = API.Status.STABLE)
public final class CommandSequence {
    /**
     * The body of a {@code @SimTest}, as a lambda or a method reference. It is serializable only so that its method can be found, which
     * the replica calls again in classes of its own.
     */
    @FunctionalInterface
    public interface Description extends Serializable {
        /** Names the service and its invariants. */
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
     * The sequences of a test. The description's examples run at once.
     *
     * @throws IllegalArgumentException if the description names no typed service, or the service is not deterministic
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
     * Runs the sequence. After its last try, the property warns of each request that never succeeded, and fails if none has.
     *
     * @throws AssertionError with the shrunk case, if the sequence violates an invariant
     */
    public void check() {
        stage.run(seed, number);
        // jqwik runs coverage checks after the last try. Their label needs a value
        // (findings/jqwik-coverage-needs-a-collected-value.sh).
        Statistics.label("sequences").collect("passed").coverage(unused -> stage.finish());
    }

    @Override
    public String toString() {
        return "sequence:" + seed + ":" + number;
    }
}
