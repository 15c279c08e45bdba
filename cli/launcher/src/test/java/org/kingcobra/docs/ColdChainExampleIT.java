package org.kingcobra.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.properties.HasAnnotations;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.apiguardian.api.API;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The cold-chain example works as its tutorial says, and needs only the stable API. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ColdChainExampleIT {
    private static final Path EXAMPLE = Path.of("../../docs/examples/cold-chain");
    private static final Path SERVICE = EXAMPLE.resolve("src/main/java/com/example/coldchain/ColdChain.java");
    private static final Path TEST = EXAMPLE.resolve("src/test/java/com/example/coldchain/ColdChainTest.java");
    private static final Path TUTORIAL = Path.of("../../docs/tutorial/cold-chain.md");

    private final CompiledExample example;
    private final JavaClasses classes;

    ColdChainExampleIT(@TempDir Path folder) throws IOException {
        example = new CompiledExample(EXAMPLE.resolve("src"), folder);
        classes = new ClassFileImporter().importPath(folder);
    }

    @AfterAll
    void close() throws IOException {
        example.close();
    }

    @Test
    void theReplayPrintsWhatTheTutorialShows() throws IOException, ReflectiveOperationException {
        String printed = example.run(
                "com.example.coldchain.Replay", EXAMPLE.resolve("readings.csv").toString(), "8");

        assertTrue(Files.readString(TUTORIAL).contains("```text\n" + printed + "```"), printed);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ColdChainTest", "BacklogTest", "RealGroupTest"})
    void itsTestsPass(String test) throws ClassNotFoundException {
        example.assertPasses("com.example.coldchain." + test);
    }

    @Test
    void theServiceHasAtMost150Lines() throws IOException {
        assertTrue(Files.readAllLines(SERVICE).size() <= 150);
    }

    @Test
    void theTutorialQuotesTheSources() throws IOException {
        String sources = (Files.readString(SERVICE) + Files.readString(TEST)).replaceAll("\\s", "");
        List<String> blocks = Pattern.compile("(?s)```java\n(.*?)```")
                .matcher(Files.readString(TUTORIAL))
                .results()
                .map(block -> block.group(1))
                .toList();

        assertTrue(blocks.size() > 3);
        blocks.forEach(block -> assertTrue(sources.contains(block.replaceAll("\\s", "")), block));
    }

    @Test
    void everyTypeAndMemberThatItUsesIsStable() {
        Set<String> unstable = new TreeSet<>();
        for (JavaClass user : classes) {
            user.getDirectDependenciesFromSelf().stream()
                    .map(dependency -> dependency.getTargetClass().getBaseComponentType())
                    .filter(used -> used.getName().startsWith("org.kingcobra.") && !isStable(used))
                    .forEach(used -> unstable.add(used.getName()));
            user.getAccessesFromSelf().stream()
                    .flatMap(access -> access.getTarget().resolveMember().stream())
                    .filter(member -> member.getOwner().getName().startsWith("org.kingcobra."))
                    .filter(member -> !isMarkedStable(member).orElse(true))
                    .forEach(member -> unstable.add(member.getFullName()));
        }

        assertEquals(Set.of(), unstable);
    }

    /** A nested type without an annotation has the status of the type around it. */
    private static boolean isStable(JavaClass type) {
        return isMarkedStable(type)
                .orElseGet(() -> type.getEnclosingClass()
                        .filter(ColdChainExampleIT::isStable)
                        .isPresent());
    }

    private static Optional<Boolean> isMarkedStable(HasAnnotations<?> element) {
        return element.tryGetAnnotationOfType(API.class).map(api -> api.status() == API.Status.STABLE);
    }
}
