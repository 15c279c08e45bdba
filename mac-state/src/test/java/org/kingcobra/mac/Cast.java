package org.kingcobra.mac;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.ObjectArrays;
import com.google.protobuf.ByteString;
import java.util.List;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.NamedRequest;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.RequestedOperation;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.Redeem;

/** A ledger with a mint and a few clients. */
final class Cast {
    static final Identity MINT = ServiceHarness.identity("mint");
    static final Identity ALICE = ServiceHarness.identity("alice");
    static final Identity BOB = ServiceHarness.identity("bob");
    static final Identity CAROL = ServiceHarness.identity("carol");
    static final LedgerConfiguration CONFIGURATION =
            new LedgerConfiguration(MINT.id(), 1_000_000, List.of(1L, 10L, 100L));

    private static final Mount LEDGER = Ledger.mount(CONFIGURATION);

    final ServiceHarness harness;

    Cast(ServiceHarness harness) {
        this.harness = harness;
    }

    /** Alice holds coins 1 and 2 of 10, Bob coin 3 of 100. */
    static Cast withThreeCoins(Mount... above) {
        Mount[] mounts = ObjectArrays.concat(LEDGER, above);
        Cast cast = new Cast(ServiceHarness.with(mounts));
        cast.done(MINT, new Mint(10, 2, ALICE.id()));
        cast.done(MINT, new Mint(100, 1, BOB.id()));
        return cast;
    }

    static Spend spend(long coin, int hop, Identity receiver) {
        return new Spend(new CoinId(coin), hop, receiver.id());
    }

    LedgerService ledger() {
        return harness.service(LedgerService.class);
    }

    Reply does(Identity sender, ByteString command) {
        return does(sender, command, Ledger.TAG);
    }

    Reply does(Identity sender, ByteString command, int service) {
        Reply reply = harness.execute(sender, service, command);
        assertEquals(List.of(), ledger().audit());
        return reply;
    }

    Reply does(Identity sender, Request<?> request) {
        return does(sender, NamedRequest.payloadOf(request), NamedRequest.TAG);
    }

    Reply done(Identity sender, Request<?> request) {
        Reply reply = does(sender, request).orThrow();
        assertTrue(!(request instanceof Redeem) || Evidence.redeemed(reply).isPaid());
        return reply;
    }

    <R> R answer(Identity sender, Request<R> request) {
        return NamedRequest.answer(request, does(sender, request)).orThrow();
    }

    void refused(LedgerStatus status, Identity sender, Request<?> request) {
        refused(status, sender, RequestedOperation.of(request));
    }

    Reply transfers(Identity sender, Spend... spends) {
        return does(sender, LedgerCommands.transfer(List.of(spends)));
    }

    Reply done(Identity sender, ByteString command) {
        Reply reply = does(sender, command);
        assertTrue(reply.isDone(), () -> reply.status() + " " + reply.text());
        return reply;
    }

    /** Executes a command, and asserts that it is refused with this status and changes no state. */
    void refused(LedgerStatus status, Identity sender, ByteString command) {
        refused(status, sender, new RequestedOperation(Ledger.TAG, command));
    }

    private void refused(LedgerStatus status, Identity sender, RequestedOperation operation) {
        var roots = harness.stateRoots().get(Ledger.NAME);
        Reply reply = does(sender, operation.payload(), operation.service());
        assertEquals(status, LedgerStatus.of(reply.status()), reply::text);
        assertEquals(false, reply.effective());
        assertEquals(roots, harness.stateRoots().get(Ledger.NAME));
    }
}
