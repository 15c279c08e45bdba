package org.kingcobra.bft.internal.order;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Incarnation;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.Message.SignedStopData;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.message.Roster;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.StopDataBody;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.internal.order.OrderingReplica.Replica;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.testing.TestKeys;

/** One replica of four, with the keys of all. The test supplies the messages of the others. */
final class TestReplica {
    /** A thousandth of the leader timeout, as in production. */
    private static final long LAST_VOTE_WAIT_MICROS = 1;

    static final OrderSettings SETTINGS = OrderSettings.DEFAULT
            .withWindow(2, 4)
            .withBatchesUpTo(3, 100)
            .withPendingEnvelopesMax(5)
            .withTimersMicros(1_000, 100, 200)
            .with(new OrderSettings.Shortcuts(
                    LAST_VOTE_WAIT_MICROS, OrderSettings.Shortcuts.DEFAULT.inlineBytesMax(), true));
    static final List<Identity> KEYS = IntStream.range(0, 4)
            .mapToObj(replicaId -> TestKeys.named("replica " + replicaId))
            .toList();
    static final Membership MEMBERSHIP =
            new Membership(Digest.ZERO, 0, KEYS.stream().map(Identity::id).toList(), TestKeys::verify);
    static final Batch ONE = batch("one");
    static final Batch TWO = batch("two");

    final int me;
    final Trust validation;
    final OrderingReplica replica;
    long now = 1;

    int signatureChecks;

    TestReplica(int me, Incarnation incarnation, OrderSettings settings) {
        this(me, incarnation, settings, new Trust());
    }

    TestReplica(int me, Incarnation incarnation, OrderSettings settings, Trust validation) {
        this.validation = validation;
        this.me = me;
        Membership counting = new Membership(
                Digest.ZERO, 0, KEYS.stream().map(Identity::id).toList(), (signer, digest, signature) -> {
                    signatureChecks++;
                    return TestKeys.verify(signer, digest, signature);
                });
        this.replica = new OrderingReplica(new Replica(counting, me, KEYS.get(me)), settings, validation, incarnation);
    }

    static TestReplica of(int me) {
        return of(me, Incarnation.first(4));
    }

    static TestReplica of(int me, Incarnation incarnation) {
        return new TestReplica(me, incarnation, SETTINGS);
    }

    static Batch batch(String... envelopes) {
        return Batch.of(
                List.of(envelopes).stream().map(ByteString::copyFromUtf8).toList());
    }

    static Vote vote(int from, SignedKind kind, Slot slot, Digest digest) {
        return MEMBERSHIP.sign(from, KEYS.get(from), kind, slot, digest);
    }

    static Vote vote(int from, SignedKind kind, long regency, long sequence, Batch batch) {
        return vote(from, kind, new Slot(0, regency, sequence), batch.digest());
    }

    static Certificate certificate(SignedKind kind, Slot slot, Digest digest, int... signers) {
        return Certificate.of(IntStream.of(signers)
                .mapToObj(signer -> vote(signer, kind, slot, digest))
                .toList());
    }

    static Certificate certificate(SignedKind kind, long regency, long sequence, Batch batch) {
        return certificate(kind, new Slot(0, regency, sequence), batch.digest(), 0, 2, 3);
    }

    static Certificate checkpoint(long sequence, Digest state) {
        return certificate(SignedKind.CHECKPOINT, new Slot(0, 0, sequence), state, 0, 2, 3);
    }

    static Message.Propose propose(long regency, long sequence, Batch batch) {
        int leader = MEMBERSHIP.leader(regency);
        return new Message.Propose(vote(leader, SignedKind.PROPOSE, regency, sequence, batch), batch);
    }

    static Message.VoteMessage voteMessage(int from, SignedKind kind, long regency, long sequence, Batch batch) {
        return new Message.VoteMessage(vote(from, kind, regency, sequence, batch));
    }

    static Message.Stop stop(int from, long regency) {
        return new Message.Stop(vote(from, SignedKind.STOP, new Slot(0, regency, 0), Digest.ZERO));
    }

    static SignedStopData stopData(int from, long regency, StopDataBody body) {
        ByteString bytes = MessageCodec.encode(body);
        return new SignedStopData(vote(from, SignedKind.STOP_DATA, new Slot(0, regency, 0), Digest.of(bytes)), bytes);
    }

    static Message.Sync sync(Slot slot, List<SignedStopData> proofs) {
        int leader = MEMBERSHIP.leader(slot.regency());
        return new Message.Sync(vote(leader, SignedKind.SYNC, slot, Message.Sync.digest(proofs)), proofs);
    }

    static StopDataBody emptyStopData() {
        return new StopDataBody(Optional.empty(), List.of(), List.of());
    }

    static Message.Status status(long regency, boolean synced, long stopped, long executed, long stable) {
        return new Message.Status(0, regency, synced, stopped, executed, stable);
    }

    /** Handles the event, followed by an empty inbox. */
    List<Effect> handle(Event event) {
        return handle(replica, event, now);
    }

    static List<Effect> handle(OrderingReplica replica, Event event, long nowMicros) {
        List<Effect> effects = new ArrayList<>(replica.step(event, nowMicros));
        effects.addAll(replica.step(new Event.Settled(), nowMicros));
        return effects;
    }

    /** Submits a client's envelope, followed by an empty inbox. */
    List<Effect> submit(String envelope) {
        replica.submit(ByteString.copyFromUtf8(envelope), now);
        return replica.step(new Event.Settled(), now);
    }

