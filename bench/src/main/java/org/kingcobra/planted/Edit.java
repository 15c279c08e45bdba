package org.kingcobra.planted;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * One change to a source.
 *
 * @param type the class whose source it is, by its full name
 * @param shipped a text that stands in the source exactly once, however it is indented or wrapped
 * @param planted what stands there instead
 */
public record Edit(String type, String shipped, String planted) {
    private static final Pattern TOKEN = Pattern.compile("\\w+|\\S");

    public Edit {
        checkArgument(!shipped.isBlank() && !shipped.equals(planted), "expected a change to %s", type);
    }

    /** The source with the change; one in which the shipped text is not there exactly once is refused. */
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
