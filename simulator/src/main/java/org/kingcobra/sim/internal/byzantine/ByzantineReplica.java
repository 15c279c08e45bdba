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
import org.kingcobra.bft.internal.storage.state.StateImage;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.sim.fault.Behavior;
import org.kingcobra.sim.random.RandomStream;

/**
 * A Byzantine replica. Each message of the honest protocol passes through its behaviors in turn.
 * A behavior may also send messages of its own. Without behaviors the replica is honest.
 */
public final class ByzantineReplica {
    /** How often in a leader timeout each behavior may act on its own. */
    private static final int INITIATIVES_PER_TIMEOUT = 10;

    private static final int ENVELOPES_KEPT = 4_096;

    private final Environment environment;
    private final Map<Digest, ByteString> envelopes = new LinkedHashMap<>();
    private final BehaviorContext context;
    private final Map<Behavior, Misbehavior> behaviors = new LinkedHashMap<>();
    private boolean isAwake;

    public ByzantineReplica(Environment environment) {
        this.environment = environment;
        this.context = new BehaviorContext(environment);
    }

    /** Adds a behavior to the present ones. */
    public void begin(Behavior behavior) {
        behaviors.put(behavior, Misbehavior.of(behavior, context));
        if (!isAwake) {
            isAwake = true;
            environment.after(initiativeMicros(), this::wake);
        }
    }

    /** Removes a behavior. */
    public void end(Behavior behavior) {
        behaviors.remove(behavior);
    }

    /** Lets each behavior send messages of its own. That also happens periodically. */
    public void takeInitiative() {
        letEach(Misbehavior::takeInitiative);
    }

    private long initiativeMicros() {
        return environment.settings().leaderTimeoutMicros() / INITIATIVES_PER_TIMEOUT;
    }

    private void wake() {
        isAwake = !behaviors.isEmpty();
        if (isAwake) {
            takeInitiative();
            environment.after(initiativeMicros(), this::wake);
        }
    }

    /** Lets each behavior act; it took effect if it sent something. */
    private void letEach(Consumer<Misbehavior> act) {
        behaviors.forEach((behavior, misbehavior) -> {
            long before = environment.said();
            act.accept(misbehavior);
            noteIf(environment.said() > before, behavior);
        });
    }

    private void noteIf(boolean tookEffect, Behavior behavior) {
        if (tookEffect) {
            environment.misbehaved(behavior);
        }
    }

    /** The message after all behaviors. A behavior took effect if it changed the message. */
    private <M> List<M> falsified(M honest, BiFunction<Misbehavior, M, List<M>> misbehavior) {
        List<M> said = List.of(honest);
        for (Map.Entry<Behavior, Misbehavior> next : behaviors.entrySet()) {
            List<M> before = said;
            said = new ArrayList<>();
            for (M message : before) {
                List<M> instead = misbehavior.apply(next.getValue(), message);
                noteIf(instead.size() != 1 || !instead.get(0).equals(message), next.getKey());
                said.addAll(instead);
            }
        }
        return said;
    }

    /** Sends a message of the honest protocol, as the behaviors alter it. */
    public void send(int to, Message honest) {
        Message whole = withBatch(honest);
        if (whole instanceof Message.ProposeDigests && !behaviors.isEmpty()) {
            return; // The protocol repeats it with its batch.
        }
        context.see(whole);
        for (Message said : falsified(whole, (misbehavior, message) -> misbehavior.instead(to, message))) {
            boolean isByDigest = honest instanceof Message.ProposeDigests && context.onceIn(2);
            environment.send(to, isByDigest && said instanceof Message.Propose propose ? propose.inlineUpTo(0) : said);
        }
    }

    /** Behaviors see a proposal by digests with its batch, if the envelopes have passed here. */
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

    /** Sends a message of the honest state transfer, as the behaviors alter it. */
    public void send(int to, TransferMessage honest) {
        List<TransferMessage> said =
                falsified(honest, (misbehavior, message) -> misbehavior.insteadOfTransfer(to, message));
        said.forEach(message -> environment.send(to, message));
    }

    /** Sends an honest reply, as the behaviors alter it. */
    public void answer(int client, SignedReply reply) {
        SignedReply signed = falsified(reply, (misbehavior, honest) -> List.of(misbehavior.insteadOfSigned(honest)))
                .get(0);
        List<ByteString> said = falsified(
                signed.getLeaf(),
                (misbehavior, leaf) ->
                        misbehavior.insteadOfAnswer(client, leaf).stream().toList());
        said.forEach(leaf -> environment.answer(client, leaf, Optional.of(signed)));
    }

    /** Sends an honest leader hint, as the behaviors alter it. */
    public void hint(int client, LeaderHint honest) {
        falsified(
                        honest,
                        (misbehavior, hint) ->
                                misbehavior.insteadOfHint(hint).stream().toList())
                .forEach(hint -> environment.hint(client, hint));
    }

    /** The response to a fast read that is sent instead of the honest one, if any. */
    public Optional<ReadResponse> answerRead(ByteString query, ReadResponse honest) {
        return falsified(
                        honest,
                        (misbehavior, answer) -> misbehavior.insteadOfRead(query, answer).stream()
                                .toList())
                .stream()
                .findFirst();
    }

    /**
     * Shows a peer's message to the behaviors. Returns whether the honest protocol gets it too. It does not get this
     * replica's own votes, which a behavior may have falsified.
     */
    public boolean heard(int from, Message message) {
        if (message instanceof Message.Forward forward) {
            keep(forward.envelope());
        }
        Message whole = withBatch(message);
        context.see(whole);
        letEach(misbehavior -> misbehavior.heard(from, whole));
        return Votes.in(message).filter(context::isOwn).isEmpty();
    }

    /** Shows a peer's message of state transfer to the behaviors. The honest protocol gets it too. */
    public void heard(int from, TransferMessage message) {
        letEach(misbehavior -> misbehavior.heard(from, message));
    }

    /** Shows a client's envelope to the behaviors. Returns whether the honest protocol gets it too. */
    public boolean requested(int client, ByteString envelope) {
        context.envelopes.add(envelope);
        keep(envelope);
        letEach(misbehavior -> misbehavior.requested(client, envelope));
        behaviors.forEach((behavior, misbehavior) -> noteIf(!misbehavior.takesRequests(), behavior));
        return behaviors.values().stream().allMatch(Misbehavior::takesRequests);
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

        /** The first operation number that the replica's key has not spent; 1 if the group's state cannot be seen. */
        default long freshOperation() {
            return 1;
        }

        /** The number of messages that were sent so far. */
        long said();

        /** Notes that a behavior took effect. */
        void misbehaved(Behavior behavior);

        void after(long delayMicros, Runnable action);
    }
}
