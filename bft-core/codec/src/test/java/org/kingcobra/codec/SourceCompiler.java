package org.kingcobra.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.base.Splitter;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.tools.ToolProvider;

/** Compiles sources that a test has made, against the library and the validation annotations. */
public final class SourceCompiler {
    /** The compiler would open every jar of the whole class path. */
    private static final String CLASS_PATH = Splitter.on(File.pathSeparator)
            .splitToStream(System.getProperty("java.class.path"))
            .filter(Pattern.compile("bft-|protobuf-java|jakarta.validation").asPredicate())
            .collect(Collectors.joining(File.pathSeparator));

    private SourceCompiler() {}

    /** Writes the sources, which are keyed by binary name, and their classes into a folder. Returns the folder. */
    public static Path compile(Path folder, Map<String, String> sources, String... options) throws IOException {
        List<String> arguments =
                new ArrayList<>(List.of("-proc:none", "-nowarn", "-encoding", "UTF-8", "-d", folder.toString()));
        arguments.addAll(List.of("-cp", CLASS_PATH));
        arguments.addAll(List.of(options));
        for (Map.Entry<String, String> source : sources.entrySet()) {
            Path file = folder.resolve(source.getKey().replace('.', '/') + ".java");
            Files.createDirectories(file.getParent());
            arguments.add(Files.writeString(file, source.getValue()).toString());
        }
        ByteArrayOutputStream messages = new ByteArrayOutputStream();
        int status =
                ToolProvider.getSystemJavaCompiler().run(null, messages, messages, arguments.toArray(String[]::new));
        assertEquals(0, status, () -> messages.toString(StandardCharsets.UTF_8));
        return folder;
    }

    /** The jar or folder of a class. */
    public static Path locationOf(Class<?> type) {
        return Path.of(URI.create(
                type.getProtectionDomain().getCodeSource().getLocation().toString()));
    }
}
