package org.kingcobra.court;

import org.kingcobra.bft.Command;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Services;
import org.kingcobra.mac.EscrowId;
import org.kingcobra.mac.Money;

/** A careless service, which lets a claimant name any escrow or payment. */
final class Deposits {
    static final Mount MOUNT = Services.mount("deposits", Deposits::new);

    record Lock(ClientId payee, long amount) implements Command<EscrowId> {}

    record ClaimEscrow(ClientId accused, EscrowId escrow) implements Command<Long> {}

    record ClaimPayment(ClientId accused, long payment) implements Command<Long> {}

    private Deposits(Definition service) {
        Disputes<Long> claims = Disputes.declare(service, "stolen money", Long.class, (key, verdict, call) -> {});
        service.command(
                Lock.class,
                (lock, call) -> call.call(new Money.Hold(lock.payee, lock.amount, "deposit"))
                        .escrow());
        service.command(
                ClaimEscrow.class,
                (claim, call) -> claims.about(claim.escrow).open(call, call.nextId(), claim.accused, "Stolen?", ""));
        service.command(
                ClaimPayment.class,
                (claim, call) ->
                        claims.aboutPayment(claim.payment).open(call, call.nextId(), claim.accused, "Stolen?", ""));
    }
}
