package org.kingcobra.spring;

import com.google.protobuf.ByteString;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Function;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientKey;
import org.kingcobra.bft.model.Digest;

/** A type that JSON holds as hexadecimal digits, as the gateway's JSON does. */
record HexForm<T>(Class<T> type, Function<T, ByteString> toBytes, Function<ByteString, T> fromBytes) {
    static final List<HexForm<?>> ALL = List.of(
            new HexForm<>(ClientId.class, ClientId::key, ClientId::new),
            new HexForm<>(ClientKey.class, ClientKey::bytes, ClientKey::new),
            new HexForm<>(Digest.class, Digest::bytes, Digest::new),
            new HexForm<>(ByteString.class, bytes -> bytes, bytes -> bytes));

    String print(T value) {
        return HexFormat.of().formatHex(toBytes.apply(value).toByteArray());
    }

    /** Throws {@link IllegalArgumentException} for other characters, or a wrong length. */
    T parse(String text) {
        return fromBytes.apply(ByteString.fromHex(text));
    }
}
