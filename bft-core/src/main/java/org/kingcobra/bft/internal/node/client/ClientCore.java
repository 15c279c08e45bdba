package org.kingcobra.bft.internal.node.client;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.Lists;
import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.message.Admission;
import org.kingcobra.bft.internal.message.MessageBodyId;
import org.kingcobra.bft.internal.message.Routing;
import org.kingcobra.bft.internal.node.client.ClientEffect.Withdrawn;
import org.kingcobra.bft.internal.node.client.InFlight.OutgoingEnvelope;
import org.kingcobra.bft.internal.node.client.OperationQueue.Asked;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.request.SignedReplies;
import org.kingcobra.bft.internal.request.SignedReplies.Verified;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientInstance;
import org.kingcobra.bft.model.Decoded;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.model.OperationId;
import org.kingcobra.bft.status.ReplicaFault;

/**
 * One client of a group, without a thread, a socket or a clock.
 *
 * <p><b>Problem.</b> Any f replicas may lie or stay silent, and messages get lost. A caller must still get the true answer, and its
 * command must not run twice. Asking all replicas and checking all signatures each time would be slow.
 *
 * <p><b>Steps.</b>
 *
 * <ol>
 *   <li>Operations wait in a queue. {@link #flush} numbers them and signs one envelope, when the window, the {@link ConcurrencyLimit}
 *       and {@link LingerPolicy} allow it. It sheds those that have too little time left.
 *   <li>A small envelope usually goes to the leader alone, and names the replicas that are to answer. Others go to all.
 *   <li>If an answer is late or differs, or a link closes, all replicas get the envelope. It is repeated at growing intervals.
 *   <li>f+1 equal answers complete its callers. A signed answer that differs can lead to an accusation.
 *   <li>If an envelope has waited long behind other work, the client withdraws it. Its commands are queued again if they have not run.
 *   <li>At a caller's deadline, a queued operation is withdrawn. For a sent one the outcome is indeterminate, and its envelope is kept
 *       for a {@link #retry}, as memory allows.
 * </ol>
 *
 * <p>Queries first try {@link UnorderedReads}, and join the queue if that fails.
 *
 * <p><b>Invariants.</b> A repeated operation keeps its number, by which the group knows it. It gets a new one only after the group has
 * answered that it never ran. An operation that was reported as not sent is in no later envelope.
 * Equal calls, with equal results of its {@link ClientIo}, give equal effects.
 *
 * <p><b>Threads.</b> One thread calls it at a time, and performs the {@link #takeEffects() effects} after each call.
 *
 * @param <C> the caller that waits for an operation; opaque to this class
 */
public final class ClientCore<C> {
    /** The deadline of an operation for which nobody waits. */
    public static final long NO_DEADLINE = Long.MAX_VALUE;

    /** The retry interval doubles with each retry, up to this multiple of the first interval. */
    private static final int RETRY_GROWTH_MAX = 8;

    /** An answer counts only if it is at most this many batches old. That leaves as many for an accusation. */
    static final int ANSWER_AGE_BATCHES_MAX = Limits.JUDGED_BATCHES / 2;

    /** One envelope in this many is audited: all replicas answer, and each signature is checked. */
    static final int ENVELOPES_PER_AUDIT = 64;

    /** An envelope is also audited if none was for this long, so a client with few operations finds faulty replicas too. */
    static final long AUDIT_MICROS = 4_000_000;

    /**
     * The settings for batching operations into envelopes, and for timeouts.
     *
     * @param envelopesInFlight further operations wait, and gather, while this many envelopes are unanswered. Small
     *     ones for a receipt count as a fraction
     * @param envelopeOperations an envelope with this many operations is full
     * @param envelopeBytes an envelope with this many bytes of payload is full
     * @param retryMicros the time until an unanswered envelope is first resent
     * @param timeoutMicros the time for which an unanswered envelope is resent, unless a caller waits longer
     * @param readMicros the time until an unordered read is repeated; 0 orders every read
     * @param routes whether small envelopes go to the leader alone (rule 23). Otherwise all go to every replica
     * @param verifiesAll whether an answer counts only after its signature is checked. Then all replicas answer, and reads are ordered
     */
    public record Settings(
            int envelopesInFlight,
            int envelopeOperations,
            int envelopeBytes,
            long retryMicros,
            long timeoutMicros,
            long readMicros,
            boolean routes,
            boolean verifiesAll) {}

    /** The services that the shell provides to the client. */
    public interface ClientIo<C> extends ReplicaKeys {
        GroupView group();

        /** A new caller for an operation whose original caller has learned that the outcome is indeterminate. */
        C successor(C caller);

        /** A caller for an outcome that nobody awaits, such as that of an accusation. */
        C nobody();
    }

    /** The shell's knowledge of the group, which all of its clients share. */
    public interface GroupView {
        Genesis genesis();

        /** The history whose answers count; empty until the client has learned it. */
        Optional<Digest> historyId();

        /**
         * An operation number at which a client with nothing in flight can continue, even if the group has forgotten
         * it. The batches that cannot hold this number are past.
         */
        long freshOperation();

