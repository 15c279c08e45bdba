package org.kingcobra.sim.internal.group;

import static org.kingcobra.bft.model.Invariants.check;
import static org.kingcobra.sim.check.InvariantId.CORRECT_REPLIES;
import static org.kingcobra.sim.check.InvariantId.EVENTS_IN_ORDER;
import static org.kingcobra.sim.check.InvariantId.LINEARIZABILITY;

import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.node.client.ClientCore;
import org.kingcobra.bft.internal.node.client.ClientEffect;
import org.kingcobra.bft.internal.node.client.EnvelopeAnswer;
import org.kingcobra.bft.internal.node.client.HintQuorum;
import org.kingcobra.bft.internal.node.client.ReplicaNotice;
import org.kingcobra.bft.internal.request.Envelope;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.request.SignedReplies;
import org.kingcobra.bft.internal.request.SignedReplies.Verified;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Decoded;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.OperationId;
import org.kingcobra.sim.fault.ClientFaultKind;
import org.kingcobra.sim.internal.event.SimEvent.Answered;
import org.kingcobra.sim.internal.event.SimEvent.Blamed;
import org.kingcobra.sim.internal.event.SimEvent.Read;
import org.kingcobra.sim.internal.event.SimEvent.ReplyReceived;
import org.kingcobra.sim.internal.event.SimEvent.Signed;
import org.kingcobra.sim.internal.event.SimEvent.Unanswered;
import org.kingcobra.sim.internal.kernel.SimMessage;
import org.kingcobra.sim.internal.session.Actor;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.sim.report.Mark;

/**
 * A client in a simulation, in virtual time. It sends its actor's operations through one or more instances of the
 * {@link ClientCore} that the library ships. The instances share the client's key and its node of the network.
 */
public final class SimClient {

    /**
     * The client's identity and program.
     *
     * @param node its number on the network
     */
    record Role(int node, Identity identity, Actor actor, RandomStream random) {
        ClientId id() {
            return identity.id();
        }
    }

    /** The limit for the answered envelopes that the core keeps. It also holds all envelopes that time out together. */
    private static final long PAST_BYTES_MAX = 4 << 20;

    /** If several instances run, one of them restarts before one request in this many. */
    private static final int ONE_IN_RESTARTS = 3;

    /** One request in this many has a short timeout, and another one is cancelled. */
    private static final int ONE_IN_WITHDRAWALS = 8;

    private static final int ENVELOPE_OPERATIONS_MAX = 1_024;
    public static final int ENVELOPE_BYTES_MAX = 256 << 10;

    /** The operations that the actor has sent together, with the replies so far. */
    private static final class Question {
        private final List<Optional<Reply>> replies;
        /** Whether the actor gets the replies. It gets none for a read or for the final request. */
        private final boolean isHeard;

        Question(int operations, boolean isHeard) {
            this.replies = new ArrayList<>(Collections.nCopies(operations, Optional.empty()));
            this.isHeard = isHeard;
        }

        boolean isAnswered() {
            return replies.stream().allMatch(Optional::isPresent);
        }
    }

    private record Caller(Question question, int index, RequestedOperation operation) {
        /** A caller with an operation of its own, which {@link NotSentCheck} knows by its identity. */
        static Caller of(Question question, int index, RequestedOperation operation) {
            return new Caller(question, index, new RequestedOperation(operation.service(), operation.payload()));
        }
    }

    private record OpenRead(RequestedOperation query, long sinceMicros) {}

    private static final Caller READER =
            new Caller(new Question(0, false), 0, new RequestedOperation(0, ByteString.EMPTY));

    private final SimGroup group;
    private final Role role;
    private final ClientPace pace;
    private final Runnable onDone;
    private final ByzantineClient byzantine;

    private final Map<String, HintQuorum> hints = new TreeMap<>();
    private final FastReadCheck readAnswers = new FastReadCheck();
    /** The open requests in the order of sending, which is also the order in which the actor gets the replies. */
    private final ArrayDeque<Question> questions = new ArrayDeque<>();

