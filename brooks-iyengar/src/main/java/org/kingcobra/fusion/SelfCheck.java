package org.kingcobra.fusion;

import java.util.Locale;

/** Halts the replica on a bug in this package. The group tolerates a crash, but not a wrong result. */
final class SelfCheck {
    private SelfCheck() {}

    static void check(boolean condition, String message, long first, long second) {
        if (!condition) {
            throw new AssertionError(String.format(Locale.ROOT, message, first, second));
        }
    }
}
