package org.kingcobra.sim.internal.byzantine;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.LeaderHint;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.ReadResponse;
import org.kingcobra.bft.internal.order.OrderSettings;
import org.kingcobra.bft.internal.transfer.TransferMessage;
import org.kingcobra.bft.internal.wire.SignedReply;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.state.StateImage;
import org.kingcobra.sim.fault.Behaviour;
import org.kingcobra.sim.random.RandomStream;

/**
 * A Byzantine replica. Each message of the honest protocol passes through its behaviours in turn.
 * A behaviour may also send messages of its own. Without behaviours the replica is honest.
 */
public final class ByzantineReplica {
    /** How often behaviours take the initiative while a leader would have to do something. */
    private static final int INITIATIVES_PER_TIMEOUT = 10;

    private static final int ENVELOPES_KEPT = 4_096;

    private final Environment environment;
    private final Map<Digest, ByteString> envelopes = new LinkedHashMap<>();
    private final BehaviourContext context;
    private final Map<Behaviour, Misbehaviour> behaviours = new LinkedHashMap<>();
    private boolean isAwake;

    public ByzantineReplica(Environment environment) {
        this.environment = environment;
        this.context = new BehaviourContext(environment);
    }

    /** Behaves like this from now on, whatever else it does already. */
    public void begin(Behaviour behaviour) {
        behaviours.put(behaviour, Misbehaviour.of(behaviour, context));
        if (!isAwake) {
            isAwake = true;
            environment.after(initiativeMicros(), this::wake);
        }
    }

    /** Does not behave like this any more. */
    public void end(Behaviour behaviour) {
        behaviours.remove(behaviour);
    }

    private long initiativeMicros() {
        return environment.settings().leaderTimeoutMicros() / INITIATIVES_PER_TIMEOUT;
    }

    private void wake() {
        isAwake = !behaviours.isEmpty();
        if (isAwake) {
            letEach(Misbehaviour::takeInitiative);
            environment.after(initiativeMicros(), this::wake);
        }
    }

    /** Lets each behaviour act; it took effect if it sent something. */
    private void letEach(Consumer<Misbehaviour> act) {
        behaviours.forEach((behaviour, misbehaviour) -> {
            long before = environment.said();
            act.accept(misbehaviour);
            noteIf(environment.said() > before, behaviour);
        });
    }

    private void noteIf(boolean tookEffect, Behaviour behaviour) {
        if (tookEffect) {
            environment.misbehaved(behaviour);
        }
    }

    /** The message after all behaviours. A behaviour took effect if it changed the message. */
    private <M> List<M> falsified(M honest, BiFunction<Misbehaviour, M, List<M>> misbehaviour) {
        List<M> said = List.of(honest);
        for (Map.Entry<Behaviour, Misbehaviour> next : behaviours.entrySet()) {
            List<M> before = said;
            said = new ArrayList<>();
            for (M message : before) {
                List<M> instead = misbehaviour.apply(next.getValue(), message);
                noteIf(instead.size() != 1 || !instead.get(0).equals(message), next.getKey());
                said.addAll(instead);
            }
        }
        return said;
    }

    /** The honest protocol wants to send this. */
    public void send(int to, Message honest) {
        Message whole = withBatch(honest);
        if (whole instanceof Message.ProposeDigests && !behaviours.isEmpty()) {
            return; // The protocol repeats it with its batch.
        }
        context.see(whole);
        for (Message said : falsified(whole, (misbehaviour, message) -> misbehaviour.instead(to, message))) {
            boolean isByDigest = honest instanceof Message.ProposeDigests && context.onceIn(2);
            environment.send(to, isByDigest && said instanceof Message.Propose propose ? propose.inlineUpTo(0) : said);
        }
    }

    /** Behaviours see a proposal by digests with its batch, if the envelopes have passed here. */
    private Message withBatch(Message message) {
        if (message instanceof Message.ProposeDigests propose
                && envelopes.keySet().containsAll(propose.envelopes())) {
            return new Message.Propose(
                    propose.vote(),
                    Batch.of(propose.envelopes().stream().map(envelopes::get).toList()));
        }
        return message;
    }

