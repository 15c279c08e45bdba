package org.kingcobra.sim.internal.byzantine;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.kingcobra.bft.internal.execution.CoreCommands;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.wire.EnvelopeBody;
import org.kingcobra.bft.internal.wire.SignedEnvelope;

/**
 * Tries to make an outage count as running time. It keeps the clock readings that its peers sign meanwhile.
 *
 * <p>If it leads after the outage, it first orders the newest readings of f peers. Agreed time then follows its own
 * readings, which it raises in steps that are too short for an outage. Between them it orders the kept readings of the
 * other peers, oldest first, in the hope that they confirm those steps.
 */
final class ReadingHoard implements Misbehavior {
    private static final long STEP_MICROS = 6_000_000;
    private static final long OUTAGE_MICROS_MIN = 10 * STEP_MICROS;
    private static final int STEPS_MAX = 64;

    /** A confirmation lasts for more steps than these. */
    private static final int STEPS_PER_CONFIRMATION = 10;

    private static final long PERIOD_MICROS = 200_000;
    private static final long PROPOSAL_EVERY_MICROS = 5_000;

    private final BehaviorContext context;
    private final EnvelopeSigner signer;

    /** The readings of each peer that were not proposed, by their times. */
    private final TreeMap<Integer, TreeMap<Long, ByteString>> kept = new TreeMap<>();

    /** The latest reading that another leader has proposed. Agreed time is at most a step behind it. */
    private long proposedMicros;

    private Optional<Slot> attacked = Optional.empty();

    ReadingHoard(BehaviorContext context) {
        this.context = context;
        this.signer = new EnvelopeSigner(context.environment.group(), context.environment.identity());
    }

    private static OptionalLong readingIn(ByteString envelope) {
        try {
            EnvelopeBody body =
                    EnvelopeBody.parseFrom(SignedEnvelope.parseFrom(envelope).getBody());
            return body.getOperationsCount() == 1
                    ? CoreCommands.runningClockMicros(body.getOperations(0).getPayload())
                    : OptionalLong.empty();
        } catch (InvalidProtocolBufferException e) {
            return OptionalLong.empty();
        }
    }

    @Override
    public void requested(int client, ByteString envelope) {
        if (context.environment.membership().isVoter(client)) {
            readingIn(envelope)
                    .ifPresent(micros ->
                            kept.computeIfAbsent(client, _ -> new TreeMap<>()).put(micros, envelope));
        }
    }

    @Override
    public void heard(int from, Message message) {
        if (message instanceof Message.Propose propose && attacked.isEmpty()) {
            for (ByteString envelope : propose.batch().envelopes()) {
                readingIn(envelope).ifPresent(micros -> proposedMicros = Math.max(proposedMicros, micros));
            }
            kept.values()
                    .forEach(readings -> readings.headMap(proposedMicros, true).clear());
            kept.values().removeIf(TreeMap::isEmpty);
        }
    }

    /** It attacks once, and proposes nothing else in that regency. */
    @Override
    public List<Message> instead(int to, Message honest) {
        if (!(honest instanceof Message.Propose propose)) {
            return List.of(honest);
        }
        Slot slot = propose.vote().slot();
        long newestMicros =
                kept.values().stream().mapToLong(TreeMap::lastKey).min().orElse(0);
        if (attacked.isEmpty() && newestMicros - proposedMicros > OUTAGE_MICROS_MIN) {
            attacked = Optional.of(slot.at(0));
            List<Batch> batches = batchesUpTo(newestMicros);
            for (int i = 0; i < batches.size(); i++) {
                Message proposal = context.propose(slot.at(slot.sequence() + i), batches.get(i));
                context.environment.after(i * PROPOSAL_EVERY_MICROS, () -> context.sendToAll(proposal));
            }
            kept.clear();
        }
        return attacked.equals(Optional.of(slot.at(0))) ? List.of() : List.of(honest);
    }

    private List<Batch> batchesUpTo(long endMicros) {
        List<TreeMap<Long, ByteString>> peers = new ArrayList<>(kept.values());
        int f = Math.min(context.environment.membership().size().f(), peers.size());
        List<ByteString> ordered = new ArrayList<>();
        peers.subList(0, f).forEach(readings -> ordered.add(readings.lastEntry().getValue()));
        long operation = context.environment.freshOperation();
        for (int step = 1; step <= STEPS_MAX && proposedMicros + step * STEP_MICROS < endMicros; step++) {
            ByteString reading = CoreCommands.clockReading(proposedMicros + step * STEP_MICROS, PERIOD_MICROS);
            operation++;
            ordered.add(signer.sign(operation, operation, List.of(new RequestedOperation(CoreRequests.TAG, reading))));
            for (TreeMap<Long, ByteString> readings : peers.subList(f, peers.size())) {
                if (step % STEPS_PER_CONFIRMATION == 0 && !readings.isEmpty()) {
                    ordered.add(readings.pollFirstEntry().getValue());
                }
            }
        }
        return ordered.stream().map(envelope -> Batch.of(List.of(envelope))).toList();
    }
}
