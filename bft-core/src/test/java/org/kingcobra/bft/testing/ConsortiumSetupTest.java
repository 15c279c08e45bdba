package org.kingcobra.bft.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.admin.ClientRequests.PermitOf;
import org.kingcobra.bft.admin.Permit;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.bft.service.Services;

class ConsortiumSetupTest {
    record Note(String text) implements Command<Done> {}

    record Decree(String text) implements Command<Done> {}

    record Enroll(ClientId client) implements Command<Done> {}

    record Entries() implements Query<List<Entry>> {}

    record Entry(String text, ClientId client) {}

    enum Refusal {
        EMPTY
    }

    static final class Minutes {
        Minutes(Definition service) {
            ServiceMap<Long, Entry> entries = service.map("entries", Long.class, Entry.class);
            service.action(Note.class, (note, call) -> {
                call.require(!note.text().isEmpty(), Refusal.EMPTY);
                entries.put(call.nextId(), new Entry(note.text(), call.client()));
            });
            service.governed()
                    .action(
                            Decree.class,
                            (decree, call) -> entries.put(call.nextId(), new Entry(decree.text(), call.client())));
            service.action(
                    Enroll.class, (enroll, call) -> entries.put(call.nextId(), new Entry("enrolled", enroll.client())));
            service.query(Entries.class, _ -> entries.values().toList());
        }
    }

    private final ConsortiumSetup setup = ConsortiumSetup.ofParties("delta", "bolt", "cedar", "acme")
            .withClient("clerk", "bolt")
            .with(Services.mount(Minutes::new));

    @Test
    @Tag("full")
    void aStartedGroupHasThePermitsAndTheSetUpInOrder() {
        ConsortiumSetup full = setup.setUp(new Note("first"), new Decree("voted"), new Decree("voted"))
                .setUpEachClient(Enroll::new)
                .setUpAsParty("cedar", new Note("last"))
                .withClient("auditor", "bolt", Permit.Role.VIEWER);
        try (RunningConsortium running = full.start()) {
            assertEquals(
                    List.of(
                            new Entry("first", full.id(ConsortiumSetup.OPERATOR)),
                            new Entry("voted", ClientId.AUTHORITY),
                            new Entry("voted", ClientId.AUTHORITY),
                            new Entry("enrolled", full.id("clerk")),
                            new Entry("enrolled", full.id("auditor")),
                            new Entry("last", full.id("cedar"))),
                    running.client("clerk").call(new Entries()));
            Permit auditor = running.client("bolt")
                    .call(new PermitOf(full.id("auditor")))
                    .orElseThrow();
            assertEquals(List.of("bolt", Permit.Role.VIEWER), List.of(auditor.party(), auditor.role()));
            RefusedException stranger = assertThrows(
                    RefusedException.class,
                    () -> running.group().client(Identities.generate()).call(new Note("unasked")));
            assertTrue(stranger.is(CoreStatus.CLIENT_NOT_PERMITTED), stranger::toString);
        }
    }

    @Test
    @Tag("full")
    void aSetUpThatFailsNamesItsCommand() {
        assertFails(IllegalStateException.class, "Note[text=] of operator", setup.setUp(new Note(""))::start);
        assertFails(
                IllegalStateException.class, "pass it to setUp", setup.setUpAsParty("acme", new Decree("x"))::start);
    }

    @Test
    void laterAdditionsKeepEveryId() {
        ConsortiumSetup larger = setup.withClient("second", "bolt").withClient("third", "delta");

        assertEquals(setup.id("clerk"), larger.id("clerk"));
        assertNotEquals(larger.id("clerk"), larger.id("second"));
        assertEquals("bolt", larger.permits().get("second"));
        assertEquals("delta", larger.permits().get("third"));
    }

    @Test
    void aLaterServiceReplacesOneWithItsName() {
        Mount other = Services.mount("minutes", service -> service);

        assertEquals(List.of(other), setup.with(other).mounts());
    }

    @Test
    void mistakesAreNamed(@TempDir Path folder) throws IOException {
        Files.createFile(folder.resolve("nonce"));
        Class<IllegalArgumentException> invalid = IllegalArgumentException.class;

        assertFails(invalid, "distinct names", () -> ConsortiumSetup.ofParties("a", "a"));
        assertFails(invalid, "distinct names", () -> ConsortiumSetup.ofParties("a", "operator"));
        assertFails(invalid, "name", () -> ConsortiumSetup.ofParties("Upper Case"));
        assertFails(invalid, "there is no party zeta", () -> setup.withClient("x", "zeta"));
        assertFails(invalid, "the name bolt is in use", () -> setup.withClient("bolt", "acme"));
        assertFails(invalid, "the name clerk is in use", () -> setup.withClient("clerk", "acme"));
        assertFails(invalid, "there is no client nobody", () -> setup.id("nobody"));
        assertFails(invalid, "expected one of [minutes]", () -> setup.mount("hours"));
        assertFails(invalid, "is not empty", () -> setup.start(GroupOptions.in(folder)));
    }

    private static void assertFails(Class<? extends Exception> type, String message, Executable call) {
        Exception thrown = assertThrows(type, call);
        assertTrue(String.valueOf(thrown.getMessage()).contains(message), thrown::toString);
    }
}
