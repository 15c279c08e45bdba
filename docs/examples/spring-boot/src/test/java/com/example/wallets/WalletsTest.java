package com.example.wallets;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.example.wallets.Wallets.Deposit;
import com.example.wallets.Wallets.Pay;
import com.example.wallets.Wallets.Refusal;
import com.example.wallets.Wallets.Wallet;
import com.example.wallets.Wallets.WalletOf;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;

/** The rules of the service need neither Spring nor a network. */
class WalletsTest {
    private final Client client = ServiceHarness.with(Services.mount(Wallets::new)).client("application");

    @Test
    void aPaymentCostsItsAmountAndTheFee() {
        client.call(new Deposit("ada", 1_000));
        client.call(new Pay("ada", "bakery", 250));

        assertEquals(new Wallet(740, 10, 1), client.call(new WalletOf("ada")));
    }

    @Test
    void aWalletCannotBeOverdrawn() {
        client.call(new Deposit("ada", 250));

        var refusal = assertThrows(RefusedException.class, () -> client.call(new Pay("ada", "bakery", 250)));
        assertTrue(refusal.is(Refusal.INSUFFICIENT_FUNDS));
    }

    @Test
    void aNegativeAmountIsRefused() {
        assertThrows(RefusedException.class, () -> client.call(new Deposit("ada", -500)));
    }
}
