package org.kingcobra.sim;

import static org.kingcobra.bft.model.Invariants.check;

import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.HostStatus;
import org.kingcobra.bft.ReplicaFault;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.client.ClientCore;
import org.kingcobra.bft.internal.client.ClientEffect;
import org.kingcobra.bft.internal.client.EnvelopeAnswer;
import org.kingcobra.bft.internal.execution.Envelope;
import org.kingcobra.bft.internal.execution.Envelope.RequestedOperation;
import org.kingcobra.bft.internal.execution.SignedReplies.Verified;
import org.kingcobra.bft.internal.wire.SignedReply;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Decoded;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.sim.check.Check.Answered;
import org.kingcobra.sim.check.Check.Read;
import org.kingcobra.sim.check.Check.Signed;
import org.kingcobra.sim.check.Check.Told;
import org.kingcobra.sim.check.Check.Unanswered;
import org.kingcobra.sim.fault.ClientFaultKind;
import org.kingcobra.sim.kernel.RandomStream;
import org.kingcobra.sim.workload.Actor;

/** A client in a simulation: asks for what its actor wants through the {@link ClientCore} that the library ships, in virtual time. */
final class SimClient {
    /** What a client needs of its world. */
    interface World {
        Genesis genesis();

        long nowMicros();

        void after(long delayMicros, Runnable action);

        void send(int from, int to, SimMessage message);

        /** A reply from a batch or from memory, checked against the group's keys. */
        Decoded<Verified> verify(SignedReply reply);

        void signed(Signed event);

        void answered(Answered event, ByteString leaf);

        void blamed(int node, ReplicaFault fault);

        /** A replica has answered an honest one. */
        void told(Told event);

        void retried();

        /** A dishonest one has done this instead of asking. */
        void misbehaved(int node, ClientFaultKind how);

        /** An honest client believes the answer to a fast read. */
        void read(Read event);

        /** A fast read came to nothing and is ordered. */
        void readFailed();

        /** The number with which a client may go on that has nothing on its way, as replicas tell it. */
        long freshOperation(ClientId client);

        /** Somebody with a new key, whom nobody waits for. */
        Identity stranger();

        /** Nothing of this client is to be waited for any more. */
        void done(int node);
    }

    /**
     * Who it is.
     *
     * @param node of the network
     */
    record Role(int node, Identity identity, Actor actor, RandomStream random) {
        ClientId id() {
            return identity.id();
        }
    }

    /** Of what is kept of answered envelopes. */
    private static final long PAST_BYTES_MAX = 1 << 20;

    private static final int ENVELOPE_OPERATIONS_MAX = 1_024;
    private static final int ENVELOPE_BYTES_MAX = 256 << 10;

    /** So far away that a run is over: what is unanswered then is a violation. */
    private static final long NEVER_MICROS = Long.MAX_VALUE / 4;

    /** What the actor has asked for at one time, and what was answered so far. */
    private static final class Question {
        private final List<Optional<Reply>> replies;
        /** Whether the actor hears of the answers: not of what was ordered in place of a read, or is asked once more. */
        private final boolean isHeard;

        Question(int operations, boolean isHeard) {
            this.replies = new ArrayList<>(Collections.nCopies(operations, Optional.empty()));
            this.isHeard = isHeard;
        }

        boolean isAnswered() {
            return replies.stream().allMatch(Optional::isPresent);
        }
    }

    private record Caller(Question question, int index) {}

    private final World world;
    private final Role role;
    private final ClientPace pace;
    private final SimMischief mischief;
    private final SimReader reader;
    private final SimEvents events;
    /** In the order in which they were asked, which is that in which the actor hears the answers. */
    private final ArrayDeque<Question> questions = new ArrayDeque<>();

    private ClientCore<Caller> core;
    private List<RequestedOperation> latest = List.of();
    private ByteString latestLeaf = ByteString.EMPTY;
    private Optional<EnvelopeAnswer> latestAnswer = EnvelopeAnswer.parse(latestLeaf);
    private long wakeAtMicros = Long.MAX_VALUE;
    private boolean thinking;
    private boolean honest = true;
    private boolean isDeaf;

