package org.kingcobra.workload.ledger;

import static org.kingcobra.bft.RefusedException.unless;
import static org.kingcobra.sim.check.InvariantId.MONEY_IS_CONSERVED;

import com.google.common.base.Ascii;
import org.kingcobra.bft.NamedRequest;
import org.kingcobra.bft.OperationId;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.mac.LedgerStatus;
import org.kingcobra.workload.consortium.InvariantViolationException;

/**
 * One request that the ledger has executed. The models predict its outcome, and read the true one only where the ledger has a choice.
 *
 * @param isOfService whether it came through the {@link LedgerCallerService}
 * @param reply the ledger's own
 */
record LedgerStep(Object request, OperationId operation, boolean isOfService, Reply reply) {
    ClientId client() {
        return operation.client();
    }

    /** Accepts a refusal that depends on the coins that the ledger has chosen. */
    void mayRefuse(boolean isJustified, LedgerStatus status) {
        unless(!isJustified || !reply.is(status), status);
    }

    /** No rule refuses the request. */
    void requireDone() {
        check(reply.isDone(), "is refused with " + reply.statusName());
    }

    <R> R answer(Request<R> typed) {
        requireDone();
        return NamedRequest.answer(typed, reply).orThrow();
    }

    void check(boolean holds, String otherwise) {
        InvariantViolationException.unless(holds, MONEY_IS_CONSERVED, "%s %s", this, otherwise);
    }

    void expect(String subject, Object expected, Object actual) {
        InvariantViolationException.unless(
                expected.equals(actual),
                MONEY_IS_CONSERVED,
                "after %s, %s should be %s, and is %s",
                this,
                subject,
                expected,
                actual);
    }

    @Override
    public String toString() {
        return Ascii.truncate(request.toString().replaceAll("\\s+", " "), 200, "...") + " of " + client();
    }
}