        /** An agreed time that the group has reached, in microseconds since the epoch. The client never reads a wall clock. */
        long agreedTimeMicros();

        /** Whether there is a link to the replica, as far as the shell knows. */
        boolean isLinked(int replica);

        /** A number from 0 to {@code bound - 1} that no replica can predict. */
        int draw(int bound);

        /** The memory limit for envelopes that were answered or have timed out, in bytes. */
        long pastBytesMax();
    }

    private final ClientIo<C> io;
    private final Settings settings;
    private final Digest group;
    private final ClientInstance self;
    private final EnvelopeSigner signer;
    private final OperationQueue<C> queue;
    private final InFlight<C> sent = new InFlight<>();
    private final UnorderedReads<C> reads;
    private final Backoff<C> backoff;
    private final ConcurrencyLimit limit;
    private final LingerPolicy lingerPolicy = new LingerPolicy();
    private final ReplicaChoice choice;
    private final List<ClientEffect<C>> effects = new ArrayList<>();
    /** By the number of the operation. */
    private final TreeMap<Long, ReceiptCollector<C>> receipts = new TreeMap<>();

    private final Accusations accusations;
    private final FalseReads falseReads = new FalseReads(this::addUnawaited);

    /** The key of the last valid signature on each replica's link. */
    private final Map<Integer, ClientId> linkKeys = new TreeMap<>();

    private long nextAuditMicros = Long.MIN_VALUE;
    private boolean hasEnded;
    /** Whether the group has forgotten this client: it continues with a fresh number once nothing is in flight. */
    private boolean forgotten;

    /** When the operations that {@link LingerPolicy} holds back leave. */
    private long heldUntilMicros = Long.MAX_VALUE;

    /** Positive if one of the last envelopes was large: how many small ones may follow until that is forgotten. */
    private int smallUntilRouted;

    /** The latest agreed time that a refusal has named. */
    private long refusedAtMicros;

    /** Until when it reports overload, because it has shed a call. */
    private long shedsUntilMicros = Long.MIN_VALUE;

    private Configuration configuration;

    /**
     * @param instance the id of this {@link ClientInstance}
     * @param firstNumber higher than any operation number that this instance has used in this group
     */
    public ClientCore(ClientIo<C> io, Settings settings, Identity identity, long instance, long firstNumber) {
        this.io = io;
        this.settings = settings;
        this.self = new ClientInstance(identity.id(), instance);
        this.group = io.group().genesis().groupId();
        this.signer = new EnvelopeSigner(group, identity, instance);
        this.queue = new OperationQueue<>(settings, firstNumber);
        this.configuration = io.configuration();
        this.choice = new ReplicaChoice(self, configuration, settings.retryMicros(), io.group()::isLinked);
        this.reads = new UnorderedReads<>(configuration, settings, choice, queue, falseReads, effects::add);
        this.limit = new ConcurrencyLimit(settings.timeoutMicros());
        this.backoff = new Backoff<>(configuration.size(), settings, effects::add);
        this.accusations = new Accusations(
                io::configuration,
                settings,
                command -> addUnawaited(new RequestedOperation(CoreRequests.TAG, command)));
    }

    public ClientInstance instance() {
        return self;
    }

    /** Returns and clears the effects since the last call. */
    public List<ClientEffect<C>> takeEffects() {
        List<ClientEffect<C>> taken = effects.isEmpty() ? List.of() : List.copyOf(effects);
        effects.clear();
        return taken;
    }

    /** Adds an operation, which leaves with the next {@link #flush} unless its deadline has passed. */
    public void add(RequestedOperation operation, C caller, long deadlineMicros) {
        lingerPolicy.onCall();
        queue.add(new Asked<>(operation, caller, deadlineMicros));
    }

    /** As {@link #add}, and gathers a quorum's signatures of the answer until {@link #endReceipt}. */
    public void addForReceipt(RequestedOperation operation, C caller, long deadlineMicros) {
        queue.add(new Asked<>(operation, caller, deadlineMicros, /* wantsReceipt= */ true, /* isAbandoned= */ false));
    }

    /** Stops gathering signatures for a caller, and returns how many replicas have agreed. */
    public int endReceipt(C caller) {
        for (Map.Entry<Long, ReceiptCollector<C>> entry : receipts.entrySet()) {
            ReceiptCollector<C> collector = entry.getValue();
            if (collector.caller().equals(caller)) {
                receipts.remove(entry.getKey());
                return collector.signers();
            }
        }
        return 0;
    }

    /** Starts a read: unordered if possible, otherwise as an ordered operation (rule 15). */
    public void read(RequestedOperation query, C caller, long deadlineMicros, long nowMicros) {
        follow();
        reads.add(new Asked<>(query, caller, deadlineMicros), nowMicros);
        flush(nowMicros);
    }

    /** Whether f+1 replicas have answered BUSY to an envelope that is still in flight, or a call was shed lately. */
    public boolean isOverloaded(long nowMicros) {
        return backoff.isOverloaded() || nowMicros < shedsUntilMicros;
    }

