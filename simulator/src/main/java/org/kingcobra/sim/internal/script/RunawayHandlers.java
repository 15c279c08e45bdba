package org.kingcobra.sim.internal.script;

import static org.kingcobra.sim.check.InvariantId.BREAKERS_ARE_AGREED;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Table;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.kingcobra.bft.internal.archive.backup.BreakerPoll;
import org.kingcobra.bft.internal.execution.breaker.Ruling;
import org.kingcobra.bft.internal.node.replica.ReplicaNode;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage;
import org.kingcobra.bft.internal.util.wire.BackupRequest;
import org.kingcobra.bft.internal.util.wire.BackupResponse;
import org.kingcobra.bft.membership.Authority;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.status.Breaker;
import org.kingcobra.sim.fault.DiskOutcome;
import org.kingcobra.sim.internal.event.Observer;
import org.kingcobra.sim.internal.event.SimEvent;
import org.kingcobra.sim.internal.group.HandlerFaults;
import org.kingcobra.sim.internal.group.SimGroup;
import org.kingcobra.sim.internal.group.SimReplica;
import org.kingcobra.sim.internal.kernel.SimMessage;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.sim.report.Mark;

/**
 * Lets some runs of a handler exceed their limit, and checks {@code breakers-are-agreed}.
 *
 * <p>An <i>endless</i> run exceeds every limit. A <i>borderline</i> run exceeds the first limit at random, also in a replay. The
 * replica then votes, ends its process, and starts again. Some endless runs overflow the stack instead, and some come from a stored
 * value, so that the next runs are endless too. A Byzantine replica finishes every run, and tells each voter that it has
 * voted too, has voted otherwise, has finished, or several of these. The authority rules when voters have waited for long, and only
 * if the premise of its command is true.
 */
final class RunawayHandlers implements Observer, HandlerFaults {
    private static final int RUNAWAYS_MAX = 6;
    private static final int ONE_IN_RUNS = 5;
    private static final int ONE_IN_QUERIES = 20;
    private static final int ONE_IN_ENDLESS = 3;

    /** The authority looks at the group once in this many leader timeouts. */
    private static final int POLL_TIMEOUTS = 4;

    private enum Kind {
        HARMLESS,
        BORDERLINE,
        ENDLESS
    }

    private final SimGroup group;
    private final RandomStream random;
    private final Map<Breaker, Kind> kinds = new HashMap<>(); // never iterated

    /** Whether each replica's latest try of a borderline run has exceeded the first limit. */
    private final Table<Integer, Breaker, Boolean> wasSlow = HashBasedTable.create(); // never iterated

    /** The replicas that have ever lost their file of votes. They count among the faulty ones if they then act otherwise. */
    private final BitSet forgetful = new BitSet();

    /** The breakers of each batch that an honest replica has answered. */
    private final Map<Long, List<Breaker>> answered = new TreeMap<>();

    /** The breakers of those batches, in their order. The workload has one handler, and lifts none. */
    private final List<Breaker> opened = new ArrayList<>();

    private final Set<Ruling> retries = new LinkedHashSet<>();
    private boolean hasBadStoredValue;

    private Function<ClientId, Identity> authorityKeys = key -> {
        throw new IllegalStateException("the run has not begun");
    };
    private Optional<Ruling> polled = Optional.empty();
    private int runawaysLeft;

    RunawayHandlers(SimGroup group) {
        this.group = group;
        this.random = group.random("runaway handlers");
    }

    /** Where a crash loses votes, the restarts of all replicas would exceed the fault budget on any full disk. */
    void start(Function<ClientId, Identity> holders) {
        if (group.workload().hasRunawayHandlers() && !group.deployment().forgets()) {
            authorityKeys = holders;
            runawaysLeft = RUNAWAYS_MAX;
            group.log().observe(this);
            group.machines().setHandlerFaults(this);
            pollLater();
        }
    }

    @Override
    public boolean enter(int replicaId, ReplicaNode node, Breaker run) {
        if (kinds.isEmpty() && runawaysLeft == 0) {
            return false;
        }
        Kind kind = group.faultBudget().isByzantine(replicaId) ? Kind.HARMLESS : kinds.computeIfAbsent(run, this::draw);
        double factor = node.breakers().limitFactor(run);
        if (kind == Kind.ENDLESS && factor == 0) {
            group.log().violate(BREAKERS_ARE_AGREED, replicaId, "it runs an endless handler without a limit: " + run);
        } else if (kind == Kind.ENDLESS && isOneInEndless("overflow", run)) {
            throw new StackOverflowError();
        } else if (kind == Kind.ENDLESS || (kind == Kind.BORDERLINE && factor == 1 && isSlow(replicaId, node, run))) {
            throw new Exceeded();
        }
        return kind == Kind.BORDERLINE;
    }

