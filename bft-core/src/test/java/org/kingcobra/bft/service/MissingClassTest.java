package org.kingcobra.bft.service;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.request.UntypedClient.untyped;

import java.time.Duration;
import java.util.ServiceConfigurationError;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.testing.ServiceHarness;

/** A class that does not load on one host gives no result there, wherever a service meets it. */
class MissingClassTest {
    private static final String MISSING = "org/example/Fees";

    record Plain(int form) implements Command<Done> {}

    record Ask() implements Query<Done> {}

    record Later() implements Command<Done> {}

    record Due() {}

    record Announce() implements Command<Done> {}

    record Announced() {}

    record Forgiving() implements Command<Done> {}

    record Checked(boolean isDecoded) implements Command<Done> {
        Checked {
            if (isDecoded) {
                throw new IllegalArgumentException("cannot check", new ClassNotFoundException(MISSING));
            }
        }
    }

    private final ServiceHarness harness =
            ServiceHarness.with(Services.mount("till", MissingClassTest::till)).expectingFailures();
    private final Client client = harness.client("alice");

    private static Object till(Definition service) {
        service.command(Plain.class, (plain, call) -> fail(plain.form()));
        service.query(Ask.class, ask -> fail(0));
        service.action(Later.class, (later, call) -> call.afterRunningTime(Duration.ofSeconds(1), new Due()));
        service.timer(Due.class, (due, call) -> fail(0));
        service.event(Announced.class);
        service.action(Announce.class, (announce, call) -> call.publish(new Announced()));
        service.on(Announced.class, (announced, call) -> fail(0));
        service.action(Checked.class, (checked, call) -> {});
        service.command(Forgiving.class, (forgiving, call) -> {
            try {
                return call.call(new Plain(0));
            } catch (LinkageError ignored) {
                return Done.DONE;
            }
        });
        return service;
    }

    private static Done fail(int form) {
        switch (form) {
            case 0 -> throw new NoClassDefFoundError(MISSING);
            case 1 -> throw new NoSuchMethodError(MISSING);
            case 2 -> throw new UnsatisfiedLinkError(MISSING);
            case 3 -> throw new CompletionException(new UnsupportedClassVersionError(MISSING));
            case 4 -> throw new IllegalStateException(new ClassNotFoundException(MISSING));
            case 5 -> throw new ServiceConfigurationError(MISSING);
            default -> {
                RefusedException refusal = new RefusedException(CoreStatus.NOT_READABLE);
                refusal.addSuppressed(new NoClassDefFoundError(MISSING));
                throw refusal;
            }
        }
    }

    private static void assertStops(Executable action) {
        String message = String.valueOf(assertThrows(LinkageError.class, action).getMessage());
        assertTrue(message.contains(MISSING), message);
    }

    static Stream<Request<Done>> requests() {
        return Stream.concat(
                Stream.of(0, 1, 2, 3, 4, 5, 6).map(Plain::new), Stream.of(new Ask(), new Announce(), new Forgiving()));
    }

    @ParameterizedTest
    @MethodSource("requests")
    void aRequestThatMeetsItStopsTheReplica(Request<Done> request) {
        assertStops(() -> client.call(request));
    }

    @Test
    void aTimerThatMeetsItStopsTheReplica() {
        client.call(new Later());
        assertStops(() -> harness.advance(Duration.ofSeconds(2)));
    }

    @Test
    void aConstructorThatMeetsItDoesNotMakeTheRequestMalformed() {
        NamedRequest request =
                new NamedRequest("Checked", RecordCodec.of(Boolean.class).encode(true));
        assertStops(() -> untyped(client).execute(NamedRequest.TAG, request.encode()));
    }
}
