package org.kingcobra.planted;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * One change to a source.
 *
 * @param type the full name of the patched class
 * @param shipped a text that occurs in the source exactly once, ignoring white space
 * @param planted its replacement
 */
public record Edit(String type, String shipped, String planted) {
    private static final Pattern TOKEN = Pattern.compile("\\w+|\\S");

    public Edit {
        checkArgument(!shipped.isBlank() && !shipped.equals(planted), "expected a change to %s", type);
    }

    /** Returns the changed source. It fails unless the shipped text occurs exactly once. */
    public String applyTo(String source) {
        Matcher place = Pattern.compile(TOKEN.matcher(shipped)
                        .results()
                        .map(token -> Pattern.quote(token.group()))
                        .collect(Collectors.joining("\\s*")))
                .matcher(source);
        checkArgument(place.find(), "expected in the source of %s: %s", type, shipped);
        String patched = source.substring(0, place.start()) + planted + source.substring(place.end());
        checkArgument(!place.find(), "expected once in the source of %s: %s", type, shipped);
        return patched;
    }
}
