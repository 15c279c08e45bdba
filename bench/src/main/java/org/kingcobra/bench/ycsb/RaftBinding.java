package org.kingcobra.bench.ycsb;

import com.google.common.base.Throwables;
import com.google.common.collect.Maps;
import com.google.common.io.ByteArrayDataInput;
import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.Vector;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bench.load.internal.LoadFailedException;
import org.kingcobra.bench.peer.LoopbackPorts;
import site.ycsb.ByteArrayByteIterator;
import site.ycsb.ByteIterator;
import site.ycsb.DB;
import site.ycsb.Status;

/**
 * The inserts, updates and reads of {@link RecordStore} on SOFAJRaft. The peer's JVM lacks our library, so its replicas keep the
 * records in a sorted map on the heap. All threads share one instance, and a failure throws an exception.
 */
@SuppressWarnings({"JdkObsolete", "NonApiType"}) // YCSB's signatures have Vector and HashMap
final class RaftBinding extends DB {
    private static final int REPLICAS = 3;
    private static final byte INSERT = 0;
    private static final byte UPDATE = 1;
    private static final byte READ = 2;

    private final UnaryOperator<byte[]> client;

    RaftBinding(UnaryOperator<byte[]> client) {
        this.client = client;
    }

    /** Starts a group with fsync, which runs until the JVM ends. */
    @SuppressWarnings("unchecked")
    static DB start(Path folder) {
        Supplier<UnaryOperator<byte[]>> stores = Store::new;
        Predicate<byte[]> isQuery = request -> request[0] == READ;
        try {
            Object group = Class.forName("org.kingcobra.peers.JraftGroup")
                    .getConstructor(Path.class, List.class, boolean.class, Supplier.class, Predicate.class)
                    .newInstance(folder, LoopbackPorts.free(REPLICAS), true, stores, isQuery);
            return new RaftBinding(((Supplier<UnaryOperator<byte[]>>) group).get());
        } catch (ReflectiveOperationException e) {
            throw new LoadFailedException("SOFAJRaft did not start: " + Throwables.getRootCause(e), e);
        }
    }

    /** One replica's state. A request has an operation, a key and fields. The answer has fields, or no bytes for a missing record. */
    static final class Store implements UnaryOperator<byte[]> {
        /** Reads run beside the commands, so a stored record is replaced and never changed. */
        private final Map<String, Map<String, byte[]>> records = new ConcurrentSkipListMap<>();

        @Override
        public byte[] apply(byte[] request) {
            ByteArrayDataInput in = ByteStreams.newDataInput(request);
            byte operation = in.readByte();
            String key = in.readUTF();
            Map<String, byte[]> fields = decode(in);
            Map<String, byte[]> stored = operation == INSERT ? Map.of() : records.get(key);
            if (stored == null) {
                return new byte[0];
            } else if (operation == READ) {
                return encode(
                        ByteStreams.newDataOutput(),
                        fields.isEmpty() ? stored : Maps.filterKeys(stored, fields::containsKey));
            }
            stored.forEach(fields::putIfAbsent);
            records.put(key, fields);
            return encode(ByteStreams.newDataOutput(), Map.of());
        }
    }

    @Override
    public Status read(String table, String key, @Nullable Set<String> fields, Map<String, ByteIterator> result) {
        call(READ, table, key, fields == null ? Map.of() : Maps.asMap(fields, name -> new byte[0]))
                .forEach((name, value) -> result.put(name, new ByteArrayByteIterator(value)));
        return Status.OK;
    }

    @Override
    public Status update(String table, String key, Map<String, ByteIterator> values) {
        call(UPDATE, table, key, Maps.transformValues(values, ByteIterator::toArray));
        return Status.OK;
    }

    @Override
    public Status insert(String table, String key, Map<String, ByteIterator> values) {
        call(INSERT, table, key, Maps.transformValues(values, ByteIterator::toArray));
        return Status.OK;
    }

    @Override
    public Status scan(
            String table,
            String from,
            int count,
            @Nullable Set<String> fields,
            Vector<HashMap<String, ByteIterator>> result) {
        throw new LoadFailedException("the peer's store cannot scan: leave out --raft");
    }

    @Override
    public Status delete(String table, String key) {
        throw new LoadFailedException("the peer's store cannot delete: leave out --raft");
    }

    private Map<String, byte[]> call(byte operation, String table, String key, Map<String, byte[]> fields) {
        ByteArrayDataOutput request = ByteStreams.newDataOutput();
        request.writeByte(operation);
        request.writeUTF(table + '\0' + key);
        byte[] answer = client.apply(encode(request, fields));
        if (answer.length == 0) {
            throw new LoadFailedException("the record " + key + " is missing, so the run has no result");
        }
        return decode(ByteStreams.newDataInput(answer));
    }

    private static byte[] encode(ByteArrayDataOutput out, Map<String, byte[]> fields) {
        out.writeInt(fields.size());
        fields.forEach((name, value) -> {
            out.writeUTF(name);
            out.writeInt(value.length);
            out.write(value);
        });
        return out.toByteArray();
    }

    private static Map<String, byte[]> decode(ByteArrayDataInput in) {
        Map<String, byte[]> fields = new HashMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            String name = in.readUTF();
            byte[] value = new byte[in.readInt()];
            in.readFully(value);
            fields.put(name, value);
        }
        return fields;
    }
}
