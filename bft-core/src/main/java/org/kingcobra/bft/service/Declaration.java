package org.kingcobra.bft.service;

import com.google.protobuf.ByteString;
import java.util.Locale;
import java.util.Optional;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.schema.RecordCodec;

/**
 * One thing that a typed service declares, for tools that print schemas or generate requests.
 *
 * @param name of the type, or of the map, cell or index
 * @param since the first version that has it
 * @param type a request's, event's or timer's own type, the keys of a map or an index, or a cell's value
 * @param result a request's answer, or a map's values
 */
public record Declaration(Kind kind, String name, int since, RecordCodec<?> type, Optional<RecordCodec<?>> result) {
    /** The methods of {@link Definition}. */
    public enum Kind {
        COMMAND,
        QUERY,
        TIMER,
        EVENT,
        MAP,
        CELL,
        INDEX
    }

    /** Names the declaration in messages. Commands and queries share one namespace. */
    String label() {
        return kind == Kind.COMMAND || kind == Kind.QUERY ? name : kind.name().toLowerCase(Locale.ROOT) + " " + name;
    }

    long fingerprint(int version) {
        return Digest.hasher()
                .add(ByteString.copyFromUtf8(kind.name()))
                .add(type.fingerprint(version))
                .add(result.map(codec -> codec.fingerprint(version)).orElse(Digest.ZERO))
                .digest()
                .prefix();
    }

    /** The newest version that this declaration or its types name. */
    int newestVersion() {
        return Math.max(
                Math.max(since, type.newestVersion()),
                result.map(RecordCodec::newestVersion).orElse(since));
    }
}
