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

/** A leader that proposes another batch than the honest one, to all or to some, and votes for it with whom it was told to. */
final class Substitution implements Misbehaviour {
    private static final int SLOTS_KEPT = 512;

    /**
     * @param deceived who is told of it
     * @param asked who was told of one or the other
     */
    private record Other(Batch batch, ReplicaSet deceived, ReplicaSet asked) {
        /** A replica that needs the proposal again has perhaps forgotten what it was. */
        Other tell(int peer, boolean changes) {
            return new Other(batch, changes && asked.has(peer) ? otherwise(peer) : deceived, asked.with(peer));
        }

        private ReplicaSet otherwise(int peer) {
            return deceived.has(peer) ? deceived.without(peer) : deceived.with(peer);
        }
    }

    private final BehaviourContext replicaId;
    private final UnaryOperator<Batch> other;
    private final boolean equivocates;
    private final Map<Slot, Other> others = new LinkedHashMap<>();

    private Substitution(BehaviourContext replicaId, UnaryOperator<Batch> other, boolean equivocates) {
        this.replicaId = replicaId;
        this.other = other;
        this.equivocates = equivocates;
    }

    /** Different batches to different replicas, and every vote for each at once. */
    static Substitution equivocating(BehaviourContext replicaId) {
        return new Substitution(replicaId, batch -> varied(batch, replicaId), true);
    }

    /** One envelope is not as its client signed it. */
    static Substitution forging(BehaviourContext replicaId) {
        return new Substitution(replicaId, batch -> withForgedEnvelope(batch, replicaId), false);
    }

    /** What was ordered before is proposed again, at times beside new envelopes. */
    static Substitution replaying(BehaviourContext replicaId) {
        return new Substitution(replicaId, batch -> withOldEnvelopes(batch, replicaId), false);
    }

    /** Nothing of the first client that it saw is ever proposed. */
    static Substitution censoring(BehaviourContext replicaId) {
        Censorship censorship = new Censorship();
        return new Substitution(replicaId, censorship::censored, false);
    }

    @Override
    public List<Message> instead(int to, Message honest) {
        if (honest instanceof Message.Propose propose && replicaId.isOwn(propose.vote())) {
            return proposed(to, propose);
        }
        if (honest instanceof Message.VoteMessage cast && replicaId.isOwn(cast.vote())) {
            Vote vote = cast.vote();
            return List.of(told(to, vote.slot())
                    .map(made -> replicaId.cast(
                            vote.kind(), vote.slot(), made.batch().digest()))
                    .orElse(honest));
        }
        return List.of(honest);
    }

    private List<Message> proposed(int to, Message.Propose honest) {
        Slot slot = honest.vote().slot();
        if (!others.containsKey(slot)) {
            Batch substitute = other.apply(honest.batch());
            ReplicaSet deceived = equivocates ? replicaId.somePeers() : ReplicaSet.ALL;
            others.put(slot, new Other(substitute, deceived, ReplicaSet.NONE));
            if (others.size() > SLOTS_KEPT) {
                others.remove(others.keySet().iterator().next());
            }
        }
        others.computeIfPresent(slot, (any, made) -> made.tell(to, equivocates && replicaId.onceIn(2)));
        Batch told = told(to, slot).map(Other::batch).orElse(honest.batch());
        Message proposal = replicaId.propose(slot, told);
        return equivocates
                ? List.of(
                        proposal,
                        replicaId.cast(SignedKind.WRITE, slot, told.digest()),
                        replicaId.cast(SignedKind.ACCEPT, slot, told.digest()))
                : List.of(proposal);
    }

    private Optional<Other> told(int to, Slot slot) {
        return Optional.ofNullable(others.get(slot))
                .filter(made -> made.deceived().has(to));
    }

    /** Another one that looks as good. */
    static Batch varied(Batch honest, BehaviourContext replicaId) {
        List<ByteString> envelopes = new ArrayList<>(honest.envelopes());
        switch (replicaId.random.below(4)) {
            case 0 -> envelopes.clear();
            case 1 -> Collections.reverse(envelopes);
            case 2 ->
                replicaId
                        .envelopes
                        .any(replicaId.random)
                        .filter(old -> !envelopes.contains(old))
                        .ifPresent(envelopes::add);
            default -> envelopes.stream().findFirst().ifPresent(envelopes::remove);
        }
        Batch varied = Batch.of(envelopes);
        return varied.equals(honest) ? Batch.EMPTY : varied;
    }

    private static Batch withForgedEnvelope(Batch honest, BehaviourContext replicaId) {
        List<ByteString> envelopes = new ArrayList<>(honest.envelopes());
        int at = envelopes.isEmpty() ? 0 : replicaId.random.below(envelopes.size());
        ByteString genuine = envelopes.isEmpty() ? ByteString.EMPTY : envelopes.remove(at);
        envelopes.add(at, Forgery.of(genuine, replicaId));
        return Batch.of(envelopes);
    }

    private static Batch withOldEnvelopes(Batch honest, BehaviourContext replicaId) {
        if (replicaId.onceIn(2)) {
            return replicaId.batches.any(replicaId.random).orElse(honest);
        }
        List<ByteString> envelopes = new ArrayList<>(honest.envelopes());
        replicaId
                .envelopes
                .any(replicaId.random)
                .filter(old -> !envelopes.contains(old))
                .ifPresent(envelopes::add);
        return Batch.of(envelopes);
    }

    /** Whom it hates is the first that it saw. */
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

        /** Like a genuine one, with another signature, another operation, another client, or the faulty replica's own signature. */
        static ByteString of(ByteString genuine, BehaviourContext replicaId) {
            try {
                SignedEnvelope envelope = SignedEnvelope.parseFrom(genuine);
                return forged(envelope, replicaId).toByteString();
            } catch (InvalidProtocolBufferException e) {
                return genuine;
            }
        }

        private static SignedEnvelope forged(SignedEnvelope genuine, BehaviourContext replicaId)
                throws InvalidProtocolBufferException {
            SignedEnvelope.Builder forged = genuine.toBuilder();
            EnvelopeBody.Builder body = EnvelopeBody.parseFrom(genuine.getBody()).toBuilder();
            switch (replicaId.random.below(5)) {
                case 0 -> forged.setSignature(ByteString.copyFrom(new byte[SIGNATURE_BYTES]));
                case 1 -> forged.clearSignature();
                case 2 -> forged.setBody(stolen(body).build().toByteString());
                case 3 ->
                    forged.setBody(body.setFirstOperation(body.getFirstOperation() + 1)
                            .build()
                            .toByteString());
                default ->
                    forged.setBody(
                            body.setClient(replicaId.place.identity().id().key())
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
