package org.kingcobra.workload.consortium;

import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Requester;
import org.kingcobra.bft.internal.text.CoreReason;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.LeasedMap;
import org.kingcobra.workload.consortium.FactoringApi.Bulletin;
import org.kingcobra.workload.consortium.FactoringApi.Desk;
import org.kingcobra.workload.consortium.FactoringApi.Reason;

/** The model of a leased map in which each party has one place, and all parties together have more than there are. */
final class ModelLeasedMap {
    private static final LeasedMap.Terms TERMS = Factoring.DESK_TERMS;

    private record Lease(int number, Desk desk, ClientId owner, Object account, long openedMicros, long usedMicros) {}

    private final ModelJournal journal;
    private final ModelStorage storage;
    private final PartyModel parties;
    private final ModelEvents events;
    private final ModelDelays delays;
    private final Map<Integer, Lease> leases = new TreeMap<>();

    ModelLeasedMap(ModelJournal journal, ModelStorage storage, ModelEvents events, ModelDelays delays) {
        this.parties = storage.parties;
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
        Lease old = leases.getOrDefault(
                number, new Lease(number, desk, call.client(), parties.accountOf(call.client()), now, now));
        delays.begin(now);
        storage.write(number, ModelStorage.chargeFor(number, desk), call);
        journal.put(leases, number, new Lease(number, desk, old.owner(), old.account(), old.openedMicros(), now));
        return old.owner();
    }

    private void makeRoom(ModelCall call) {
        long owned = leases.values().stream()
                .filter(each -> each.owner().equals(call.client()))
                .count();
        RefusedException.unless(owned < TERMS.placesPerOwner(), Reason.TOO_MANY_DESKS);
        if (owned > 0 && parties.permits.allowanceOf(call.client()).isPresent()) {
            throw new RefusedException(Reason.TOO_MANY_DESKS, CoreReason.PLACES_OF_CLIENT_TAKEN.with(1));
        }
        Object account = parties.accountOf(call.client());
        if (leases.values().stream().anyMatch(each -> each.account().equals(account))) {
            String why = account instanceof String party ? CoreReason.PLACES_OF_PARTY_TAKEN.with(party, 1) : "";
            displace(
                    each -> each.account().equals(account)
                            && account instanceof String
                            && (parties.permits.partyOf(each.owner()).isEmpty()
                                    || parties.permits.isViewer(each.owner())),
                    why,
                    call);
        } else if (leases.size() == TERMS.places()) {
            // Only a lease of a former party is outside all shares.
            displace(each -> parties.shareOf(each.account(), Integer.MAX_VALUE) == 0, "", call);
        }
    }

    private void displace(Predicate<Lease> yields, String otherwise, ModelCall call) {
        Lease newest = leases.values().stream()
                .filter(yields)
                .max(Comparator.comparingLong(Lease::openedMicros))
                .orElseThrow(() -> new RefusedException(Reason.NO_FREE_DESK, otherwise));
        end(newest, /* hasExpired= */ false, call);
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
                            oldest.account(),
                            oldest.openedMicros(),
                            agreedMicros - delays.outageMicros()));
        } else {
            end(oldest, /* hasExpired= */ true, due.as(Requester.of(oldest.owner(), Optional.empty())));
        }
    }
}