    private void keep(ByteString envelope) {
        envelopes.put(Digest.of(envelope), envelope);
        if (envelopes.size() > ENVELOPES_KEPT) {
            envelopes.remove(envelopes.keySet().iterator().next());
        }
    }

    /** The honest protocol wants to send this about states. */
    public void send(int to, TransferMessage honest) {
        List<TransferMessage> said =
                falsified(honest, (misbehaviour, message) -> misbehaviour.insteadOfTransfer(to, message));
        said.forEach(message -> environment.send(to, message));
    }

    /** The honest service wants to answer this. */
    public void answer(int client, SignedReply reply) {
        List<ByteString> said = falsified(
                reply.getLeaf(),
                (misbehaviour, leaf) ->
                        misbehaviour.insteadOfAnswer(client, leaf).stream().toList());
        SignedReply signed = falsified(reply, (misbehaviour, honest) -> List.of(misbehaviour.insteadOfSigned(honest)))
                .get(0);
        said.forEach(leaf -> environment.answer(client, leaf, Optional.of(signed)));
    }

    /** The honest replica wants to send a client this hint. */
    public void hint(int client, LeaderHint honest) {
        falsified(
                        honest,
                        (misbehaviour, hint) ->
                                misbehaviour.insteadOfHint(hint).stream().toList())
                .forEach(hint -> environment.hint(client, hint));
    }

    /** The honest service wants to answer this to a fast read; what a faulty replica says instead, if anything. */
    public Optional<ReadResponse> answerRead(ByteString query, ReadResponse honest) {
        return falsified(
                        honest,
                        (misbehaviour, answer) -> misbehaviour.insteadOfRead(query, answer).stream()
                                .toList())
                .stream()
                .findFirst();
    }

    /**
     * This came from a peer. Whether the honest protocol may hear it as well: not what the seat itself has signed, which a behaviour
     * may have falsified, and of which the protocol knows nothing.
     */
    public boolean heard(int from, Message message) {
        if (message instanceof Message.Forward forward) {
            keep(forward.envelope());
        }
        Message whole = withBatch(message);
        context.see(whole);
        letEach(misbehaviour -> misbehaviour.heard(from, whole));
        return Votes.in(message).filter(context::isOwn).isEmpty();
    }

    /** This came from a peer; the honest protocol hears it as well. */
    public void heard(int from, TransferMessage message) {
        letEach(misbehaviour -> misbehaviour.heard(from, message));
    }

    /** This came from a client. Returns whether the honest protocol gets it as well. */
    public boolean requested(int client, ByteString envelope) {
        context.envelopes.add(envelope);
        keep(envelope);
        letEach(misbehaviour -> misbehaviour.requested(client, envelope));
        behaviours.forEach((behaviour, misbehaviour) -> noteIf(!misbehaviour.takesRequests(), behaviour));
        return behaviours.values().stream().allMatch(Misbehaviour::takesRequests);
    }

    /** All that an attacker who has taken over a replica has got: its key, its links, time, and chance to choose by. */
    public interface Environment {
        int replicaId();

        Membership membership();

        OrderSettings settings();

        /** The group whose envelopes are ordered. */
        Digest group();

        /** The seat's own key; nobody here has another's. */
        Identity identity();

        /** The snapshot of what the replica has come to, if it runs. */
        Optional<StateImage> state();

        RandomStream random();

        /** What all who collude in the run share. */
        CollusionPlan plan();

        /** To another replica; a message that has no encoding is not sent. */
        void send(int to, Message message);

        /** To another replica. */
        void send(int to, TransferMessage message);

        /** To a client, by its node, as the answer of the batch that an honest reply is about, if there is one. */
        void answer(int client, ByteString leaf, Optional<SignedReply> honest);

        /** To a client, by its node. */
        void hint(int client, LeaderHint hint);

        /** An envelope to all other replicas, as clients send them. */
        void request(ByteString envelope);

        /** How many messages have left, whatever they said. */
        long said();

        /** This behaviour took effect. */
        void misbehaved(Behaviour behaviour);

        void after(long delayMicros, Runnable action);
    }
}
