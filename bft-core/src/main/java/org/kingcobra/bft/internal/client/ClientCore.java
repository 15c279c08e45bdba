package org.kingcobra.bft.internal.client;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.Lists;
import com.google.common.collect.Table;
import com.google.common.collect.TreeBasedTable;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.kingcobra.bft.HostStatus;
import org.kingcobra.bft.OperationId;
import org.kingcobra.bft.ReplicaFault;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.RequestedOperation;
import org.kingcobra.bft.internal.client.InFlight.OutgoingEnvelope;
import org.kingcobra.bft.internal.client.OperationQueue.Asked;
import org.kingcobra.bft.internal.execution.EnvelopeSigner;
import org.kingcobra.bft.internal.execution.HostCommands;
import org.kingcobra.bft.internal.execution.SignedReplies;
import org.kingcobra.bft.internal.execution.SignedReplies.Verified;
import org.kingcobra.bft.internal.wire.SignedReply;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientInstance;
import org.kingcobra.bft.model.Decoded;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;

/**
 * One client of a group: gathers operations into signed envelopes, repeats what is unanswered, believes what f+1 replicas have signed,
 * and finds replicas that answer wrongly. The shell performs the {@link #takeEffects() effects} after each call. Equal calls give
 * equal effects. One thread at a time.
 *
 * @param <C> who waits for an operation; never looked at
 */
public final class ClientCore<C> {
    /** An envelope is repeated after twice as long each time, up to so many times the first interval. */
    private static final int RETRY_GROWTH_MAX = 8;

    /** A key is accused again only after this time. The group may have refused the proof, or lifted the conviction. */
    private static final long ACCUSE_AGAIN_MICROS = 60_000_000;

    /** An accusation holds the whole false reply up to this size, so that people can read it. */
    private static final int ACCUSED_REPLY_BYTES_MAX = 4 << 10;

    /**
     * How operations are gathered, and how long an answer may take.
     *
     * @param envelopesInFlight further operations wait, and gather, while so many envelopes are unanswered
     * @param envelopeOperations an envelope with so many operations is full
     * @param envelopeBytes an envelope with so many bytes of payload is full
     * @param retryMicros how long until an unanswered envelope is repeated for the first time
     * @param timeoutMicros how long until the outcome of an unanswered operation is open
     * @param readMicros how long until an unordered read is repeated; 0 orders every read
     */
    public record Settings(
            int envelopesInFlight,
            int envelopeOperations,
            int envelopeBytes,
            long retryMicros,
            long timeoutMicros,
            long readMicros) {}

    /** What the client needs from outside. */
    public interface ClientIo<C> {
        Genesis genesis();

        /** The newest configuration that the client has verified. */
        Configuration configuration();

        /** The number with which a client can go on that has nothing in flight, also one that the group has forgotten. */
        long freshOperation();

        /** Checks a reply against the replicas' keys. */
        Decoded<Verified> verify(SignedReply reply);

        /** What may be kept of envelopes that were answered or given up, in bytes. */
        long pastBytesMax();

        /**
         * Who waits from now on for an operation whose caller has been told that its outcome is open.
         *
         * @param isOnItsWay whether an answer is still expected, since only the caller has given up
         */
        C successor(C caller, boolean isOnItsWay);

        /** A caller for an accusation, whose outcome nobody awaits. */
        C accuser();
    }

    private final ClientIo<C> io;
    private final Settings settings;
    private final ClientInstance self;
    private final EnvelopeSigner signer;
    private final OperationQueue<C> queue;
    private final InFlight<C> sent = new InFlight<>();
    private final UnorderedReads<C> reads;
    private final Backoff<C> backoff;
    private final List<ClientEffect<C>> effects = new ArrayList<>();
    /** By the number of the operation. */
    private final TreeMap<Long, ReceiptCollector<C>> receipts = new TreeMap<>();

    /** When each key was last accused of each kind of fault. So proof that the group refuses blocks no other kind. */
    private final Table<ClientId, ReplicaFault.Kind, Long> accusedMicros = TreeBasedTable.create();

    private boolean hasEnded;
    /** Whether the group has forgotten this client: it goes on with a fresh number once nothing is in flight. */
    private boolean forgotten;

    /** Positive if one of the last envelopes was full: how many partial ones may follow until that is forgotten. */
    private int bulkEnvelopesLeft;

    private long lastPartial;
    private Configuration configuration;

