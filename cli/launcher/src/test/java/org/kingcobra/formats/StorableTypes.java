package org.kingcobra.formats;

import java.io.IOException;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedSet;
import java.util.TreeSet;
import org.apiguardian.api.API;
import org.kingcobra.bft.schema.RecordCodec;

/**
 * Finds the types of KingCobra that a user's service can store: each stable record or sealed interface, also a nested one, that
 * {@link RecordCodec} accepts. A hash covers all types within it, including enums. This class also runs on released builds.
 */
final class StorableTypes {
    private StorableTypes() {}

    /** The argument is a release's {@code public-types.txt}. */
    public static void main(String[] arguments) throws IOException, ClassNotFoundException {
        hashes(Path.of(arguments[0])).forEach(System.out::println);
    }

    /** One line for each type, with its name and the fingerprint that a group records for it. */
    static SortedSet<String> hashes(Path publicTypes) throws IOException, ClassNotFoundException {
        SortedSet<String> lines = new TreeSet<>();
        for (String line : Files.readAllLines(publicTypes)) {
            if (line.endsWith(" stable")) {
                String name = line.substring(0, line.indexOf(' '));
                collect(Class.forName(name, false, StorableTypes.class.getClassLoader()), lines);
            }
        }
        return lines;
    }

    private static void collect(Class<?> type, SortedSet<String> lines) {
        API api = type.getAnnotation(API.class);
        if (!Modifier.isPublic(type.getModifiers()) || (api != null && api.status() != API.Status.STABLE)) {
            return;
        }
        for (Class<?> nested : type.getDeclaredClasses()) {
            collect(nested, lines);
        }
        if ((type.isRecord() || (type.isInterface() && type.isSealed())) && isEncodable(type)) {
            lines.add(type.getName() + " " + RecordCodec.of(type).fingerprint(RecordCodec.NEWEST));
        }
    }

    private static boolean isEncodable(Class<?> type) {
        try {
            return !RecordCodec.of(type).parts().isEmpty();
        } catch (IllegalArgumentException e) {
            return false;
        }
    }
}
