package org.kingcobra.sim.internal.workload;

import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.untyped.Context;
import org.kingcobra.bft.internal.execution.untyped.Service;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.ServiceIndex;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.sim.internal.event.Model;
import org.kingcobra.sim.internal.session.Actor;
import org.kingcobra.sim.internal.session.Size;
import org.kingcobra.sim.internal.session.SpecialRun;
import org.kingcobra.sim.random.RandomStream;

/**
 * A typed map with an index, against a {@link TreeMap}. Each command writes many entries, so every run flushes, merges, splits and
 * joins ranges. A command is a verb, a first key, a number of keys and a length. Its answer describes the entries that it has met.
 */
public final class MapWorkload extends SingleServiceWorkload {
    private static final List<String> VERBS =
            List.of("put", "put", "put", "undo", "remove", "clear", "pop", "scan", "back", "index", "grow");
    private static final Pattern COMMAND = Pattern.compile("([a-z]+) (\\d{1,3}) (\\d{1,2}) (\\d{1,3})");
    private static final Reply UNDONE = Reply.refused(CoreStatus.REFUSED, "UNDONE");
    private static final Reply JUNK = Reply.malformed("expected a verb and three numbers");
    private static final int KEYS = 200;

    public MapWorkload() {
        super("maps", 2);
    }

    @Override
    public Set<SpecialRun> specialRuns() {
        return Set.of(SpecialRun.ROTTING_PAGES);
    }

    private record Step(String verb, int first, int count, int length) {
        static Optional<Step> of(Ordered command) {
            return Optional.of(COMMAND.matcher(command.payload().toStringUtf8()))
                    .filter(Matcher::matches)
                    .map(words -> new Step(
                            words.group(1),
                            Integer.parseInt(words.group(2)),
                            Integer.parseInt(words.group(3)),
                            Integer.parseInt(words.group(4))));
        }

        IntStream keys() {
            return IntStream.range(0, count).map(i -> (first + i * (1 + length % 3)) % KEYS);
        }

        String value() {
            return Character.toString('a' + first % 26).repeat(length);
        }

        Reply answer(List<?> met, int size) {
            return verb.equals("undo") ? UNDONE : Reply.done(size + " " + met.hashCode());
        }
    }

    @Override
    Mount mount() {
        return TextOperations.mountTyped("maps", Texts::new);
    }

    private static int bucket(String text) {
        return text.length() % 8;
    }

    private static final class Texts implements Service {
        private final ServiceMap<Integer, String> texts;
        private final ServiceIndex<Integer, Integer, String> byBucket;

        Texts(Definition service) {
            texts = service.map("texts", Integer.class, String.class);
            byBucket = texts.index("bucket", Integer.class, MapWorkload::bucket);
        }

        @Override
        public Reply apply(Ordered command, Context context) {
            return Step.of(command)
                    .map(step -> step.answer(perform(step).toList(), texts.size()))
                    .orElse(JUNK);
        }

        private Stream<?> perform(Step step) {
            switch (step.verb) {
                case "grow" ->
                    byBucket.from(bucket(step.value()))
                            .values()
                            .forEach(entry -> texts.put(entry.getKey(), entry.getValue() + "+"));
                case "put", "undo" -> step.keys().forEach(key -> texts.put(key, step.value()));
                case "clear" ->
                    texts.from(step.first).before(step.first + step.length / 2).clear();
                case "pop" -> step.keys().forEach(_ -> texts.first().ifPresent(entry -> texts.remove(entry.getKey())));
                default -> {}
            }
            return switch (step.verb) {
                case "remove" -> step.keys().mapToObj(texts::remove);
                case "back" -> texts.before(step.first).reversed().entries();
                case "index" -> byBucket.withKey(bucket(step.value())).entries();
                default -> texts.from(step.first).entries().limit(step.count);
            };
        }
    }

    @Override
    Model model() {
        TreeMap<Integer, String> texts = new TreeMap<>();
        return (service, command) -> service != TextOperations.TAG
                ? Optional.empty()
                : Optional.of(Step.of(command)
                        .map(step -> step.answer(predict(step, texts).toList(), texts.size()))
                        .orElse(JUNK));
    }

    private static Stream<?> predict(Step step, NavigableMap<Integer, String> texts) {
        switch (step.verb) {
            case "grow" -> texts.replaceAll((key, text) -> bucket(text) >= bucket(step.value()) ? text + "+" : text);
            case "put" -> step.keys().forEach(key -> texts.put(key, step.value()));
            case "clear" ->
                texts.subMap(step.first, step.first + step.length / 2).clear();
            case "pop" -> step.keys().forEach(_ -> texts.pollFirstEntry());
            default -> {}
        }
        return switch (step.verb) {
            case "remove" -> step.keys().mapToObj(key -> Optional.ofNullable(texts.remove(key)));
            case "back" -> texts.headMap(step.first, false).descendingMap().entrySet().stream();
            case "index" -> texts.entrySet().stream().filter(entry -> bucket(entry.getValue()) == bucket(step.value()));
            default -> texts.tailMap(step.first).entrySet().stream().limit(step.count);
        };
    }

    @Override
    Actor actor(int client, Size size, RandomStream random) {
        return new Actor.Script(size, random, number -> TextOperations.operation(words(random))) {
            @Override
            public boolean needsAnswers() {
                return true; // A killed instance would drop writes, and leave the map smaller.
            }
        };
    }

    private static String words(RandomStream random) {
        return random.pick(VERBS) + " " + random.below(KEYS) + " " + random.below(32) + " " + random.below(200);
    }
}
