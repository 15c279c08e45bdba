package org.kingcobra.sim.internal.workload;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.untyped.Context;
import org.kingcobra.bft.internal.execution.untyped.Service;
import org.kingcobra.bft.internal.storage.Release;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.sim.internal.event.Model;
import org.kingcobra.sim.internal.session.Actor;
import org.kingcobra.sim.internal.session.Session;
import org.kingcobra.sim.internal.session.Setting;
import org.kingcobra.sim.internal.session.Size;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.sim.workload.Workload;

/**
 * A standard service in a switch of KingCobra's release. Each release charges another fee for a deposit, and migrates the
 * balances to a unit of a tenth. So a batch on the wrong release changes the answers, and so does a second migration.
 */
public final class ReleaseWorkload implements Workload {
    public static final String NAME = "release";

    private static final Pattern DEPOSIT = Pattern.compile("deposit (\\d{1,2}) (\\d{1,2})");
    private static final Reply JUNK = Reply.malformed("expected a deposit with an account and an amount");
    private static final int ACCOUNTS = 16;
    private static final int AMOUNT_MAX = 99;
    private static final long UNITS = 10;

    @Override
    public String name() {
        return NAME;
    }

    /** It runs only where it is named. */
    @Override
    public int lots() {
        return 0;
    }

    @Override
    public boolean switchesRelease() {
        return true;
    }

    /** The authority sends its order from the first client's node. */
    @Override
    public Size sizeFor(Size load) {
        return new Size(Math.max(1, load.clients()), load.operations(), load.together());
    }

    @Override
    public Session begin(Setting setting) {
        return new Switching(setting.size());
    }

    private record Deposit(int account, long amount) {
        static Optional<Deposit> of(Ordered command) {
            return Optional.of(DEPOSIT.matcher(command.payload().toStringUtf8()))
                    .filter(Matcher::matches)
                    .map(words -> new Deposit(Integer.parseInt(words.group(1)), Long.parseLong(words.group(2))));
        }
    }

    /** The service as one release ships it: with all migrations so far, and only its own rule. */
    private static final class Bank implements Service {
        private final ServiceMap<Integer, Long> balances;
        private final long fee;

        Bank(Definition service, int release) {
            fee = release;
            balances = service.map("balances", Integer.class, Long.class);
            if (release > Release.FIRST) {
                service.releasedWithKingCobra();
            }
            for (int version = Release.FIRST + 1; version <= release; version++) {
                service.since(version).migrate(balances, balance -> balance * UNITS);
            }
        }

        @Override
        public Reply apply(Ordered command, Context context) {
            return Deposit.of(command).map(this::book).orElse(JUNK);
        }

        private Reply book(Deposit deposit) {
            long balance = balances.get(deposit.account).orElse(0L) + deposit.amount - fee;
            balances.put(deposit.account, balance);
            return Reply.done(Long.toString(balance));
        }
    }

    /** It migrates all balances at once, whereas the service does so when it reads them. */
    private static final class Balances implements Model {
        private final Map<Integer, Long> balances = new TreeMap<>();
        private long release;
        private boolean isRecorded;

        @Override
        public void runsOn(long next, IntPredicate isActive) {
            isRecorded = isActive.test(TextOperations.TAG);
            for (; release < next; release++) {
                balances.replaceAll((account, balance) -> balance * UNITS);
            }
        }

        @Override
        public Optional<Reply> apply(int service, Ordered command) {
            if (service != TextOperations.TAG) {
                return Optional.empty();
            }
            return !isRecorded
                    ? Optional.of(Reply.refused(CoreStatus.UNKNOWN_SERVICE))
                    : Optional.of(Deposit.of(command)
                            .map(deposit -> balances.merge(deposit.account, deposit.amount - release, Long::sum))
                            .map(balance -> Reply.done(balance.toString()))
                            .orElse(JUNK));
        }
    }

    private record Switching(Size size) implements Session {
        @Override
        public List<Mount> mounts() {
            return mountsIn(Release.NUMBER);
        }

        @Override
        public List<Mount> mountsIn(int release) {
            return List.of(TextOperations.mountTyped("bank", service -> new Bank(service, release)));
        }

        @Override
        public Actor actor(int client, RandomStream random) {
            return new Actor.Script(
                    size,
                    random,
                    number -> TextOperations.operation(
                            "deposit " + random.below(ACCOUNTS) + " " + random.below(AMOUNT_MAX)));
        }

        @Override
        public Model model() {
            return new Balances();
        }
    }
}
