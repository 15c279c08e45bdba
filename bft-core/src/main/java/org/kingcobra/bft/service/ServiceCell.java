package org.kingcobra.bft.service;

import com.google.protobuf.ByteString;
import java.util.function.UnaryOperator;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.state.ReplicatedCell;

/** One replicated value of a typed service. {@link Definition#cell} makes it. */
public final class ServiceCell<V> {
    private final ServiceState state;
    private final String name;
    private final int since;
    private final RecordCodec<V> codec;
    private final ReplicatedCell<V> cell;

    ServiceCell(ServiceState state, String name, int since, RecordCodec<V> codec, V initial) {
        this.state = state;
        this.name = name;
        this.since = since;
        this.codec = codec;
        this.cell = state.space().cell(name, codec, codec.copy(initial, since));
        state.settings().fill(name, since, codec.encode(initial, since));
    }

    public V get() {
        return cell.get();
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
            cell.set(codec.copy(value, version));
        }
    }

    /** Replaces the value by a function of it, and returns the new value. */
    public V update(UnaryOperator<V> change) {
        set(change.apply(get()));
        return get();
    }
}