    /** Whether waiting for further operations would only delay a full envelope. */
    public boolean isFull() {
        return queue.isFull();
    }

    /** Ends a caller's wait before its deadline. The result is empty if an effect has ended the wait already. */
    public Optional<Withdrawn<C>> withdraw(C caller) {
        Optional<OperationId> operation = sent.abandon(caller, io::successor).map(this::operation);
        return operation.isPresent() || reads.remove(caller) || queue.remove(caller)
                ? Optional.of(withdrawn(caller, operation))
                : Optional.empty();
    }

    private Withdrawn<C> withdrawn(C caller, Optional<OperationId> operation) {
        return new Withdrawn<>(caller, operation, backoff.isOverloaded());
    }

    private void expireUnsent(C caller) {
        effects.add(withdrawn(caller, Optional.empty()));
    }

    /** A call whose deadline has passed is no sign of overload: the group may be down. */
    private void shed(Asked<C> call, long nowMicros) {
        if (call.deadlineMicros() <= nowMicros) {
            expireUnsent(call.caller());
        } else {
            shedsUntilMicros = nowMicros + settings.retryMicros();
            effects.add(new ClientEffect.Shed<>(call.caller()));
        }
    }

    private void expireSent(C caller, long number) {
        effects.add(withdrawn(caller, Optional.of(operation(number))));
    }

    /** Higher than any number that was used. */
    public long nextNumber() {
        return queue.nextNumber();
    }

    /** Skips operation numbers that another sender uses under the same identity, and returns the first of them. */
    public long leaveOut(int numbers) {
        long first = nextNumberToSend();
        queue.skipTo(first + numbers);
        return first;
    }

    /** Whether at most one envelope is in flight and no operation waits to leave. */
    public boolean isLightlyLoaded() {
        return sent.inFlight() <= 1 && queue.isEmpty();
    }

    /** The lowest unanswered operation, and the time at which it was sent. */
    public Optional<Oldest> oldest() {
        return sent.oldest().map(envelope -> new Oldest(envelope.firstOperation(), envelope.sentMicros()));
    }

    /** An unanswered operation. */
    public record Oldest(long operation, long sentMicros) {}

    /** Whether a replica's answer to the envelope that begins with the operation would count now. */
    public boolean listensTo(int replica, long firstOperation, long nowMicros) {
        return sent.awaited(firstOperation)
                .map(envelope -> !ignores(envelope, replica, nowMicros))
                .orElseGet(() -> sent.answered(firstOperation).isPresent());
    }

    /** A replica that is passed over must not force the slow path by answering without being asked. */
    private boolean ignores(OutgoingEnvelope<C> envelope, int replica, long nowMicros) {
        return !(configuration.votes(replica) && envelope.names(replica))
                && sent.isAtLeaderOnly(envelope)
                && choice.isPassedOver(replica, nowMicros);
    }

    /** Sends envelopes while operations are queued and both the in-flight limits and the client's window allow it. */
    public void flush(long nowMicros) {
        follow();
        heldUntilMicros = Long.MAX_VALUE;
        reads.flush(nowMicros, call -> shed(call, nowMicros));
        while (hasSendable(nowMicros)) {
            long dueMicros = queue.isSmall() ? lingerPolicy.holdUntilMicros(sent.places(), nowMicros) : nowMicros;
            if (nowMicros < dueMicros) {
                heldUntilMicros = dueMicros;
                return;
            }
            queue.expire(nowMicros, this::expireUnsent);
            long first = nextNumberToSend();
            int ahead = sent.operationsInFlight();
            List<Asked<C>> operations = queue.take(sent.floor(first), limit.room(ahead, nowMicros));
            if (operations.isEmpty()) {
                return;
            }
            lingerPolicy.onSent(nowMicros);
            send(first, operations, nowMicros, nowMicros)
                    .ifPresent(envelope -> envelope.setDeparture(Optional.of(limit.depart(ahead, nowMicros))));
        }
    }

    /** Ends the queued operations that cannot finish in time, and returns whether one of the others may leave. */
    private boolean hasSendable(long nowMicros) {
        queue.shed(nowMicros + limit.neededMicros(nowMicros), call -> shed(call, nowMicros));
        return !queue.isEmpty()
                && (forgotten ? sent.inFlight() == 0 : sent.places() < backoff.window())
                && limit.room(sent.operationsInFlight(), nowMicros) > 0;
    }

    /**
     * On a new configuration: resend the envelopes in flight, because new replicas lack them. Returns whether there is
     * one.
     */
    private boolean follow() {
        Configuration newest = io.configuration();
        boolean isNew = newest.number() != configuration.number();
        if (isNew) {
            configuration = newest;
            reads.follow(newest);
            backoff.follow(newest.size());
            choice.follow(newest);
            sent.forEachInFlight(this::repeat);
        }
        return isNew;
    }

    /**
     * Skips to a fresh number if nothing is in flight, because the group forgets silent clients and their numbers
     * expire.
     */
    private long nextNumberToSend() {
        if (forgotten) {
            sent.forgetOverdue();
            forgotten = false;
        }
        return sent.isEmpty() ? queue.skipTo(io.group().freshOperation()) : queue.nextNumber();
    }

