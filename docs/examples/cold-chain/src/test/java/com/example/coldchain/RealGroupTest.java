package com.example.coldchain;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.example.coldchain.ColdChain.*;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.*;
import org.kingcobra.bft.model.*;
import org.kingcobra.bft.service.Services;
import org.kingcobra.court.*;
import org.kingcobra.court.client.*;
import org.kingcobra.fusion.service.FusionService;
import org.kingcobra.mac.*;

/** Runs the service on four replicas in real time. Arbiters and litigants follow their cases in the background. */
class RealGroupTest {
    private static List<Identity> keys(int count) {
        return Stream.generate(Identities::generate).limit(count).toList();
    }

    private static List<ClientId> ids(List<Identity> keys) {
        return keys.stream().map(Identity::id).toList();
    }

    @Test
    void anUpheldClaimRefundsTheShipper() throws Exception {
        Identity bank = Identities.generate(), shipperKey = Identities.generate(), carrierKey = Identities.generate();
        List<Identity> arbiters = keys(7);
        try (ReplicaGroup group = Replicas.embedded(
                4,
                Ledger.mount(LedgerConfiguration.defaults(bank.id(), 1_000_000)),
                FusionService.MOUNT,
                Court.mount(CourtRules.defaults(bank.id(), ids(arbiters))),
                Services.mount(ColdChain::new))) {
            Client shipper = group.client(shipperKey), carrier = group.client(carrierKey);
            arbiters.forEach(key -> new Arbiter(group.client(key), key, matter -> Panel.Vote.UPHOLD).start());
            new Litigant(shipper, shipperKey).start();
            new Litigant(carrier, carrierKey).start();
            group.client(bank).call(new LedgerCommands.MintAmount(200, shipper.id()));
            group.client(bank).call(new LedgerCommands.MintAmount(200, carrier.id())); // An appeal costs a fee.

            long id = shipper.call(new Book(carrier.id(), 100, 8, 2, ids(keys(3))));
            carrier.call(new PickUp(id));
            carrier.call(new Deliver(id));
            shipper.call(new Confirm(id));
            shipper.call(new Claim(id, "The goods have thawed, and the probes were unplugged."));

            for (int tries = 0; tries < 1_200 && shipper.call(new Track(id)).stage() == Stage.DISPUTED; tries++) {
                Thread.sleep(100);
            }
            assertEquals(Stage.REFUNDED, shipper.call(new Track(id)).stage());
        }
    }
}
