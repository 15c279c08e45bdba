package com.example.coldchain;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.math.BigDecimal;
import java.time.*;
import java.util.*;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.*;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.*;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.fusion.service.*;
import org.kingcobra.fusion.service.ChannelRules.*;
import org.kingcobra.fusion.service.FusionRequests.*;
import org.kingcobra.mac.*;

/** One warm round in a cold store refunds more pallets than one handler can pay. */
class PayoutTest {
    record Open() implements Command<Answer.Done> {}

    record Store(ClientId keeper, int pallets) implements Command<Answer.Done> {}

    record RefundPallets() {}

    enum Refusal {
        SPOILED
    }

    static final class ColdStore {
        ColdStore(Definition service) {
            ServiceMap<Long, EscrowId> pallets = service.map("pallets", Long.class, EscrowId.class);
            ServiceCell<Boolean> isSpoiled = service.cell("spoiled", Boolean.class, false);
            service.action(
                    Open.class,
                    (open, call) -> call.call(new CreateChannel(
                            "hall",
                            ChannelRules.periodic(
                                    new Unit("Cel", 1),
                                    Duration.ofMinutes(1),
                                    BigDecimal.ONE,
                                    0,
                                    Sensor.numbered(List.of(call.client()))))));
            service.action(Store.class, (store, call) -> {
                call.require(!isSpoiled.get(), Refusal.SPOILED);
                for (int i = 0; i < store.pallets(); i++) {
                    pallets.put(
                            call.nextId(),
                            call.call(new Money.Hold(store.keeper(), 1)).escrow());
                }
            });
            service.on(ClosedRound.class, (round, call) -> {
                if (!isSpoiled.get()
                        && round.value()
                                .filter(value -> value.lower().signum() > 0)
                                .isPresent()) {
                    isSpoiled.set(true);
                    call.afterRunningTime(Duration.ZERO, new RefundPallets());
                }
            });
            service.timer(RefundPallets.class, (next, call) -> {
                pallets.keys()
                        .limit(50)
                        .forEach(id ->
                                call.call(new Money.Refund(pallets.remove(id).orElseThrow())));
                if (!pallets.isEmpty()) {
                    call.afterRunningTime(Duration.ZERO, next);
                }
            });
        }
    }

    @Test
    void oneRoundRefundsThreeThousandPallets() {
        ClientId bank = ServiceHarness.identity("bank").id();
        ServiceHarness group = ServiceHarness.with(
                Ledger.mount(LedgerConfiguration.defaults(bank, 1_000_000)),
                FusionService.MOUNT,
                Services.mount(ColdStore::new));
        Client shipper = group.client("shipper"), probe = group.client("probe");
        group.client("bank").call(new LedgerCommands.MintAmount(3_000, shipper.id()));
        probe.call(new Open());
        for (int load = 0; load < 60; load++) {
            shipper.call(new Store(bank, 50));
        }

        probe.call(new SubmitValues("cold-store/hall", List.of(SensorValue.of("sensor-1", BigDecimal.TEN))));
        group.advance(Duration.ofSeconds(10));

        assertEquals(
                3_000,
                shipper.call(new LedgerQueries.BalancesOf(List.of(shipper.id())))
                        .get(0)
                        .value());
    }
}
