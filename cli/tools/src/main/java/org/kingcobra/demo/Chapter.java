package org.kingcobra.demo;

import com.google.errorprone.annotations.FormatMethod;
import java.util.List;
import java.util.Locale;

/** One part of the story. Its words do not depend on the speed of the machine. */
public record Chapter(String title, List<String> lines) {
    public Chapter {
        lines = List.copyOf(lines);
    }

    static Chapter of(String title, String... lines) {
        return new Chapter(title, List.of(lines));
    }

    @FormatMethod
    static String line(String format, Object... values) {
        return String.format(Locale.ROOT, format, values);
    }
}