    /** Returns the envelope, unless the signer has failed. */
    @SuppressWarnings("IllegalCatch") // An outside signer may throw anything.
    private Optional<OutgoingEnvelope<C>> send(long first, List<Asked<C>> asked, long sentMicros, long nowMicros) {
        List<RequestedOperation> operations = Lists.transform(asked, Asked::operation);
        long floor = sent.floor(first);
        boolean wantsReceipt = asked.getFirst().wantsReceipt();
        boolean isOpenAudit = falseReads.takeChallenge(operations) || nowMicros >= nextAuditMicros;
        // The rest of an envelope keeps that envelope's time, so it would seem late at the leader.
        Optional<Routing> routing =
                route(asked, isOpenAudit || settings.verifiesAll() || sentMicros < nowMicros, nowMicros);
        long agreedMicros = Math.max(refusedAtMicros, io.group().agreedTimeMicros());
        ByteString bytes;
        try {
            bytes = signer.at(agreedMicros).sign(first, floor, operations, routing);
        } catch (Throwable e) {
            effects.add(new ClientEffect.Unsigned<>(
                    operation(first),
                    Lists.transform(asked, Asked::caller),
                    /* wereSent= */ sentMicros < nowMicros,
                    e));
            return Optional.empty();
        }

        ReplyCollector collector = newCollector();
        // Nothing in the envelope reveals that it was randomly selected for an audit.
        if (isOpenAudit || wantsReceipt || io.group().draw(ENVELOPES_PER_AUDIT) == 0) {
            collector.audit();
            nextAuditMicros = nowMicros + AUDIT_MICROS;
        }
        OutgoingEnvelope<C> outgoing = new OutgoingEnvelope<>(bytes, first, asked, collector);
        outgoing.setSigned(routing, agreedMicros);
        outgoing.sendingAt(sentMicros, firstRetryMicros(bytes));
        sent.put(outgoing);
        if (wantsReceipt) {
            receipts.put(first, new ReceiptCollector<>(bytes, asked.getFirst().caller(), io));
        }
        List<Integer> recipients = choice.recipients(nowMicros);
        if (routing.filter(Routing::isToLeader).isPresent()) {
            sent.sentToLeader(outgoing);
            recipients = List.of(choice.leader());
        }
        effects.add(new ClientEffect.Send<>(bytes, first, floor, operations, recipients));
        return Optional.of(outgoing);
    }

    private ReplyCollector newCollector() {
        ReplyCollector collector = new ReplyCollector(io::configuration, this::verify, this::trustsLink);
        collector.ignoreBefore(Limits.firstBatchOf(io.group().freshOperation()));
        return collector;
    }

    /** A repeat would queue after the first copies. So it waits until a slow link has carried all bytes in flight. */
    private long firstRetryMicros(ByteString envelope) {
        long transitMicros =
                MessageBodyId.transitMicros(configuration.size().n() * (sent.bytesInFlight() + envelope.size()));
        return Math.max(
                settings.retryMicros(),
                Math.min(settings.timeoutMicros() / 2, choice.overdueMicros() + 2 * transitMicros));
    }

    /** After a large envelope, a few small ones go to all as well, so that their batches can be proposed by digests. */
    private Optional<Routing> route(List<Asked<C>> asked, boolean needsAll, long nowMicros) {
        long bytes = 0;
        for (Asked<C> operation : asked) {
            bytes += OperationQueue.bytes(operation);
        }
        boolean isLarge = bytes > Routing.OPERATION_BYTES_MAX;
        smallUntilRouted = isLarge ? settings.envelopesInFlight() : Math.max(0, smallUntilRouted - 1);
        if (!settings.routes() || isLarge) {
            return Optional.empty();
        }
        if (needsAll || smallUntilRouted > 0) {
            return Optional.of(choice.toAll());
        }
        return Optional.of(asked.getFirst().wantsReceipt() ? choice.nextNamingAll() : choice.next(nowMicros));
    }

    private Decoded<Verified> verify(SignedReply reply) {
        Decoded<Verified> checked = io.verify(reply);
        checked.toOptional()
                .map(Verified::replica)
                .ifPresent(replica -> io.configuration().key(replica).ifPresent(key -> linkKeys.put(replica, key)));
        return checked;
    }

    /** Answers of a replaced key may still arrive under its replica id. So a link is trusted once the present key has signed. */
    private boolean trustsLink(int replica) {
        return !settings.verifiesAll()
                && io.configuration()
                        .key(replica)
                        .filter(key -> key.equals(linkKeys.get(replica)))
                        .isPresent();
    }

    private void repeat(OutgoingEnvelope<C> envelope) {
        var _ = sent.sentToAll(envelope);
        effects.add(new ClientEffect.Repeat<>(envelope.bytes()));
    }

    /** Sends an envelope that only the leader has got to each replica whose answer is missing. All of them answer. */
    private void askAll(OutgoingEnvelope<C> envelope) {
        if (sent.sentToAll(envelope)) {
            for (int replica : configuration.voters()) {
                if (!envelope.collector().holdsAnswerOf(replica)) {
                    effects.add(new ClientEffect.Resend<>(replica, envelope.bytes()));
                }
            }
        }
    }