    private Kind draw(Breaker run) {
        boolean readsBadValue = hasBadStoredValue && run.batch() > 0;
        if (runawaysLeft == 0
                || answered.containsKey(run.batch())
                || (!readsBadValue && random.below(run.batch() == 0 ? ONE_IN_QUERIES : ONE_IN_RUNS) > 0)) {
            return Kind.HARMLESS;
        }
        runawaysLeft--;
        boolean isEndless = readsBadValue || run.batch() == 0 || random.below(3) == 0;
        hasBadStoredValue |= isEndless && isOneInEndless("stored value", run);
        return isEndless ? Kind.ENDLESS : Kind.BORDERLINE;
    }

    private boolean isOneInEndless(String purpose, Breaker run) {
        return run.batch() > 0 && group.random(purpose + " " + run.batch()).below(ONE_IN_ENDLESS) == 0;
    }

    /** A replica whose vote does not count is always slow. If it finished, it would be a faulty one until it heard of the breaker. */
    private boolean isSlow(int replicaId, ReplicaNode node, Breaker run) {
        Boolean before = wasSlow.get(replicaId, run);
        boolean isSlow = (before != null && forgetful.get(replicaId))
                ? before
                : (!node.executor().state().configurationAt(run.batch()).votes(replicaId) || random.below(4) > 0);
        wasSlow.put(replicaId, run, isSlow);
        return isSlow;
    }

    /** The replica's supervisor starts it again. */
    @Override
    public void gaveUp(int replicaId) {
        group.marks().reach(Mark.HANDLER_GIVEN_UP);
        group.machines().crash(replicaId);
        group.after(
                random.exponential(group.settings().leaderTimeoutMicros() / 2),
                () -> group.machines().restart(replicaId, DiskOutcome.KILLED));
    }

    @Override
    public void on(SimEvent event) {
        switch (event) {
            case SimEvent.Healed _ -> runawaysLeft = 0;
            case SimEvent.Executed executed
            when !group.faultBudget().isByzantine(executed.replicaId()) -> compare(executed);
            case SimEvent.Sent(var _, int from, int to, SimMessage.Transfer(TransferMessage.SignedRuling ruling))
            when group.faultBudget().isByzantine(to) && !group.faultBudget().isByzantine(from) -> {
                // The authority's ruling may have one signature too. Answering it would start an endless exchange.
                Set<ClientId> voter = Set.of(group.identities().replica(from).id());
                Ruling.Signed.decode(ruling.bytes())
                        .filter(signed -> signed.signatures().keySet().equals(voter))
                        .ifPresent(vote -> mislead(to, from, vote.ruling()));
            }
            default -> {}
        }
    }

    @Override
    public void forgets(int replicaId) {
        forgetful.set(replicaId);
    }

    private void compare(SimEvent.Executed executed) {
        List<Breaker> own = executed.execution().breakers();
        List<Breaker> first = answered.putIfAbsent(executed.sequence(), own);
        if (first != null && !first.equals(own)) {
            group.log()
                    .violate(
                            BREAKERS_ARE_AGREED,
                            executed.replicaId(),
                            "it answers batch " + executed.sequence() + " with the breakers " + own
                                    + ", and another correct replica has answered it with " + first);
        } else if (!own.isEmpty()) {
            group.marks().reach(Mark.BREAKER_OPENED);
        }
        if (first == null) {
            own.forEach(breaker -> checkScope(executed.replicaId(), breaker));
        }
    }

    /** A handler's first breaker covers a request, a client's second covers that client, and the third covers everybody. */
    private void checkScope(int replicaId, Breaker next) {
        boolean isRight = switch (opened.size()) {
            case 0 -> next.request().isPresent();
            case 1 ->
                next.client().isPresent()
                        && next.request().isEmpty()
                                == next.client().equals(opened.getFirst().client());
            case 2 -> next.client().isEmpty();
            default -> false;
        };
        if (!isRight) {
            group.log().violate(BREAKERS_ARE_AGREED, replicaId, "it opens " + next + " after " + opened);
        }
        opened.add(next);
    }

