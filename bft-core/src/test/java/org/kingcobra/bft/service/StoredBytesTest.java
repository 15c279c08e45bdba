package org.kingcobra.bft.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.base.Ascii;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.testing.ServiceHarness;

/** A service reads what the stored bytes hold, and never the object that it has written. */
class StoredBytesTest {
    /** The text "ab c" is written as "ab ", and decoded as "ab". */
    record Note(String text, String padding) {
        Note {
            text = Ascii.truncate(text.strip(), 3, "");
        }
    }

    record Write(String text) implements Command<Answer.Done> {}

    record Read(String collection) implements Query<String> {}

    /** A release that adds a field to the record must decode it again, so the earlier release must do the same. */
    @ParameterizedTest
    @ValueSource(strings = {"key", "event"})
    void aKeyAndAnEventAreReadBackToo(String use) {
        ServiceHarness harness = ServiceHarness.with(Services.mount("notes", service -> {
            ServiceMap<Note, String> uses = service.map("uses", Note.class, String.class);
            ServiceCell<String> heard = service.cell("heard", String.class, "");
            service.event(Note.class);
            service.on(Note.class, (note, call) -> heard.set(note.text()));
            service.action(Write.class, (write, call) -> {
                uses.put(new Note(write.text(), ""), "ab");
                call.publish(new Note(write.text(), ""));
            });
            service.query(
                    Read.class,
                    read -> use.equals("key") ? uses.get(new Note("ab", "")).orElse("none") : heard.get());
            return uses;
        }));
        harness.client("alice").call(new Write("ab c"));

        assertEquals("ab", harness.client("alice").call(new Read(use)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"map", "cell", "index"})
    void aWriterReadsWhatARestoredReplicaReads(String collection) {
        ServiceHarness writer = ServiceHarness.with(Services.mount("notes", service -> {
            ServiceMap<Integer, Note> map = service.map("map", Integer.class, Note.class);
            ServiceIndex<String, Integer, Note> index = map.index("text", String.class, Note::text);
            ServiceCell<Note> cell = service.cell("cell", Note.class, new Note("", ""));
            service.action(Write.class, (write, call) -> {
                Note note = new Note(write.text(), "x".repeat(1_000));
                map.put(1, note);
                cell.set(note);
            });
            service.query(Read.class, read -> switch (read.collection()) {
                case "map" -> map.get(1).orElseThrow().text();
                case "cell" -> cell.get().text();
                default -> index.keys().findFirst().orElseThrow();
            });
            return map;
        }));
        writer.client("alice").call(new Write("ab c"));
        ServiceHarness restored = writer.restoredCopy();

        assertEquals("ab", writer.client("alice").call(new Read(collection)));
        assertEquals("ab", restored.client("alice").call(new Read(collection)));
        assertEquals(writer.stateRoots().get("notes"), restored.stateRoots().get("notes"));
    }
}
