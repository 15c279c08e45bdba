package com.example.coldchain;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.example.coldchain.ColdChain.*;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.testing.RunningConsortium;
import org.kingcobra.court.client.Litigant;
import org.kingcobra.fusion.testing.SimulatedSensors;

/** Runs the service on four replicas in real time. Arbiters and litigants follow their cases in the background. */
class RealGroupTest {
    @Test
    void anUpheldClaimRefundsTheShipper() throws Exception {
        try (RunningConsortium consortium = Haulage.SETUP.start()) {
            Client shipper = consortium.client("shipper"), carrier = consortium.client("carrier");
            new Litigant(shipper, consortium.identity("shipper")).start();
            new Litigant(carrier, consortium.identity("carrier")).start();

            long id = shipper.call(new Book(carrier.id(), 100, 8, 2, SimulatedSensors.keys()));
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
