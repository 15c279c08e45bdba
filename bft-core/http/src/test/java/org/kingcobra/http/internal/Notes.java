package org.kingcobra.http.internal;

import org.kingcobra.bft.Command;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.idempotency.IdempotencyService;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.bft.service.Services;

/** A service in which each party reads only its own notes. */
public final class Notes {
    public record Put(String box, String text) implements Command<Note> {}

    public record Look(String party, String box) implements Query<Note> {}

    public record Censor(String party, String box) implements Command<Boolean> {}

    public record Note(ClientId writer, String text, long count) {}

    public enum Refusal {
        EMPTY,
        NOT_YOURS
    }

    public Notes(Definition service) {
        ServiceMap<Look, Note> notes = service.map("notes", Look.class, Note.class);
        service.command(Put.class, (put, call) -> {
            call.require(!put.text().isEmpty(), Refusal.EMPTY, "write something");
            Look place = new Look(call.party().orElse("nobody"), put.box());
            Note note = new Note(
                    call.client(), put.text(), notes.get(place).map(Note::count).orElse(0L) + 1);
            notes.put(place, note);
            call.publish(place.party(), note);
            return note;
        });
        service.query(Look.class, (look, reader) -> {
            RefusedException.unless(reader.isOf(look.party()), Refusal.NOT_YOURS);
            return notes.require(look, Refusal.EMPTY);
        });
        service.governed().command(Censor.class, (censor, call) -> true);
        service.event(Note.class, (party, reader) -> reader.isOf(party));
        service.retainEvents(1_000, 1 << 20);
    }

    static Mount[] mounts() {
        return new Mount[] {IdempotencyService.mount(), Services.mount(Notes::new)};
    }
}
