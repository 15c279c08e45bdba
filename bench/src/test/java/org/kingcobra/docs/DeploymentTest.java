package org.kingcobra.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.CoercionAction;
import com.fasterxml.jackson.databind.cfg.CoercionInputShape;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.type.LogicalType;
import com.google.common.base.Splitter;
import com.google.common.collect.Lists;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.model.GroupSize;
import org.kingcobra.launcher.Launcher;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import picocli.CommandLine;

/** The files in docs/deploy, as far as they can be checked without a cluster. */
@Tag("full")
class DeploymentTest {
    private static final Path FOLDER = Path.of("../docs/deploy");

    /** The model keeps unknown fields in a map, unless it is told otherwise. */
    private static final ObjectMapper STRICT = JsonMapper.builder()
            .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
            .withCoercionConfig(
                    LogicalType.Textual,
                    text -> text.setCoercion(CoercionInputShape.Integer, CoercionAction.Fail)
                            .setCoercion(CoercionInputShape.Boolean, CoercionAction.Fail))
            .annotationIntrospector(new JacksonAnnotationIntrospector() {
                @Override
                public Boolean hasAnySetter(Annotated member) {
                    return false;
                }
            })
            .build();

    private static String text(String file) throws IOException {
        return Files.readString(FOLDER.resolve(file));
    }

    private static List<HasMetadata> parse(String yaml, Class<?>... types) {
        List<Object> documents =
                Lists.newArrayList(new Load(LoadSettings.builder().build()).loadAllFromString(yaml));
        assertEquals(types.length, documents.size());
        return IntStream.range(0, types.length)
                .mapToObj(i -> {
                    Map<?, ?> document = (Map<?, ?>) documents.get(i);
                    assertEquals(HasMetadata.getApiVersion(types[i]), document.get("apiVersion"));
                    assertEquals(HasMetadata.getKind(types[i]), document.get("kind"));
                    return (HasMetadata) STRICT.convertValue(document, types[i]);
                })
                .toList();
    }

    private static void assertParses(Stream<String> arguments) {
        CommandLine line = Launcher.COMMANDS.parser();
        assertTrue(line.parseArgs(arguments.toArray(String[]::new)).hasSubcommand());
    }

    private static Stream<String> arguments(Container container) {
        return container.getArgs().stream()
                .map(word -> word.replace("$(" + container.getEnv().get(0).getName() + ")", "3"));
    }

    @Test
    void replicasStartTogetherAndFailApart() throws IOException {
        List<HasMetadata> all =
                parse(text("replicas.yaml"), Service.class, PodDisruptionBudget.class, StatefulSet.class);
        var service = ((Service) all.get(0)).getSpec();
        var budget = ((PodDisruptionBudget) all.get(1)).getSpec();
        var set = ((StatefulSet) all.get(2)).getSpec();
        var pod = set.getTemplate().getSpec();
        assertEquals("None", service.getClusterIP());
        assertTrue(service.getPublishNotReadyAddresses());
        assertEquals(all.get(0).getMetadata().getName(), set.getServiceName());
        assertEquals("Parallel", set.getPodManagementPolicy());
        assertEquals(1, budget.getMaxUnavailable().getIntVal());

        var hosts = pod.getAffinity()
                .getPodAntiAffinity()
                .getRequiredDuringSchedulingIgnoredDuringExecution()
                .get(0);
        var zones = pod.getTopologySpreadConstraints().get(0);
        assertEquals("kubernetes.io/hostname", hosts.getTopologyKey());
        assertEquals("DoNotSchedule", zones.getWhenUnsatisfiable());
        int mostInAZone = (set.getReplicas() - zones.getMaxSkew()) / zones.getMinDomains() + zones.getMaxSkew();
        assertEquals(new GroupSize(set.getReplicas()).f(), mostInAZone);
        assertEquals(service.getSelector(), set.getTemplate().getMetadata().getLabels());
        Stream.of(set.getSelector(), budget.getSelector(), hosts.getLabelSelector(), zones.getLabelSelector())
                .forEach(selector -> assertEquals(service.getSelector(), selector.getMatchLabels()));

        Container replica = pod.getContainers().get(0);
        assertParses(replica.getArgs().stream());
        assertEquals("/livez", replica.getLivenessProbe().getHttpGet().getPath());
        assertEquals("/readyz", replica.getReadinessProbe().getHttpGet().getPath());
        assertTrue(replica.getArgs()
                .contains("--monitor=0.0.0.0:" + replica.getPorts().get(1).getContainerPort()));
        assertTrue(pod.getVolumes().stream().allMatch(volume -> volume.getSecret() == null), "pods share no key");
    }

    @Test
    void thePolicyOpensEachPortOfAReplicaToNamedSourcesOnly() throws IOException {
        var policy = ((NetworkPolicy)
                        parse(text("network-policy.yaml"), NetworkPolicy.class).get(0))
                .getSpec();
        var pod = ((StatefulSet)
                        parse(text("replicas.yaml"), Service.class, PodDisruptionBudget.class, StatefulSet.class)
                                .get(2))
                .getSpec()
                .getTemplate();
        assertEquals(pod.getMetadata().getLabels(), policy.getPodSelector().getMatchLabels());
        assertEquals(
                pod.getSpec().getContainers().get(0).getPorts().stream()
                        .map(port -> port.getName())
                        .toList(),
                policy.getIngress().stream()
                        .flatMap(rule -> rule.getPorts().stream())
                        .map(port -> port.getPort().getStrVal())
                        .toList());
        assertTrue(
                policy.getIngress().stream().noneMatch(rule -> rule.getFrom().isEmpty()),
                "an empty list admits everybody");
        assertEquals(
                policy.getPodSelector(),
                policy.getIngress().get(0).getFrom().get(0).getPodSelector());
    }

    @Test
    void eachPodOfTheJobRunsItsOwnPart() throws IOException {
        var job = ((Job) parse(text("simulation.yaml"), Job.class).get(0)).getSpec();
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
            assertThrows(IllegalArgumentException.class, () -> parse(wrong, Job.class));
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
