package org.kingcobra.cli.client;

import static com.google.common.base.Preconditions.checkArgument;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.request.UntypedClient.untyped;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.admin.Describe;
import org.kingcobra.bft.idempotency.IdempotencyService;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.schema.Namespace;
import org.kingcobra.bft.schema.Since;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.cli.CommandRun;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.shop.Inventory;

/** The command line reaches typed services through the group's own description of them. */
class TypedVerbsTest {
    private static final ClientId ALICE = ServiceHarness.identity("alice").id();

    @Namespace("zoo")
    record Echo(
            Animal animal,
            List<Optional<Integer>> marks,
            Optional<ClientId> keeper,
            Duration nap,
            BigDecimal fee,
            @Since(2) int age)
            implements Query<Echo> {
        Echo {
            checkArgument(fee.signum() >= 0, "a fee is not negative");
        }
    }

    @Namespace("zoo")
    record Feed(BigDecimal kilos) implements Command<BigDecimal> {
        Feed {
            checkArgument(kilos.signum() > 0, "the animals are hungry");
            kilos = kilos.setScale(1);
        }
    }

    sealed interface Animal {}

    record Snake(double meters) implements Animal {}

    enum Bird implements Animal {
        KIWI,
        @Since(2)
        DODO
    }

    @Namespace("zoo")
    record Close() implements Command<Answer.Done> {}

    private final Mount zoo = Services.mount("zoo", service -> {
        service.query(Echo.class, echo -> echo);
        service.since(2).command(Feed.class, (feed, call) -> feed.kilos());
        service.since(2).action(Close.class, (close, call) -> call.require(false, Bird.KIWI, "it is awake"));
        return this;
    });
    private final ServiceHarness group =
            ServiceHarness.with(Services.mount(Inventory::new), zoo, IdempotencyService.mount());
    private final TextClient alice = new TextClient(
            group.client("alice"),
            ServiceHarness.identity("alice"),
            new AddressBook(Map.of("alice", ALICE)),
            EnumSet.allOf(Verb.class));

    /** Each line is "command => reply", where the reply may be a pattern. */
    private void assertDialog(String dialog) {
        dialog.replace("$ALICE", ALICE.toHex())
                .lines()
                .forEach(line -> assertLinesMatch(
                        List.of(line.substring(line.indexOf(" => ") + 4)),
                        List.of(alice.execute(line.substring(0, line.indexOf(" => ")), Optional.empty())
                                .toString()),
                        line));
    }

    @Test
    void commandsAndQueriesAreAnsweredInJsonAndRefusalsByName() {
        assertDialog("""
                call Restock {"sku": "green tea", "amount": 5} => OK {"free":"5","held":"0"}
                call Reserve {"sku":"green tea","amount":3,"time":"60s"} => OK {"id":"1","owner":"$ALICE","sku":"green tea","amount":3,"timer":{"number":"1"}}
                call Reserve {"sku":"green tea","amount":3,"time":"PT1M"} => REFUSED OUT_OF_STOCK
                call StockOf {"sku":"green tea"} => OK {"free":"2","held":"3"}
                query StockOf {"sku":""} => OK {"free":"0","held":"0"}
                query Confirm {"hold":1} => INVALID Confirm is a command: .*
                call zoo.Close => REFUSED KIWI it is awake
                call zoo.Echo {"animal":{"Bird":"KIWI"},"marks":[0,null],"keeper":"alice","nap":"-1.5m","fee":1.50} => OK {"animal":{"Bird":"KIWI"},"marks":[0,null],"keeper":"$ALICE","nap":"PT-1M-30S","fee":"1.50","age":0}
                """);
    }

    @Test
    void aConstructorTidiesItsFieldsOrGivesItsReason() {
        assertDialog("""
                call zoo.Feed {"kilos":2} => OK "2.0"
                call zoo.Feed {"kilos":0} => REFUSED MALFORMED_COMMAND .*Feed rejects its fields: the animals are hungry
                call zoo.Echo {"animal":{"Bird":"KIWI"},"nap":"1s","fee":-1} => REFUSED .*: a fee is not negative
                """);
        String withId = alice.execute("call zoo.Feed {\"kilos\":0}", Optional.of("lunch"))
                .toString();
        assertTrue(withId.endsWith("the animals are hungry"), withId);
    }

    @Test
    void anErrorNamesTheFieldAndListsTheAlternatives() {
        assertDialog("""
                call reserve {} => INVALID the group has no command or query "reserve"; .*: Reserve, Confirm, Restock, StockOf, .*zoo.\\*
                call Echo {} => INVALID .*: zoo.Echo, Confirm, .*
                call Restock {"sku":"tea","count":1} => INVALID Restock has no field "count": expected [sku, amount]
                call Restock {"sku":"tea"} => INVALID Restock lacks the field amount: expected [sku, amount]
                call Restock {"sku":"tea","amount":1.5} => INVALID expected a whole number (int32) as Restock.amount, got 1.5
                call Restock {"sku":"tea","amount":4294967297} => INVALID expected a whole number .*
                call Restock {"sku":7,"amount":1} => INVALID expected a text in quotes as Restock.sku, got 7
                call Restock {"sku":"a","sku":"b","amount":1} => INVALID expected the field "sku" once in an object
                call Restock {sku:tea} => INVALID expected JSON after Restock, with names in double quotes .*
                call Restock {"sku":"tea" => INVALID expected JSON .*
                call Confirm {"hold":1} {} => INVALID expected one JSON value after Confirm
                call Reserve {"sku":"tea","amount":1,"time":60} => INVALID expected a duration such as .* as Reserve.time, got 60
                call zoo.Echo {"animal":{"Cat":{}}} => INVALID zoo.Echo.animal has no case "Cat": expected [Bird, Snake]
                call zoo.Echo {"animal":{"Bird":"EMU"}} => INVALID expected one of [KIWI, DODO] as zoo.Echo.animal.Bird, got "EMU"
                call zoo.Echo {"animal":{"Bird":"KIWI"},"marks":[1,"x"]} => INVALID .* as zoo.Echo.marks\\[1], got "x"
                """);
    }

