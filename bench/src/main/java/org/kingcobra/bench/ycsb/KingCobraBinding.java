package org.kingcobra.bench.ycsb;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.Vector;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bench.load.internal.LoadFailedException;
import org.kingcobra.bench.ycsb.RecordStore.DeleteRecord;
import org.kingcobra.bench.ycsb.RecordStore.InsertRecord;
import org.kingcobra.bench.ycsb.RecordStore.ReadRecord;
import org.kingcobra.bench.ycsb.RecordStore.RecordFields;
import org.kingcobra.bench.ycsb.RecordStore.RecordKey;
import org.kingcobra.bench.ycsb.RecordStore.ScanRecords;
import org.kingcobra.bench.ycsb.RecordStore.UpdateRecord;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientException;
import org.kingcobra.bft.Clients;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.GroupStartException;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.IndeterminateOutcomeException;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Request;
import site.ycsb.ByteArrayByteIterator;
import site.ycsb.ByteIterator;
import site.ycsb.DB;
import site.ycsb.DBException;
import site.ycsb.Status;

/**
 * The YCSB binding for a group that runs {@link RecordStore}. Reads and scans are linearizable. YCSB creates one instance for
 * each thread. Instances with equal properties share one client, as the threads of an application server do.
 *
 * <p>YCSB counts a failed operation as throughput. So a failure throws {@link LoadFailedException}, which ends the run without a
 * result. With {@code kingcobra.stoponerror=false}, the operation returns its status instead.
 */
@SuppressWarnings({"JdkObsolete", "NonApiType"}) // YCSB's signatures have Vector and HashMap
public final class KingCobraBinding extends DB {
    public static final String CONFIG = "kingcobra.config";
    public static final String KEYS = "kingcobra.keys";
    public static final String IDENTITY = "kingcobra.identity";
    public static final String STOP_ON_ERROR = "kingcobra.stoponerror";

    private static final Status UNKNOWN_OUTCOME =
            new Status("UNKNOWN_OUTCOME", "The command timed out, and may still run.");

    /** The instances between {@link #init} and {@link #cleanup}. The list is its own lock. */
    private static final List<KingCobraBinding> OPEN = new ArrayList<>();

    private @Nullable Client client;

    @Override
    public void init() throws DBException {
        try {
            synchronized (OPEN) {
                client = sibling().map(KingCobraBinding::client).orElseGet(this::connect);
                OPEN.add(this);
            }
            client().awaitConnected();
            client().call(new ScanRecords(new RecordKey("", ""), 0, Optional.empty()));
        } catch (IllegalArgumentException | GroupStartException | ClientException | RefusedException e) {
            cleanup();
            throw new DBException(
                    e instanceof RefusedException refused && refused.is(CoreStatus.UNKNOWN_REQUEST)
                            ? "the group has no record store: start each replica with --service "
                                    + RecordStore.class.getName()
                            : "cannot use the group: " + e.getMessage(),
                    e);
        }
    }

    private Optional<KingCobraBinding> sibling() {
        return OPEN.stream()
                .filter(other -> other.getProperties().equals(getProperties()))
                .findFirst();
    }

    private Client connect() {
        String file = getProperties().getProperty(CONFIG);
        if (file == null) {
            throw new IllegalArgumentException("its file is unknown: add -p " + CONFIG + "=group/group.yaml");
        }
        String keys = getProperties().getProperty(KEYS);
        String name = getProperties().getProperty(IDENTITY);
        GroupConfig loaded = GroupConfig.load(Path.of(file));
        GroupConfig config = keys == null ? loaded : loaded.withKeyFolder(Path.of(keys));
        return Clients.connect(config, name == null ? Identities.generate() : config.identity(name));
    }

    private Client client() {
        return requireNonNull(client, "the binding is not connected: call init() first");
    }

    @Override
    public void cleanup() {
        synchronized (OPEN) {
            if (OPEN.remove(this) && sibling().isEmpty()) {
                client().close();
            }
        }
    }

    @Override
    public Status read(String table, String key, @Nullable Set<String> fields, Map<String, ByteIterator> result) {
        ReadRecord read = new ReadRecord(new RecordKey(table, key), Optional.ofNullable(fields));
        return call(key, read, found -> result.putAll(toYcsb(found)));
    }

    @Override
    public Status scan(
            String table,
            String from,
            int count,
            @Nullable Set<String> fields,
            Vector<HashMap<String, ByteIterator>> result) {
        ScanRecords scan = new ScanRecords(new RecordKey(table, from), count, Optional.ofNullable(fields));
        return call(from, scan, found -> found.records().forEach(record -> result.add(toYcsb(record))));
    }

    @Override
    public Status update(String table, String key, Map<String, ByteIterator> values) {
        return call(key, new UpdateRecord(new RecordKey(table, key), fromYcsb(values)), done -> {});
    }

    @Override
    public Status insert(String table, String key, Map<String, ByteIterator> values) {
        return call(key, new InsertRecord(new RecordKey(table, key), fromYcsb(values)), done -> {});
    }

    @Override
    public Status delete(String table, String key) {
        return call(key, new DeleteRecord(new RecordKey(table, key)), done -> {});
    }

    private <R> Status call(String key, Request<R> request, Consumer<R> onAnswer) {
        try {
            onAnswer.accept(client().call(request));
            return Status.OK;
        } catch (RefusedException | ClientException e) {
            if (!"false".equalsIgnoreCase(getProperties().getProperty(STOP_ON_ERROR))) {
                throw new LoadFailedException(
                        request.getClass().getSimpleName() + " of " + key + " failed, so the run has no result: "
                                + e.getMessage(),
                        e);
            }
            return switch (e) {
                case RefusedException refused when refused.is(RecordStore.Refusal.RECORD_NOT_FOUND) -> Status.NOT_FOUND;
                case RefusedException _ -> Status.ERROR;
                case IndeterminateOutcomeException _ -> UNKNOWN_OUTCOME;
                default -> Status.SERVICE_UNAVAILABLE;
            };
        }
    }

    /** YCSB retries a failed insert with the same iterators, so they are rewound. */
    private static RecordFields fromYcsb(Map<String, ByteIterator> values) {
        Map<String, ByteString> fields = new TreeMap<>();
        values.forEach((name, value) -> {
            if (!value.hasNext()) {
                value.reset();
            }
            fields.put(name, ByteString.copyFrom(value.toArray()));
        });
        return new RecordFields(fields);
    }

    private static HashMap<String, ByteIterator> toYcsb(RecordFields fields) {
        HashMap<String, ByteIterator> values = new HashMap<>();
        fields.values().forEach((name, value) -> values.put(name, new ByteArrayByteIterator(value.toByteArray())));
        return values;
    }
}