    SimClient(World world, Role role, ClientPace pace) {
        this.world = world;
        this.role = role;
        this.pace = pace;
        this.mischief = new SimMischief(world, role);
        this.reader = new SimReader(world, role.node(), pace.readMicros(), question -> ask(List.of(question), false));
        this.events = new SimEvents(world);
        this.core = newCore(1);
    }

    private ClientCore<Caller> newCore(long firstNumber) {
        ClientCore.Settings settings = new ClientCore.Settings(
                pace.envelopesInFlight(),
                ENVELOPE_OPERATIONS_MAX,
                ENVELOPE_BYTES_MAX,
                pace.retryMicros(),
                NEVER_MICROS);
        return new ClientCore<>(new Outside(), settings, role.identity(), firstNumber);
    }

    /** What the core asks for. */
    private final class Outside implements ClientCore.Surroundings<Caller> {
        @Override
        public Genesis genesis() {
            return world.genesis();
        }

        @Override
        public long freshOperation() {
            return world.freshOperation(role.id());
        }

        @Override
        public Decoded<Verified> verify(SignedReply reply) {
            return world.verify(reply);
        }

        @Override
        public long pastBytesMax() {
            return PAST_BYTES_MAX;
        }

        @Override
        public Caller successor(Caller caller, boolean isOnItsWay) {
            return caller;
        }
    }

    int node() {
        return role.node();
    }

    /** Whether it is to hear the events of a topic. */
    boolean listensTo(String topic) {
        return role.actor().listensTo(topic);
    }

    /** Whether nothing of it is to be waited for. */
    boolean isDone() {
        return !honest || (role.actor().isDone() && questions.isEmpty() && !reader.isBusy());
    }

    /** The first operation that it waits for, if it does. */
    Optional<Unanswered> unanswered() {
        if (isDone()) {
            return Optional.empty();
        }
        return Optional.of(core.oldest()
                .map(oldest -> new Unanswered(role.node(), oldest.operation(), oldest.sentMicros()))
                .orElse(new Unanswered(role.node(), core.nextNumber(), world.nowMicros())));
    }

    /** Begins, or goes on, to ask. One question may wait while as many envelopes as it may send are in flight. */
    void start() {
        if (!thinking && !role.actor().isDone() && questions.size() <= pace.envelopesInFlight()) {
            thinking = true;
            world.after(role.random().exponential(pace.thinkMeanMicros()), this::ask);
        }
    }

    /** To be called before it starts: it will not always keep to the rules, so nothing of it is to be waited for. */
    void turnDishonest() {
        honest = false;
        world.done(role.node());
    }

    /** Keeps to the rules no longer, or again. */
    void misbehave(Optional<ClientFaultKind> how) {
        check(!honest, "client %s is honest", role.node());
        mischief.begin(how);
        start();
    }

    /** Asks for what it has asked for last once more, as another operation, and waits for that. */
    void askOnceMore() {
        if (honest && !latest.isEmpty()) {
            ask(role.actor().farewell(latest), false);
        }
    }

    private void ask() {
        thinking = false;
        if (role.actor().restarts()) { // whoever was asked may answer, and nobody listens
            questions.clear();
            core = newCore(core.nextNumber());
        }
        Optional<RequestedOperation> question = reader.isBusy() || mischief.hasVanished()
                ? Optional.empty()
                : role.actor().question();
        if (question.isPresent()) {
            reader.ask(question.get());
            start();
            return;
        }
        List<RequestedOperation> operations = role.actor().next();
        if (operations.isEmpty()) {
            return; // an answer will tell it how to go on
        }
        latest = operations;
        if (mischief.isOn()) { // nobody answers: it goes on by itself, and its actor hears no more
            isDeaf = true;
            mischief.instead(core.leaveOut(operations.size()), operations);
            world.after(role.random().exponential(pace.thinkMeanMicros()), this::start);
        } else {
            ask(operations, true);
            start();
        }
    }

    private void ask(List<RequestedOperation> operations, boolean isHeard) {
        Question question = new Question(operations.size(), isHeard);
        questions.add(question);
        for (int i = 0; i < operations.size(); i++) {
            core.add(operations.get(i), new Caller(question, i));
        }
        core.flush(world.nowMicros());
        perform();
    }

