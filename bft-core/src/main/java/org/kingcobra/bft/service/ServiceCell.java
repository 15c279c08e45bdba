package org.kingcobra.bft.service;

import com.google.protobuf.ByteString;
import java.util.function.UnaryOperator;
import org.apiguardian.api.API;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.bft.state.MalformedStateException;
import org.kingcobra.bft.state.ReplicatedCell;

/** One replicated value of a typed service. {@link Definition#cell} makes it. */
@API(status = API.Status.STABLE)
public final class ServiceCell<V> {
    /**
     * A constructor may change its fields, so a decoded value can differ from the written one. A restored replica has only the
     * bytes. Every replica therefore keeps the bytes, and the value that it has decoded from them.
     */
    private record Content<V>(ByteString bytes, V value) {}

    private record ContentCodec<V>(RecordCodec<V> values) implements Codec<Content<V>> {
        @Override
        public ByteString encode(Content<V> content) {
            return content.bytes();
        }

        @Override
        public Content<V> decode(ByteString bytes) throws MalformedStateException {
            return new Content<>(bytes, values.decode(bytes));
        }
    }

    private final ServiceState state;
    private final String name;
    private final int since;
    private final RecordCodec<V> codec;
    private final ReplicatedCell<Content<V>> cell;

    ServiceCell(ServiceState state, String name, int since, RecordCodec<V> codec, V initial) {
        this.state = state;
        this.name = name;
        this.since = since;
        this.codec = codec;
        ByteString encoded = codec.encode(initial, since);
        this.cell = state.space().cell(name, new ContentCodec<>(codec), contentOf(encoded));
        state.settings().fill(name, since, encoded);
    }

    private Content<V> contentOf(ByteString encoded) {
        return new Content<>(encoded, codec.readBack(encoded));
    }

    public V get() {
        return cell.get().value();
    }

    /**
     * Replaces the value.
     *
     * @throws IllegalArgumentException if it cannot be encoded, such as one with a null field
     */
    public void set(V value) {
        if (state.admitsWrite(name, since)) {
            int version = state.versionFor(since);
            ByteString encoded = state.encode(codec, value, version);
            if (state.isDefining()) {
                state.settings().fill(name, since, encoded);
            }
            cell.set(contentOf(encoded));
        }
    }

    /** Replaces the value by a function of it, and returns the new value. */
    public V update(UnaryOperator<V> change) {
        set(change.apply(get()));
        return get();
    }
}
