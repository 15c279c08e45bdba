package org.kingcobra.bft.internal.execution;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.execution.envelope.ExecutionLimits;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.EnvelopeCheck;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.membership.Authority;
import org.kingcobra.bft.model.Charter;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;

/** A replica that continues from the state of a harness, and whose meter counts a nanosecond for each piece of work. */
public final class TimedReplica {
    private final PartyTimeMeter time = new PartyTimeMeter(new AtomicLong()::incrementAndGet);
    private final BatchExecutor executor;

    /** @param harness of the parties acme, bolt, cedar and delta, with a threshold of three */
    public TimedReplica(ServiceHarness harness, Mount... mounts) {
        BatchExecutor original = harness.unwrap(BatchExecutor.class);
        List<String> parties = List.of("acme", "bolt", "cedar", "delta");
        Authority authority = Authority.ofParties(
                Maps.toMap(parties, name -> ServiceHarness.identity(name).id()), 3);
        Genesis plain = ServiceHarness.genesis();
        Genesis genesis = new Genesis(plain.nonce(), plain.replicas(), authority.keys(), 3)
                .withCharter(
                        new Charter(authority.parties(), parties.subList(0, 1), new TreeMap<>(), Optional.empty()));
        assertEquals(original.state().configurations().groupId(), genesis.groupId());
        ExecutorOptions.Builder options =
                ExecutorOptions.preset(ExecutionLimits.SEQUENTIAL).meteredBy(new RequestMeter(time, List.of()));
        executor = new BatchExecutor(
                genesis, new EnvelopeCheck(genesis.groupId(), Ed25519.fastest()), List.of(mounts), options.build());
        assertDoesNotThrow(() -> executor.restore(original.snapshot()));
        assertEquals(Map.of(), time.totals(executor.state()));
    }

    public GroupState state() {
        return executor.state();
    }

    /** The thread time of each party so far. */
    public Map<String, Duration> totals() {
        return time.totals(state());
    }

    void order(ByteString... envelopes) {
        executor.apply(new DecidedBatch(state().sequence() + 1, List.of(envelopes)));
    }

    /** Orders one reading of its clock. */
    void advance(Duration duration) {
        Identity replica = ServiceHarness.identity("replica 0");
        long number = state().firstFreeOperation(replica.id());
        ByteString reading =
                CoreCommands.clockReading(state().agreedTimeMicros() + TimeUnit.MICROSECONDS.convert(duration));
        order(new EnvelopeSigner(state().configurations().groupId(), replica)
                .sign(number, number, List.of(new RequestedOperation(CoreRequests.TAG, reading))));
    }
}