    /**
     * Awaits every replica's answer to an envelope that has been executed. If it names them all, they answer unasked.
     */
    private void awaitAll(OutgoingEnvelope<C> envelope) {
        if (configuration.voters().stream().allMatch(envelope::names)) {
            var _ = sent.sentToAll(envelope);
        } else {
            askAll(envelope);
        }
    }

    private void askAllIf(Predicate<OutgoingEnvelope<C>> condition) {
        sent.atLeaderOnly().stream().filter(condition).toList().forEach(this::askAll);
    }

    /** On a wait that has ended: ask all. If any replica has answered, the named ones that have not are slow. */
    private void endWaits(long nowMicros) {
        while (nextWaitEndMicros() <= nowMicros) {
            OutgoingEnvelope<C> envelope = sent.atLeaderOnly().iterator().next();
            if (envelope.firstAnswerMicros().isEmpty()) {
                choice.onMiss(envelope.sentMicros(), nowMicros);
            } else {
                configuration.voters().stream()
                        .filter(replica -> isAwaited(envelope, replica))
                        .forEach(replica -> choice.passOver(replica, nowMicros));
            }
            askAll(envelope);
        }
    }

    private boolean isAwaited(OutgoingEnvelope<C> envelope, int replica) {
        return sent.isAtLeaderOnly(envelope)
                && envelope.names(replica)
                && !envelope.collector().hasHeard(replica);
    }

    private long nextWaitEndMicros() {
        return sent.atLeaderOnly().isEmpty()
                ? Long.MAX_VALUE
                : sent.atLeaderOnly().iterator().next().sentMicros() + choice.waitMicros();
    }

    /** The answer in a leaf, if it holds one. Equal leaves for one envelope are parsed once. */
    public Optional<EnvelopeAnswer> parse(ByteString leaf) {
        return sent.parse(leaf);
    }

    /**
     * A replica may send anything. An answer counts only if it is to this client's own envelope, and in a form that the
     * group would judge: it names the client's history, and a batch that is neither before the request nor long past.
     */
    public void receive(int replica, SignedReply reply, long nowMicros) {
        Optional<Digest> historyId = io.group().historyId();
        if (historyId.isEmpty()) {
            return; // It has sent nothing yet.
        }
        long batch = SignedReplies.batchIn(group, historyId.get(), reply).orElse(0);
        Optional<EnvelopeAnswer> answer = Optional.of(reply)
                .filter(any -> any.getSerializedSize() <= ReceivedAnswers.ANSWER_BYTES_MAX)
                .flatMap(any -> sent.parse(any.getLeaf()))
                .filter(claimed -> claimed.isTo(self)
                        && claimed.firstOperation() >= 1
                        && batch >= Limits.firstBatchOf(claimed.firstOperation()));
        if (answer.isEmpty()) {
            effects.add(new ClientEffect.Unasked<>(replica, reply));
            return;
        }
        long first = answer.get().firstOperation();
        Optional<OutgoingEnvelope<C>> envelope = sent.awaited(first);
        boolean isOfAnotherLength =
                envelope.filter(sentOne -> !sentOne.isAnsweredBy(answer.get())).isPresent();
        if (first >= queue.nextNumber() || isOfAnotherLength) {
            effects.add(new ClientEffect.Unasked<>(replica, reply));
        }
        Optional<ReplyCollector> collector = sent.collector(first);
        collector.ifPresent(
                kept -> kept.ignoreBefore(Limits.firstBatchOf(io.group().freshOperation()) - ANSWER_AGE_BATCHES_MAX));
        if (collector.filter(kept -> batch < kept.firstBatch()).isPresent()) {
            return; // A correct replica may lag that far, so this is no suspicion.
        }
        Optional<ClientEffect<C>> outcome = Optional.empty();
        if (envelope.isPresent()) {
            outcome = collect(envelope.get(), replica, reply, nowMicros);
        } else {
            sent.addLate(first, replica, reply);
            outcome = collectForRest(replica, reply, answer.get(), nowMicros);
        }
        // The faults come before the outcome, so that a caller that has the reply finds them.
        sent.answered(first).ifPresent(done -> blame(first, done.collector(), nowMicros));
        collector.ifPresent(kept -> kept.takeUnsigned()
                .forEach(unsigned -> effects.add(new ClientEffect.Unasked<>(unsigned.replica(), unsigned.reply()))));
        outcome.ifPresent(effects::add);
        ReceiptCollector<C> receipt = receipts.get(first);
        if (receipt != null) {
            receipt.add(replica, reply, answer.get()).ifPresent(effects::add);
        }
        sent.forgetIfSettled(first);
        flush(nowMicros);
    }

