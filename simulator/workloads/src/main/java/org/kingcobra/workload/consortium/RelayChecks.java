package org.kingcobra.workload.consortium;

import static org.kingcobra.sim.check.InvariantId.CORRECT_REPLIES;

import com.google.protobuf.ByteString;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.node.client.RelayedEnvelope;
import org.kingcobra.bft.internal.node.client.ReplicaKeys;
import org.kingcobra.bft.internal.node.replica.RelayOffers;
import org.kingcobra.bft.internal.request.Envelope;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.request.SignedReplies;
import org.kingcobra.bft.internal.util.wire.LinkRelayOffer;
import org.kingcobra.bft.internal.util.wire.LinkRelayReply;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientInstance;
import org.kingcobra.bft.model.Decoded;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.verify.ProofFile;
import org.kingcobra.bft.verify.Proven;
import org.kingcobra.sim.internal.script.ScriptedReplica;

/** Relays one envelope with the shipped rules of both ends. The hostile replica gives false verdicts, and signs a false answer. */
final class RelayChecks implements ReplicaKeys {
    private static final ClientInstance RELAY = new ClientInstance(ClientId.AUTHORITY, 1);

    private final GroupDriver group;
    private final Envelope envelope;
    private final RelayedEnvelope relayed;
    private final Map<Integer, RelayOffers> offers = new TreeMap<>();

    private RelayChecks(GroupDriver group, Envelope envelope) {
        this.group = group;
        this.envelope = envelope;
        this.relayed = new RelayedEnvelope(envelope, this);
    }

    /** An open envelope must get a true receipt, and only once. Any other must be declined for the right reason. */
    static void relay(GroupDriver group, Identity signer, RequestedOperation operation) {
        group.awaitRest();
        Envelope envelope = group.sign(signer, List.of(operation));
        if (!group.oracle.parties.serves(signer.id())) {
            new RelayChecks(group, envelope).expectRefusal(LinkRelayReply.Verdict.NOT_PERMITTED);
            return;
        }
        long tooHigh = Limits.operationMax(group.oracle.reference().state().sequence() + 1) + 1;
        new RelayChecks(group, group.sign(signer, tooHigh, List.of(operation)))
                .expectRefusal(LinkRelayReply.Verdict.NUMBER_TOO_HIGH);
        new RelayChecks(group, envelope).expectReceipt();
        new RelayChecks(group, envelope).expectRefusal(LinkRelayReply.Verdict.NUMBER_SPENT);
    }

    private RelayOffers offersOf(ScriptedReplica machine) {
        return offers.computeIfAbsent(machine.replicaId, id -> new RelayOffers());
    }

    private void offer() {
        LinkRelayOffer offer = relayed.beginRound();
        for (ScriptedReplica machine : group.voters()) {
            LinkRelayReply.Verdict verdict = RelayOffers.judge(offer, machine.state());
            if (verdict == LinkRelayReply.Verdict.OPEN) {
                offersOf(machine).add(RELAY, RELAY.client(), offer);
            }
            relayed.receive(
                    machine.replicaId,
                    LinkRelayReply.newBuilder()
                            .setVerdictValue(group.forger.runs(machine) ? group.random.below(4) : verdict.getNumber())
                            .build());
        }
    }

    private void expectRefusal(LinkRelayReply.Verdict reason) {
        offer();
        InvariantViolationException.unless(
                relayed.refusal().equals(Optional.of(reason))
                        && relayed.takeReceivers().isEmpty(),
                CORRECT_REPLIES,
                "a relay ends with %s instead of %s",
                relayed.refusal(),
                reason);
    }

    private void expectReceipt() {
        Set<ScriptedReplica> witnesses = new LinkedHashSet<>();
        group.onExecuted((machine, batch) -> {
            answer(machine, batch);
            if (batch.leaves().stream()
                    .anyMatch(leaf -> leaf.request().equals(envelope.digest().bytes()))) {
                witnesses.add(machine);
            }
        });
        group.await("a relayed envelope", () -> group.oracle.reference().state().isSpent(envelope), () -> {
            offer();
            relayed.takeReceivers().stream()
                    .flatMap(id -> group.machine(id).stream())
                    .filter(machine -> offersOf(machine).expects(RELAY, envelope.bytes()))
                    .forEach(machine -> machine.input((node, now) -> node.submit(envelope.bytes(), now)));
        });
        group.awaitRest();
        group.onExecuted((machine, batch) -> {});
        if (relayed.receipt().isEmpty() && !witnesses.containsAll(group.voters())) {
            return; // A replica has skipped the batch by a state transfer, so it cannot sign the answer.
        }
        Optional<ByteString> receipt = relayed.receipt()
                .map(parts -> ProofFile.of(
                                ProofFile.Kind.RECEIPT, group.config().chain(), parts)
                        .encode());
        Optional<Proven> proven = receipt.flatMap(
                file -> ProofFile.verify(file, group.initialConfig().chain()).toOptional());
        InvariantViolationException.unless(
                proven.orElse(null) instanceof Proven.Answered answered
                        && new RequestedOperation(answered.service(), answered.payload())
                                .equals(envelope.operations().get(0))
                        && group.oracle.replyTo(answered.operation()).equals(Optional.of(answered.reply()))
                        && answered.historyId().equals(group.historyId())
                        && answered.agreedTimeMicros()
                                == group.oracle.reference().state().agreedTimeMicros(),
                CORRECT_REPLIES,
                "the receipt of a relayed envelope proves %s",
                proven);
        group.receipts.keep(receipt.orElseThrow(), ((Proven.Answered) proven.orElseThrow()).signers());
    }

    private void answer(ScriptedReplica machine, BatchOutcome batch) {
        for (int leaf = 0; leaf < batch.leaves().size(); leaf++) {
            if (!offersOf(machine)
                    .take(batch.leaves().get(leaf), batch.waitingOn())
                    .isEmpty()) {
                BatchOutcome claimed = group.forger.runs(machine) ? group.forger.withFalseAnswer(batch, leaf) : batch;
                relayed.receive(
                        machine.replicaId,
                        LinkRelayReply.newBuilder()
                                .setAnswer(machine.sign(claimed, leaf))
                                .build());
            }
        }
    }

    @Override
    public Configuration configuration() {
        return group.oracle.reference().state().configuration();
    }

    @Override
    public Decoded<SignedReplies.Verified> verify(SignedReply reply) {
        return SignedReplies.verify(reply, group.id(), configuration(), group.keys);
    }
}
