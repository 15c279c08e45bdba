package org.kingcobra.bft.internal.client;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.HostStatus;
import org.kingcobra.bft.OperationId;
import org.kingcobra.bft.ReplicaFault;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.client.OperationQueue.Asked;
import org.kingcobra.bft.internal.execution.Envelope;
import org.kingcobra.bft.internal.execution.Envelope.RequestedOperation;
import org.kingcobra.bft.internal.execution.EnvelopeSigner;
import org.kingcobra.bft.internal.execution.SignedReplies;
import org.kingcobra.bft.internal.execution.SignedReplies.Verified;
import org.kingcobra.bft.internal.wire.SignedReply;
import org.kingcobra.bft.model.Decoded;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;

/**
 * One client of a group: gathers operations into signed envelopes, repeats what is unanswered, believes what f+1 replicas have signed,
 * and finds replicas that answer wrongly. Whoever drives it performs the {@link #takeEffects() effects} after each call. Equal calls give
 * equal effects. One thread at a time.
 *
 * @param <C> who waits for an operation; never looked at
 */
public final class ClientCore<C> {
    /** An envelope is repeated after twice as long each time, up to so many times the first interval. */
    private static final int RETRY_GROWTH_MAX = 8;

    /**
     * How operations are gathered, and how long an answer may take.
     *
     * @param envelopesInFlight further operations wait, and gather, while so many envelopes are unanswered
     * @param envelopeOperations an envelope with so many operations is full
     * @param envelopeBytes an envelope with so many bytes of payload is full
     * @param retryMicros how long until an unanswered envelope is repeated for the first time
     * @param timeoutMicros how long until the outcome of an unanswered operation is open
     */
    public record Settings(
            int envelopesInFlight, int envelopeOperations, int envelopeBytes, long retryMicros, long timeoutMicros) {}

    /** What the client needs from outside. */
    public interface Surroundings<C> {
        Genesis genesis();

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
    }

    private final Surroundings<C> around;
    private final Settings settings;
    private final Identity identity;
    private final EnvelopeSigner signer;
    private final OperationQueue<C> queue;
    private final InFlight<C> sent = new InFlight<>();
    private List<ClientEffect<C>> effects = new ArrayList<>();
    /** Whether the group has forgotten this client: it goes on with a fresh number once nothing is in flight. */
    private boolean forgotten;

    private ByteString lastLeaf = ByteString.EMPTY;
    private Optional<EnvelopeAnswer> lastAnswer = Optional.empty();

    /** @param firstNumber higher than any operation number that the identity has used in this group */
    public ClientCore(Surroundings<C> around, Settings settings, Identity identity, long firstNumber) {
        this.around = around;
        this.settings = settings;
        this.identity = identity;
        this.signer = new EnvelopeSigner(around.genesis().groupId(), identity);
        this.queue = new OperationQueue<>(settings, firstNumber);
    }

    /** What is to be done since this was last asked. */
    public List<ClientEffect<C>> takeEffects() {
        List<ClientEffect<C>> taken = effects;
        effects = new ArrayList<>();
        return taken;
    }

    /** Adds an operation, which leaves with the next {@link #flush}. */
    public void add(RequestedOperation operation, C caller) {
        queue.add(new Asked<>(operation, caller));
    }

    /** Whether waiting for further operations would only delay a full envelope. */
    public boolean isFull() {
        return queue.isFull();
    }