    private final List<ClientCore<Caller>> cores = new ArrayList<>();
    /** Generates the ids of instances, their restarts, and which of them sends. */
    private final RandomStream turns;

    private final RandomStream audits;
    private final RandomStream withdrawals;
    private final NotSentCheck notSent;

    /** The callers that wait in a retry, with their instances. A retry keeps its envelope, so it can end as too late. */
    private final Map<Caller, ClientCore<Caller>> retrying = new LinkedHashMap<>();

    /** The replicas whose links it has seen close. */
    private final Set<Integer> unlinked = new TreeSet<>();

    /** The configurations that this client has verified. */
    private ConfigurationChain chain;

    private List<RequestedOperation> latest = List.of();
    private Optional<OpenRead> reading = Optional.empty();
    private long wakeAtMicros = Long.MAX_VALUE;
    private boolean thinking;
    private boolean honest = true;
    private boolean isDeaf;
    private boolean isHeldBack;

    /** @param onDone is called when the run need not wait for this client any more */
    SimClient(SimGroup group, Role role, ClientPace pace, Runnable onDone) {
        this.onDone = onDone;
        this.chain = ConfigurationChain.of(group.identities().genesis());
        this.group = group;
        this.role = role;
        this.pace = pace;
        this.byzantine = new ByzantineClient(group, role);

        this.turns = group.random("instances of " + role.node());
        this.audits = group.random("audits of " + role.node());
        this.withdrawals = group.random("withdrawals of " + role.node());
        this.notSent = new NotSentCheck(() -> group.log()
                .violate(CORRECT_REPLIES, role.node(), "the client has signed a command that it reported as not sent"));
        for (int i = 0; i < pace.instances(); i++) {
            cores.add(newCore());
        }
        role.actor().checksEventsBy(new Events());
    }

    /** The truth with which the actor compares its events. A dishonest client may get the replies to other operations. */
    private final class Events implements Actor.EventOracle {
        @Override
        public boolean mayBeDeleted(String topic, ByteString event) {
            return group.session().mayBeDeleted(topic, event);
        }

        @Override
        public List<ByteString> published(String topic) {
            return group.progress().published(topic);
        }

        @Override
        public void delivered() {
            group.marks().reach(Mark.EVENT_DELIVERED);
        }

        @Override
        public void violate(String fault) {
            if (honest) {
                group.log().violate(EVENTS_IN_ORDER, node(), fault);
            }
        }
    }

    private ClientCore<Caller> newCore() {
        ClientCore.Settings settings = new ClientCore.Settings(
                pace.envelopesInFlight(),
                ENVELOPE_OPERATIONS_MAX,
                ENVELOPE_BYTES_MAX,
                pace.retryMicros(),
                pace.timeoutMicros(),
                pace.readMicros(),
                /* routes= */ true,
                /* verifiesAll= */ false);
        return new ClientCore<>(new Outside(), settings, role.identity(), turns.nextLong(), 1);
    }

    /** The environment of the client's core. */
    private final class Outside implements ClientCore.ClientIo<Caller>, ClientCore.GroupView {
        @Override
        public ClientCore.GroupView group() {
            return this;
        }

        @Override
        public Genesis genesis() {
            return group.identities().genesis();
        }

        @Override
        public Optional<Digest> historyId() {
            return Optional.of(chain.groupId());
        }

        @Override
        public Configuration configuration() {
            return chain.newest();
        }

        @Override
        public long freshOperation() {
            return group.progress().freshOperation(role.id());
        }

        @Override
        public long agreedTimeMicros() {
            return group.progress().agreedTimeMicros();
        }

        @Override
        public Decoded<Verified> verify(SignedReply reply) {
            return SignedReplies.verify(
                    reply, chain.groupId(), chain.newest(), group.identities().keys());
        }

        @Override
        public boolean isLinked(int replica) {
            return !unlinked.contains(replica);
        }

        @Override
        public int draw(int bound) {
            return audits.below(bound);
        }

        @Override
        public long pastBytesMax() {
            return PAST_BYTES_MAX;
        }

