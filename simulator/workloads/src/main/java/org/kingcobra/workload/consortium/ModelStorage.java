package org.kingcobra.workload.consortium;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.admin.Permit;
import org.kingcobra.bft.internal.execution.typed.KeyCodec;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.schema.RecordCodec;

/** The model of the storage quota. It keeps one charge for each entry, and adds them up anew for each decision. */
final class ModelStorage {
    /** The owner is empty for an entry of the group itself. */
    private record Charge(Optional<ClientId> owner, int bytes) {}

    private final ModelJournal journal;
    final PartyModel parties;
    private final Map<Object, Charge> charges = new LinkedHashMap<>();

    ModelStorage(ModelJournal journal, PartyModel parties) {
        this.parties = parties;
        this.journal = journal;
    }

    /** The charge for so many bytes of a key and its value. */
    static int chargeFor(int bytes) {
        return 32 + (bytes + 31) / 32 * 32;
    }

    static int keyBytes(Object key) {
        return new KeyCodec<>(RecordCodec.ofValue(key))
                .of(key, RecordCodec.NEWEST)
                .size();
    }

    static int chargeFor(Object key, Object value) {
        return chargeFor(
                keyBytes(key) + RecordCodec.ofValue(value).encode(value).size());
    }

    long totalBytes() {
        return charges.values().stream().mapToLong(Charge::bytes).sum();
    }

    /** An entry passes to the writer if it grows. The group has so much room that only the service's capacity binds it. */
    void write(Object entry, int bytes, ModelCall call) {
        Charge old = charges.get(entry);
        if (old != null && bytes <= old.bytes()) {
            resize(entry, bytes);
            return;
        }
        int mark = journal.mark();
        assign(entry, bytes, call.client());
        Object account = parties.accountOf(call.client());
        long share = parties.shareOf(account, Factoring.capacityBytes(call.version()));
        // The default allowance gives a 16th of a small share, and the only other one in this workload gives all of it.
        boolean hasDefaultAllowance = parties.permits.allowanceOf(call.client()).equals(Optional.of(0L));
        boolean hasRoom = heldBy(owner -> parties.accountOf(owner).equals(account) && !isWaived(owner)) <= share
                && (!hasDefaultAllowance || heldBy(call.client()::equals) <= share / 16);
        if (call.hasQuota() && !hasRoom) {
            journal.undoTo(mark);
            throw new RefusedException(CoreStatus.STORAGE_QUOTA_EXHAUSTED);
        }
    }

    private long heldBy(Predicate<ClientId> owners) {
        Map<ClientId, Boolean> counts = new TreeMap<>();
        return charges.values().stream()
                .filter(each -> each.owner().isPresent()
                        && counts.computeIfAbsent(each.owner().get(), owners::test))
                .mapToLong(Charge::bytes)
                .sum();
    }

    private boolean isWaived(ClientId client) {
        return parties.permits
                .find(client)
                .filter(permit -> permit.state() == Permit.State.DROPPED || permit.state() == Permit.State.BANNED)
                .isPresent();
    }

    /** The entry keeps its owner. A new one belongs to the group. */
    void resize(Object entry, int bytes) {
        journal.put(
                charges,
                entry,
                new Charge(Optional.ofNullable(charges.get(entry)).flatMap(Charge::owner), bytes));
    }

    /** The entry passes to a client, whatever its quota. */
    void assign(Object entry, int bytes, ClientId client) {
        journal.put(charges, entry, new Charge(Optional.of(client), bytes));
    }

    void free(Object entry) {
        journal.remove(charges, entry);
    }
}