    /** Takes back an operation that has not left; false if it has. */
    public boolean withdraw(C caller) {
        return queue.remove(caller);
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

    /** Envelopes that are unanswered and not given up. */
    public int envelopesInFlight() {
        return sent.inFlight();
    }

    /** Whether nothing is in flight and nothing waits to leave. */
    public boolean isIdle() {
        return sent.isEmpty() && queue.isEmpty();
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
        while (!queue.isEmpty() && sent.inFlight() < (forgotten ? 1 : settings.envelopesInFlight())) {
            long first = nextNumberToSend();
            List<Asked<C>> operations = queue.take(sent.floor(first));
            if (operations.isEmpty()) {
                return;
            }
            send(first, operations, nowMicros);
        }
    }

    /** Leaves numbers out where nothing is in flight: the group forgets clients that are silent, and their numbers expire. */
    private long nextNumberToSend() {
        if (forgotten) {
            sent.forgetOverdue();
            forgotten = false;
        }
        return sent.isEmpty() ? queue.goOnFrom(around.freshOperation()) : queue.nextNumber();
    }

    private void send(long first, List<Asked<C>> asked, long sentMicros) {
        List<RequestedOperation> operations =
                asked.stream().map(Asked::operation).toList();
        long floor = sent.floor(first);
        ByteString bytes = signer.sign(first, floor, operations);
        Envelope envelope = new Envelope(bytes, Digest.of(bytes), identity.id(), first, floor, operations);
        ReplyCollector collector = ReplyCollector.ofReplies(around.genesis().size(), around::verify);
        OutgoingEnvelope<C> outgoing = new OutgoingEnvelope<>(envelope, asked, collector);
        outgoing.sendingAt(sentMicros, settings.retryMicros());
        sent.put(outgoing);
        effects.add(new ClientEffect.Send<>(envelope, false));
    }

    /** A replica may send anything. Only answers to this client's own envelopes count. */
    public void receive(int replica, SignedReply reply, long nowMicros) {
        Optional<EnvelopeAnswer> answer = parse(reply.getLeaf())
                .filter(told -> told.isTo(identity.id())
                        && told.firstOperation() >= 1
                        && SignedReplies.isOfAPossibleBatch(reply));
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
            sent.answered(first).ifPresent(late -> late.collector().add(replica, reply));
        }
        // before the outcome, so that who has the reply finds the faults
        for (ReplicaFault fault : sent.faults(operation(first))) {
            effects.add(new ClientEffect.Blame<>(fault));
        }
        outcome.ifPresent(effects::add);
        sent.forgetIfSettled(first);
        flush(nowMicros);
    }

    /** Most replicas say what the one before has said. */
    private Optional<EnvelopeAnswer> parse(ByteString leaf) {
        if (!leaf.equals(lastLeaf)) {
            lastLeaf = leaf;
            lastAnswer = EnvelopeAnswer.parse(leaf);
        }
        return lastAnswer;
    }

    private ClientEffect<C> finish(OutgoingEnvelope<C> envelope) {
        List<Asked<C>> asked = envelope.operations();
        Optional<ByteString> leaf = envelope.collector().accepted();
        List<Reply> replies = leaf.flatMap(this::parse)
                .filter(envelope::isAnsweredBy)
                .map(EnvelopeAnswer::replies)
                .orElse(List.of());
        sent.finish(envelope, replies);
        forgotten |= replies.stream().anyMatch(reply -> reply.is(HostStatus.EXPIRED));
        long first = envelope.firstOperation();
        List<C> callers = asked.stream().map(Asked::caller).toList();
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
        return new OperationId(identity.id(), number);
    }

    /** When it wants a {@link #tick}. */
    public long nextWakeMicros() {
        return sent.nextWakeMicros(settings.timeoutMicros());
    }

    /** Repeats what is unanswered, and gives up what has waited too long. */
    public void tick(long nowMicros) {
        sent.forEachInFlight(envelope -> {
            if (envelope.takeTimeout(nowMicros, settings.timeoutMicros())) {
                List<C> callers = envelope.giveUp(caller -> around.successor(caller, false));
                effects.add(new ClientEffect.Overdue<>(operation(envelope.firstOperation()), callers));
            } else if (envelope.takeRetry(nowMicros, RETRY_GROWTH_MAX * settings.retryMicros())) {
                effects.add(new ClientEffect.Send<>(envelope.envelope(), true));
            }
        });
        sent.forgetBeyond(around.pastBytesMax());
        flush(nowMicros);
    }

    /** The reply to an operation whose outcome was open and that was answered since. */
    public Optional<Reply> lateReply(OperationId operation) {
        checkArgument(operation.client().equals(identity.id()), "expected an operation of %s", identity.id());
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
            effects.add(new ClientEffect.Send<>(envelope.envelope(), true));
        }
        return envelope.caller(operation.number());
    }

    /** The caller of an operation in flight waits no longer; gives the operation, unless it was answered or given up. */
    public Optional<OperationId> abandon(C caller) {
        return sent.abandon(caller, left -> around.successor(left, true)).map(this::operation);
    }

    /** The end: who waits for anything. Nothing leaves any more if nothing is added. */
    public List<C> takeCallers() {
        List<C> callers = new ArrayList<>(sent.takeAll());
        callers.addAll(queue.takeAll());
        return callers;
    }
}
