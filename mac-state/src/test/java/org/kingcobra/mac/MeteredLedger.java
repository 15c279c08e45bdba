package org.kingcobra.mac;

import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.kingcobra.bft.NamedRequest;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Usage;
import org.kingcobra.bft.state.WorkMeter;
import org.kingcobra.mac.LedgerCommands.Mint;

/** A ledger whose requests have a payer and the work of one command, as in a replica. */
final class MeteredLedger {
    private static final long COMMAND_STEPS = 1 << 21;

    final PureLedger pure;

    /** The work of the last request. */
    long steps;

    MeteredLedger(LedgerConfiguration configuration, int pageBytes) {
        pure = new PureLedger(configuration, TransferRule::new, pageBytes);
    }

    static ClientId key(long number) {
        return new ClientId(Digest.hasher().add(number).digest().bytes());
    }

    private Reply metered(ClientId sender, Supplier<Reply> request) {
        WorkMeter work = pure.journal.work();
        work.start(COMMAND_STEPS);
        work.chargeTo(sender, /* hasQuota= */ true);
        Reply reply = request.get();
        steps = COMMAND_STEPS - work.stepsLeft();
        work.start(Long.MAX_VALUE);
        return reply;
    }

    Reply send(ClientId sender, Request<?> request) {
        return metered(sender, () -> pure.execute(sender, request));
    }

    Reply transfer(ClientId sender, List<Spend> spends) {
        return metered(sender, () -> pure.execute(sender, LedgerCommands.transfer(spends)));
    }

    Reply sendAsService(ClientId sender, Request<?> request) {
        return metered(sender, () -> pure.executeAsService(sender, request));
    }

    <R> R run(ClientId sender, Request<R> request) {
        return NamedRequest.answer(request, send(sender, request)).orThrow();
    }

    <R> R runAsService(ClientId sender, Request<R> request) {
        return NamedRequest.answer(request, sendAsService(sender, request)).orThrow();
    }

    long mint(long denomination, int count, ClientId receiver) {
        return run(Cast.MINT.id(), new Mint(denomination, count, receiver))
                .first()
                .serial();
    }

    void mint(long amount, ClientId receiver) {
        run(Cast.MINT.id(), new LedgerCommands.MintAmount(amount, receiver));
    }

    long hops() {
        return run(Cast.MINT.id(), new LedgerQueries.HopCount()).hops();
    }

    Usage usage(String table) {
        return Objects.requireNonNull(pure.journal.storage().usage().get("mac/" + table));
    }
}