    /**
     * @param instance the id of this {@link ClientInstance}
     * @param firstNumber higher than any operation number that this instance has used in this group
     */
    public ClientCore(ClientIo<C> io, Settings settings, Identity identity, long instance, long firstNumber) {
        this.io = io;
        this.settings = settings;
        this.self = new ClientInstance(identity.id(), instance);
        this.signer = new EnvelopeSigner(io.genesis().groupId(), identity, instance);
        this.queue = new OperationQueue<>(settings, firstNumber);
        this.configuration = io.configuration();
        this.reads = new UnorderedReads<>(configuration, settings.readMicros(), queue, effects::add);
        this.backoff = new Backoff<>(configuration.size(), settings, effects::add);
    }

    public ClientInstance instance() {
        return self;
    }

    /** What is to be done since this was last asked. */
    public List<ClientEffect<C>> takeEffects() {
        List<ClientEffect<C>> taken = effects.isEmpty() ? List.of() : List.copyOf(effects);
        effects.clear();
        return taken;
    }

    /** Adds an operation, which leaves with the next {@link #flush}. */
    public void add(RequestedOperation operation, C caller) {
        queue.add(new Asked<>(operation, caller));
    }

    /** As {@link #add}, and gathers a quorum's signatures of the answer until {@link #endReceipt}. */
    public void addForReceipt(RequestedOperation operation, C caller) {
        queue.add(new Asked<>(operation, caller, /* wantsReceipt= */ true));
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
    public void read(RequestedOperation query, C caller, long nowMicros) {
        follow();
        reads.add(new Asked<>(query, caller), nowMicros);
        flush(nowMicros);
    }

    /** Whether f+1 replicas have answered BUSY to an envelope that is still in flight. */
    public boolean isOverloaded() {
        return backoff.isOverloaded();
    }

    /** Whether waiting for further operations would only delay a full envelope. */
    public boolean isFull() {
        return queue.isFull();
    }

    /** Takes back an operation that has not left, or an unordered read; false otherwise. */
    public boolean withdraw(C caller) {
        return queue.remove(caller) || reads.remove(caller);
    }

    /** Higher than any number that was used. */
    public long nextNumber() {
        return queue.nextNumber();
    }

    /** Leaves out so many numbers, which somebody else uses under the same identity; gives the first of them. */
    public long leaveOut(int numbers) {
        long first = nextNumberToSend();
        queue.goOnFrom(first + numbers);
        return first;
    }

    /** Whether at most one envelope is in flight and no operation waits to leave. */
    public boolean isLightlyLoaded() {
        return sent.inFlight() <= 1 && queue.isEmpty();
    }

    /** Whether a {@link #flush} may send something. */
    public boolean canSend() {
        return !queue.isEmpty()
                && sent.inFlight() < (forgotten ? 1 : backoff.window())
                && (queue.isFull() || !shouldGather());
    }

    /**
     * A client that fills envelopes keeps one partial envelope in flight at most (Minshall's variant of Nagle's rule).
     * Otherwise a burst of answers would refill the window with envelopes of one operation, each with its signature.
     */
    private boolean shouldGather() {
        return bulkEnvelopesLeft > 0
                && sent.awaited(lastPartial)
                        .filter(envelope -> !envelope.isOverdue())
                        .isPresent();
    }

    /** The lowest operation that is unanswered, and since when it is. */
    public Optional<Oldest> oldest() {
        return sent.oldest().map(envelope -> new Oldest(envelope.firstOperation(), envelope.sentMicros()));
    }

    /** An unanswered operation. */
    public record Oldest(long operation, long sentMicros) {}

    /** Whether this client has sent an envelope that begins with the operation and has not forgotten it. */
    public boolean remembers(long firstOperation) {
        return sent.awaited(firstOperation).isPresent()
                || sent.answered(firstOperation).isPresent();
    }

    /** Sends envelopes as long as there are operations, room in flight, and room in the client's window. */
    public void flush(long nowMicros) {
        follow();
        while (canSend()) {
            long first = nextNumberToSend();
            boolean isFull = queue.isFull();
            List<Asked<C>> operations = queue.take(sent.floor(first));
            if (operations.isEmpty()) {
                return;
            }
            bulkEnvelopesLeft = isFull ? settings.envelopesInFlight() : Math.max(0, bulkEnvelopesLeft - 1);
            lastPartial = isFull ? lastPartial : first;
            send(first, operations, nowMicros);
        }
    }

    /** On a new configuration: repeat what is in flight, which new replicas lack. Returns whether there is one. */
    private boolean follow() {
        Configuration newest = io.configuration();
        boolean isNew = newest.number() != configuration.number();
        if (isNew) {
            configuration = newest;
            reads.follow(newest);
            backoff.follow(newest.size());
            sent.forEachInFlight(envelope -> effects.add(new ClientEffect.Repeat<>(envelope.bytes())));
        }
        return isNew;
    }

    /** Leaves numbers out where nothing is in flight: the group forgets clients that are silent, and their numbers expire. */
    private long nextNumberToSend() {
        if (forgotten) {
            sent.forgetOverdue();
            forgotten = false;
        }
        return sent.isEmpty() ? queue.goOnFrom(io.freshOperation()) : queue.nextNumber();
    }

    private void send(long first, List<Asked<C>> asked, long sentMicros) {
        List<RequestedOperation> operations = Lists.transform(asked, Asked::operation);
        long floor = sent.floor(first);
        ByteString bytes = signer.sign(first, floor, operations);

        ReplyCollector collector = ReplyCollector.ofReplies(io::configuration, io::verify);
        OutgoingEnvelope<C> outgoing = new OutgoingEnvelope<>(bytes, first, asked, collector);
        outgoing.sendingAt(sentMicros, settings.retryMicros());
        sent.put(outgoing);
        if (asked.get(0).wantsReceipt()) {
            receipts.put(first, new ReceiptCollector<>(bytes, asked.get(0).caller(), io));
        }
        effects.add(new ClientEffect.Send<>(bytes, first, floor, operations));
    }

    /** The answer in a leaf, if it holds one. Equal leaves for one envelope are parsed once. */
    public Optional<EnvelopeAnswer> parse(ByteString leaf) {
        return sent.parse(leaf);
    }

    /** A replica may send anything. Only answers to this client's own envelopes count. */
    public void receive(int replica, SignedReply reply, long nowMicros) {
        Optional<EnvelopeAnswer> answer = sent.parse(reply.getLeaf())
                .filter(told ->
                        told.isTo(self) && told.firstOperation() >= 1 && SignedReplies.isOfAPossibleBatch(reply));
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
        Optional<ClientEffect<C>> outcome = Optional.empty();
        if (envelope.isPresent()) {
            ReplyCollector collector = envelope.get().collector();
            if (collector.add(replica, reply) || collector.isHopeless()) {
                outcome = Optional.of(finish(envelope.get()));
            }
        } else {
            sent.addLate(first, replica, reply);
        }
        // before the outcome, so that who has the reply finds the faults
        for (ReplicaFault fault : sent.faults(operation(first))) {
            effects.add(new ClientEffect.Blame<>(fault));
            addAccusation(fault, nowMicros);
        }
        outcome.ifPresent(effects::add);
        ReceiptCollector<C> receipt = receipts.get(first);
        if (receipt != null) {
            receipt.add(replica, reply, answer.get()).ifPresent(effects::add);
        }
        sent.forgetIfSettled(first);
        flush(nowMicros);
    }

    /** Submits a fault that the shell has found in a reply or an event, if that is proof (rule 20). */
    public void accuse(ReplicaFault fault, long nowMicros) {
        addAccusation(fault, nowMicros);
        flush(nowMicros);
    }

    private void addAccusation(ReplicaFault fault, long nowMicros) {
        Optional<ClientId> accused = io.configuration()
                .key(fault.replica())
                .filter(key ->
                        nowMicros - accusedMicros.row(key).getOrDefault(fault.kind(), nowMicros - ACCUSE_AGAIN_MICROS)
                                >= ACCUSE_AGAIN_MICROS);
        if (hasEnded || !fault.isProof() || accused.isEmpty()) {
            return;
        }
        try {
            ByteString command = HostCommands.accuseOfReply(
                    SignedReply.parseFrom(fault.evidence()),
                    Math.min(ACCUSED_REPLY_BYTES_MAX, settings.envelopeBytes()));

            if (command.size() <= ACCUSED_REPLY_BYTES_MAX) { // A malformed attestation may have any size.
                accusedMicros.put(accused.get(), fault.kind(), nowMicros);
                add(new RequestedOperation(HostCommands.TAG, command), io.accuser());
            }
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("expected a fault whose evidence is a reply", e);
        }
    }

    /** Takes a notice that the link attributes to this replica. */
    public void receive(int replica, Notice notice, long nowMicros) {
        if (follow()) {
            flush(nowMicros);
        }
        if (!configuration.votes(replica)) {
            return;
        }
        if (notice instanceof Notice.ReadReply read) {
            reads.receive(replica, read.number(), read.answer(), nowMicros);
            flush(nowMicros);
        } else if (notice instanceof Notice.Busy busy && busy.client().equals(self)) {
            sent.awaited(busy.firstOperation())
                    .filter(envelope -> !envelope.isOverdue())
                    .ifPresent(envelope -> backoff.refused(envelope, replica, busy.reason(), nextNumber(), nowMicros));
        }
    }

    /** On a new link to a replica: send it what is in flight. */
    public void linked(int replica) {
        sent.forEachInFlight(envelope -> effects.add(new ClientEffect.Resend<>(replica, envelope.bytes())));
    }

    private ClientEffect<C> finish(OutgoingEnvelope<C> envelope) {
        List<Asked<C>> asked = envelope.operations();
        Optional<ByteString> leaf = envelope.collector().accepted();
        List<Reply> replies = leaf.flatMap(envelope.collector()::parse)
                .filter(envelope::isAnsweredBy)
                .map(EnvelopeAnswer::replies)
                .orElse(List.of());
        boolean hasExpired = false;
        for (Reply reply : replies) {
            hasExpired |= reply.is(HostStatus.EXPIRED);
        }
        sent.finish(envelope, replies, hasExpired);
        backoff.answered(envelope);
        forgotten |= hasExpired;
        long first = envelope.firstOperation();
        List<C> callers = Lists.transform(asked, Asked::caller);
        if (replies.isEmpty()) {
            return new ClientEffect.Undecided<>(operation(first), callers);
        }
        if (replies.size() < asked.size()) { // the others found no room in the answer
            send(first + replies.size(), asked.subList(replies.size(), asked.size()), envelope.sentMicros());
        }
        return new ClientEffect.Answered<>(
                operation(first), callers.subList(0, replies.size()), replies, leaf.orElseThrow());
    }

    private OperationId operation(long number) {
        return new OperationId(self, number);
    }

    /** When it wants a {@link #tick}. */
    public long nextWakeMicros() {
        return Math.min(nextShortWakeMicros(), sent.nextWakeMicros(settings.timeoutMicros()));
    }

    /** As {@link #nextWakeMicros}, for reads and BUSY alone. A shell that ticks periodically needs only this. */
    public long nextShortWakeMicros() {
        return Math.min(backoff.nextWakeMicros(), reads.nextWakeMicros());
    }

    /** Repeats what is unanswered, and gives up what has waited too long. */
    public void tick(long nowMicros) {
        sent.forEachInFlight(envelope -> {
            if (sent.takeTimeout(envelope, nowMicros, settings.timeoutMicros())) {
                List<C> callers = envelope.giveUp(caller -> io.successor(caller, false));
                effects.add(new ClientEffect.Overdue<>(
                        operation(envelope.firstOperation()), callers, backoff.forget(envelope)));
            } else if (envelope.takeRetry(nowMicros, RETRY_GROWTH_MAX * settings.retryMicros())) {
                effects.add(new ClientEffect.Repeat<>(envelope.bytes()));
            }
        });
        backoff.tick(nowMicros);
        reads.tick(nowMicros);
        sent.forgetBeyond(io.pastBytesMax());
        flush(nowMicros);
    }

    /** The reply to an operation whose outcome was open and that was answered since. */
    public Optional<Reply> lateReply(OperationId operation) {
        checkArgument(
                operation.sender().equals(self),
                "expected an operation of %s, got one of %s: only a request id can be retried by another instance",
                self,
                operation.sender());
        return sent.replyTo(operation.number());
    }

    /**
     * Asks again for an operation whose outcome is open, under its own number; gives who waits for it.
     *
     * @throws IllegalArgumentException if it is none of the last ones
     */
    public C retry(OperationId operation, long nowMicros) {
        OutgoingEnvelope<C> envelope = sent.awaiting(operation.number())
                .orElseThrow(() -> new IllegalArgumentException(
                        "expected one of the last operations whose outcome is indeterminate"));
        if (envelope.isOverdue()) { // else its caller was interrupted, or another retry has sent it again
            envelope.sendingAt(nowMicros, settings.retryMicros());
            sent.put(envelope);
            effects.add(new ClientEffect.Repeat<>(envelope.bytes()));
        }
        return envelope.caller(operation.number());
    }

    /** The caller of an operation in flight waits no longer; gives the operation, unless it was answered or given up. */
    public Optional<OperationId> abandon(C caller) {
        return sent.abandon(caller, left -> io.successor(left, true)).map(this::operation);
    }

    /** The end: who waits for anything. Nothing leaves any more if nothing is added. */
    public List<C> takeCallers() {
        hasEnded = true;
        List<C> callers = new ArrayList<>(sent.takeAll());
        callers.addAll(queue.takeAll());
        callers.addAll(reads.takeAll());
        backoff.clear();
        return callers;
    }
}