        @Override
        public Caller successor(Caller caller) {
            return caller;
        }

        @Override
        public Caller nobody() {
            return new Caller(new Question(1, false), 0, READER.operation());
        }
    }

    public Configuration configuration() {
        return chain.newest();
    }

    public int node() {
        return role.node();
    }

    /** The process of a replica has ended, and has closed its links. */
    void unlinked(int replica) {
        unlinked.add(replica);
        group.after(1, () -> {
            cores.forEach(core -> core.unlinked(replica));
            perform();
        });
    }

    /** A replica has started. */
    void linked(int replica) {
        unlinked.remove(replica);
    }

    /** Whether the client subscribes to a topic. */
    boolean listensTo(String topic) {
        return role.actor().listensTo(topic);
    }

    /** Whether the run need not wait for this client. */
    public boolean isDone() {
        return !honest || (role.actor().isDone() && questions.isEmpty() && reading.isEmpty());
    }

    /** The first operation that it waits for, if it does. */
    public Optional<Unanswered> unanswered() {
        if (isDone()) {
            return Optional.empty();
        }
        return Optional.of(cores.stream()
                .flatMap(core -> core.oldest().stream())
                .findFirst()
                .map(oldest -> new Unanswered(role.node(), oldest.operation(), oldest.sentMicros()))
                .orElse(new Unanswered(role.node(), cores.get(0).nextNumber(), group.nowMicros())));
    }

    /** Starts or continues sending. One request may be queued while the limit of envelopes is in flight. */
    void start() {
        if (!thinking && !isHeldBack && !role.actor().isDone() && questions.size() <= pace.envelopesInFlight()) {
            thinking = true;
            long meanMicros = role.actor().thinkMicros(pace.thinkMeanMicros());
            group.after(setsUp() ? 0 : role.random().exponential(meanMicros), this::ask);
        }
    }

    public boolean setsUp() {
        return role.actor().setsUp();
    }

    /** A client that is held back does not start. */
    void setHeldBack(boolean isSo) {
        isHeldBack = isSo;
    }

    /** Marks the client as Byzantine, so that the run does not wait for it. Call it before the client starts. */
    public void turnDishonest() {
        honest = false;
        role.actor().turnsDishonest();
        onDone.run();
    }

    /** Begins a kind of misbehavior, or ends it if the argument is empty. */
    public void misbehave(Optional<ClientFaultKind> how) {
        check(!honest, "client %s is honest", role.node());
        byzantine.begin(how);
        start();
    }

    /** Sends a final request with new operation numbers, and waits for its reply. */
    void askOnceMore() {
        if (honest && !latest.isEmpty()) {
            ask(role.actor().farewell(latest), false);
        }
    }

    private void ask() {
        thinking = false;
        if (role.actor().restarts()) { // Replies to the old instances are ignored.
            questions.clear();
            hints.clear();
            reading = Optional.empty();
            cores.replaceAll(ended -> newCore());
        } else if (cores.size() > 1 && turns.below(ONE_IN_RESTARTS) == 0) {
            restart(turns.below(cores.size()));
        }
        Optional<RequestedOperation> question = reading.isPresent() || byzantine.hasVanished()
                ? Optional.empty()
                : role.actor().question();
        if (question.isPresent()) {
            reading = Optional.of(new OpenRead(question.get(), group.nowMicros()));
            read(turns.pick(cores), question.get());
            perform();
            start();
            return;
        }
        List<RequestedOperation> operations = role.actor().next();
        if (operations.isEmpty()) {
            endIfDone(); // A restart may have dropped its last operations.
            return; // The next reply lets the actor continue.
        }
        latest = operations;
        if (byzantine.isOn()) { // No reply will come, so the client continues by itself and its actor gets no more.
            isDeaf = true;
            ClientCore<Caller> core = turns.pick(cores);
            byzantine.instead(core.instance().id(), core.leaveOut(operations.size()), operations);
            group.after(role.random().exponential(pace.thinkMeanMicros()), this::start);
        } else {
            ask(operations, true);
            start();
        }
    }

