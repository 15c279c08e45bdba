package org.kingcobra.bench.ycsb;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.ServiceMap;

/** YCSB's data model as a typed service: tables of records that are sorted by key. Every client may read and write all of them. */
public final class RecordStore {
    record RecordKey(String table, String key) {}

    record RecordFields(Map<String, ByteString> values) {
        RecordFields select(Optional<Set<String>> names) {
            if (names.isEmpty()) {
                return this;
            }
            Map<String, ByteString> selected = new TreeMap<>(values);
            selected.keySet().retainAll(names.get());
            return new RecordFields(selected);
        }
    }

    record ScannedRecords(List<RecordFields> records) {}

    /** Replaces an existing record, so a load phase can be repeated. */
    record InsertRecord(RecordKey key, RecordFields fields) implements Command<Done> {}

    /** Keeps the fields that it does not name. */
    record UpdateRecord(RecordKey key, RecordFields fields) implements Command<Done> {}

    record DeleteRecord(RecordKey key) implements Command<Done> {}

    /** Without names, it returns all fields. */
    record ReadRecord(RecordKey key, Optional<Set<String>> names) implements Query<RecordFields> {}

    record ScanRecords(RecordKey from, int count, Optional<Set<String>> names) implements Query<ScannedRecords> {}

    enum Refusal {
        RECORD_NOT_FOUND
    }

    private final ServiceMap<RecordKey, RecordFields> records;

    public RecordStore(Definition service) {
        records = service.map("records", RecordKey.class, RecordFields.class);
        service.command(InsertRecord.class, (insert, call) -> {
            records.put(insert.key(), insert.fields());
            return Done.DONE;
        });
        service.command(UpdateRecord.class, (update, call) -> {
            Map<String, ByteString> merged = new TreeMap<>(find(update.key()).values());
            merged.putAll(update.fields().values());
            records.put(update.key(), new RecordFields(merged));
            return Done.DONE;
        });
        service.command(DeleteRecord.class, (delete, call) -> {
            call.require(records.remove(delete.key()).isPresent(), Refusal.RECORD_NOT_FOUND);
            return Done.DONE;
        });
        service.query(ReadRecord.class, read -> find(read.key()).select(read.names()));
        service.query(ScanRecords.class, this::scan);
    }

    private RecordFields find(RecordKey key) {
        return records.require(key, Refusal.RECORD_NOT_FOUND);
    }

    private ScannedRecords scan(ScanRecords scan) {
        return new ScannedRecords(records.withPrefix(scan.from().table())
                .from(scan.from())
                .values()
                .limit(Math.max(0, scan.count()))
                .map(fields -> fields.select(scan.names()))
                .toList());
    }
}
