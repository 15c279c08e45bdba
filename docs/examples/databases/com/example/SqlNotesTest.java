package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.*;
import org.kingcobra.sim.junit.Sim;
import org.kingcobra.sim.junit.SimTest;

class SqlNotesTest {
    @Test
    void versionTwoAcceptsLongerTagsAlsoAfterARestart(@TempDir Path folder) {
        Mount notes = Mount.of(SqlNotes.class, SqlNotes::new);
        String tag = "x".repeat(100);
        try (ReplicaGroup group = Replicas.embedded(1, GroupOptions.in(folder), notes);
                Client client = group.client(Identities.generate())) {
            client.execute("note 1 milk").orThrow();
            assertTrue(client.execute("tag 1 " + tag).is(CoreStatus.MALFORMED_COMMAND));
            assertTrue(client.execute("tag 2 red").is(CoreStatus.MALFORMED_COMMAND));
        }
        try (ReplicaGroup group = Replicas.embedded(1, GroupOptions.in(folder), notes.withVersions(1, 2));
                Client client = group.client(Identities.generate())) {
            client.execute("tag 1 " + tag).orThrow();
        }
        try (ReplicaGroup group = Replicas.embedded(1, GroupOptions.in(folder), notes.withVersions(1, 2));
                Client client = group.client(Identities.generate())) {
            assertEquals("milk", client.read("find " + tag).text());
        }
    }

    @SimTest
    void theNotesSurviveFaults(Sim sim) {
        sim.databaseStateMachine(SqlNotes.class, SqlNotes::new, (client, number, random) -> {
            int id = random.below(8);
            return ByteString.copyFromUtf8(
                    switch (random.below(3)) {
                        case 0 -> "note " + id + " text " + id;
                        case 1 -> "tag " + id + " red".repeat(1 + 10 * random.below(2));
                        default -> "find red";
                    });
        });
    }
}
