package com.example.wallets;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.example.wallets.Wallets.AppointPortal;
import com.example.wallets.Wallets.Open;
import com.example.wallets.Wallets.Pay;
import com.example.wallets.Wallets.Refusal;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.LedgerCommands.MintAmount;
import org.kingcobra.mac.LedgerQueries.BalancesOf;

/** The rules of the service need neither Spring nor a network. */
class WalletsTest {
    private final ServiceHarness harness =
            ServiceHarness.ofParties(List.of("acme"), 1, Mounts.ledger(), Mounts.wallets());
    private final Client portal = permitted("portal");
    private final Client ada = permitted("ada");
    private final Client bob = permitted("bob");

    private Client permitted(String name) {
        new GroupAuthority(harness.client("acme")).permit(ServiceHarness.identity(name));
        return harness.client(name);
    }

    private static long balanceOf(Client user) {
        return user.call(new BalancesOf(List.of(user.id()))).getFirst().value();
    }

    @BeforeEach
    void openWallets() {
        harness.govern(new MintAmount(2_000, portal.id())).orThrow();
        harness.govern(new AppointPortal(portal.id())).orThrow();
        portal.call(new Open("ada", ada.id(), Digest.ZERO));
        portal.call(new Open("bob", bob.id(), Digest.ZERO));
    }

    @Test
    void aPaymentCostsItsAmountAndTheFee() {
        ada.call(new Pay("bob", 250));

        assertEquals(740, balanceOf(ada));
        assertEquals(1_250, balanceOf(bob));
    }

    @Test
    void aPaymentThatLeavesNothingForTheFeeMovesNothing() {
        assertThrows(RefusedException.class, () -> ada.call(new Pay("bob", 1_000)));

        assertEquals(1_000, balanceOf(ada));
    }

    @Test
    void onlyThePortalOpensWallets() {
        var refusal = assertThrows(RefusedException.class, () -> ada.call(new Open("eve", portal.id(), Digest.ZERO)));

        assertTrue(refusal.is(Refusal.NOT_THE_PORTAL));
    }
}
