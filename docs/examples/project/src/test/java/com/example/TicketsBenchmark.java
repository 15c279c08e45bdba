package com.example;

import java.time.Duration;
import org.kingcobra.bench.load.LoadGenerator;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.service.Services;

/** Measures the service at 200 operations a second. The optional argument is the duration, such as PT1M. */
public final class TicketsBenchmark {
    public static void main(String[] args) {
        Duration time = args.length == 0 ? Duration.ofSeconds(10) : Duration.parse(args[0]);
        try (ReplicaGroup group = Replicas.embedded(4, Services.mount(Tickets::new));
                Client client = group.client(Identities.generate())) {
            LoadGenerator load = LoadGenerator.of(client, each -> each.call(new Tickets.Offer("Hamlet", 1)));
            load = load.withCostsFrom(group).withWarmup(time).withDuration(time);
            IO.println(load.run(200).report());
        }
    }
}
