package org.kingcobra.sim.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.Splitter;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** {@code docs/internals/attacks.md} says of each attack where it is played, and it is played there. */
class AttackTableTest {
    private static final Pattern ROW = Pattern.compile("^\\| ([ESL]\\d+) \\|.*\\| (.*) \\|$");
    private static final Pattern SCENARIO = Pattern.compile("`(\\w+ScenariosTest#\\w+)`");
    private static final List<Class<?>> SCENARIOS = List.of(
            ForgeryScenariosTest.class,
            AgreementScenariosTest.class,
            RecoveryScenariosTest.class,
            RestartScenariosTest.class,
            LivenessScenariosTest.class,
            ReadScenariosTest.class);

    @Test
    void everyAttackHasARow() throws IOException {
        TreeSet<String> expected = new TreeSet<>();
        new TreeMap<>(Map.of("E", 9, "S", 12, "L", 24)).forEach((list, last) -> {
            for (int number = 1; number <= last; number++) {
                expected.add(list + number);
            }
        });
        assertEquals(expected, new TreeSet<>(table().keySet()));
    }

    @Test
    void everyRowNamesTheScenariosThatPlayItOrSaysWhyThereIsNone() throws IOException {
        Map<String, Set<String>> played = played();
        table().forEach((attack, where) -> {
            TreeSet<String> named = new TreeSet<>();
            Matcher scenario = SCENARIO.matcher(where);
            while (scenario.find()) {
                named.add(scenario.group(1));
            }
            assertEquals(played.getOrDefault(attack, Set.of()), named, attack);
            assertTrue(!named.isEmpty() || where.startsWith("no meaning here: "), attack + ": " + where);
        });
    }

    @Test
    void everyAttackHasARowOverTlsAndItsTestsExist() throws IOException {
        String page = Files.readString(Path.of("../..", "docs/internals/attacks.md"));
        String tests =
                Files.readString(Path.of("../../bft-core/src/test/java/org/kingcobra/bft/attack/SocketAttacksIT.java"));
        Set<String> missing = new TreeSet<>(table().keySet());
        IntStream.rangeClosed(1, 13).forEach(number -> missing.add("A" + number));

        Pattern.compile("(?m)^\\| ([AESL\\d, ]+) \\|")
                .matcher(page.substring(page.indexOf("## Over TLS")))
                .results()
                .forEach(row -> Splitter.on(", ").split(row.group(1)).forEach(missing::remove));

        assertEquals(Set.of(), missing);
        Pattern.compile("SocketAttacksIT#(\\w+)")
                .matcher(page)
                .results()
                .forEach(named -> assertTrue(tests.contains("void " + named.group(1) + "("), named.group()));
    }

    private static Map<String, String> table() throws IOException {
        TreeMap<String, String> rows = new TreeMap<>();
        for (String line : Files.readAllLines(Path.of("../..", "docs/internals/attacks.md"))) {
            Matcher row = ROW.matcher(line);
            if (row.matches()) {
                rows.put(row.group(1), row.group(2));
            }
        }
        return rows;
    }

    private static Map<String, Set<String>> played() {
        TreeMap<String, Set<String>> played = new TreeMap<>();
        for (Class<?> scenarios : SCENARIOS) {
            for (Method method : scenarios.getDeclaredMethods()) {
                Optional.ofNullable(method.getAnnotation(Attack.class)).ifPresent(attack -> {
                    for (String id : attack.value()) {
                        played.computeIfAbsent(id, _ -> new TreeSet<>())
                                .add(scenarios.getSimpleName() + "#" + method.getName());
                    }
                });
            }
        }
        return played;
    }
}