    /** Takes an answer to an awaited envelope, and returns the outcome if there is one now. */
    private Optional<ClientEffect<C>> collect(
            OutgoingEnvelope<C> envelope, int replica, SignedReply reply, long nowMicros) {
        ReplyCollector collector = envelope.collector();
        boolean isNamed = configuration.votes(replica) && envelope.names(replica);
        if (ignores(envelope, replica, nowMicros)) {
            return Optional.empty();
        }
        // An early false answer must not shorten the wait for the correct replicas.
        long afterFirstMicros = isNamed || !sent.isAtLeaderOnly(envelope) ? envelope.answeredAt(nowMicros) : 0;
        if (isAwaited(envelope, replica)) {
            choice.onAnswer(replica, afterFirstMicros, nowMicros);
        }
        boolean isDone = collector.add(replica, reply) || collector.isHopeless();
        if (isDone && sent.isAtLeaderOnly(envelope)) {
            choice.onServed();
        }
        if (collector.isDisputed()) {
            askAll(envelope);
        } else if (isDone && collector.isAudited()) {
            awaitAll(envelope);
        }
        if (!isDone) {
            return Optional.empty();
        }
        if (!collector.isDisputed()) {
            choice.onRoundTrip(Math.max(0, nowMicros - afterFirstMicros - envelope.sentMicros()));
        }
        if (settings.verifiesAll()
                && collector.accepted().isPresent()
                && !envelope.operations().stream().map(Asked::operation).allMatch(CoreRequests::isAccusation)) {
            accusations.awaitQuorum(envelope.firstOperation(), collector.believed(), nowMicros);
        }
        return Optional.of(finish(envelope, nowMicros));
    }

    /** The group never orders the rest of an envelope that has finished. Without this answer, the client would have to wait and recall it. */
    private Optional<ClientEffect<C>> collectForRest(
            int replica, SignedReply reply, EnvelopeAnswer answer, long nowMicros) {
        List<Reply> replies = answer.replies();
        return sent.awaiting(answer.firstOperation() + answer.resultCount() - 1)
                .filter(rest -> rest.collectorOfOriginal(answer)
                        .filter(collector -> collector.add(replica, reply))
                        .isPresent())
                .map(rest -> finish(
                        rest, replies.subList(replies.size() - rest.operations().size(), replies.size()), nowMicros));
    }

    /** Lists and submits what the answers to a finished envelope show. */
    private void blame(long first, ReplyCollector collector, long nowMicros) {
        collector.disputes().forEach(dispute -> accusations.onDispute(dispute, nowMicros));
        if (settings.verifiesAll()
                && collector.isSupportedBy(configuration.size().quorum())) {
            accusations.onQuorum(first);
        }
        collector.dissenters().forEach(other -> choice.passOver(other, nowMicros));
        for (ReplicaFault fault : sent.faults(operation(first))) {
            effects.add(new ClientEffect.Blame<>(fault));
            choice.passOver(fault.replica(), nowMicros);
            accusations.onFault(fault, nowMicros);
        }
    }

    /** Submits a fault that the shell has found in a reply or an event, if that is proof (rule 20). */
    public void accuse(ReplicaFault fault, long nowMicros) {
        accusations.onFault(fault, nowMicros);
        flush(nowMicros);
    }

    private void addUnawaited(RequestedOperation operation) {
        if (!hasEnded) {
            add(operation, io.nobody(), NO_DEADLINE);
        }
    }

    /** Takes a notice that the link attributes to this replica. */
    public void receive(int replica, ReplicaNotice notice, long nowMicros) {
        if (follow()) {
            flush(nowMicros);
        }
        if (!configuration.votes(replica)) {
            return;
        }
        switch (notice) {
            case ReplicaNotice.ReadReply(long number, var answer) -> {
                reads.receive(replica, number, answer, nowMicros);
                flush(nowMicros);
            }
            case ReplicaNotice.Busy busy
            when busy.client().equals(self) -> {
                if (busy.reason().equals(Admission.CATCHING_UP)) { // The others have often answered already.
                    choice.onCatchingUp(replica, nowMicros);
                }
                sent.awaited(busy.firstOperation())
                        .filter(envelope -> !envelope.isOverdue())
                        .ifPresent(envelope -> refused(envelope, replica, busy.reason(), nowMicros));
            }
            case ReplicaNotice.Spent(var spent)
            when spent.sender().equals(self) ->
                sent.awaited(spent.firstOperation())
                        .filter(envelope -> !envelope.isOverdue())
                        .ifPresent(envelope -> onSpent(envelope, replica, spent.hasExpired(), nowMicros));
            case ReplicaNotice.Busy _, ReplicaNotice.Spent _ -> {} // It concerns another instance.
            case ReplicaNotice.Leader(var hint) -> {
                if (choice.onHint(replica, hint, nowMicros)) {
                    askAllIf(envelope -> !envelope.wentTo(choice.leader()));
                }
            }
            case ReplicaNotice.EventHint _ -> {} // A subscription has its own receiver.
        }
    }

    /** The leader's BUSY alone proves no overload, and it may be censoring. So the others get the envelope. */
    private void refused(OutgoingEnvelope<C> envelope, int replica, String reason, long nowMicros) {
        if (!reason.equals(Admission.CATCHING_UP)) {
            backoff.refused(envelope, replica, reason, nextNumber(), nowMicros);
        }
        if (envelope.wentTo(replica)) {
            askAll(envelope);
        }
        if (backoff.isRefused(envelope)) {
            withdrawIfStale(envelope, nowMicros);
        }
    }

