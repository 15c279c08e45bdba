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
    /** How often in a leader timeout each behaviour may act on its own. */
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

    /** Adds a behaviour to the present ones. */
    public void begin(Behaviour behaviour) {
        behaviours.put(behaviour, Misbehaviour.of(behaviour, context));
        if (!isAwake) {
            isAwake = true;
            environment.after(initiativeMicros(), this::wake);
        }
    }

    /** Removes a behaviour. */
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

    /** Sends a message of the honest protocol, as the behaviours alter it. */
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

    /** Sends a message of the honest state transfer, as the behaviours alter it. */
    public void send(int to, TransferMessage honest) {
        List<TransferMessage> said =
                falsified(honest, (misbehaviour, message) -> misbehaviour.insteadOfTransfer(to, message));
        said.forEach(message -> environment.send(to, message));
    }

    /** Sends an honest reply, as the behaviours alter it. */
    public void answer(int client, SignedReply reply) {
        SignedReply signed = falsified(reply, (misbehaviour, honest) -> List.of(misbehaviour.insteadOfSigned(honest)))
                .get(0);
        List<ByteString> said = falsified(
                signed.getLeaf(),
                (misbehaviour, leaf) ->
                        misbehaviour.insteadOfAnswer(client, leaf).stream().toList());
        said.forEach(leaf -> environment.answer(client, leaf, Optional.of(signed)));
    }

    /** Sends an honest leader hint, as the behaviours alter it. */
    public void hint(int client, LeaderHint honest) {
        falsified(
                        honest,
                        (misbehaviour, hint) ->
                                misbehaviour.insteadOfHint(hint).stream().toList())
                .forEach(hint -> environment.hint(client, hint));
    }

    /** The response to a fast read that is sent instead of the honest one, if any. */
    public Optional<ReadResponse> answerRead(ByteString query, ReadResponse honest) {
        return falsified(
                        honest,
                        (misbehaviour, answer) -> misbehaviour.insteadOfRead(query, answer).stream()
                                .toList())
                .stream()
                .findFirst();
    }

    /**
     * Shows a peer's message to the behaviours. Returns whether the honest protocol gets it too. It does not get this
     * replica's own votes, which a behaviour may have falsified.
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

    /** Shows a peer's message of state transfer to the behaviours. The honest protocol gets it too. */
    public void heard(int from, TransferMessage message) {
        letEach(misbehaviour -> misbehaviour.heard(from, message));
    }

    /** Shows a client's envelope to the behaviours. Returns whether the honest protocol gets it too. */
    public boolean requested(int client, ByteString envelope) {
        context.envelopes.add(envelope);
        keep(envelope);
        letEach(misbehaviour -> misbehaviour.requested(client, envelope));
        behaviours.forEach((behaviour, misbehaviour) -> noteIf(!misbehaviour.takesRequests(), behaviour));
        return behaviours.values().stream().allMatch(Misbehaviour::takesRequests);
    }

    /** The resources of an attacker who has taken over a replica: its key, its links, timers and random numbers. */
    public interface Environment {
        int replicaId();

        Membership membership();

        OrderSettings settings();

        /** The group whose envelopes are ordered. */
        Digest group();

        /** The replica's own key. The attacker has no other. */
        Identity identity();

        /** A snapshot of the replica's state; empty while it is down. */
        Optional<StateImage> state();

        RandomStream random();

        /** The plan that all colluders of the run share. */
        CollusionPlan plan();

        /** Sends a message to another replica, unless the message has no encoding. */
        void send(int to, Message message);

        void send(int to, TransferMessage message);

        /** Sends a client a leaf, signed for the batch of the honest reply if there is one. */
        void answer(int client, ByteString leaf, Optional<SignedReply> honest);

        /** Sends a client a leader hint. */
        void hint(int client, LeaderHint hint);

        /** Sends an envelope to all other replicas, as a client does. */
        void request(ByteString envelope);

        /**
         * An envelope with random core commands, under the replica's key; empty if the group's state cannot be seen.
         */
        default Optional<ByteString> anyCoreCommands() {
            return Optional.empty();
        }

        /** The number of messages that were sent so far. */
        long said();

        /** Notes that a behaviour took effect. */
        void misbehaved(Behaviour behaviour);

        void after(long delayMicros, Runnable action);
    }
}
