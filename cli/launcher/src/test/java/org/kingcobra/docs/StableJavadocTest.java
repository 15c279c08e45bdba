package org.kingcobra.docs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.source.util.JavacTask;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that the Javadoc of the stable API is complete, that it states thread safety, and that its examples compile.
 *
 * <p>An example is a {@code code} tag directly inside a {@code pre} element. It is compiled as class members if an
 * unindented line matches {@link #MEMBER}, and as statements otherwise. It may use the packages of all stable types,
 * and the imports and variables of {@link #WRAPPER}. Text that is not Java belongs in a plain {@code pre} element.
 */
class StableJavadocTest {
    private static final Path ROOT = Path.of("../..");
    private static final Path TICKETS = ROOT.resolve("docs/examples/project/src/main/java/com/example/Tickets.java");
    private static final Pattern MODULE = Pattern.compile("<module>(.+?)</module>");
    private static final Pattern STABLE = Pattern.compile("(?m)^@API\\(status = [\\w.]*STABLE");
    private static final Pattern PACKAGE = Pattern.compile("(?m)^package (.+);");
    private static final Pattern EXAMPLE = Pattern.compile("(?s)<pre>[\\s*]*\\{@code(.*?)}[\\s*]*</pre>");
    private static final Pattern MEMBER = Pattern.compile("(?m)^(public |private |static |sealed |void |@)");
    private static final Pattern CLASS_OR_INTERFACE =
            Pattern.compile("(?m)^public [a-z -]*(?:class|interface) (?!\\w*Exception\\b)[^{]*\\{(?!})");
    private static final Pattern THREAD_SAFETY = Pattern.compile("(?i)thread[- ]safe");
    private static final Pattern RECORD =
            Pattern.compile("(?s)/\\*\\*(?>(.*?)\\*/)\\s*(?:@[^\n]*\\s*)*public record (\\w+)[^(]*\\((.*?\\))");
    private static final Pattern COMPONENT = Pattern.compile(" ([a-z]\\w*)[,)]");
    private static final String WRAPPER = """
            import static org.junit.jupiter.api.Assertions.*;
            import com.example.Tickets;
            import com.example.Tickets.*;
            import com.google.protobuf.ByteString;
            import java.io.*;
            import java.net.*;
            import java.nio.charset.*;
            import java.nio.file.*;
            import java.time.*;
            import java.util.*;
            import java.util.concurrent.*;
            import java.util.function.*;
            import net.jqwik.api.*;
            import org.junit.jupiter.api.Test;

            class NAME {
                Client client;
                Definition service;
                GroupConfig config;
                Identity identity;
                Invocation call;
                ReplicaGroup group;
                Sim sim;
            """;

    private static final Map<Path, String> SOURCES = new TreeMap<>();

    @BeforeAll
    static void readTheStableTypes() throws IOException {
        Matcher module = MODULE.matcher(Files.readString(ROOT.resolve("pom.xml")));
        while (module.find()) {
            Path main = ROOT.resolve(module.group(1)).resolve("src/main/java");
            try (Stream<Path> files = Files.exists(main) ? Files.walk(main) : Stream.empty()) {
                for (Path file :
                        files.filter(path -> path.toString().endsWith(".java")).toList()) {
                    String source = Files.readString(file);
                    if (STABLE.matcher(source).find()) {
                        SOURCES.put(file, source);
                    }
                }
            }
        }
        assertFalse(SOURCES.isEmpty(), "found no stable type");
    }

    @Test
    void doclintAcceptsEveryPublicAndProtectedMember() throws IOException {
        assertCompiles(SOURCES.keySet(), "-Xdoclint:all/protected");
    }

    /** Doclint requires this. */
    @Test
    void everyPublicRecordDocumentsItsComponents() {
        List<String> missing = SOURCES.values().stream()
                .flatMap(source -> RECORD.matcher(source).results())
                .flatMap(type -> COMPONENT
                        .matcher(type.group(3))
                        .results()
                        .map(component -> component.group(1))
                        .filter(name -> !type.group(1).contains("@param " + name + " "))
                        .map(name -> type.group(2) + "." + name))
                .toList();
        assertEquals(List.of(), missing, "each of these components needs a @param tag");
    }

    @Test
    void everyExampleCompiles(@TempDir Path folder) throws IOException {
        String imports = SOURCES.values().stream()
                .flatMap(source -> PACKAGE.matcher(source).results())
                .map(match -> "import " + match.group(1) + ".*;\n")
                .distinct()
                .collect(Collectors.joining());
        List<Path> files = new ArrayList<>();
        for (Map.Entry<Path, String> source : SOURCES.entrySet()) {
            Matcher example = EXAMPLE.matcher(source.getValue());
            for (int number = 1; example.find(); number++) {
                String name = source.getKey().getFileName().toString().replace(".java", "Example" + number);
                String code = example.group(1).replaceAll("(?m)^ *\\* ?", "");
                String members = MEMBER.matcher(code).find() ? code : "void run() throws Exception {" + code + "}";
                String unit = imports + WRAPPER.replace("NAME", name) + members + "}";
                files.add(Files.writeString(folder.resolve(name + ".java"), unit));
            }
        }
        assertFalse(files.isEmpty(), "found no example");
        files.add(TICKETS);
        assertCompiles(files, "-Xlint:deprecation,rawtypes,unchecked");
    }

    /** Records, enums, annotations, exceptions and marker interfaces require no statement. */
    @Test
    void everyClassAndInterfaceStatesWhetherItIsThreadSafe() {
        List<Path> undocumented = new ArrayList<>();
        SOURCES.forEach((file, source) -> {
            Matcher type = CLASS_OR_INTERFACE.matcher(source);
            if (type.find()
                    && !THREAD_SAFETY.matcher(source).region(0, type.start()).find()) {
                undocumented.add(file.getFileName());
            }
        });
        assertEquals(List.of(), undocumented, "the class comment must say whether the type is thread-safe");
    }

    private static void assertCompiles(Collection<Path> sources, String check) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        DiagnosticCollector<JavaFileObject> diagnostics = new DiagnosticCollector<>();
        List<String> options =
                List.of(check, "-proc:none", "-Xmaxwarns", "2000", "-cp", System.getProperty("java.class.path"));
        try (StandardJavaFileManager manager = compiler.getStandardFileManager(null, null, UTF_8)) {
            var units = manager.getJavaFileObjectsFromPaths(sources);
            ((JavacTask) compiler.getTask(null, manager, diagnostics, options, null, units)).analyze();
            String problems = diagnostics.getDiagnostics().stream()
                    .filter(diagnostic -> diagnostic.getKind() != Diagnostic.Kind.NOTE)
                    .map(Object::toString)
                    .collect(Collectors.joining("\n"));
            assertTrue(problems.isEmpty(), problems);
        }
    }
}
