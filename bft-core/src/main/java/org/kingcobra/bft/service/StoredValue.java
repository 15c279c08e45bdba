package org.kingcobra.bft.service;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.state.MalformedStateException;

/**
 * The bytes under a key of a {@link ServiceMap}: the account in eight bytes, the version as a varint, and the encoded value.
 * The value is decoded when it is first needed.
 */
final class StoredValue<V> {
    private final RecordCodec<V> codec;
    private final ByteString bytes;
    private final long account;
    private final int version;
    private final int headerBytes;
    private @Nullable V value;

    StoredValue(RecordCodec<V> codec, ByteString bytes) {
        this.codec = codec;
        this.bytes = bytes;
        try {
            CodedInputStream header = bytes.newCodedInput();
            account = header.readFixed64();
            version = header.readUInt32();
            headerBytes = header.getTotalBytesRead();
        } catch (IOException e) {
            throw new IllegalStateException("expected an account and a version", e);
        }
    }

    static <V> StoredValue<V> of(
            RecordCodec<V> codec, long account, int version, ByteString encoded, @Nullable V value) {
        byte[] bytes = new byte[Long.BYTES + CodedOutputStream.computeUInt32SizeNoTag(version) + encoded.size()];
        try {
            CodedOutputStream out = CodedOutputStream.newInstance(bytes);
            out.writeFixed64NoTag(account);
            out.writeUInt32NoTag(version);
            out.writeRawBytes(encoded);
        } catch (IOException e) {
            throw new IllegalStateException("expected an array of the right size", e);
        }
        StoredValue<V> stored = new StoredValue<>(codec, UnsafeByteOperations.unsafeWrap(bytes));
        stored.value = value;
        return stored;
    }

    ByteString bytes() {
        return bytes;
    }

    /** See {@link StorageQuota#account()}. */
    long account() {
        return account;
    }

    /** The version of the service that has written it. Later migrations and indexes have not seen it. */
    int version() {
        return version;
    }

    int valueBytes() {
        return bytes.size() - headerBytes;
    }

    V value() {
        if (value == null) {
            try {
                value = codec.decode(bytes.substring(headerBytes));
            } catch (MalformedStateException e) {
                throw new IllegalStateException(
                        "a stored " + codec.name()
                                + " does not decode: let its constructor accept all that it once did",
                        e);
            }
        }
        return value;
    }

    StoredValue<V> chargedTo(long payer) {
        return payer == account ? this : of(codec, payer, version, bytes.substring(headerBytes), value);
    }
}
