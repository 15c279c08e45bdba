package org.kingcobra.bft.internal.message;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.ImmutableList;

/**
 * The type of a signed protocol statement. Every signature covers this type (domain separation), so an attacker cannot
 * present a WRITE vote as an ACCEPT vote, for example.
 */
public enum SignedKind {
    PROPOSE(1),
    WRITE(2),
    ACCEPT(3),
    STOP(4),
    STOP_DATA(5),
    CHECKPOINT(6),
    SYNC(7);

    private static final ImmutableList<SignedKind> ALL = ImmutableList.copyOf(values());

    private final int code;

    SignedKind(int code) {
        this.code = code;
    }

    static SignedKind of(int code) {
        checkArgument(code >= 1 && code <= ALL.size(), "expected a kind from 1 to %s, got %s", ALL.size(), code);
        return ALL.get(code - 1);
    }

    int code() {
        return code;
    }
}
