package org.kingcobra.bft.internal.determinism;

import com.google.protobuf.ByteString;
import java.util.HexFormat;
import java.util.SortedMap;
import org.kingcobra.bft.model.Digest;

/**
 * The application's code in one release of a service.
 *
 * @param version the newest version that the release declares
 * @param hashes of the parts of each class that the service reaches, by the name of the class, and of each resource
 *     that it names, by its absolute name
 */
public record ServiceCode(String service, int version, SortedMap<String, Long> hashes) {
    /** Raise this number when equal class files get other hashes. Otherwise replicas would refuse a patch release. */
    public static final int ALGORITHM = 3;

    /** The 16 hexadecimal digits by which a declaration names exactly this code. */
    public String id() {
        return HexFormat.of().toHexDigits(hash(hashes.toString()));
    }

    static long hash(String text) {
        return hash(ByteString.copyFromUtf8(text));
    }

    static long hash(ByteString bytes) {
        return Digest.of(bytes).prefix();
    }
}
