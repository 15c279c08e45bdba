package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.sim.junit.Sim;
import org.kingcobra.sim.junit.SimTest;

class RocksStoreTest {
    @Test
    void theStoreSurvivesARestart(@TempDir Path folder) {
        Mount store = Mount.of(RocksStore.class, RocksStore::new);
        try (ReplicaGroup group = Replicas.embedded(4, GroupOptions.in(folder), store);
                Client client = group.client(Identities.generate())) {
            client.execute("color=green").orThrow();
        }
        try (ReplicaGroup group = Replicas.embedded(4, GroupOptions.in(folder), store);
                Client client = group.client(Identities.generate())) {
            assertEquals("green", client.read("color").text());
        }
    }

    @SimTest
    void theStoreSurvivesFaults(Sim sim) {
        sim.databaseStateMachine(RocksStore.class, RocksStore::new, (client, number, random) -> {
            String key = "key " + random.below(8);
            return ByteString.copyFromUtf8(random.below(2) == 0 ? key : key + "=" + number);
        });
    }
}
