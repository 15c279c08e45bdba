package org.kingcobra.sim.internal.workload;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.internal.execution.ServiceFailure;
import org.kingcobra.bft.internal.execution.untyped.Mounts;
import org.kingcobra.bft.internal.execution.untyped.Service;
import org.kingcobra.bft.internal.storage.state.ReplicatedCell;
import org.kingcobra.bft.internal.storage.state.StateSpace;
import org.kingcobra.sim.internal.event.Model;
import org.kingcobra.sim.internal.session.Actor;
import org.kingcobra.sim.internal.session.Actor.Script;
import org.kingcobra.sim.internal.session.Size;
import org.kingcobra.sim.internal.session.SpecialRun;
import org.kingcobra.sim.random.RandomStream;

/** One counter that all clients add to. A duplicated, lost or reordered operation shows in the next reply. */
public final class CounterWorkload extends SingleServiceWorkload {
    private static final int STEP_MAX = 9;
    private static final int ONE_IN_REFUSED = 8;

    public CounterWorkload() {
        super("counter", 4);
    }

    @Override
    public Set<SpecialRun> specialRuns() {
        return Set.of(SpecialRun.SLOW_DISK, SpecialRun.STARVATION, SpecialRun.OUTAGE);
    }

    /** The service throws at a Byzantine client's junk, so that runs cover a failed command. */
    @Override
    public boolean expects(Throwable thrown) {
        return thrown instanceof IndexOutOfBoundsException;
    }

    @Override
    Mount mount() {
        return Mounts.of(TextOperations.TAG, "counter", CounterWorkload::service);
    }

    @Override
    Actor actor(int client, Size size, RandomStream random) {
        return new Script(size, random, number -> TextOperations.operation(words(random)));
    }

    @Override
    Model model() {
        long[] count = {0};
        return (service, command) -> Optional.of(modeled(count, command));
    }

    private static String words(RandomStream random) {
        return (random.below(ONE_IN_REFUSED) == 0 ? "try " : "add ") + (1 + random.below(STEP_MAX));
    }

    /** A {@code try} adds and is then refused, so the executor must undo it. */
    private static Service service(StateSpace space) {
        ReplicatedCell<Long> count = space.cell("count", Codec.LONG, 0L);
        return (command, context) -> {
            List<String> words = TextOperations.words(command);
            count.set(count.get() + Long.parseLong(words.get(1)));
            return words.get(0).equals("add")
                    ? Reply.done(count.get().toString())
                    : Reply.refused(CoreStatus.MALFORMED_COMMAND, "would be " + count.get());
        };
    }

    private static Reply modeled(long[] count, Ordered command) {
        List<String> words = TextOperations.words(command);
        if (words.size() < 2) { // The service throws for a command without an argument.
            return ServiceFailure.reply(new IndexOutOfBoundsException(), true);
        }
        long sum = count[0] + Long.parseLong(words.get(1));
        if (words.get(0).equals("try")) {
            return Reply.refused(CoreStatus.MALFORMED_COMMAND, "would be " + sum);
        }
        count[0] = sum;
        return Reply.done(Long.toString(sum));
    }
}
