package com.example;

import com.example.Tickets.Buy;
import com.example.Tickets.LeftFor;
import com.example.Tickets.Offer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.service.Services;

/** Runs the service on four replicas in this JVM. One of the four may be faulty. */
public final class Main {
    public static void main(String[] args) {
        try (ReplicaGroup group = Replicas.embedded(4, Services.mount(Tickets::new));
                Client alice = group.client(Identities.generate())) {
            alice.call(new Offer("Hamlet", 10));
            alice.call(new Buy("Hamlet", 3));
            System.out.println(alice.call(new LeftFor("Hamlet"))); // prints: Left[tickets=7]
        }
    }
}
