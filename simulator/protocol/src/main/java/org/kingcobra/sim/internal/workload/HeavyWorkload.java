package org.kingcobra.sim.internal.workload;

import com.google.common.primitives.Longs;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.internal.execution.untyped.Mounts;
import org.kingcobra.bft.internal.execution.untyped.Service;
import org.kingcobra.bft.internal.storage.state.ReplicatedCell;
import org.kingcobra.bft.internal.storage.state.StateSpace;
import org.kingcobra.sim.internal.event.Model;
import org.kingcobra.sim.internal.session.Actor;
import org.kingcobra.sim.internal.session.Size;
import org.kingcobra.sim.internal.session.SpecialRun;
import org.kingcobra.sim.random.RandomStream;

/**
 * Honest clients with expensive or large envelopes, beside one with cheap ones. A command names the steps that it costs, and is
 * answered with the number of commands so far.
 */
public final class HeavyWorkload extends SingleServiceWorkload {
    /** From 1 ms to 30 ms. The last is most of a batch. */
    private static final List<Long> STEPS = List.of(50_000L, 500_000L, 1_500_000L, 1_500_000L);

    /** Each is beyond the size up to which a PROPOSE holds its envelopes. */
    private static final List<Integer> PADDING_BYTES = List.of(20 << 10, 80 << 10);

    private static final int LARGE_OPERATIONS = 6;
    private static final int LARGE_OPERATIONS_TOGETHER = 3;

    /** The length of the header that holds a command's steps. */
    private static final int HEADER_BYTES = 12;

    public HeavyWorkload() {
        super("heavy", 2);
    }

    @Override
    public Set<SpecialRun> specialRuns() {
        return Set.of(SpecialRun.STARVATION);
    }

    @Override
    public boolean isHeavy() {
        return true;
    }

    @Override
    Mount mount() {
        return Mounts.of(TextOperations.TAG, "heavy", HeavyWorkload::service);
    }

    @Override
    Actor actor(int client, Size size, RandomStream random) {
        return client == 0 && size.clients() > 1 ? script(size, random, 0, 0) : heavyActor(size, random);
    }

    @Override
    Model model() {
        return new Counting();
    }

    private static final class Counting implements Model {
        private long count;

        @Override
        public Optional<Reply> apply(int service, Ordered command) {
            return Optional.of(steps(command).isPresent() ? Reply.done(Long.toString(++count)) : malformed());
        }

        @Override
        public boolean exhaustsBatches() {
            return true;
        }
    }

    /** An expensive client may put all its operations into one envelope, which then takes many batches. */
    private static Actor heavyActor(Size size, RandomStream random) {
        if (random.below(4) == 0) {
            int operations = Math.min(size.operations(), LARGE_OPERATIONS);
            Size few = new Size(size.clients(), operations, LARGE_OPERATIONS_TOGETHER);
            return script(few, random, 0, random.pick(PADDING_BYTES));
        }
        int together = random.below(3) == 0 ? size.together() : Math.max(1, size.operations());
        return script(new Size(size.clients(), size.operations(), together), random, random.pick(STEPS), 0);
    }

    private static Actor script(Size size, RandomStream random, long steps, int paddingBytes) {
        String words = "work " + steps;
        var operation = TextOperations.operation(words + " ".repeat(HEADER_BYTES - words.length() + paddingBytes));
        return new Actor.Script(size, random, number -> operation);
    }

    private static Optional<Long> steps(Ordered command) {
        int end = Math.min(HEADER_BYTES, command.payload().size());
        List<String> words = TextOperations.words(command.payload().substring(0, end));
        return words.size() < 2 ? Optional.empty() : Optional.ofNullable(Longs.tryParse(words.get(1)));
    }

    private static Reply malformed() {
        return Reply.refused(CoreStatus.MALFORMED_COMMAND, "expected work and a number of steps");
    }

    private static Service service(StateSpace space) {
        ReplicatedCell<Long> count = space.cell("count", Codec.LONG, 0L);
        return (command, context) -> {
            Optional<Long> steps = steps(command);
            if (steps.isEmpty()) {
                return malformed();
            }
            space.work().spend(steps.get());
            count.set(count.get() + 1);
            return Reply.done(count.get().toString());
        };
    }
}
