package org.kingcobra.cli.fuse;

import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.cli.UsageException;

/** The ordering engines on the class path. */
public final class Engines {
    private Engines() {}

    /** The engine that {@code --engine} names, or empty without that option. It is checked before anything starts. */
    public static Optional<String> wanted(@Nullable String name) {
        if (name != null && !Replicas.engines().contains(name)) {
            throw new UsageException("unknown --engine: expected one of " + String.join(", ", Replicas.engines())
                    + "; got " + SafeText.of(name));
        }
        return Optional.ofNullable(name);
    }
}
