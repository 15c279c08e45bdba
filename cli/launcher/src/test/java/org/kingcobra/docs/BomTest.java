package org.kingcobra.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.structure.Poms.ROOT;
import static org.kingcobra.structure.Poms.texts;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import javax.xml.xpath.XPathExpressionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The BOM has no parent, so it repeats facts of the root POM. This test keeps the two in step. */
class BomTest {
    private static final Path BOM = ROOT.resolve("bft-core/bom");

    @Test
    void theBomListsExactlyThePublishedJars() throws XPathExpressionException {
        List<String> published = new ArrayList<>();
        for (String name : texts(ROOT, "modules/module")) {
            Path module = ROOT.resolve(name);
            if (texts(module, "packaging").isEmpty()
                    && texts(module, "properties/maven.deploy.skip").isEmpty()) {
                published.addAll(texts(module, "artifactId"));
            }
        }
        String managed = "dependencyManagement/dependencies/dependency/";
        assertEquals(new TreeSet<>(published), new TreeSet<>(texts(BOM, managed + "artifactId")));
        assertEquals(Set.of("${project.version}"), Set.copyOf(texts(BOM, managed + "version")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"groupId", "version", "licenses", "url", "scm", "developers"})
    void theBomRepeatsTheRootPom(String element) throws XPathExpressionException {
        assertEquals(texts(ROOT, element), texts(BOM, element));
    }

    /** The profile {@code platforms} builds that application. Without JUnit's BOM, its launcher refuses to start. */
    @Test
    void anApplicationDeclaresJqwikFirstAndImportsTheBomOfJunitAsTheGuideSays()
            throws XPathExpressionException, IOException {
        Path application = ROOT.resolve("cli/launcher/platforms/src/it/newcomer");
        List<String> artifacts = texts(application, "dependencies/dependency/artifactId");
        String imported = texts(application, "dependencyManagement/dependencies/dependency")
                .getFirst();
        String guide = Files.readString(ROOT.resolve("docs/how-to/test-a-service.md"));

        assertEquals(List.of("jqwik", "junit-jupiter"), artifacts.subList(artifacts.size() - 2, artifacts.size()));
        assertEquals(
                "org.junit junit-bom " + texts(ROOT, "properties/junit.version").getFirst() + " pom import", imported);
        assertTrue(guide.replaceAll("(\\s|</?\\w+>)+", " ").contains(imported));
    }

    @Test
    void theExampleProjectImportsThisVersion() throws XPathExpressionException, IOException {
        Path example = ROOT.resolve("docs/examples/project");
        List<String> version = texts(BOM, "version");
        assertEquals(version, texts(example, "dependencyManagement/dependencies/dependency/version"));
        assertTrue(Files.readString(example.resolve("build.gradle.kts"))
                .contains(":kingcobra-bom:" + version.get(0) + '"'));
    }
}