    /**
     * On proof that the group has no capacity for an envelope, if that has waited long: send a withdrawal. The group answers whichever it
     * orders first, so a lost or late withdrawal changes nothing.
     */
    @SuppressWarnings("IllegalCatch") // An outside signer may throw anything.
    private void withdrawIfStale(OutgoingEnvelope<C> envelope, long nowMicros) {
        if (limit.isStale(envelope.sentMicros(), nowMicros) && envelope.takeWithdrawal()) {
            long first = envelope.firstOperation();
            long floor = sent.floor(first);
            List<RequestedOperation> operations =
                    envelope.operations().stream().map(Asked::operation).toList();
            Optional<ByteString> withdrawal;
            try {
                withdrawal = signer.signWithdrawal(first, floor, operations);
            } catch (Throwable e) {
                return; // It counts as lost.
            }
            withdrawal.ifPresent(
                    bytes -> effects.add(new ClientEffect.Send<>(bytes, first, floor, operations, List.of())));
        }
    }

    /**
     * On SPENT: ask all. If a quorum says that the envelope has expired, its outcome stays unknown. If f+1 replicas say that
     * it is spent, recall its answer.
     */
    private void onSpent(OutgoingEnvelope<C> envelope, int replica, boolean hasExpired, long nowMicros) {
        envelope.spentAt(replica, hasExpired);
        askAll(envelope);
        if (envelope.hasExpired(configuration)) {
            List<Reply> expired = Collections.nCopies(envelope.operations().size(), Reply.refused(CoreStatus.EXPIRED));
            effects.add(finish(envelope, expired, nowMicros));
            flush(nowMicros);
        } else if (envelope.takeRecall(configuration)) {
            recall(envelope);
        }
    }

    /**
     * Orders a RECALL, whose batch answers the envelope again. Nobody awaits the RECALL's own result: if it is lost, the
     * envelope's next retry leads to another one.
     */
    @SuppressWarnings("IllegalCatch") // An outside signer may throw anything.
    private void recall(OutgoingEnvelope<C> envelope) {
        long number = queue.nextNumber();
        long floor = sent.floor(number);
        if (number - floor < Limits.WINDOW_OPERATIONS) {
            ByteString command = CoreRequests.recall(
                    envelope.firstOperation(), envelope.operations().size());
            List<RequestedOperation> operations = List.of(new RequestedOperation(CoreRequests.TAG, command));
            ByteString bytes;
            try {
                bytes = signer.sign(number, floor, operations);
            } catch (Throwable e) {
                return; // It counts as lost.
            }
            queue.skipTo(number + 1);
            effects.add(new ClientEffect.Send<>(bytes, number, floor, operations, List.of()));
        }
    }

    /** On a closed link: ask all for each envelope that depends on that replica. */
    public void unlinked(int replica) {
        askAllIf(envelope -> envelope.wentTo(replica) || isAwaited(envelope, replica));
    }

    /** On a new link to a replica: send it what is in flight. */
    public void linked(int replica) {
        sent.forEachInFlight(envelope -> effects.add(new ClientEffect.Resend<>(replica, envelope.bytes())));
    }

    private ClientEffect<C> finish(OutgoingEnvelope<C> envelope, long nowMicros) {
        List<Reply> replies = envelope.collector()
                .accepted()
                .flatMap(envelope.collector()::parse)
                .filter(envelope::isAnsweredBy)
                .map(EnvelopeAnswer::replies)
                .orElse(List.of());
        return finish(envelope, replies, nowMicros);
    }

    private ClientEffect<C> finish(OutgoingEnvelope<C> envelope, List<Reply> replies, long nowMicros) {
        List<Asked<C>> asked = envelope.operations();
        boolean hasExpired = false;
        for (Reply reply : replies) {
            hasExpired |= reply.is(CoreStatus.EXPIRED);
        }
        sent.finish(envelope, replies, hasExpired);
        backoff.answered(envelope);
        lingerPolicy.onAnswer(replies.size(), nowMicros - envelope.sentMicros(), nowMicros);
        forgotten |= hasExpired;
        long first = envelope.firstOperation();
        List<C> callers = Lists.transform(asked, Asked::caller);
        if (replies.isEmpty()) {
            return new ClientEffect.Undecided<>(operation(first), callers);
        }
        envelope.departure().ifPresent(departure -> limit.onAnswer(departure, replies.size(), nowMicros));
        if (replies.size() < asked.size()) { // The other results did not fit into the answer.
            send(first + replies.size(), asked.subList(replies.size(), asked.size()), envelope.sentMicros(), nowMicros)
                    .ifPresent(rest -> {
                        rest.continueFrom(envelope, replies.size(), this::newCollector);
                        withdrawIfStale(rest, nowMicros);
                    });
        }
        return new ClientEffect.Answered<>(
                operation(first),
                queueLateAgain(envelope, replies),
                replies,
                envelope.collector().accepted().orElse(ByteString.EMPTY));
    }

