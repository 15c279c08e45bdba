package org.kingcobra.docs;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.kingcobra.testing.GeneratedTables.code;

import com.google.common.base.Ascii;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.ReplicaOptions;
import org.kingcobra.bft.status.ReplicaMetrics.Health;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.testing.GeneratedTables;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** Generates the tables of options, statuses, limits and alerts from their sources. */
class ReferenceTablesTest {
    @ParameterizedTest
    @ValueSource(
            classes = {
                GroupOptions.class,
                GroupOptions.EngineSettings.class,
                ReplicaOptions.class,
                ReplicaOptions.ConnectionLimits.class,
                ClientOptions.class
            })
    void thePageListsEachStableOption(Class<?> options) throws IOException {
        List<String> stable = Stream.of(options.getMethods())
                .filter(method -> method.getName().startsWith("with") && !method.isAnnotationPresent(API.class))
                .map(Method::getName)
                .sorted()
                .toList();
        List<Javadoc> methods = Javadoc.ofMembers("bft-core", options).stream()
                .filter(method -> stable.contains(method.name()))
                .sorted(Comparator.comparing(Javadoc::name))
                .toList();

        assertEquals(stable, methods.stream().map(Javadoc::name).toList(), "each option needs Javadoc");
        page("configuration")
                .check(
                        options.getSimpleName(),
                        List.of("method", "effect", "arguments"),
                        methods.stream()
                                .map(method -> List.of(
                                        code(method.name()), method.text(), String.join(". ", method.parameters()))));
    }

    @Test
    void thePageListsEachStatusByItsCode() throws IOException {
        page("statuses")
                .check(
                        "CoreStatus",
                        List.of("status", "code", "meaning"),
                        constants(CoreStatus.class).stream()
                                .sorted(Comparator.comparingInt(ReferenceTablesTest::codeOf))
                                .map(status ->
                                        List.of(code(status.name()), Integer.toString(codeOf(status)), status.text())));
    }

    private static int codeOf(Javadoc status) {
        return CoreStatus.valueOf(status.name()).code();
    }

    @Test
    void thePageListsEachHealthState() throws IOException {
        page("metrics")
                .check(
                        "ReplicaMetrics.Health",
                        List.of("state", "live", "meaning, and what to do"),
                        constants(Health.class).reversed().stream()
                                .map(state -> List.of(
                                        code(Ascii.toLowerCase(state.name())),
                                        Health.valueOf(state.name()).isLive() ? "yes" : "no",
                                        state.text())));
    }

    private static List<Javadoc> constants(Class<? extends Enum<?>> type) throws IOException {
        List<String> names = Stream.of(type.getEnumConstants()).map(Enum::name).toList();
        List<Javadoc> constants = Javadoc.ofMembers("bft-core", type).stream()
                .filter(member -> names.contains(member.name()))
                .toList();
        assertEquals(names, constants.stream().map(Javadoc::name).toList(), "each constant needs Javadoc");
        return constants;
    }

    @Test
    void thePageListsEachExitCode() throws IOException, ReflectiveOperationException {
        page("statuses").check("ExitCode", List.of("exit status", "meaning"), values("cli/server", ExitCode.class));
    }

    @ParameterizedTest
    @CsvSource({
        "arbiter-voting, org.kingcobra.market.MarketLimits",
        "arbiter-voting, org.kingcobra.court.CourtLimits",
        "brooks-iyengar, org.kingcobra.fusion.service.FusionLimits"
    })
    void thePageListsEachDocumentedLimit(String module, Class<?> limits)
            throws IOException, ReflectiveOperationException {
        page("limits-and-costs")
                .check(
                        limits.getSimpleName(),
                        List.of("limit", "value"),
                        values(module, limits).map(List::reversed));
    }