    private void read(ClientCore<Caller> core, RequestedOperation query) {
        readAnswers.forget();
        core.read(query, READER, deadlineMicros(), group.nowMicros());
    }

    private long deadlineMicros() {
        return group.nowMicros() + pace.timeoutMicros();
    }

    /** Replaces one instance by a new one, unless the actor needs an answer that may be lost with it. */
    private void restart(int index) {
        boolean isBusy = cores.get(index).oldest().isPresent();
        if (reading.isPresent() || (isBusy && role.actor().needsAnswers())) {
            return;
        }
        cores.set(index, newCore())
                .withdrawAll()
                .forEach(call -> questions.remove(call.caller().question()));
        if (isBusy) {
            group.marks().reach(Mark.INSTANCE_KILLED);
        }
        deliverReplies();
    }

    private void ask(List<RequestedOperation> operations, boolean isHeard) {
        ClientCore<Caller> core = turns.pick(cores);
        Question question = new Question(operations.size(), isHeard);
        questions.add(question);
        int fate = withdrawals.below(ONE_IN_WITHDRAWALS);
        long waitMicros = 1 + withdrawals.exponential(pace.retryMicros() >> withdrawals.below(10));
        List<Caller> callers = new ArrayList<>();
        for (RequestedOperation operation : operations) {
            Caller caller = Caller.of(question, callers.size(), operation);
            callers.add(caller);
            core.add(caller.operation(), caller, fate == 0 ? group.nowMicros() + waitMicros : deadlineMicros());
        }
        if (fate == 1) {
            group.after(waitMicros, () -> cancel(core, callers));
        }
        core.flush(group.nowMicros());
        if (cores.stream().filter(any -> any.oldest().isPresent()).count() > 1) {
            group.marks().reach(Mark.INSTANCES_OVERLAPPED);
        }
        perform();
    }

    private void cancel(ClientCore<Caller> core, List<Caller> callers) {
        if (cores.contains(core)) {
            callAgain(
                    core,
                    callers.stream()
                            .flatMap(caller -> core.withdraw(caller).stream())
                            .toList());
            perform();
        }
    }

    /** The actor needs its answers, so the client does as the guide says. It retries a sent command, and sends any other as a new one. */
    private void callAgain(ClientCore<Caller> core, List<ClientEffect.Withdrawn<Caller>> calls) {
        for (ClientEffect.Withdrawn<Caller> call : calls) {
            Caller caller = call.caller();
            if (call.sent().isPresent()) {
                group.marks().reach(Mark.CALL_INDETERMINATE);
                retrying.put(caller, core);
                var _ = core.retry(call.sent().get(), deadlineMicros(), group.nowMicros());
            } else if (caller.equals(READER)) {
                reading.ifPresent(open -> read(core, open.query()));
            } else {
                group.marks().reach(Mark.CALL_NOT_SENT);
                notSent.reportedNotSent(caller.operation());
                sendAsNew(core, caller);
            }
        }
        core.flush(group.nowMicros());
    }

    private void sendAsNew(ClientCore<Caller> core, Caller caller) {
        Caller next = Caller.of(caller.question(), caller.index(), caller.operation());
        core.add(next.operation(), next, deadlineMicros());
    }