    private void perform() {
        core.takeEffects().forEach(this::perform);
        long wanted = core.nextWakeMicros();
        if (wanted < wakeAtMicros) {
            wakeAtMicros = wanted;
            world.after(Math.max(1, wanted - world.nowMicros()), () -> wake(wanted));
        }
    }

    private void wake(long wanted) {
        if (wanted == wakeAtMicros) {
            wakeAtMicros = Long.MAX_VALUE;
            core.tick(world.nowMicros());
            perform();
        }
    }

    private void perform(ClientEffect<Caller> effect) {
        if (effect instanceof ClientEffect.Send<Caller> send) {
            send(send.envelope(), send.isRepeated());
        } else if (effect instanceof ClientEffect.Answered<Caller> answered) {
            believe(answered);
        } else if (effect instanceof ClientEffect.Blame<Caller> blame && honest) {
            world.blamed(role.node(), blame.fault());
        } // nobody is to blame for what could be nonsense from a link, and what is undecided stays unanswered
    }

    private void send(Envelope envelope, boolean isRepeated) {
        if (isRepeated) {
            world.retried();
        } else {
            mischief.remember(envelope.bytes());
            world.signed(new Signed(world.nowMicros(), role.node(), envelope, honest));
        }
        SimMessage request = new SimMessage.Request(envelope.bytes());
        for (int seat = 0; seat < world.genesis().size().n() && !mischief.hasVanished(); seat++) {
            world.send(role.node(), seat, request);
        }
    }

    void receive(int from, SimMessage message) {
        boolean isReplica = from < world.genesis().size().n();
        if (isReplica && message instanceof SimMessage.ReadAnswer answer) {
            reader.receive(from, answer);
            start();
            endIfDone();
        } else if (isReplica && message instanceof SimMessage.Answer answer) {
            read(answer.reply().getLeaf())
                    .filter(told -> told.isTo(role.id()))
                    .ifPresentOrElse(told -> receive(from, answer.reply(), told), () -> hear(from, answer.reply()));
        }
    }

    private void hear(int from, SignedReply reply) {
        events.receive(from, reply).ifPresent(event -> {
            role.actor().heard(event);
            start();
        });
    }

    /** Most replicas tell what the one before has told. */
    private Optional<EnvelopeAnswer> read(ByteString leaf) {
        if (!leaf.equals(latestLeaf)) {
            latestLeaf = leaf;
            latestAnswer = EnvelopeAnswer.parse(leaf);
        }
        return latestAnswer;
    }

    private void receive(int from, SignedReply reply, EnvelopeAnswer told) {
        long first = told.firstOperation();
        if (honest && !told.settlesNothing() && core.remembers(first)) {
            world.told(new Told(world.nowMicros(), role.node(), from, first, reply));
        }
        core.receive(from, reply, world.nowMicros());
        perform();
    }

    private void believe(ClientEffect.Answered<Caller> answered) {
        if (answered.replies().stream().anyMatch(reply -> reply.is(HostStatus.EXPIRED))) {
            isDeaf = true; // a crowd took its place, and it will never know: the shipped client says so by an exception
            turnDishonest();
            return;
        }
        if (honest) {
            long first = answered.first().number();
            world.answered(
                    new Answered(world.nowMicros(), role.node(), role.id(), first, answered.replies()),
                    answered.leaf());
        }
        for (int i = 0; i < answered.callers().size(); i++) {
            Caller caller = answered.callers().get(i);
            caller.question()
                    .replies
                    .set(caller.index(), Optional.of(answered.replies().get(i)));
        }
        tellActor();
        start();
        endIfDone();
    }

    private void endIfDone() {
        if (isDone()) {
            world.done(role.node());
        }
    }

    private void tellActor() {
        while (!questions.isEmpty() && questions.element().isAnswered()) {
            Question answered = questions.remove();
            if (answered.isHeard && !isDeaf) {
                role.actor()
                        .answered(answered.replies.stream()
                                .flatMap(Optional::stream)
                                .toList());
            }
        }
    }
}
