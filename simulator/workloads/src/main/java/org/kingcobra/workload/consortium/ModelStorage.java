package org.kingcobra.workload.consortium;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.internal.execution.typed.KeyCodec;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.schema.RecordCodec;

/** The model of the storage quota. It keeps one charge for each entry, and adds them up anew for each decision. */
final class ModelStorage {
    /** The owner is empty for an entry of the group itself. */
    private record Charge(Optional<?> owner, int bytes) {}

    private final ModelJournal journal;
    private final PartyModel parties;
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

    /** An entry passes to the writer if it grows. The writer may then hold as much as remains free. */
    void write(Object entry, int bytes, ModelCall call) {
        Charge old = charges.get(entry);
        if (old != null && bytes <= old.bytes()) {
            resize(entry, bytes);
            return;
        }
        Optional<?> owner = Optional.of(parties.accountOf(call.client()));
        int mark = journal.mark();
        journal.put(charges, entry, new Charge(owner, bytes));
        long held = charges.values().stream()
                .filter(each -> each.owner().equals(owner))
                .mapToLong(Charge::bytes)
                .sum();
        // Half of the capacity is reserved for the parties in equal shares. The authority has such a share too.
        if (call.hasQuota()
                && held > Factoring.capacityBytes(call.version()) / (2L * parties.count())
                && held > Factoring.capacityBytes(call.version()) - totalBytes()) {
            journal.undoTo(mark);
            throw new RefusedException(CoreStatus.STORAGE_QUOTA_EXHAUSTED);
        }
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
        journal.put(charges, entry, new Charge(Optional.of(parties.accountOf(client)), bytes));
    }

    void free(Object entry) {
        journal.remove(charges, entry);
    }
}
