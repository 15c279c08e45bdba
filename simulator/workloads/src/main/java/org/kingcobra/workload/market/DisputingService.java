package org.kingcobra.workload.market;

import com.google.protobuf.ByteString;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.court.Disputes;
import org.kingcobra.court.Verdict;
import org.kingcobra.mac.EscrowId;
import org.kingcobra.mac.Money;

/** An application's service. It holds a price in escrow for as long as a dispute can last, and pays it to the winner. */
final class DisputingService {
    static final long PRICE = 1;

    record Complain(ClientId accused, ByteString work) implements Command<Long> {}

    /** The event that the handler has got a verdict. */
    record ClaimSettled(long caseNumber, Verdict.Outcome outcome, ClientId client) {}

    DisputingService(Definition service) {
        ServiceMap<Long, EscrowId> prices = service.map("prices", Long.class, EscrowId.class);
        Disputes<Long> claims = Disputes.declare(service, "poor work", Long.class, (job, verdict, call) -> {
            EscrowId price = prices.remove(job).orElseThrow();
            call.call(verdict.isForClaimant() ? new Money.Refund(price) : new Money.Release(price));
            call.publish(new ClaimSettled(verdict.number(), verdict.outcome().orElseThrow(), call.client()));
        });
        service.event(ClaimSettled.class);
        service.command(Complain.class, (complaint, call) -> {
            long job = call.nextId();
            prices.put(
                    job,
                    call.call(new Money.Hold(complaint.accused, PRICE, claims.maxDuration(call)))
                            .escrow());
            return claims.open(call, job, complaint.accused, "Was the work poor?", complaint.work);
        });
    }
}
