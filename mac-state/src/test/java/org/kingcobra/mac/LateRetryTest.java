package org.kingcobra.mac;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.admin.ClientRequests;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.idempotency.IdempotencyService;
import org.kingcobra.bft.idempotency.IdempotencyStatus;
import org.kingcobra.bft.idempotency.RequestIds;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.LedgerCommands.MintAmount;
import org.kingcobra.mac.LedgerCommands.OpenEscrow;

class LateRetryTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void thePaymentOrEscrowOfACustomerWithLittleRoomIsNotRepeatedAfterManyOtherIds(boolean isEscrow) {
        ServiceHarness group = ServiceHarness.ofParties(
                List.of("acme", "bolt", "cedar", "delta"),
                3,
                Ledger.mount(LedgerConfiguration.defaults(ClientId.AUTHORITY, 100)));
        group.advanceTo(Instant.parse("2030-01-01T00:00:00Z"));
        Client acme = group.client("acme");
        Client ada = group.client("ada");
        new GroupAuthority(acme).permit(ServiceHarness.identity("ada"));
        acme.call(new ClientRequests.SetAllowance(Optional.of(ada.id()), 16 << 10));
        group.govern(new MintAmount(30, ada.id())).orThrow();
        Command<?> rent = isEscrow
                ? new OpenEscrow(
                        acme.id(), 30, Instant.parse("2030-01-02T00:00:00Z").toEpochMilli() * 1_000)
                : new Money.Pay(acme.id(), 30);
        RequestIds.call(ada, "rent", rent);

        for (int i = 0; i < 200; i++) {
            assertTrue(RequestIds.submit(ada, "other-" + i, new Money.Pay(acme.id(), 99))
                    .join()
                    .is(LedgerStatus.INSUFFICIENT_FUNDS));
            group.advance(Duration.ofHours(2));
        }

        assertTrue(acme.call(new IdempotencyService.LookUpShortWindow()).isPresent());
        assertTrue(RequestIds.submit(ada, "rent", rent).join().is(IdempotencyStatus.ID_TOO_OLD));
    }
}
