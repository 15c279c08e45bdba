package org.kingcobra.court;

import com.google.common.collect.Sets;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Requester;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.market.ReadAccess;

/**
 * An index of cases by their readers: the two sides, their parties and the panels. A listing walks only its reader's entries,
 * so the cases of others can neither slow it down nor end it early.
 */
final class CaseReaders {
    private record Entry(ClientId reader, long caseNumber) {}

    private record Readers(List<ClientId> ids) {}

    private final ReadAccess access;
    private final ServiceMap<Entry, Done> entries;
    private final ServiceMap<Long, Readers> readersByCase;

    CaseReaders(Definition service, String name, ReadAccess access) {
        this.access = access;
        entries = service.map(name + "-by-reader", Entry.class, Done.class);
        readersByCase = service.map("readers-of-" + name, Long.class, Readers.class);
    }

    void update(CourtCase open, Invocation call) {
        long number = open.number();
        Set<ClientId> readers = new TreeSet<>();
        for (ClientId side : open.matter().sides()) {
            readers.add(side);
            call.ownerOf(side).map(party -> call.parties().get(party)).ifPresent(readers::add);
        }
        open.panels().forEach(panel -> panel.ballots().forEach(ballot -> readers.add(ballot.arbiter())));
        Set<ClientId> before = new TreeSet<>(readersByCase.getOrDefault(number, new Readers(List.of())).ids);
        if (!readers.equals(before)) {
            Sets.difference(before, readers).forEach(reader -> entries.remove(new Entry(reader, number)));
            Sets.difference(readers, before).forEach(reader -> entries.put(new Entry(reader, number), Done.DONE));
            readersByCase.put(number, new Readers(List.copyOf(readers)));
        }
    }

    void remove(long number) {
        readersByCase.remove(number).orElseThrow().ids.forEach(reader -> entries.remove(new Entry(reader, number)));
    }

    boolean mayRead(Requester reader, long number, Matter matter) {
        return access.sees(reader, matter.claimant())
                || reader.mayView(matter.accused())
                || entries.contains(new Entry(reader.client(), number));
    }

    /** The reader's cases after a number, in ascending order. */
    Stream<Long> after(long number, Requester reader) {
        return access.seesAll(reader)
                ? readersByCase.after(number).keys()
                : entries.withPrefix(reader.client())
                        .after(new Entry(reader.client(), number))
                        .keys()
                        .map(Entry::caseNumber);
    }

    /** The reader's cases before a number, in descending order. */
    Stream<Long> before(long number, Requester reader) {
        return access.seesAll(reader)
                ? readersByCase.before(number).reversed().keys()
                : entries.withPrefix(reader.client())
                        .before(new Entry(reader.client(), number))
                        .reversed()
                        .keys()
                        .map(Entry::caseNumber);
    }
}
