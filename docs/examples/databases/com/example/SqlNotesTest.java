package com.example;

import com.google.protobuf.ByteString;
import org.kingcobra.sim.junit.Sim;
import org.kingcobra.sim.junit.SimTest;

class SqlNotesTest {
    @SimTest
    void theNotesSurviveFaults(Sim sim) {
        sim.databaseStateMachine(SqlNotes.class, SqlNotes::new, (client, number, random) -> {
            int id = random.below(8);
            return ByteString.copyFromUtf8(
                    switch (random.below(3)) {
                        case 0 -> "note " + id + " text " + id;
                        case 1 -> "tag " + id + " red";
                        default -> "find red";
                    });
        });
    }
}
