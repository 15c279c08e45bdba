package org.kingcobra.cli.sim;

import com.google.common.collect.Maps;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.StringWriter;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import javax.tools.FileObject;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileManager.Location;
import javax.tools.JavaFileObject;
import javax.tools.JavaFileObject.Kind;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import org.kingcobra.cli.UsageException;

/** Compiles sources in memory against the classes that run. */
final class PatchedCompiler {
    private PatchedCompiler() {}

    /** The bytes of each class that the sources make, nested ones included, by binary name. */
    static SortedMap<String, byte[]> compile(SortedMap<String, String> sources) {
        JavaCompiler compiler = Optional.ofNullable(ToolProvider.getSystemJavaCompiler())
                .orElseThrow(() -> new UsageException(
                        "planting bugs needs the compiler of a JDK; set JAVA_HOME to one instead of the JRE "
                                + System.getProperty("java.home")));
        List<JavaFileObject> units = new ArrayList<>();
        sources.forEach((type, text) -> units.add(SimpleJavaFileObject.forSource(uri(type, Kind.SOURCE), text)));
        StringWriter messages = new StringWriter();
        List<String> options = List.of("-proc:none", "-nowarn", "-Xlint:none");
        try (Memory classes = new Memory(compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8))) {
            boolean compiled = compiler.getTask(messages, classes, null, options, null, units)
                    .call();
            if (!compiled) {
                throw new IllegalStateException("a patched source does not compile: " + messages);
            }
            return classes.bytes();
        } catch (IOException e) {
            throw new IllegalStateException("cannot compile in memory", e);
        }
    }

    private static URI uri(String type, Kind kind) {
        return URI.create("memory:///" + type.replace('.', '/') + kind.extension);
    }

    private static final class Compiled extends SimpleJavaFileObject {
        private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

        Compiled(String type) {
            super(uri(type, Kind.CLASS), Kind.CLASS);
        }

        @Override
        public OutputStream openOutputStream() {
            return bytes;
        }
    }

    /** A file manager that reads like the standard one, and keeps its output in memory. */
    private static final class Memory extends ForwardingJavaFileManager<JavaFileManager> {
        private final TreeMap<String, Compiled> written = new TreeMap<>();

        Memory(JavaFileManager standard) {
            super(standard);
        }

        @Override
        public JavaFileObject getJavaFileForOutput(Location location, String type, Kind kind, FileObject sibling) {
            return written.computeIfAbsent(type, Compiled::new);
        }

        SortedMap<String, byte[]> bytes() {
            return new TreeMap<>(Maps.transformValues(written, compiled -> compiled.bytes.toByteArray()));
        }
    }
}
