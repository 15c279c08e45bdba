package org.kingcobra.sim.internal.check;

import static org.kingcobra.sim.check.InvariantId.AGREEMENT;
import static org.kingcobra.sim.check.InvariantId.NO_FALSE_CONVICTION;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.status.Conviction;
import org.kingcobra.bft.status.FaultRecord;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.internal.byzantine.Votes;
import org.kingcobra.sim.internal.event.Check;
import org.kingcobra.sim.internal.event.SimEvent;
import org.kingcobra.sim.internal.event.SimEvent.Executed;
import org.kingcobra.sim.internal.event.SimEvent.ReplyReceived;
import org.kingcobra.sim.internal.event.SimEvent.RunEnded;
import org.kingcobra.sim.internal.event.SimEvent.Sent;
import org.kingcobra.sim.internal.event.SimEvent.Started;
import org.kingcobra.sim.internal.event.Violations;
import org.kingcobra.sim.internal.kernel.SimMessage;

/**
 * Checks {@code no-false-conviction}: the replicated record convicts no honest replica (docs/internals/protocol.md,
 * rules 20 and 21). Only convicted voters are skipped as leaders, and at most f. Standbys replace only convicted
 * voters, and at most f.
 */
final class ConvictionCheck implements Check {
    private final RunContext context;
    private final Violations findings;

    /** The replicas whose disk has ever lost data unnoticed. The proof may be ordered after they have recovered. */
    private final Set<Integer> deceived = new TreeSet<>();

    /** The first violation of each rule. */
    private final TreeMap<String, Violation> found = new TreeMap<>();

    /** The latest reply of an honest replica that no executor has judged yet. */
    private Optional<ReplyReceived> unjudged = Optional.empty();

    private long checked;

    ConvictionCheck(RunContext context, Violations findings) {
        this.context = context;
        this.findings = findings;
    }

    @Override
    public void on(SimEvent event) {
        switch (event) {
            case Started started when !context.isAccountable(started.replicaId()) -> deceived.add(started.replicaId());
            case ReplyReceived received when isBlameless(received.replica()) -> unjudged = Optional.of(received);
            case Sent(long atMicros, int from, var _, SimMessage.Ordering(var message)) ->
                onSent(atMicros, from, message);
            case Executed executed -> onExecuted(executed);
            // A service that is not deterministic convicts honest replicas, and the invariant agreement reports that
            // cause.
            case RunEnded _ when !findings.has(AGREEMENT) -> found.values().forEach(findings::add);
            default -> {}
        }
    }

    private boolean isBlameless(int replicaId) {
        return context.isAccountable(replicaId) && !deceived.contains(replicaId);
    }

    /** The leaders of honest replicas must follow the membership's list of skipped voters. */
    private void onSent(long atMicros, int replicaId, Message message) {
        Votes.in(message)
                .filter(vote -> vote.kind() == SignedKind.PROPOSE)
                .filter(vote -> vote.replica() == replicaId && context.isHonest(replicaId))
                .map(Vote::slot)
                .filter(slot ->
                        !context.view().skipped(slot.membership()).isEmpty() && context.leader(slot) != replicaId)
                .ifPresent(slot -> found.putIfAbsent(
                        "turn",
                        new Violation(
                                NO_FALSE_CONVICTION,
                                atMicros,
                                replicaId,
                                slot.sequence(),
                                "replica " + replicaId + " leads out of turn while a voter is skipped")));
    }

    /**
     * The invariant {@code agreement} compares the replicas' states, so each batch is checked at the first replica that
     * executes it.
     */
    private void onExecuted(Executed event) {
        if (event.sequence() <= checked) {
            return;
        }
        checked = event.sequence();
        // Any client could submit an honest reply as evidence, so the executor is asked about one for each batch.
        unjudged.filter(received ->
                        event.executor().state().wouldConvict(CoreRequests.accuseOfReply(received.reply(), 0)))
                .ifPresent(received ->
                        add(event, "a true reply would convict its signer", "replica " + received.replica()));
        unjudged = Optional.empty();
        FaultRecord record = event.executor().state().faultRecord();
        for (Conviction conviction : record.convictions()) {
            if (isBlameless(conviction.replica())) {
                add(event, "an honest replica is convicted", conviction);
            }
        }
        List<ClientId> convicted =
                record.convictions().stream().map(Conviction::key).toList();
        Configuration newest = event.executor().state().configurations().newest();
        List<Integer> skipped = event.executor().state().newestMembership().skipped();
        if (skipped.size() > RunContext.faultyMax(newest.voters())) {
            add(event, "more than f voters are skipped", skipped);
        } else if (!skipped.stream()
                .allMatch(replicaId ->
                        newest.key(replicaId).filter(convicted::contains).isPresent())) {
            add(event, "a voter is skipped without a conviction", skipped);
        }
        checkTakeOvers(event, convicted);
    }

    /** No simulated authority removes a replica of a group with standbys, or resumes replacements. */
    private void checkTakeOvers(Executed event, List<ClientId> convicted) {
        Configuration first =
                event.executor().state().configurations().numbered(0).orElseThrow();
        Configuration newest = event.executor().state().configurations().newest();
        if (first.members().size() == first.voters().size()) {
            return;
        }
        List<Integer> gone = first.members().keySet().stream()
                .filter(replicaId -> newest.holder(replicaId).isEmpty())
                .toList();
        if (gone.size() > RunContext.faultyMax(first.voters())
                || newest.voters().size() != first.voters().size()) {
            add(event, "standbys have not replaced at most f voters, one each", newest);
        } else if (!gone.stream()
                .allMatch(replicaId -> convicted.contains(first.key(replicaId).orElseThrow()))) {
            add(event, "a voter is replaced without a conviction", gone);
        }
    }

    private void add(Executed event, String rule, Object details) {
        found.computeIfAbsent(
                rule,
                _ -> new Violation(
                        NO_FALSE_CONVICTION,
                        event.atMicros(),
                        event.replicaId(),
                        event.sequence(),
                        rule + ": " + details));
    }
}