    /** Each faulty replica picks its answers once for each voter and round, so that some voters never get its vote. */
    private void mislead(int faulty, int voter, Ruling vote) {
        RandomStream choice = group.random("mislead " + faulty + " " + voter + " " + vote.batch() + " " + vote.round());
        Identity key = group.identities().replica(faulty);
        if (choice.below(2) == 0) {
            sendLater(
                    faulty, voter, new TransferMessage.BatchFinished(vote.batch(), vote.round(), choice.below(4) == 0));
        }
        if (choice.below(4) == 0) {
            Ruling other = vote.with(vote.breaker().map(Breaker::forAllClients));
            sendLater(
                    faulty,
                    voter,
                    new TransferMessage.SignedRuling(other.signedBy(key).encode()));
        }
        if (choice.below(2) == 0) {
            sendLater(
                    faulty,
                    voter,
                    new TransferMessage.SignedRuling(vote.signedBy(key).encode()));
        }
    }

    private void sendLater(int from, int to, TransferMessage message) {
        group.after(
                random.exponential(group.settings().statusMicros() / 4),
                () -> group.transport().send(from, to, new SimMessage.Transfer(message)));
    }

    private void pollLater() {
        group.after(POLL_TIMEOUTS * group.settings().leaderTimeoutMicros(), () -> {
            poll();
            pollLater();
        });
    }

    /** The authority rules on a round that it has seen twice in a row. */
    private void poll() {
        Map<Integer, BackupResponse> responses = new TreeMap<>();
        for (int replicaId = 0; replicaId < group.replicaCount(); replicaId++) {
            int asked = replicaId;
            if (!group.faultBudget().isByzantine(asked) && isWaiting(asked)) {
                ask(asked, ClientId.AUTHORITY, BackupRequest.newBuilder().setConfiguration(0))
                        .ifPresent(own -> responses.put(asked, own));
            }
        }
        Optional<BreakerPoll> poll = responses.keySet().stream()
                .map(replicaId -> group.replica(replicaId).executor())
                .flatMap(Optional::stream)
                .map(executor -> executor.state().configuration())
                .flatMap(voters -> BreakerPoll.of(voters, responses).stream())
                .findFirst();
        poll.filter(seen -> polled.equals(Optional.of(seen.round())))
                .ifPresent(seen -> rulingOf(seen).ifPresent(ruling -> approve(ruling, seen.group())));
        polled = poll.map(BreakerPoll::round);
    }

    private boolean isWaiting(int replicaId) {
        return !group.replica(replicaId).isCrashed()
                && group.replica(replicaId).node().breakers().vote().isPresent();
    }

    /** Empty while neither premise is certain: no correct replica will answer the batch, or no unanimous vote can form. */
    private Optional<Ruling> rulingOf(BreakerPoll poll) {
        List<Integer> silent = poll.group().voters().stream()
                .filter(voter ->
                        !group.faultBudget().isByzantine(voter) && !poll.votes().containsKey(voter))
                .toList();
        boolean isSplit = poll.votes().values().stream().distinct().count() > 1;
        if (answered.containsKey(poll.round().batch())) {
            return isAnsweredIn(poll.round()) ? Optional.of(poll.round()) : Optional.empty();
        } else if (isSplit && silent.isEmpty()) {
            return poll.breaker().or(() -> Optional.of(poll.round()));
        }
        return poll.breaker()
                .filter(ruling -> silent.isEmpty() || kinds.get(ruling.breaker().orElseThrow()) == Kind.ENDLESS);
    }

    /** Whether the answer to a batch has only the breakers of the rounds before this one. */
    private boolean isAnsweredIn(Ruling round) {
        long retried = retries.stream()
                .filter(retry -> retry.batch() == round.batch() && retry.round() < round.round())
                .count();
        return answered.getOrDefault(round.batch(), List.of()).size() + retried <= round.round();
    }

    private void approve(Ruling ruling, Configuration signers) {
        if (ruling.breaker().isEmpty()) {
            retries.add(ruling);
        }
        Authority authority = signers.authority().orElseThrow();
        group.marks().reach(Mark.BREAKER_RULED);
        for (ClientId key : authority.keys().subList(0, authority.threshold())) {
            ByteString approval = ruling.signedBy(authorityKeys.apply(key)).encode();
            for (int replicaId = 0; replicaId < group.replicaCount(); replicaId++) {
                var _ = ask(replicaId, key, BackupRequest.newBuilder().setApproval(approval));
            }
        }
    }

    private Optional<BackupResponse> ask(int replicaId, ClientId key, BackupRequest.Builder request) {
        SimReplica replica = group.replica(replicaId);
        BackupResponse[] response = {null};
        if (replica.hears()) {
            group.machines()
                    .guard(
                            replicaId,
                            replica,
                            () -> response[0] =
                                    replica.answerBackup(key, request.build()).build());
        }
        return Optional.ofNullable(response[0]);
    }
}