    @Test
    void theDescriptionFollowsTheActiveVersion() {
        group.switchTo(zoo.tag(), 1);
        assertDialog("""
                describe zoo.Close => INVALID the group has no request or event .*
                call zoo.Echo {"age":1} => INVALID zoo.Echo has no field "age".*
                describe zoo.Echo => OK zoo: query zoo.Echo .*"fee": big_decimal} -> zoo.Echo;.* Bird = "KIWI";.*
                describe Reserve => OK inventory: command Reserve {"sku": string, "amount": int32, "time": duration} -> Hold;   Hold = {"id": int64, "owner": client_id, "sku": string, "amount": int32, "timer": kingcobra.TimerId};   kingcobra.TimerId = {"number": int64}
                """);
        group.switchTo(zoo.tag(), 2);
        assertDialog("describe zoo.Close => OK zoo: command zoo.Close {} -> Done;   Done = \"DONE\"");
    }

    @Test
    void aCommandUnderARequestIdTakesEffectOnce() {
        for (int i = 0; i < 2; i++) {
            assertEquals(
                    "OK {\"free\":\"5\",\"held\":\"0\"}",
                    alice.execute("call Restock {\"sku\":\"tea\",\"amount\":5}", Optional.of("a"))
                            .toString());
        }
    }

    @Test
    void eventsArePrintedAsJson() throws InterruptedException {
        assertDialog("""
                call Restock {"sku":"tea","amount":5} => OK .*
                call Reserve {"sku":"tea","amount":3,"time":"500ms"} => OK .*
                """);
        group.advance(Duration.ofSeconds(1));
        List<String> lines = new ArrayList<>();
        try (var follower = alice.interpreter().typed().follower("Expired", "")) {
            follower.next()
                    .events()
                    .forEach(event -> lines.add(alice.interpreter().typed().event("Expired", event.value())));
        }
        assertEquals(
                List.of("{\"hold\":{\"id\":\"1\",\"owner\":\"" + ALICE.toHex()
                        + "\",\"sku\":\"tea\",\"amount\":3,\"timer\":{\"number\":\"1\"}}}"),
                lines);
    }

    @Test
    void anOrderedDescribeIsRefusedSoThatNoNameEntersTheState() {
        ByteString payload = NamedRequest.payloadOf(new Describe(0));
        assertTrue(untyped(group.client("alice"))
                .execute(NamedRequest.TAG, payload)
                .is(CoreStatus.UNKNOWN_REQUEST));
        assertTrue(untyped(group.client("alice"))
                .execute(CoreRequests.TAG, CoreRequests.read(NamedRequest.TAG, payload))
                .is(CoreStatus.UNKNOWN_REQUEST));
        assertEquals(
                ByteString.EMPTY, group.client("alice").call(new Describe(-1)).bytes());
    }

    @Test
    void theSchemaCommandPrintsAProtoFileAndExplainsAClassThatItCannotUse() {
        CommandRun run = CommandRun.of("schema", "--service", "shop.Inventory", "--package", "shop.v1");
        assertLinesMatch(
                List.of(
                        ">> >>",
                        "// inventory: command \"Reserve\" takes Reserve and returns Hold",
                        ">> >>",
                        "package shop.v1;",
                        ">> >>",
                        "message Reserve {",
                        "  string sku = 1;",
                        "  int32 amount = 2;",
                        "  .google.protobuf.Duration time = 3;",
                        ">> >>"),
                run.lines());
        assertRefused(
                "specify its jars or folders with --class-path", "--service", "shop.Inventory", "--class-path", ".");
        assertRefused("nowhere.jar cannot be read", "--service", "shop.Inventory", "--class-path", "nowhere.jar");
        assertRefused("constructor takes a Definition", "--service", "java.lang.String");
        assertRefused("Tagged.tags has the type java.util.HashSet", "--service", Unordered.class.getName());
    }

    @SuppressWarnings("NonApiType") // It is to be refused.
    record Tagged(HashSet<String> tags) {}

    static final class Unordered {
        Unordered(Definition service) {
            service.event(Tagged.class);
        }
    }

    private static void assertRefused(String expected, String... options) {
        CommandRun run = CommandRun.of(Lists.asList("schema", options).toArray(String[]::new));
        assertTrue(run.status() == ExitCode.USAGE && run.err().contains(expected), run::toString);
    }
}