    /**
     * Agreed time leaps after an outage, so even a new envelope can miss its deadline. A withdrawal always does.
     * Its operations have then not run, and never will.
     * Those whose first callers still wait are queued again under new numbers.
     *
     * @return who gets each reply
     */
    private List<C> queueLateAgain(OutgoingEnvelope<C> envelope, List<Reply> replies) {
        List<C> callers = new ArrayList<>(replies.size());
        for (Reply reply : replies) {
            Asked<C> asked = envelope.operations().get(callers.size());
            long micros = refusalTimeMicros(reply);
            boolean isWithdrawn = envelope.isWithdrawn() && micros >= 0;
            boolean isLate = !asked.isAbandoned() && (isWithdrawn || envelope.isLateAt(micros));
            if (isWithdrawn) {
                limit.restart();
            }
            if (isLate) {
                refusedAtMicros = Math.max(refusedAtMicros, envelope.isLateAt(micros) ? micros : 0);
                receipts.remove(envelope.firstOperation());
                queue.add(asked);
            }
            callers.add(isLate ? io.nobody() : asked.caller());
        }
        return callers;
    }

    /** The agreed time at which a deadline was missed; -1 for any other reply. */
    public static long refusalTimeMicros(Reply reply) {
        try {
            return reply.is(CoreStatus.DEADLINE_EXCEEDED) && !reply.effective()
                    ? TimeUnit.MICROSECONDS.convert(Duration.between(Instant.EPOCH, Instant.parse(reply.text())))
                    : -1;
        } catch (DateTimeException e) {
            return -1; // A service has used the status for a deadline of its own.
        }
    }

    private OperationId operation(long number) {
        return new OperationId(self, number);
    }

    /** The time of the next {@link #tick}. */
    public long nextWakeMicros() {
        return Longs.min(nextShortWakeMicros(), queue.nextWakeMicros(), sent.nextWakeMicros(settings.timeoutMicros()));
    }

    /** As {@link #nextWakeMicros}, for held operations, reads, BUSY and the named replicas. A shell that ticks periodically needs only this. */
    public long nextShortWakeMicros() {
        return Longs.min(
                heldUntilMicros,
                backoff.nextWakeMicros(),
                reads.nextWakeMicros(),
                nextWaitEndMicros(),
                accusations.nextWakeMicros());
    }

    /** Resends unanswered envelopes, and ends the waits whose deadline has passed. */
    public void tick(long nowMicros) {
        sent.forEachInFlight(envelope -> {
            envelope.expire(nowMicros, io::successor, this::expireSent);
            if (sent.takeTimeout(envelope, nowMicros, settings.timeoutMicros())) {
                askAll(envelope);
                var _ = backoff.forget(envelope);
            } else if (envelope.takeRetry(nowMicros, RETRY_GROWTH_MAX * settings.retryMicros())) {
                repeat(envelope);
            }
        });
        endWaits(nowMicros);
        backoff.tick(nowMicros);
        reads.tick(nowMicros, this::expireUnsent);
        queue.expire(nowMicros, this::expireUnsent);
        accusations.tick(nowMicros);
        sent.forgetBeyond(io.group().pastBytesMax());
        flush(nowMicros);
    }

    /** The reply to an operation that was answered after its outcome had become indeterminate. */
    public Optional<Reply> lateReply(OperationId operation) {
        checkArgument(
                operation.sender().equals(self),
                "expected an operation of %s, got one of %s: only a request id can be retried by another instance",
                self,
                operation.sender());
        return sent.replyTo(operation.number());
    }

    /**
     * Resends an operation whose outcome is indeterminate, under its own number, and returns its caller.
     *
     * @throws IllegalArgumentException if the client no longer keeps the operation
     */
    public C retry(OperationId operation, long deadlineMicros, long nowMicros) {
        OutgoingEnvelope<C> envelope = sent.awaiting(operation.number())
                .orElseThrow(() -> new IllegalArgumentException(
                        "expected one of the last operations whose outcome is indeterminate"));
        if (envelope.isOverdue()) { // Otherwise it is still being resent.
            envelope.sendingAt(nowMicros, firstRetryMicros(envelope.bytes()));
            envelope.setDeparture(Optional.empty());
            sent.put(envelope);
            effects.add(new ClientEffect.Repeat<>(envelope.bytes()));
        }
        return envelope.awaitAgain(operation.number(), deadlineMicros);
    }

    /** Ends the client, and all waits. It sends nothing more unless operations are added. */
    public List<Withdrawn<C>> withdrawAll() {
        hasEnded = true;
        backoff.clear();
        List<Withdrawn<C>> all = new ArrayList<>();
        sent.takeAll((caller, number) -> all.add(withdrawn(caller, Optional.of(operation(number)))));
        queue.takeAll().forEach(caller -> all.add(withdrawn(caller, Optional.empty())));
        reads.takeAll().forEach(caller -> all.add(withdrawn(caller, Optional.empty())));
        return all;
    }
}
