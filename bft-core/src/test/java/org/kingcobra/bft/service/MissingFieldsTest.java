package org.kingcobra.bft.service;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.schema.Since;
import org.kingcobra.bft.testing.ServiceHarness;

/** A program of version 1 saves records to which version 2 has added a field. */
@SuppressWarnings("SameNameButDifferent") // The two versions of a record share its name.
class MissingFieldsTest {
    private static final class Old {
        record Contact(String name) {}

        record Save(List<Contact> contacts) implements Command<Done> {}

        record Rename(String name) implements Command<Done> {}
    }

    record Contact(String name, @Since(2) String phone) {}

    record Book(List<Contact> contacts, @Since(2) long saves) {}

    record Save(List<Contact> contacts) implements Command<Done> {}

    record Rename(String name, @Since(2) String phone) implements Command<Done> {}

    private final ServiceHarness group = ServiceHarness.with(Services.mount("contacts", service -> {
        ServiceMap<ClientId, Book> books = service.map("books", ClientId.class, Book.class);
        ServiceCell<Contact> office = service.cell("office", Contact.class, new Contact("", ""));
        service.action(
                Save.class,
                (save, call) -> books.update(
                        call.client(), new Book(List.of(), 0), old -> new Book(save.contacts(), old.saves() + 1)));
        service.action(Rename.class, (rename, call) -> office.set(new Contact(rename.name(), rename.phone())));
        return books;
    }));
    private final Client ada = group.client("ada");

    MissingFieldsTest() {
        group.upgrade();
    }

    private void assertErases(Command<Done> command) {
        Answer<Done> answer = ada.submit(command).join();
        assertTrue(
                answer.is(CoreStatus.TYPES_DIFFER) && answer.explanation().contains("lacks the field phone"),
                answer::toString);
    }

    @Test
    void itIsRefusedIfItWouldEraseAValue() {
        ada.call(new Save(List.of(new Contact("Ben", ""), new Contact("Cy", "17"))));
        ada.call(new Rename("Desk", "18"));

        assertErases(new Old.Save(List.of(new Old.Contact("Ben"), new Old.Contact("Cyrus"))));
        assertErases(new Old.Rename("Office"));
    }

    @Test
    void itKeepsWorkingIfItErasesNothing() {
        ada.call(new Old.Rename("Office"));
        ada.call(new Save(List.of(new Contact("Ben", ""), new Contact("Cy", "17"))));

        assertTrue(ada.submit(new Old.Save(List.of(new Old.Contact("Benjamin"))))
                .join()
                .isDone());
    }

    @Test
    void aCurrentProgramMayEmptyTheField() {
        ada.call(new Rename("Desk", "18"));

        assertTrue(ada.submit(new Rename("Desk", "")).join().isDone());
    }
}
