package org.kingcobra.fusion;

import java.util.Locale;

/**
 * Always-on assertions that halt the replica if they detect a bug in this package. A crash is safer than continuing
 * with a wrong result.
 */
final class SelfCheck {
    private SelfCheck() {}

    static void check(boolean condition, String message, long first, long second) {
        if (!condition) {
            throw new AssertionError(String.format(Locale.ROOT, message, first, second));
        }
    }
}
