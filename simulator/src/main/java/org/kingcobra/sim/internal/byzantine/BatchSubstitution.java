package org.kingcobra.sim.internal.byzantine;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.internal.wire.EnvelopeBody;
import org.kingcobra.bft.internal.wire.Operation;
import org.kingcobra.bft.internal.wire.SignedEnvelope;
import org.kingcobra.sim.internal.kernel.ReplicaSet;

/**
 * A leader that proposes another batch than the honest one, to all peers or to some. Towards each peer it votes for the
 * batch that the peer got.
 */
final class BatchSubstitution implements Misbehavior {
    private static final int SLOTS_KEPT = 512;

    /**
     * The substitute for one slot.
     *
     * @param deceived the replicas that get the substitute
     * @param asked the replicas that have got either batch
     */
    private record Other(Batch batch, ReplicaSet deceived, ReplicaSet asked) {
        /** A replica that needs the proposal again has perhaps forgotten what it was. */
        Other sentTo(int peer, boolean changes) {
            return new Other(batch, changes && asked.has(peer) ? otherwise(peer) : deceived, asked.with(peer));
        }

        private ReplicaSet otherwise(int peer) {
            return deceived.has(peer) ? deceived.without(peer) : deceived.with(peer);
        }
    }

    private final BehaviorContext context;
    private final UnaryOperator<Batch> other;
    private final boolean equivocates;
    private final Map<Slot, Other> others = new LinkedHashMap<>();

    private BatchSubstitution(BehaviorContext context, UnaryOperator<Batch> other, boolean equivocates) {
        this.context = context;
        this.other = other;
        this.equivocates = equivocates;
    }

    /** Sends different batches to different replicas, with all its votes for each at once. */
    static BatchSubstitution equivocating(BehaviorContext context) {
        return new BatchSubstitution(context, batch -> varied(batch, context), true);
    }

    /** Proposes one envelope that its client has not signed. */
    static BatchSubstitution forging(BehaviorContext context) {
        return new BatchSubstitution(context, batch -> withForgedEnvelope(batch, context), false);
    }

    /** Proposes envelopes that were ordered before, at times beside new ones. */
    static BatchSubstitution replaying(BehaviorContext context) {
        return new BatchSubstitution(context, batch -> withOldEnvelopes(batch, context), false);
    }

    /** Never proposes an envelope of the first client that it saw. */
    static BatchSubstitution censoring(BehaviorContext context) {
        Censorship censorship = new Censorship();
        return new BatchSubstitution(context, censorship::censored, false);
    }

    @Override
    public List<Message> instead(int to, Message honest) {
        if (honest instanceof Message.Propose propose && context.isOwn(propose.vote())) {
            return proposed(to, propose);
        }
        if (honest instanceof Message.VoteMessage cast && context.isOwn(cast.vote())) {
            Vote vote = cast.vote();
            return List.of(substituteFor(to, vote.slot())
                    .map(made ->
                            context.cast(vote.kind(), vote.slot(), made.batch().digest()))
                    .orElse(honest));
        }
        return List.of(honest);
    }

    private List<Message> proposed(int to, Message.Propose honest) {
        Slot slot = honest.vote().slot();
        if (!others.containsKey(slot)) {
            Batch substitute = other.apply(honest.batch());
            ReplicaSet deceived = equivocates ? context.somePeers() : ReplicaSet.ALL;
            others.put(slot, new Other(substitute, deceived, ReplicaSet.NONE));
            if (others.size() > SLOTS_KEPT) {
                others.remove(others.keySet().iterator().next());
            }
        }
        others.computeIfPresent(slot, (any, made) -> made.sentTo(to, equivocates && context.onceIn(2)));
        Batch sent = substituteFor(to, slot).map(Other::batch).orElse(honest.batch());
        Message proposal = context.propose(slot, sent);
        return equivocates
                ? List.of(
                        proposal,
                        context.cast(SignedKind.WRITE, slot, sent.digest()),
                        context.cast(SignedKind.ACCEPT, slot, sent.digest()))
                : List.of(proposal);
    }

    private Optional<Other> substituteFor(int to, Slot slot) {
        return Optional.ofNullable(others.get(slot))
                .filter(made -> made.deceived().has(to));
    }

