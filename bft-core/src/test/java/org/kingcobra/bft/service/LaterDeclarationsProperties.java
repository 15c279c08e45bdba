package org.kingcobra.bft.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.testing.ServiceHarness;

/** Replicas with different releases execute the same batches, and a full batch ends where its counted work does. */
class LaterDeclarationsProperties {
    enum Addition {
        INDEX,
        UNIQUE_INDEX,
        MIGRATION,
        MAP,
        CELL,
        HANDLER,
        LISTENER,
        GUARD,
        RETENTION,
        SETTING,
        CAPACITY
    }

    /** Its answer holds the steps that it has cost. */
    record Step(int number) implements Command<String> {}

    record Stepped(int number) {}

    record Later(int number) {}

    @Property(tries = 200)
    @Tag("heavy")
    void noDeclarationOfVersionTwoChangesTheStepsOrAnswersOfVersionOne(
            @ForAll Set<Addition> additions, @ForAll @Size(30) List<@IntRange(max = 500) Integer> steps) {
        ServiceHarness old = ServiceHarness.with(release(Set.of()));
        old.switchTo(release(Set.of()).tag(), 1);
        ServiceHarness upgraded = old.restoredCopy(release(additions));
        for (int step : steps) {
            assertEquals(
                    old.client("alice").call(new Step(step)),
                    upgraded.client("alice").call(new Step(step)));
            old.advance(Duration.ofSeconds(1));
            upgraded.advance(Duration.ofSeconds(1));
        }
        assertEquals(old.stateRoots().get("texts"), upgraded.stateRoots().get("texts"));
    }

    private static Mount release(Set<Addition> additions) {
        return Services.mount("texts", service -> {
            ServiceMap<Integer, String> texts = service.map("texts", Integer.class, String.class);
            service.event(Stepped.class);
            service.timer(Later.class, (later, call) -> texts.remove(later.number()));
            service.command(Step.class, (step, call) -> {
                int key = step.number() % 3;
                switch (step.number() % 7) {
                    case 0 -> texts.remove(key);
                    case 1 -> texts.from(key).clear();
                    case 2 -> texts.update(key, "", text -> text + "y");
                    case 3 -> call.afterRunningTime(Duration.ofSeconds(2), new Later(key));
                    default -> texts.put(key, "x".repeat(step.number()));
                }
                call.publish(new Stepped(key));
                return texts.values().map(String::length).toList() + " with steps left: "
                        + service.space().work().stepsLeft();
            });
            additions.forEach(addition -> declare(addition, service.since(2), texts));
            return texts;
        });
    }

    private static void declare(Addition addition, Definition later, ServiceMap<Integer, String> texts) {
        switch (addition) {
            case INDEX -> later.index(texts, "length", Integer.class, String::length);
            case UNIQUE_INDEX ->
                later.index(texts, "text", String.class, text -> text).unique(addition);
            case MIGRATION -> later.migrate(texts, text -> text + "z");
            case MAP -> later.map("more", Integer.class, String.class);
            case CELL -> later.cell("count", Long.class, 1L);
            case HANDLER -> later.command(Step.class, (step, call) -> "");
            case LISTENER -> later.on(Stepped.class, (stepped, call) -> texts.clear());
            case GUARD -> later.event(Stepped.class, (subject, reader) -> false);
            case RETENTION -> later.retainEvents(10, 1_000);
            case SETTING -> later.groupSetting("texts.max", "1", Long::parseLong);
            case CAPACITY -> later.capacity(1);
        }
    }
}
