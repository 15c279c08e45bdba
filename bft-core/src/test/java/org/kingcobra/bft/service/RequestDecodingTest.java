package org.kingcobra.bft.service;

import static com.google.common.base.Preconditions.checkArgument;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Int64Value;
import com.google.protobuf.StringValue;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.request.Explain;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.text.CoreReason;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.testing.ServiceHarness;

/** Requests from callers that lack the service's classes: their bytes have passed no constructor. */
class RequestDecodingTest {
    record Price(BigDecimal amount) {
        Price {
            checkArgument(amount.signum() > 0, "the amount must be positive");
            amount = amount.setScale(2);
        }
    }

    record Pay(Price price) implements Command<String> {}

    record Order(int amount, boolean gift, String note, Optional<Duration> time, List<Int64Value> marks)
            implements Command<String> {}

    record Trick(String kind) implements Command<String> {
        Trick {
            checkArgument(kind.length() < 1_000, "expected less than 1,000 characters, got %s", kind.length());
            RefusedException.unless(!kind.equals("closed"), Refusal.CLOSED);
            checkArgument(!kind.equals("local"), new Object());
            checkArgument(!kind.equals("long"), "\n".repeat(100_000));
            if (kind.equals("error")) {
                throw new AssertionError(kind);
            }
            kind = kind.equals("random") ? UUID.randomUUID().toString() : kind.replace("+", "++");
        }
    }

    enum Refusal {
        CLOSED
    }

    private final ServiceHarness harness = ServiceHarness.with(Services.mount("shop", service -> {
                service.command(Pay.class, (pay, call) -> pay.price().amount().toString());
                service.command(Trick.class, (trick, call) -> trick.kind());
                service.command(Order.class, (order, call) -> order.amount() + " " + order.gift());
                return service;
            }))
            .expectingFailures();

    private static ByteString field(ByteString content) {
        return RecordCodec.of(ByteString.class).encode(content);
    }

    private static ByteString pay(String amount) {
        return new NamedRequest("Pay", field(field(ByteString.copyFromUtf8(amount)))).encode();
    }

    private static ByteString trick(String kind) {
        return new NamedRequest("Trick", field(ByteString.copyFromUtf8(kind))).encode();
    }

    private Reply execute(ByteString payload) {
        return harness.execute(ServiceHarness.identity("alice"), NamedRequest.TAG, payload);
    }

    private String outcome(ByteString payload) {
        Reply reply = Explain.withReason(harness.client("bob"), NamedRequest.TAG, payload, execute(payload));
        return reply.isDone()
                ? Answer.of(reply, RecordCodec.of(String.class)).orThrow()
                : reply.explanation().replaceFirst(".* in version 1 of shop: ", "");
    }

    @Test
    void aConstructorMayTidyItsFields() {
        assertEquals("19.90", outcome(pay("19.9")));
        assertEquals(Optional.of(new Pay(new Price(BigDecimal.TEN))), NamedRequest.decode(pay("10"), Pay.class));
        assertEquals(Optional.empty(), RecordCodec.of(Price.class).tryDecode(field(ByteString.copyFromUtf8("10"))));
    }

    @Test
    void theReasonOfAConstructorReachesTheCaller() {
        assertEquals("the constructor of Price rejects its fields: the amount must be positive", outcome(pay("-1.00")));
        assertTrue(execute(trick("closed")).is(Refusal.CLOSED));
        assertTrue(outcome(trick("long")).matches("[ -~]{100,4000}"));
    }

    @Test
    void theReasonAlsoReachesTheCallerOfALargeRequest() {
        for (int length : new int[] {2_000, 2_100, 4_090, 5_000, 50_000}) {
            assertEquals(
                    "the constructor of Trick rejects its fields: expected less than 1,000 characters, got " + length,
                    outcome(trick("x".repeat(length))));
        }
    }

