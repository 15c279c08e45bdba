package org.kingcobra.bft.events;

import java.time.Duration;
import java.util.function.Consumer;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Services;

/** A service that publishes an event for each command. */
public final class Diary {
    public static final String NAME = "diary";

    public sealed interface Change permits Written, Erased {}

    /** Its number counts the commands that have taken effect. */
    public record Written(long number, String text) implements Change {}

    public record Erased(String text) implements Change {}

    /** Answers with the event's number. A text that ends with "!" is refused after its event was published. */
    public record Write(String text) implements Command<Long> {}

    public record WriteAbout(String subject, String text) implements Command<Done> {}

    public record EraseLater(String text) implements Command<Done> {}

    public enum Refusal {
        TOO_LOUD
    }

    private Diary(Definition service) {
        service.event(Written.class);
        service.event(Erased.class);
        service.command(Write.class, (write, call) -> {
            long number = call.nextId();
            call.publish(new Written(number, write.text()));
            call.require(!write.text().endsWith("!"), Refusal.TOO_LOUD);
            return number;
        });
        service.action(WriteAbout.class, (write, call) -> call.publish(write.subject(), new Written(0, write.text())));
        service.action(
                EraseLater.class,
                (erase, call) -> call.afterRunningTime(Duration.ofSeconds(1), new Erased(erase.text())));
        service.timer(Erased.class, (erased, call) -> call.publish(erased));
    }

    /** The service with further declarations. */
    public static Mount mount(Consumer<Definition> retention) {
        return Services.mount(NAME, service -> {
            retention.accept(service);
            return new Diary(service);
        });
    }

    public static Mount retaining(long events) {
        return mount(service -> service.retainEvents(events, 64 << 20));
    }
}
