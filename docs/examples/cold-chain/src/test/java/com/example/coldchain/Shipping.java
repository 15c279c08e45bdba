package com.example.coldchain;

import com.example.coldchain.ColdChain.*;
import java.time.Duration;
import java.util.function.Consumer;
import org.kingcobra.bench.load.LoadGenerator;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.testing.NamedClients;
import org.kingcobra.bft.testing.RunningConsortium;
import org.kingcobra.court.CourtCommands;
import org.kingcobra.fusion.testing.SimulatedSensors;

/** The benchmark's operation: one shipment, from its booking to a claim that the carrier concedes. */
public final class Shipping implements Consumer<NamedClients> {
    @Override
    public void accept(NamedClients roles) {
        Client shipper = roles.client("shipper"), carrier = roles.client("carrier");
        long id = shipper.call(new Book(carrier.id(), 100, 8, 2, SimulatedSensors.keys()));
        carrier.call(new PickUp(id));
        carrier.call(new Deliver(id));
        carrier.call(new CourtCommands.Concede(shipper.call(new Claim(id, "The goods have thawed."))));
    }

    /** Measures 20 shipments a second. The optional argument is the duration, such as PT1M. */
    public static void main(String[] args) {
        Duration time = args.length == 0 ? Duration.ofSeconds(10) : Duration.parse(args[0]);
        try (RunningConsortium consortium = Haulage.SETUP.start()) {
            LoadGenerator load = LoadGenerator.of(consortium, new Shipping());
            IO.println(load.withWarmup(time).withDuration(time).run(20).report());
        }
    }
}
