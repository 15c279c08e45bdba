package org.kingcobra.fusion.service;

import static com.google.common.base.Preconditions.checkArgument;
import static org.kingcobra.fusion.service.FusionLimits.NAME_LENGTH_MAX;

import com.google.common.base.CharMatcher;

/** Checks that a name can appear in a line of text, a topic or a table without quoting. */
final class NameValidator {
    private static final CharMatcher ALLOWED = CharMatcher.inRange('A', 'Z')
            .or(CharMatcher.inRange('a', 'z'))
            .or(CharMatcher.inRange('0', '9'))
            .or(CharMatcher.anyOf("_.:-"));

    private NameValidator() {}

    static void check(String name) {
        checkArgument(name.length() <= NAME_LENGTH_MAX, "expected a name of at most %s characters", NAME_LENGTH_MAX);
        checkArgument(
                !name.isEmpty() && ALLOWED.matchesAllOf(name),
                "expected a name of A-Z a-z 0-9 _ . : -, got '%s'",
                name);
    }
}
