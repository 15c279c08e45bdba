package org.kingcobra.cli.demo;

import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.Replicas;
import org.kingcobra.cli.SafeText;
import org.kingcobra.cli.UsageException;

/** The ordering engines on the class path. */
public final class Engines {
    private Engines() {}

    /** What {@code --engine} asks for, checked before anything starts; empty where nobody asks. */
    public static Optional<String> wanted(@Nullable String name) throws UsageException {
        if (name != null && !Replicas.engines().contains(name)) {
            throw new UsageException(
                    "expected --engine of " + String.join(", ", Replicas.engines()) + "; got " + SafeText.of(name));
        }
        return Optional.ofNullable(name);
    }
}
