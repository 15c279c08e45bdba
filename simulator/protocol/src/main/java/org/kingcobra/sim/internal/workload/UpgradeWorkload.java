package org.kingcobra.sim.internal.workload;

import com.google.common.primitives.Ints;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.internal.execution.untyped.Context;
import org.kingcobra.bft.internal.execution.untyped.Mounts;
import org.kingcobra.bft.internal.execution.untyped.Service;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.storage.state.ReplicatedCell;
import org.kingcobra.bft.internal.storage.state.ReplicatedMap;
import org.kingcobra.bft.internal.storage.state.StateSpace;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.status.ServiceStatus;
import org.kingcobra.sim.internal.event.Check;
import org.kingcobra.sim.internal.event.Model;
import org.kingcobra.sim.internal.event.SimEvent.Executed;
import org.kingcobra.sim.internal.event.Violations;
import org.kingcobra.sim.internal.session.Actor;
import org.kingcobra.sim.internal.session.Session;
import org.kingcobra.sim.internal.session.Setting;
import org.kingcobra.sim.internal.session.Size;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.sim.workload.Workload;

/**
 * A shop in a rolling upgrade. Its second version adds the command {@code bonus}, a map, a cell and work on agreed time.
 * The new release also adds the service {@code billing}. Clients send the new commands from the first moment.
 */
public final class UpgradeWorkload implements Workload {
    private static final int BILLING = TextOperations.TAG + 1;
    private static final int AMOUNT_MAX = 9;
    private static final Reply UNKNOWN = Reply.malformed("expected a known command and an amount");

    @Override
    public String name() {
        return "upgrade";
    }

    /** It runs only where it is named. */
    @Override
    public int lots() {
        return 0;
    }

    @Override
    public boolean isUpgraded() {
        return true;
    }

    @Override
    public Session begin(Setting setting) {
        return new Upgrading(setting.size());
    }

    /** The amount of a command with this verb. */
    private static Optional<Integer> amount(Ordered command, String verb) {
        List<String> words = TextOperations.words(command);
        return words.size() == 2 && words.get(0).equals(verb)
                ? Optional.ofNullable(Ints.tryParse(words.get(1)))
                : Optional.empty();
    }

    private static Service adding(StateSpace space, String verb) {
        ReplicatedCell<Long> sum = space.cell("sum", Codec.LONG, 0L);
        return (command, context) -> amount(command, verb)
                .map(amount -> {
                    sum.set(sum.get() + amount);
                    return Reply.done(sum.get().toString());
                })
                .orElse(UNKNOWN);
    }

    private static final class NewShop implements Service {
        private final StateSpace space;
        private final Service first;
        private final ReplicatedMap<ClientId, Long> bonuses;
        private final ReplicatedCell<Long> lastMicros;

        NewShop(StateSpace space) {
            this.space = space;
            this.first = adding(space, "add");
            this.bonuses = space.map("bonuses", Codec.CLIENT, Codec.LONG);
            this.lastMicros = space.cell("last-time", Codec.LONG, 0L);
        }

        @Override
        public Reply apply(Ordered command, Context context) {
            Optional<Integer> bonus = amount(command, "bonus");
            if (bonus.isEmpty() || space.version() < 2) {
                return first.apply(command, context);
            }
            long own = bonuses.getOrDefault(command.client(), 0L) + bonus.get();
            bonuses.put(command.client(), own);
            return Reply.done(own + " of " + bonuses.size());
        }

        @Override
        public void onTime(Ordered cause, Context context) {
            if (space.version() >= 2) {
                lastMicros.set(cause.agreedTimeMicros());
            }
        }
    }

    private static final class Upgrading implements Session {
        private final Size size;

        /**
         * By tag, and then by first sequence, as the correct replicas report them. The invariant {@code version-switch}
         * judges these switches.
         */
        private final Map<Integer, NavigableMap<Long, Integer>> versions = new TreeMap<>();

        Upgrading(Size size) {
            this.size = size;
        }

        @Override
        public List<Mount> earlierMounts() {
            return List.of(Mounts.of(TextOperations.TAG, "shop", space -> adding(space, "add")));
        }

        @Override
        public List<Mount> mounts() {
            return List.of(
                    Mounts.of(TextOperations.TAG, "shop", NewShop::new).withVersions(1, 2),
                    Mounts.of(BILLING, "billing", space -> adding(space, "bill")));
        }

        @Override
        public Actor actor(int client, RandomStream random) {
            return new Actor.Script(size, random, number -> {
                String verb = random.pick(List.of("add", "bonus", "bonus", "bill"));
                return new RequestedOperation(
                        verb.equals("bill") ? BILLING : TextOperations.TAG,
                        ByteString.copyFromUtf8(verb + " " + (1 + random.below(AMOUNT_MAX))));
            });
        }

        @Override
        public List<Check> invariants(Violations findings, Model.Order order) {
            return List.of(event -> {
                if (event instanceof Executed executed) {
                    for (ServiceStatus service : executed.executor().state().services()) {
                        versionsOf(service.tag()).putIfAbsent(service.sinceSequence(), service.activeVersion());
                    }
                }
            });
        }

        private NavigableMap<Long, Integer> versionsOf(int tag) {
            return versions.computeIfAbsent(tag, _ -> new TreeMap<>(Map.of(0L, 0)));
        }

        @Override
        public Model model() {
            Map<Integer, Long> sums = new TreeMap<>();
            Map<ClientId, Long> bonuses = new TreeMap<>();
            return (tag, command) -> {
                int version = versionsOf(tag)
                        .headMap(command.sequence(), true)
                        .lastEntry()
                        .getValue();
                if (version == 0) {
                    return Optional.of(Reply.refused(CoreStatus.UNKNOWN_SERVICE));
                }
                return amount(command, tag == BILLING ? "bill" : "add")
                        .map(amount -> sums.merge(tag, (long) amount, Long::sum).toString())
                        .or(() -> amount(command, "bonus")
                                .filter(amount -> version == 2)
                                .map(amount -> bonuses.merge(command.client(), (long) amount, Long::sum) + " of "
                                        + bonuses.size()))
                        .map(Reply::done)
                        .or(() -> Optional.of(UNKNOWN));
            };
        }
    }
}
