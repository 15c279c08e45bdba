package org.kingcobra.workload.ledger;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.internal.execution.BatchExecutor;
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
}
