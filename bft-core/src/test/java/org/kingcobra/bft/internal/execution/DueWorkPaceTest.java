package org.kingcobra.bft.internal.execution;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.execution.envelope.ExecutionLimits;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.EnvelopeCheck;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.service.Services;

/** A backlog of timers in a group of four. The timers advance the meter's clock themselves. */
class DueWorkPaceTest {
    private static final List<Identity> REPLICAS = IntStream.range(0, 4)
            .mapToObj(id -> Identities.wellKnown("replica " + id))
            .toList();
    private static final Genesis GENESIS =
            new Genesis(Digest.ZERO.bytes(), REPLICAS.stream().map(Identity::id).toList());
    private static final long PERIOD_MICROS = 200_000;
    private static final int CUSTOMERS = 500;

    record Schedule() implements Command<Answer.Done> {}

    record Bill() {}

    private long nanos;
    private long nanosPerBill;
    private int bills;
    private long nowMicros;
    private final RequestMeter meter = new RequestMeter(new PartyTimeMeter(() -> nanos), List.of());
    private final BatchExecutor executor = new BatchExecutor(
            GENESIS,
            new EnvelopeCheck(GENESIS.groupId(), Ed25519.fastest()),
            List.of(Services.mount("bank", service -> {
                service.action(
                        Schedule.class,
                        (schedule, call) -> IntStream.range(0, CUSTOMERS)
                                .forEach(customer -> call.at(Instant.ofEpochSecond(1), new Bill())));
                service.timer(Bill.class, (bill, call) -> {
                    nanos += nanosPerBill;
                    bills++;
                });
                return service;
            })),
            ExecutorOptions.preset(ExecutionLimits.SEQUENTIAL).meteredBy(meter).build());

    private void run(Identity sender, int tag, ByteString payload) {
        long sequence = executor.state().sequence() + 1;
        executor.apply(new DecidedBatch(
                sequence,
                List.of(new EnvelopeSigner(GENESIS.groupId(), sender)
                        .sign(sequence, sequence, List.of(new RequestedOperation(tag, payload))))));
    }

    /** Each replica asks for a number of runs in an equal reading. Returns the bills that those readings have run. */
    private int passPeriod(int... runsMax) {
        int before = bills;
        nowMicros += PERIOD_MICROS;
        ByteString reading = CoreCommands.clockReading(nowMicros, PERIOD_MICROS);
        for (int id = 0; id < runsMax.length; id++) {
            run(REPLICAS.get(id), CoreRequests.TAG, CoreCommands.paced(reading, runsMax[id]));
        }
        return bills - before;
    }

    private void scheduleBills(int... runsMax) {
        run(Identities.wellKnown("bank"), NamedRequest.TAG, NamedRequest.payloadOf(new Schedule()));
        assertEquals(0, passPeriod(runsMax));
        nowMicros = 1_000_000;
    }

    /** The first replica is faulty, and 0 asks for no limit. */
    @ParameterizedTest
    @CsvSource({"1, 16", "-5, 32", "0, 32", "1000000, 32"})
    void oneFaultyVoterNeitherStarvesTimersNorLiftsTheLimit(int faulty, int expected) {
        scheduleBills(faulty, 8, 16, 32);

        assertEquals(expected, passPeriod(faulty, 8, 16, 32));
    }

    @Test
    void withoutANumberOnlyTheStepsLimitAReading() {
        scheduleBills(8, 8, 8, 8);

        assertEquals(CUSTOMERS, passPeriod(0, 0, 0, 0));
    }

    /** The second of the equal readings advances the time, so a lower number counts one period later. */
    @ParameterizedTest
    @CsvSource({
        "1, 1, '[32, 256, 212, 0]'",
        "8, 1, '[32, 62, 62, 62]'",
        "8, 4, '[32, 32, 15, 15]'",
        "900, 1, '[32, 32, 1, 1]'"
    })
    void aBacklogRunsInPiecesThatFitIntoHalfASecond(int millisPerBill, int readings, String expected) {
        nanosPerBill = millisPerBill * 1_000_000L;
        scheduleBills(32, 32, 32, 32);
        List<Integer> pieces = new ArrayList<>();

        for (int period = 0; period < 4; period++) {
            int runsMax = meter.dueWork().runsMax(readings);
            pieces.add(passPeriod(runsMax, runsMax, runsMax, runsMax));
        }

        assertEquals(expected, pieces.toString());
    }
}
