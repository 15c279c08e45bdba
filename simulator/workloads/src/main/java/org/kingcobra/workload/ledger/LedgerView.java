package org.kingcobra.workload.ledger;

import static java.util.Objects.requireNonNull;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.service.Services;
import org.kingcobra.mac.EscrowId;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerQueries.PaymentOf;
import org.kingcobra.sim.internal.check.ExecutorOutput;

/** The real ledger between two operations. */
record LedgerView(BatchExecutor state) {
    <R> Answer<R> ask(Query<R> query) {
        return ExecutorOutput.read(state, query);
    }

    <R> R read(Query<R> query) {
        return ask(query).orThrow();
    }

    boolean keeps(long payment) {
        return ask(new PaymentOf(payment)).isDone();
    }

    Instant now() {
        return Instant.EPOCH.plus(state.agreedTimeMicros(), ChronoUnit.MICROS);
    }

    /** Whether a clock reading has left some due timers to the next one. */
    boolean hasBacklog() {
        return state.nextDueMicros() <= state.agreedTimeMicros();
    }

    /** Only a backlog can stop between two timers of the same time, and then the stored escrows tell where. */
    boolean hasReached(EscrowId id, long deadlineMicros) {
        return deadlineMicros <= state.agreedTimeMicros()
                && (deadlineMicros < state.nextDueMicros()
                        || Services.entries(
                                        requireNonNull(state.activeServices().get(Ledger.NAME)))
                                .noneMatch(entry -> entry.key().equals(Optional.of(id))));
    }
}
