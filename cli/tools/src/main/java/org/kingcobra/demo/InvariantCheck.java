package org.kingcobra.demo;

import java.util.Optional;

/** One invariant and its result. It holds if there is no failure. */
public record InvariantCheck(String name, Optional<String> failure) {
    static InvariantCheck of(String name, boolean holds, String otherwise) {
        return new InvariantCheck(name, holds ? Optional.empty() : Optional.of(otherwise));
    }

    public boolean isBroken() {
        return failure.isPresent();
    }
}
