package org.kingcobra.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.Splitter;
import com.google.common.collect.Streams;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kingcobra.launcher.Launcher;
import org.kingcobra.testing.Programs;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import picocli.CommandLine;
import tools.jackson.databind.DatabindException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.cfg.CoercionAction;
import tools.jackson.databind.cfg.CoercionInputShape;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.type.LogicalType;

/** The files in docs/deploy, as far as they can be checked without a cluster. */
@Tag("full")
class DeploymentTest {
    private static final Path FOLDER = Path.of("../../docs/deploy");
    private static final String PAGE = "../how-to/deploy-on-kubernetes.md";

    /** The model keeps unknown fields in a map, unless it is told otherwise. */
    private static final ObjectMapper STRICT = JsonMapper.builder()
            .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
            .withCoercionConfig(
                    LogicalType.Textual,
                    text -> text.setCoercion(CoercionInputShape.Integer, CoercionAction.Fail)
                            .setCoercion(CoercionInputShape.Boolean, CoercionAction.Fail))
            .annotationIntrospector(new JacksonAnnotationIntrospector() {
                @Override
                public Boolean hasAnySetter(MapperConfig<?> config, Annotated member) {
                    return false;
                }
            })
            .build();

    static String text(String file) throws IOException {
        return Files.readString(FOLDER.resolve(file));
    }

    /** The documents of this kind. It throws if one has an unknown field, or a value of the wrong type. */
    static <T extends HasMetadata> List<T> parse(String yaml, Class<T> type) {
        return documents(yaml)
                .filter(document ->
                        HasMetadata.getKind(type).equals(document.path("kind").asString()))
                .map(document -> {
                    assertEquals(
                            HasMetadata.getApiVersion(type),
                            document.path("apiVersion").asString());
                    return STRICT.convertValue(document, type);
                })
                .toList();
    }

    static Stream<JsonNode> documents(String yaml) {
        return Streams.stream(new Load(LoadSettings.builder().build()).loadAllFromString(yaml))
                .map(STRICT::valueToTree);
    }

    static void assertParses(Stream<String> arguments) {
        CommandLine line = Launcher.COMMANDS.parser();
        assertTrue(line.parseArgs(arguments.toArray(String[]::new)).hasSubcommand());
    }

    private static Stream<String> arguments(Container container) {
        return container.getArgs().stream()
                .map(word -> word.replace("$(" + container.getEnv().get(0).getName() + ")", "3"));
    }

    @Test
    void eachPodOfTheJobRunsItsOwnPart() throws IOException {
        var job = parse(text("simulation.yaml"), Job.class).get(0).getSpec();
        Container simulation = job.getTemplate().getSpec().getContainers().get(0);
        assertEquals("Indexed", job.getCompletionMode());
        assertTrue(arguments(simulation).anyMatch("--index=3"::equals));
        assertParses(arguments(simulation));
    }

    @Test
    void unknownFieldsAndWrongTypesAreRefused() throws IOException {
        String job = text("simulation.yaml");
        for (String wrong : List.of(
                job.replace("fieldPath", "fieldpath"),
                job.replace("\"True\"", "true"),
                job.replace(": 20", ": '20'"))) {
            assertThrows(DatabindException.class, () -> parse(wrong, Job.class));
        }
    }

    /** Calls the page's function {@code change}, and returns the calls of Helm and kubectl that do more than read. */
    private static List<String> callsOfChange(int helmStatus, String generation) throws IOException {
        Matcher functions = Pattern.compile("(?s)```bash\n(chart=.*?)```").matcher(text(PAGE));
        assertTrue(functions.find());
        String programs = """
                helm() { echo "helm $1 $2"; return $HELM_STATUS; }
                kubectl() {
                  case "$*" in
                    get*metadata.generation*) printf %s "$GENERATION" ;;
                    get*status.updateRevision*) printf a-new ;;
                    *) echo "$*" ;;
                  esac
                }
                """;
        ProcessBuilder bash = new ProcessBuilder("bash", "-c", programs + functions.group(1) + "change a --set b=c");
        bash.environment().put("HELM_STATUS", Integer.toString(helmStatus));
        bash.environment().put("GENERATION", generation);
        return Programs.run(helmStatus, bash).lines().toList();
    }

    /** An earlier deletion would bring the pod back with its old settings. */
    @Test
    void aChangeDeletesAnOutdatedPodOnceKubernetesKnowsTheNewSettings() throws IOException {
        assertEquals(
                List.of(
                        "helm upgrade a",
                        "wait --for jsonpath={.status.observedGeneration}=7 --timeout 5m statefulset/a",
                        "delete pod --ignore-not-found -l app.kubernetes.io/instance=a,"
                                + "app.kubernetes.io/component=replica,controller-revision-hash!=a-new"),
                callsOfChange(0, "7"));
    }

    @Test
    void aChangeDeletesNoPodIfItFailsOrItsReleaseHasNoReplica() throws IOException {
        assertEquals(List.of("helm upgrade a"), callsOfChange(1, "7"));
        assertEquals(List.of("helm upgrade a"), callsOfChange(0, ""));
    }

    @Test
    void aLostVoterIsDeclaredInTheFolderOfTheChartsReplica() throws IOException {
        for (String file : List.of(PAGE, "chart/templates/NOTES.txt")) {
            Matcher command = Pattern.compile("-- kingcobra (lost-voter .* --data (\\S+))")
                    .matcher(text(file));
            assertTrue(command.find(), file);
            assertParses(Splitter.on(' ').splitToStream(command.group(1).replace("ID", "3")));
            assertTrue(text("chart/templates/replica.yaml").contains("- --data=" + command.group(2) + "\n"), file);
        }
    }

    @Test
    void unitAndImageStartTheRealCommand() throws IOException {
        String unit = text("kingcobra@.service").replace("\\\n", "").replace("%i", "2");
        Matcher command =
                Pattern.compile("ExecStart=/opt/kingcobra/bin/kingcobra +(.*)").matcher(unit);
        assertTrue(command.find());
        assertParses(Splitter.on(' ').splitToStream(command.group(1)));
        assertTrue(text("Containerfile").contains("ENTRYPOINT [\"/opt/kingcobra/bin/kingcobra\"]"));
        assertTrue(text("simulation.Containerfile").contains('"' + Launcher.class.getName() + '"'));
    }
}