    private void performEffectsOf(ClientCore<Caller> core) {
        List<ClientEffect.Withdrawn<Caller>> expired = new ArrayList<>();
        for (ClientEffect<Caller> effect : core.takeEffects()) {
            switch (effect) {
                case ClientEffect.Send<Caller> send -> sendNew(send);
                case ClientEffect.Repeat(ByteString envelope) -> {
                    group.marks().reach(Mark.CLIENT_RETRIED);
                    send(envelope);
                }
                case ClientEffect.Resend(int replica, ByteString envelope) -> send(replica, envelope);
                case ClientEffect.SendRead<Caller> read -> sendRead(read);
                case ClientEffect.ReadDone(var _, Reply reply) -> believeRead(reply);
                case ClientEffect.Answered<Caller> answered -> believe(answered);
                case ClientEffect.Withdrawn<Caller> call -> expired.add(call);
                case ClientEffect.Shed(Caller caller) -> {
                    group.marks().reach(Mark.CALL_SHED);
                    expired.add(new ClientEffect.Withdrawn<>(caller, Optional.empty(), /* wasOverloaded= */ true));
                }
                case ClientEffect.Blame(var fault) -> {
                    if (honest) {
                        group.log().publish(new Blamed(group.nowMicros(), role.node(), fault));
                    }
                }
                // These operations stay unanswered.
                case ClientEffect.Undecided<Caller> _, ClientEffect.Unsigned<Caller> _ -> {}
                // A simulated client keeps no log, and asks for no receipts.
                case ClientEffect.Overloaded<Caller> _,
                        ClientEffect.Unasked<Caller> _,
                        ClientEffect.Attested<Caller> _ -> {}
            }
        }
        if (!expired.isEmpty()) {
            callAgain(core, expired);
            performEffectsOf(core);
        }
    }

    private void perform() {
        long soonest = Long.MAX_VALUE;
        for (ClientCore<Caller> core : cores) {
            performEffectsOf(core);
            soonest = Math.min(soonest, core.nextWakeMicros());
        }
        long wanted = soonest;
        if (wanted < wakeAtMicros) {
            wakeAtMicros = wanted;
            group.after(Math.max(1, wanted - group.nowMicros()), () -> wake(wanted));
        }
    }

    private void wake(long wanted) {
        if (wanted == wakeAtMicros) {
            wakeAtMicros = Long.MAX_VALUE;
            cores.forEach(core -> core.tick(group.nowMicros()));
            perform();
        }
    }

    private void sendNew(ClientEffect.Send<Caller> send) {
        ByteString bytes = send.envelope();
        byzantine.remember(bytes);
        Envelope envelope = group.identities().read(bytes);
        if (envelope.deadlineMicros() < 0) {
            group.marks().reach(Mark.ENVELOPE_WITHDRAWN);
        }
        notSent.signed(envelope, send.operations());
        group.log().publish(new Signed(group.nowMicros(), role.node(), envelope, honest));
        if (send.recipients().isEmpty()) {
            send(bytes);
        }
        send.recipients().forEach(replica -> send(replica, bytes));
    }

    private void sendRead(ClientEffect.SendRead<Caller> read) {
        if (readAnswers.asked(read) > configuration().size().oneCorrect()) {
            group.marks().reach(Mark.READ_ASKED_ALL);
        }
        group.transport()
                .send(node(), read.replica(), new SimMessage.Read(read.number(), read.minimum(), read.query()));
    }

    private void believeRead(Reply reply) {
        readAnswers
                .objection(configuration().size())
                .ifPresent(why -> group.log().violate(LINEARIZABILITY, node(), "it believes a fast read, but " + why));
        endRead(reply);
        start();
        endIfDone();
    }

    private void endRead(Reply reply) {
        reading.filter(read -> !reply.is(CoreStatus.RESULT_FORGOTTEN) && !reply.is(CoreStatus.CONFLICT))
                .ifPresent(read -> {
                    group.marks().reach(Mark.READ_FAST);
                    group.log()
                            .publish(new Read(
                                    node(), role.id(), read.sinceMicros(), group.nowMicros(), read.query(), reply));
                });
        reading = Optional.empty();
    }

    private void send(ByteString envelope) {
        SimMessage request = new SimMessage.Request(envelope);
        if (!byzantine.hasVanished()) {
            configuration().voters().forEach(replicaId -> group.transport().send(role.node(), replicaId, request));
        }
    }

    private void send(int replica, ByteString envelope) {
        if (!byzantine.hasVanished()) {
            group.transport().send(node(), replica, new SimMessage.Request(envelope));
        }
    }

    void receive(int from, SimMessage message) {
        if (message instanceof SimMessage.Transfer(TransferMessage.FoundLinks(ByteString page))) {
            chain = chain.extendedBy(page, group.identities().keys());
            new ChainCheck(group).verifyLearned(node(), chain);
            cores.forEach(core -> core.flush(group.nowMicros()));
            perform();
        } else if (configuration().votes(from)) {
            receiveFromVoter(from, message);
        }
    }

