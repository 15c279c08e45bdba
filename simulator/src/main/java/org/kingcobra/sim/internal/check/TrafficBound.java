package org.kingcobra.sim.internal.check;

import static org.kingcobra.sim.check.InvariantId.BOUNDED_TRAFFIC;

import com.google.protobuf.ByteString;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.internal.event.Observer;
import org.kingcobra.sim.internal.event.SimEvent;
import org.kingcobra.sim.internal.kernel.SimFrames;
import org.kingcobra.sim.internal.kernel.SimMessage;

/**
 * Checks {@code bounded-traffic}: with timely links and no faulty node, the replicas send each other at most n - 1
 * bytes for each byte that is ordered or pending. Votes, heartbeats and leader changes have a budget. State transfer
 * and answers do not count, because their size depends on the service.
 */
public final class TrafficBound implements Observer {
    /** The budgets are for each replica and peer. This one covers votes, digests and requests for a batch. */
    private static final long BATCH_BYTES = 2 << 10;

    /** The budget for STATUS, PING and PONG. */
    private static final long BYTES_PER_MILLI = 4;

    /** A leader change passes on two windows of certificates. This is the budget for each signature in them. */
    private static final long SIGNATURE_BYTES = 200;

    private final int replicas;
    private final int window;
    private final Consumer<Violation> findings;
    private final SimFrames sizes = new SimFrames();
    private final Set<ByteString> pending = new HashSet<>(); // never iterated
    private final Map<String, Long> bytesByKind = new TreeMap<>();
    private long untilMicros;
    private long payloadBytes;
    private long sentBytes;
    private long sequence;
    private long regency;

    /** @param untilMicros the end of the fault-free period */
    public TrafficBound(int replicas, int window, long untilMicros, Consumer<Violation> findings) {
        this.replicas = replicas;
        this.window = window;
        this.untilMicros = untilMicros;
        this.findings = findings;
    }

    /** The name of a message's type. */
    public static String kind(SimMessage message) {
        return (message instanceof SimMessage.Ordering ordering ? ordering.message() : message)
                .getClass()
                .getSimpleName();
    }

    @Override
    public void on(SimEvent event) {
        if (event.atMicros() >= untilMicros) {
            return;
        }
        switch (event) {
            case SimEvent.ClientMisbehaved _ -> untilMicros = 0;
            case SimEvent.Signed signed
            when pending.add(signed.envelope().bytes()) ->
                payloadBytes += signed.envelope().bytes().size();
            case SimEvent.Executed executed
            when executed.sequence() > sequence -> {
                sequence = executed.sequence();
                for (ByteString envelope : executed.envelopes()) {
                    payloadBytes += pending.remove(envelope) ? 0 : envelope.size();
                }
            }
            case SimEvent.Sent sent
            when Math.max(sent.from(), sent.to()) < replicas && !(sent.message() instanceof SimMessage.Transfer) ->
                onSent(sent);
            default -> {}
        }
    }

    private void onSent(SimEvent.Sent sent) {
        if (sent.message() instanceof SimMessage.Ordering ordering && ordering.message() instanceof Message.Stop stop) {
            regency = Math.max(regency, stop.vote().slot().regency());
        }
        long bytes = sizes.encodedBytes(sent.message());
        sentBytes += bytes;
        bytesByKind.merge(kind(sent.message()), bytes, Long::sum);
        long budget = (sequence + window) * BATCH_BYTES
                + sent.atMicros() / 1_000 * BYTES_PER_MILLI
                + regency * 2 * (window + 1) * replicas * SIGNATURE_BYTES;
        long limit = (replicas - 1) * (payloadBytes + replicas * budget);
        if (sentBytes > limit) {
            untilMicros = 0; // One report is enough.
            findings.accept(new Violation(
                    BOUNDED_TRAFFIC,
                    sent.atMicros(),
                    Violation.NOWHERE,
                    sequence,
                    "the replicas have sent " + sentBytes + " bytes for " + payloadBytes
                            + " bytes of envelopes, and the limit is " + limit + ": " + bytesByKind));
        }
    }
}
