package org.kingcobra.bft.internal.runtime.remote;

import java.util.function.UnaryOperator;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.bft.service.Services;

/** Invoices that only their own party may read. */
final class Registry {
    record Note(String text) implements Command<String> {}

    record Show(String party) implements Query<String> {}

    record Share(String party) implements Command<Answer.Done> {}

    record Erase(String party) implements Command<ClientId> {}

    record EraseQuietly(String party) implements Command<ClientId> {}

    record Noted(String text) {}

    enum Denial {
        NOT_YOURS,
        NOTHING_THERE
    }

    static final Mount HONEST = storing(text -> text);

    private Registry() {}

    /** A release that gives the true answers, whatever it stores. */
    static Mount storing(UnaryOperator<String> stored) {
        return Services.mount("registry", service -> {
            ServiceMap<String, String> notes = service.map("notes", String.class, String.class);
            ServiceMap<String, String> guests = service.map("guests", String.class, String.class);
            service.command(Note.class, (note, call) -> {
                notes.put(call.party().orElseThrow(), stored.apply(note.text()));
                call.publish(call.party().orElseThrow(), new Noted(note.text()));
                return note.text();
            });
            service.action(Share.class, (share, call) -> guests.put(call.party().orElseThrow(), share.party()));
            service.query(Show.class, (show, reader) -> {
                RefusedException.unless(reader.isOf(show.party()), Denial.NOT_YOURS);
                return notes.getOrDefault(show.party(), "");
            });
            service.governed().command(Erase.class, (erase, call) -> {
                call.require(notes.remove(erase.party()).isPresent(), Denial.NOTHING_THERE);
                call.publish(erase.party(), new Noted(""));
                return call.client();
            });
            service.command(EraseQuietly.class, (erase, call) -> call.call(new Erase(erase.party())));
            service.event(
                    Noted.class,
                    (party, reader) -> reader.isOf(party)
                            || guests.get(party).filter(reader::isOf).isPresent());
            service.retainEvents(100, 1 << 20);
            return notes;
        });
    }
}