    /** The value and the Javadoc of each documented constant. The costs of single steps of a command are left out. */
    private static Stream<List<String>> values(String module, Class<?> type)
            throws IOException, ReflectiveOperationException {
        List<List<String>> rows = new ArrayList<>();
        for (Javadoc member : Javadoc.ofMembers(module, type)) {
            if (member.name().matches("[A-Z_]+") && !member.name().endsWith("_STEPS")) {
                Field field = type.getDeclaredField(member.name());
                field.setAccessible(true);
                rows.add(List.of(withUnit(member.name(), requireNonNull(field.get(null))), member.text()));
            }
        }
        return rows.stream();
    }

    /** The name of a constant states its unit. */
    private static String withUnit(String name, Object value) {
        if (value instanceof Duration duration) {
            return inWords(duration);
        }
        long number = ((Number) value).longValue();
        if (name.contains("_MICROS")) {
            return inWords(Duration.of(number, ChronoUnit.MICROS));
        }
        if (name.endsWith("_BYTES") && number % (1 << 10) == 0) {
            return number % (1 << 20) == 0 ? (number >> 20) + " MiB" : (number >> 10) + " KiB";
        }
        return number > 1L << 32 && Long.bitCount(number) == 1
                ? "2^" + Long.numberOfTrailingZeros(number)
                : String.format(Locale.ROOT, "%,d", number);
    }

    private static String inWords(Duration duration) {
        ChronoUnit unit = Stream.of(ChronoUnit.DAYS, ChronoUnit.HOURS, ChronoUnit.MINUTES, ChronoUnit.SECONDS)
                .filter(each -> duration.truncatedTo(each).equals(duration))
                .findFirst()
                .orElseThrow();
        long count = duration.dividedBy(unit.getDuration());
        String plural = Ascii.toLowerCase(unit.name());
        return String.format(Locale.ROOT, "%,d %s", count, count == 1 ? plural.replaceFirst("s$", "") : plural);
    }

    @Test
    void thePageListsEachAlert() throws IOException {
        Object file = new Load(LoadSettings.builder().build())
                .loadFromString(Files.readString(Path.of("../../docs/deploy/alerts.yaml")));
        Stream<List<String>> rows = maps(((Map<?, ?>) file).get("groups"))
                .flatMap(group -> maps(group.get("rules")))
                .filter(rule -> rule.containsKey("alert"))
                .map(rule -> List.of(
                        code(rule.get("alert")),
                        nested(rule, "labels", "severity").replaceFirst(".*\\$labels\\.(\\w+).*", "by `$1`"),
                        rule.containsKey("for") ? String.valueOf(rule.get("for")) : "",
                        withPlaceholders(nested(rule, "annotations", "summary"))));

        page("alerts").check("alerts.yaml", List.of("alert", "severity", "after", "summary"), rows);
    }

    private static Stream<Map<?, ?>> maps(@Nullable Object list) {
        return ((List<?>) requireNonNull(list)).stream().map(each -> (Map<?, ?>) each);
    }

    private static String nested(Map<?, ?> rule, String outer, String inner) {
        return (String) requireNonNull(((Map<?, ?>) requireNonNull(rule.get(outer))).get(inner));
    }

    /** Omits the optional parts of a Go template, takes the last branch of a condition, and names each value in capitals. */
    private static String withPlaceholders(String template) {
        String text = Pattern.compile("\\{\\{ \\$(?:labels\\.)?(\\w+)[^}]*}}")
                .matcher(template.replaceAll("\\{\\{ with .*?\\{\\{ end }}", "")
                        .replaceAll("\\{\\{ if .*?\\{\\{ else }}(.*?)\\{\\{ end }}", "$1"))
                .replaceAll(value -> "*" + Ascii.toUpperCase(value.group(1)) + "*");
        assertFalse(text.contains("{{"), () -> "cannot show this template: " + template);
        return text;
    }

    private static GeneratedTables page(String name) {
        return new GeneratedTables("../../docs/reference/" + name + ".md");
    }
}