    /** A different batch that looks as valid. */
    static Batch varied(Batch honest, BehaviorContext context) {
        List<ByteString> envelopes = new ArrayList<>(honest.envelopes());
        switch (context.random.below(4)) {
            case 0 -> envelopes.clear();
            case 1 -> Collections.reverse(envelopes);
            case 2 ->
                context.envelopes
                        .any(context.random)
                        .filter(old -> !envelopes.contains(old))
                        .ifPresent(envelopes::add);
            default -> envelopes.stream().findFirst().ifPresent(envelopes::remove);
        }
        Batch varied = Batch.of(envelopes);
        return varied.equals(honest) ? Batch.EMPTY : varied;
    }

    private static Batch withForgedEnvelope(Batch honest, BehaviorContext context) {
        List<ByteString> envelopes = new ArrayList<>(honest.envelopes());
        int at = envelopes.isEmpty() ? 0 : context.random.below(envelopes.size());
        ByteString genuine = envelopes.isEmpty() ? ByteString.EMPTY : envelopes.remove(at);
        envelopes.add(at, Forgery.of(genuine, context));
        return Batch.of(envelopes);
    }

    private static Batch withOldEnvelopes(Batch honest, BehaviorContext context) {
        if (context.onceIn(2)) {
            return context.batches.any(context.random).orElse(honest);
        }
        List<ByteString> envelopes = new ArrayList<>(honest.envelopes());
        context.envelopes
                .any(context.random)
                .filter(old -> !envelopes.contains(old))
                .ifPresent(envelopes::add);
        return Batch.of(envelopes);
    }

    /** Removes the envelopes of the first client that it has seen. */
    private static final class Censorship {
        private Optional<ByteString> victim = Optional.empty();

        Batch censored(Batch honest) {
            List<ByteString> left = new ArrayList<>();
            for (ByteString envelope : honest.envelopes()) {
                Optional<ByteString> client = client(envelope);
                victim = victim.or(() -> client);
                if (!client.equals(victim)) {
                    left.add(envelope);
                }
            }
            return Batch.of(left);
        }

        private static Optional<ByteString> client(ByteString envelope) {
            try {
                ByteString body = SignedEnvelope.parseFrom(envelope).getBody();
                return Optional.of(EnvelopeBody.parseFrom(body).getClient());
            } catch (InvalidProtocolBufferException e) {
                return Optional.empty();
            }
        }
    }

    /** Envelopes that no client has signed. */
    static final class Forgery {
        private static final int SIGNATURE_BYTES = 64;

        private Forgery() {}

        /** A genuine envelope with a changed signature, operation, number or client. */
        static ByteString of(ByteString genuine, BehaviorContext context) {
            try {
                SignedEnvelope envelope = SignedEnvelope.parseFrom(genuine);
                return forged(envelope, context).toByteString();
            } catch (InvalidProtocolBufferException e) {
                return genuine;
            }
        }

        private static SignedEnvelope forged(SignedEnvelope genuine, BehaviorContext context)
                throws InvalidProtocolBufferException {
            SignedEnvelope.Builder forged = genuine.toBuilder();
            EnvelopeBody.Builder body = EnvelopeBody.parseFrom(genuine.getBody()).toBuilder();
            switch (context.random.below(5)) {
                case 0 -> forged.setSignature(ByteString.copyFrom(new byte[SIGNATURE_BYTES]));
                case 1 -> forged.clearSignature();
                case 2 -> forged.setBody(stolen(body).build().toByteString());
                case 3 ->
                    forged.setBody(body.setFirstOperation(body.getFirstOperation() + 1)
                            .build()
                            .toByteString());
                default ->
                    forged.setBody(
                            body.setClient(context.environment.identity().id().key())
                                    .build()
                                    .toByteString());
            }
            return forged.build();
        }

        private static EnvelopeBody.Builder stolen(EnvelopeBody.Builder body) {
            return body.clearOperations()
                    .addOperations(Operation.newBuilder()
                            .setService(1)
                            .setPayload(ByteString.copyFromUtf8("all to the thief")));
        }
    }
}