    private void receiveFromVoter(int from, SimMessage message) {
        switch (message) {
            case SimMessage.ReadAnswer(long number, var answer) -> {
                readAnswers.received(from, number, answer);
                passOn(from, new ReplicaNotice.ReadReply(number, answer));
            }
            case SimMessage.Refusal(var busy) -> passOn(from, busy);
            case SimMessage.Spent(var notice) -> passOn(from, notice);
            case SimMessage.Hint(var hint) -> passOn(from, new ReplicaNotice.Leader(hint));
            case SimMessage.EventHint(var hint) -> hear(from, hint);
            case SimMessage.Answer(var reply) -> route(from, reply);
            case SimMessage.Ordering _, SimMessage.Transfer _, SimMessage.Request _, SimMessage.Read _ -> {}
        }
    }

    private void passOn(int from, ReplicaNotice notice) {
        cores.forEach(core -> core.receive(from, notice, group.nowMicros()));
        perform();
    }

    /** A reply goes to the instance that it names, as on that instance's connection. One that has ended gets nothing. */
    private void route(int from, SignedReply reply) {
        for (ClientCore<Caller> core : cores) {
            Optional<EnvelopeAnswer> answer = core.parse(reply.getLeaf()).filter(any -> any.isTo(core.instance()));
            if (answer.isPresent()) {
                receive(core, from, reply, answer.get());
                return;
            }
        }
    }

    private void hear(int from, ReplicaNotice.EventHint hint) {
        if (hints.computeIfAbsent(hint.topic(), topic -> new HintQuorum()).add(from, hint, configuration())) {
            role.actor().hinted(hint.topic());
            start();
        }
    }

    private void receive(ClientCore<Caller> core, int from, SignedReply reply, EnvelopeAnswer answer) {
        long first = answer.firstOperation();
        if (honest && !answer.settlesNothing() && core.listensTo(from, first, group.nowMicros())) {
            group.log()
                    .publish(new ReplyReceived(
                            group.nowMicros(), role.node(), from, new OperationId(core.instance(), first), reply));
        }
        core.receive(from, reply, group.nowMicros());
        perform();
    }

    private void believe(ClientEffect.Answered<Caller> answered) {
        for (int i = 0; i < answered.replies().size(); i++) {
            if (answered.replies().get(i).is(CoreStatus.DEADLINE_EXCEEDED)) {
                notSent.refusedAsLate(new OperationId(
                        answered.first().sender(), answered.first().number() + i));
            }
        }
        if (answered.replies().stream().anyMatch(reply -> reply.is(CoreStatus.EXPIRED))) {
            isDeaf = true; // A crowd has evicted it, so the outcome is unknown. The shipped client throws here.
            turnDishonest();
            return;
        }
        if (honest) {

            group.log()
                    .publish(new Answered(
                            group.nowMicros(), role.node(), answered.first(), answered.replies(), answered.leaf()));
        }
        for (int i = 0; i < answered.callers().size(); i++) {
            Caller caller = answered.callers().get(i);
            Reply reply = answered.replies().get(i);
            ClientCore<Caller> retried = retrying.remove(caller);
            if (retried != null && reply.is(CoreStatus.DEADLINE_EXCEEDED)) {
                sendAsNew(retried, caller); // It has not run.
                retried.flush(group.nowMicros());
                group.after(0, this::perform);
            } else if (caller.equals(READER)) {
                group.marks().reach(Mark.READ_IN_ORDER);
                // A dishonest client may have signed another operation under this number, and get its reply.
                reading = reading.filter(read -> honest);
                endRead(reply);
            } else {
                caller.question().replies.set(caller.index(), Optional.of(reply));
            }
        }
        deliverReplies();
        start();
        endIfDone();
    }

    private void endIfDone() {
        if (isDone()) {
            onDone.run();
        }
    }

    private void deliverReplies() {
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