    @Test
    void noMessageOfAnExceptionIsSigned() {
        assertEquals(
                Reply.malformed(CoreReason.INVALID_REQUEST.with("Trick", 1, "shop") + ": "
                        + CoreReason.CONSTRUCTOR_FAILED.with("Trick")),
                execute(trick("local")));
        assertTrue(execute(NamedRequest.payloadOf(new Explain(trick("local")))).is(CoreStatus.UNKNOWN_REQUEST));
    }

    @Test
    void anErrorOfAConstructorDoesNotStopAReplicaThatExplainsIt() {
        assertTrue(harness.read(NamedRequest.TAG, NamedRequest.payloadOf(new Explain(trick("error"))))
                .is(CoreStatus.SERVICE_FAILED));
    }

    @Test
    void aConstructorThatChangesTidyFieldsOrDrawsThemIsRefused() {
        assertTrue(outcome(trick("+")).contains("changes fields that it has already normalized"));
        assertTrue(outcome(trick("random")).contains("no random numbers"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0801 1001          | 1 true
            0800 1000 1a00     | 0 false
            0801 2204083c1000  | 1 false
            0801 2a020800      | 1 false
            0801 0802          | check the field amount of Order: expected each field once, by ascending number
            1001 0801          | check the field amount of Order: expected each field once, by ascending number
            088100             | check the field amount of Order: expected the shortest varint
            088180808010       | check the field amount of Order: expected a number of 32 bits
            1002               | check the field gift of Order: expected 0 or 1
            1a01ff             | check the field note of Order: expected UTF-8
            3000               | check the numbers and the order of the fields of Order: expected no field 6 in Order
            2a0408010800       | check the field marks of Order: expected known fields, each once, by ascending number
            2206108094ebdc03   | check the numbers and the order of the fields of google.protobuf.Duration: .*nanos.*
            """)
    void aZeroMayBeWrittenAndAnyOtherSpellingIsRefusedByItsField(String hex, String expected) {
        String outcome = outcome(new NamedRequest("Order", ByteString.fromHex(hex.replace(" ", ""))).encode());
        assertTrue(outcome.matches(expected), outcome);
    }

    @Test
    void anEmptyBodyMayBeWritten() {
        ByteString payload = new NamedRequest("Order", ByteString.EMPTY).encode();
        assertEquals("0 false", outcome(payload.concat(ByteString.fromHex("1200"))));
    }

    record Note(List<String> texts, Optional<StringValue> wrapped) implements Command<String> {}

    record Find(String text) implements Query<String> {}

    record Repeat() implements Command<String> {}

    @Test
    void onlyAClientsCommandIsRefusedForANul() {
        Client client = ServiceHarness.with(
                        Services.mount("notes", service -> {
                            service.command(Note.class, (note, call) -> String.join("", note.texts()));
                            service.query(Find.class, Find::text);
                            return service;
                        }),
                        Services.mount("old", service -> {
                            service.command(
                                    Repeat.class,
                                    (repeat, call) -> call.call(new Note(List.of("stored\0"), Optional.empty())));
                            return service;
                        }))
                .client("ann");
        for (Note note : List.of(
                new Note(List.of("a", "tea\0"), Optional.empty()),
                new Note(List.of(), Optional.of(StringValue.of("\0"))))) {
            Reply refusal = assertThrows(RefusedException.class, () -> client.call(note))
                    .reply();
            String reason = Explain.withReason(client, NamedRequest.TAG, NamedRequest.payloadOf(note), refusal)
                    .toString();
            assertTrue(reason.matches("MALFORMED_COMMAND.* U\\+0000: .*"), reason);
        }
        assertEquals("tea\0", client.call(new Find("tea\0")));
        assertEquals("stored\0", client.call(new Repeat()));
    }

    @Test
    void aNulIsReplacedInEachTextOfAValue() throws MalformedStateException {
        assertEquals(
                new Note(List.of("a", "?b?"), Optional.of(StringValue.of("c?"))),
                RecordCodec.of(Note.class)
                        .replaceNul(new Note(List.of("a", "\0b\0"), Optional.of(StringValue.of("c\0"))), '?'));
    }
}
