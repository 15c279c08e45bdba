package org.kingcobra.workload.consortium;

import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Requester;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.LeasedMap;
import org.kingcobra.workload.consortium.FactoringApi.Bulletin;
import org.kingcobra.workload.consortium.FactoringApi.Desk;
import org.kingcobra.workload.consortium.FactoringApi.Reason;

/** The model of a leased map whose owners have no stake. */
final class ModelLeasedMap {
    private static final LeasedMap.Terms TERMS = Factoring.DESK_TERMS;

    private record Lease(int number, Desk desk, ClientId owner, long openedMicros, long usedMicros) {}

    private final ModelJournal journal;
    private final ModelStorage storage;
    private final ModelEvents events;
    private final ModelDelays delays;
    private final Map<Integer, Lease> leases = new TreeMap<>();

    ModelLeasedMap(ModelJournal journal, ModelStorage storage, ModelEvents events, ModelDelays delays) {
        this.delays = delays;
        this.journal = journal;
        this.storage = storage;
        this.events = events;
    }

    ClientId occupy(int number, Desk sent, ModelCall call) {
        Desk desk = new Desk(sent.labels(), new TreeMap<>(sent.supplies()));
        long now = call.nowMicros() - delays.outageMicros();
        if (!leases.containsKey(number)) {
            makeRoom(call);
        }
        Lease old = leases.getOrDefault(number, new Lease(number, desk, call.client(), now, now));
        delays.begin(now);
        storage.write(number, ModelStorage.chargeFor(number, desk), call);
        journal.put(leases, number, new Lease(number, desk, old.owner(), old.openedMicros(), now));
        return old.owner();
    }

    private void makeRoom(ModelCall call) {
        long owned = leases.values().stream()
                .filter(each -> each.owner().equals(call.client()))
                .count();
        RefusedException.unless(owned < TERMS.placesPerOwner(), Reason.TOO_MANY_DESKS);
        if (leases.size() == TERMS.places()) {
            Lease newestUnused = leases.values().stream()
                    .filter(each -> each.usedMicros() <= call.nowMicros() - delays.outageMicros() - TERMS.graceMicros())
                    .min(Comparator.comparingLong(each -> -each.openedMicros()))
                    .orElseThrow(() -> new RefusedException(Reason.NO_FREE_DESK));
            end(newestUnused, /* hasExpired= */ false, call);
        }
    }

    Optional<Desk> vacate(int number) {
        Optional<Desk> old = Optional.ofNullable(leases.get(number)).map(Lease::desk);
        storage.free(number);
        journal.remove(leases, number);
        return old;
    }

    private void end(Lease lease, boolean hasExpired, ModelCall call) {
        var removed = new LeasedMap.Removed<>(
                lease.number(), vacate(lease.number()).orElseThrow(), lease.owner(), hasExpired);
        events.publish("", new Bulletin(removed + " by " + call.client()), call);
    }

    long nextDueMicros() {
        return leases.isEmpty()
                ? Long.MAX_VALUE
                : oldest().usedMicros()
                        + TERMS.idleMicros()
                        + delays.outageMicros()
                        + delays.correctionMicros(oldest().usedMicros());
    }

    private Lease oldest() {
        return Collections.min(leases.values(), Comparator.comparingLong(Lease::usedMicros));
    }

    void expireNext(ModelCall due, long agreedMicros) {
        Lease oldest = oldest();
        if (oldest.number() == Factoring.FRONT_DESK) {
            journal.put(
                    leases,
                    oldest.number(),
                    new Lease(
                            oldest.number(),
                            oldest.desk(),
                            oldest.owner(),
                            oldest.openedMicros(),
                            agreedMicros - delays.outageMicros()));
        } else {
            end(oldest, /* hasExpired= */ true, due.as(Requester.of(oldest.owner(), Optional.empty())));
        }
    }
}
