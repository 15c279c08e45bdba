package org.kingcobra.sim.internal.group;

import com.google.protobuf.ByteString;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.pool.EnvelopeWork;
import org.kingcobra.bft.internal.storage.state.WorkMeter;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.SignatureCheck;
import org.kingcobra.sim.internal.kernel.DelegatingIdentity;
import org.kingcobra.sim.internal.kernel.SimMessage;

/**
 * Charges one replica for its frames, bytes, signatures and metered work. The prices are those of one core with TLS and native
 * Ed25519. Everything is counted and nothing is timed, so a run is the same on every machine.
 */
public final class CostModel {
    /** One step of {@link WorkMeter}. */
    public static final long STEP_NANOS = 20;

    /** Sender and receiver each pay for a frame and for its bytes. */
    private static final long FRAME_NANOS = 10_000;

    private static final long BYTE_NANOS = 4;
    private static final long SIGN_NANOS = 11_000;
    private static final long VERIFY_NANOS = 50_000;

    /** A simulated page is small, and stands for one of 64 KiB. */
    private static final long INSTALLED_PAGE_NANOS = 50_000;

    private final LongConsumer nanos;

    /** The simulated replicas share their verdicts on envelopes, but each pays for its own. Never iterated. */
    private final Set<ByteString> verified = new HashSet<>();

    /** @param nanos takes each charge */
    CostModel(LongConsumer nanos) {
        this.nanos = nanos;
    }

    /** The same check, at its price. */
    SignatureCheck metered(SignatureCheck check) {
        return (signer, message, signature) -> {
            nanos.accept(VERIFY_NANOS);
            return check.verify(signer, message, signature);
        };
    }

    /** The same key, whose signatures have their price. */
    Identity metered(Identity key) {
        return new DelegatingIdentity(key.id(), message -> {
            nanos.accept(SIGN_NANOS);
            return key.sign(message);
        });
    }

    void sent(SimMessage message) {
        nanos.accept(FRAME_NANOS + BYTE_NANOS * payloadBytes(message));
    }

    /** A replica verifies each envelope once while it is pending. A decided batch needs no check. */
    void received(SimMessage message) {
        sent(message);
        switch (message) {
            case SimMessage.Request(ByteString envelope) -> verify(envelope);
            case SimMessage.Ordering(Message.Forward forward) -> verify(forward.envelope());
            case SimMessage.Ordering(Message.Propose propose) ->
                propose.batch().envelopes().forEach(this::verify);
            case SimMessage.Ordering(Message.FoundBatch found) ->
                found.batch().envelopes().forEach(this::verify);
            default -> {}
        }
    }

    private void verify(ByteString envelope) {
        nanos.accept(verified.add(envelope) ? VERIFY_NANOS : 0);
    }

    /** A batch costs its steps, and one signature over its answers. */
    void executed(List<ByteString> envelopes, BatchOutcome execution) {
        long steps = execution.work().stream().mapToLong(EnvelopeWork::steps).sum();
        envelopes.forEach(verified::remove);
        nanos.accept(SIGN_NANOS + STEP_NANOS * steps);
    }

    /** @param restoreMicros the time that the services take to restore a state, beside the cost of its pages */
    void installed(long pages, long restoreMicros) {
        nanos.accept(INSTALLED_PAGE_NANOS * pages + TimeUnit.MICROSECONDS.toNanos(restoreMicros));
    }

    void read(long steps) {
        nanos.accept(STEP_NANOS * steps);
    }

    /**
     * The size of the message's variable part. The price of the frame covers the rest, so no message needs to be
     * encoded.
     */
    static long payloadBytes(SimMessage message) {
        return switch (message) {
            case SimMessage.Ordering(var ordering) -> payloadBytes(ordering);
            case SimMessage.Transfer(var transfer) -> payloadBytes(transfer);
            case SimMessage.Answer(var reply) -> reply.getLeaf().size();
            case SimMessage.Request(var bytes) -> bytes.size();
            case SimMessage.Hint _,
                    SimMessage.EventHint _,
                    SimMessage.Read _,
                    SimMessage.Refusal _,
                    SimMessage.Spent _,
                    SimMessage.ReadAnswer _ -> 0;
        };
    }

    private static long payloadBytes(Message message) {
        return switch (message) {
            case Message.Propose propose -> propose.batch().bytes();
            case Message.ProposeDigests propose ->
                (long) Digest.BYTES * propose.envelopes().size();
            case Message.FoundBatch found -> found.batch().bytes();
            case Message.Decided decided -> decided.batch().bytes();
            case Message.StopData(var data) -> data.body().size();
            case Message.Sync sync ->
                sync.proofs().stream().mapToLong(proof -> proof.body().size()).sum();
            case Message.Forward(var envelope) -> envelope.size();
            default -> 0;
        };
    }

    private static long payloadBytes(TransferMessage message) {
        return switch (message) {
            case TransferMessage.FoundChunk chunk -> chunk.bytes().size();
            case TransferMessage.FoundLinks(ByteString page) -> page.size();
            default -> 0;
        };
    }
}
