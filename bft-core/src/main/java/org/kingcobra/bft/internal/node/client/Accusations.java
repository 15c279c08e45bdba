package org.kingcobra.bft.internal.node.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.kingcobra.bft.internal.node.client.ReplyCollector.Dispute;
import org.kingcobra.bft.internal.node.client.ReplyCollector.ReplicaAnswer;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.status.ReplicaFault;

/**
 * Decides which signed answers a client submits to the group (rule 20). The group judges each by its own record, so a true
 * one does its signer no harm.
 *
 * <p>The rate is limited for each pair of keys that differ, and not for each key. A dispute convicts one of its two sides.
 * So a faulty replica cannot use up its own turn with a true answer, and then go free with a false one.
 */
final class Accusations {
    /** The same charge is made again only after this time. The command may be lost, or the conviction lifted. */
    static final long AGAIN_MICROS = 60_000_000;

    /** An accusation holds the whole reply up to this size, so that people can read it. */
    private static final int REPLY_BYTES_MAX = 4 << 10;

    /** The believed side of a dispute has this fraction of the retry interval to become a quorum. */
    private static final int GRACE_DIVISOR = 4;

    /** A key, and the key that it has contradicted. For a fault that needs no dispute, both are the same. */
    private record Charge(ClientId one, ClientId other, ReplicaFault.Kind kind) {}

    private record Deferred(ClientId key, ByteString command, long dueMicros) {}

    private record Unconfirmed(List<ByteString> commands, long dueMicros) {}

    private final Supplier<Configuration> configuration;
    private final ClientCore.Settings settings;
    private final Consumer<ByteString> submit;
    private final Map<Charge, Long> chargedMicros = new LinkedHashMap<>();
    private final Map<ClientId, ByteString> lastSubmitted = new TreeMap<>();

    /** The believed answers that wait for a quorum, oldest first. */
    private final SequencedMap<ByteString, Deferred> deferredBySignature = new LinkedHashMap<>();

    /** The accepted answers that no quorum has confirmed yet, by the first operation of their envelope. */
    private final TreeMap<Long, Unconfirmed> unconfirmed = new TreeMap<>();

    private long nextUnconfirmedMicros = Long.MIN_VALUE;

    /** @param submit gets each ACCUSE command */
    Accusations(Supplier<Configuration> configuration, ClientCore.Settings settings, Consumer<ByteString> submit) {
        this.configuration = configuration;
        this.settings = settings;
        this.submit = submit;
    }

    /** On a fault in a reply, if that is proof: submit the reply. */
    void onFault(ReplicaFault fault, long nowMicros) {
        Optional<ClientId> key = configuration.get().key(fault.replica());
        if (!fault.isProof() || key.isEmpty()) {
            return;
        }
        try {
            ByteString command = command(SignedReply.parseFrom(fault.evidence()));
            // A malformed attestation may have any size.
            if (command.size() <= REPLY_BYTES_MAX && take(new Charge(key.get(), key.get(), fault.kind()), nowMicros)) {
                submit(key.get(), command);
            }
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("expected a fault whose evidence is a reply", e);
        }
    }

    /**
     * On a dispute: submit the dissent. Submit the believed side too, unless it becomes a quorum before all have answered
     * or its time is over.
     */
    void onDispute(Dispute dispute, long nowMicros) {
        Configuration keys = configuration.get();
        ReplicaFault.Kind kind = dispute.isCertain() ? ReplicaFault.Kind.DISPUTED : ReplicaFault.Kind.LEFT_OUT_A_BATCH;
        Optional<ClientId> dissenter = keys.key(dispute.dissent().replica());
        for (ReplicaAnswer believed : dispute.believed()) {
            Optional<ClientId> key = keys.key(believed.replica());
            if (dissenter.isPresent()
                    && key.isPresent()
                    && take(new Charge(dissenter.get(), key.get(), kind), nowMicros)) {
                submit(dissenter.get(), command(dispute.dissent().reply()));
                long dueMicros = nowMicros + settings.retryMicros() / GRACE_DIVISOR;
                deferredBySignature.putIfAbsent(
                        believed.reply().getSignature(), new Deferred(key.get(), command(believed.reply()), dueMicros));
            }
        }
        boolean isQuorum = dispute.believed().stream()
                        .map(ReplicaAnswer::replica)
                        .distinct()
                        .count()
                >= keys.size().quorum();
        if (isQuorum || dispute.hasHeardAll()) {
            for (ReplicaAnswer believed : dispute.believed()) {
                Deferred waiting = deferredBySignature.remove(believed.reply().getSignature());
                if (waiting != null && !isQuorum) {
                    submit(waiting.key(), waiting.command());
                }
            }
        }
    }

    /**
     * On an accepted answer that all replicas were asked for: submit it after a retry interval, unless a quorum confirms it.
     * Faulty replicas could answer an envelope and keep it from being ordered, so that no correct one ever disputes them.
     */
    void awaitQuorum(long firstOperation, List<ReplicaAnswer> believed, long nowMicros) {
        if (unconfirmed.size() < InFlight.LATE_ENVELOPES_MAX) {
            List<ByteString> commands = believed.stream()
                    .map(answer -> CoreRequests.accuseOfReply(answer.reply(), 0))
                    .toList();
            unconfirmed.put(firstOperation, new Unconfirmed(commands, nowMicros + settings.retryMicros()));
        }
    }

    void onQuorum(long firstOperation) {
        unconfirmed.remove(firstOperation);
    }

    private boolean take(Charge charge, long nowMicros) {
        Long last = chargedMicros.get(charge);
        if (last != null && nowMicros - last < AGAIN_MICROS) {
            return false;
        }
        chargedMicros.put(charge, nowMicros);
        return true;
    }

    private ByteString command(SignedReply reply) {
        return CoreRequests.accuseOfReply(reply, Math.min(REPLY_BYTES_MAX, settings.envelopeBytes()));
    }

    private void submit(ClientId key, ByteString command) {
        if (!command.equals(lastSubmitted.put(key, command))) {
            submit.accept(command);
        }
    }

    long nextWakeMicros() {
        return Math.min(deferredDueMicros(), unconfirmedDueMicros());
    }

    /** Correct replicas may only be slow, so one envelope in a retry interval is submitted. */
    private long unconfirmedDueMicros() {
        return unconfirmed.isEmpty()
                ? Long.MAX_VALUE
                : Math.max(
                        nextUnconfirmedMicros,
                        unconfirmed.firstEntry().getValue().dueMicros());
    }

    private long deferredDueMicros() {
        return deferredBySignature.isEmpty()
                ? Long.MAX_VALUE
                : deferredBySignature.firstEntry().getValue().dueMicros();
    }

    void tick(long nowMicros) {
        if (unconfirmedDueMicros() <= nowMicros) {
            nextUnconfirmedMicros = nowMicros + settings.retryMicros();
            unconfirmed.pollFirstEntry().getValue().commands().forEach(submit);
        }
        while (deferredDueMicros() <= nowMicros) {
            Deferred due = deferredBySignature.pollFirstEntry().getValue();
            submit(due.key(), due.command());
        }
    }
}