    List<Effect> receive(int from, Message message) {
        return handle(new Event.Received(from, message));
    }

    /**
     * Receives the vote that makes a bare quorum. The last vote never comes, so the replica verifies the votes after
     * its wait.
     */
    List<Effect> receiveAndWait(int from, Message vote) {
        List<Effect> effects = new ArrayList<>(receive(from, vote));
        effects.addAll(tickAt(now + LAST_VOTE_WAIT_MICROS));
        return effects;
    }

    /** Two peers suspect the leader, so that this replica's own suspicion makes a quorum. */
    List<Effect> peersSuspect(int first, int second) {
        Message suspect = new Message.Suspect(
                replica.regency().membership(), replica.regency().regency());
        List<Effect> effects = new ArrayList<>(receive(first, suspect));
        effects.addAll(receive(second, suspect));
        return effects;
    }

    /** Lets time pass with a leader that answers every PING, so that only the leader timeout can end its regency. */
    List<Effect> waitUntil(long micros) {
        List<Effect> effects = new ArrayList<>();
        while (now < micros) {
            List<Effect> next = tickAt(Math.min(micros, Math.max(now + 1, replica.nextWakeMicros())));
            effects.addAll(next);
            if (sent(next).toString().contains("Ping")) {
                effects.addAll(
                        receive(replica.membership().leader(replica.regency().regency()), new Message.Pong()));
            }
        }
        return effects;
    }

    List<Effect> tickAt(long micros) {
        now = micros;
        return handle(new Event.Tick());
    }

    /** Receives the decision of one sequence in regency 0. */
    List<Effect> decides(long sequence, Batch batch) {
        return receive(0, new Message.Decided(certificate(SignedKind.ACCEPT, 0, sequence, batch), batch));
    }

    List<Effect> executes(long sequence) {
        return handle(new Event.Executed(sequence, Optional.empty(), List.of()));
    }

    List<Effect> executes(long sequence, Digest state) {
        List<Effect> effects = new ArrayList<>(executes(sequence));
        effects.addAll(handle(new Event.Reached(sequence, state)));
        return effects;
    }

    /** Decides and executes all sequences up to the given one. */
    void executesUpTo(long last, Digest state) {
        for (long sequence = replica.executed() + 1; sequence <= last; sequence++) {
            decides(sequence, batch("of " + sequence));
            if (sequence % SETTINGS.checkpointInterval() == 0) {
                executes(sequence, state);
            } else {
                executes(sequence);
            }
        }
    }

    /**
     * The sent messages as text. "ACCEPT 0.2" is of regency 0 and sequence 2, and ">3" marks a message to replica 3
     * alone.
     */
    static List<String> sent(List<Effect> effects) {
        List<String> sent = new ArrayList<>();
        for (Effect effect : effects) {
            if (effect instanceof Effect.Broadcast all) {
                sent.add(words(all.message()));
            } else if (effect instanceof Effect.Send one) {
                sent.add(words(one.message()) + " >" + one.to());
            }
        }
        return sent;
    }

    private static String words(Message message) {
        return switch (message) {
            case Message.VoteMessage cast -> words(cast.vote());
            case Message.Propose propose -> words(propose.vote());
            case Message.Stop stop -> words(stop.vote());
            case Message.Checkpoint checkpoint -> words(checkpoint.vote());
            default -> message.getClass().getSimpleName();
        };
    }

    private static String words(Vote vote) {
        return vote.kind() + " " + vote.slot().regency() + "." + vote.slot().sequence();
    }

    /** The first effect of a kind. */
    static <E extends Effect> Optional<E> find(List<Effect> effects, Class<E> kind) {
        return effects.stream().filter(kind::isInstance).map(kind::cast).findFirst();
    }

    static long count(List<Effect> effects, Class<? extends Effect> kind) {
        return effects.stream().filter(kind::isInstance).count();
    }

    /** Accepts every envelope, unless its text marks it as invalid, forged, refused or spent. */
    static class Trust implements Validation {
        @Override
        public Verdict judge(Batch batch, long sequence) {
            boolean isInvalid = batch.envelopes().contains(ByteString.copyFromUtf8("invalid"));
            boolean isForged = batch.envelopes().contains(ByteString.copyFromUtf8("forged"));
            return isForged ? Verdict.HOLDS_A_FORGED_ENVELOPE : isInvalid ? Verdict.INVALID : Verdict.VALID;
        }

        @Override
        public int forgedEnvelope(Batch batch) {
            return batch.envelopes().indexOf(ByteString.copyFromUtf8("forged"));
        }

        @Override
        public Batch proposable(Batch envelopes) {
            return envelopes;
        }

        @Override
        public Applicant admits(ByteString envelope, Digest digest) {
            return envelope.equals(ByteString.copyFromUtf8("refused"))
                    ? Applicant.refused("it says so")
                    : Applicant.of(KEYS.get(0).id());
        }

        @Override
        public boolean isSpent(ByteString envelope, Digest digest) {
            return envelope.startsWith(ByteString.copyFromUtf8("spent"));
        }
    }

    /** The next roster, with a new incarnation of one replica. */
    static Roster afterRejoin(Roster roster, int replicaId, Digest incarnation, long from) {
        List<Digest> changed = new ArrayList<>(roster.incarnations());
        changed.set(replicaId, incarnation);
        return new Roster(roster.membership() + 1, from, changed, roster.configuredAt(), roster.skipped());
    }
}
