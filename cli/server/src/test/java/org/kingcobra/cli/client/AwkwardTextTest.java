package org.kingcobra.cli.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.idempotency.IdempotencyService;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.cli.AwkwardText;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.cli.JsonOutput;
import org.kingcobra.cli.UsageException;
import org.kingcobra.http.HttpGateway;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands.MintAmount;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.server.KingCobra;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import tools.jackson.jr.ob.JSON;

/** Any text comes back as it was sent, or is refused without a payment. */
class AwkwardTextTest {
    private static final List<String> TEXTS = AwkwardText.texts(1, 100);

    private final Identity ann = ServiceHarness.identity("ann");
    private final ServiceHarness harness = ServiceHarness.with(
            Ledger.mount(LedgerConfiguration.defaults(ann.id(), 1_000)),
            IdempotencyService.mount(),
            Services.mount("notes", service -> {
                service.query(Echo.class, Echo::text);
                service.command(Keep.class, (keep, call) -> keep.text());
                return service;
            }));
    private final TextClient client = new TextClient(
            harness.client(ann),
            ann,
            new AddressBook(Map.of("bob", ServiceHarness.identity("bob").id())),
            EnumSet.allOf(Verb.class));
    private long payments = 1;

    record Echo(String text) implements Query<String> {}

    record Keep(String text) implements Command<String> {}

    AwkwardTextTest() {
        client.client().call(new MintAmount(1_000, ann.id()));
    }

    private String overSocket(String line) {
        return client.answer(ByteString.copyFromUtf8(line), 0).text();
    }

    /** Reads the newest payment as a user of the socket would. */
    private void assertStored(boolean isPaid, String reference) throws IOException {
        List<String> rows = Splitter.on(';').splitToList(overSocket("REQUEST:s statement " + payments));
        assertEquals(isPaid ? 2 : 1, rows.size(), reference + " " + rows);
        if (isPaid) {
            payments = Long.parseLong(rows.get(0).replaceFirst(".*? payment=(\\d+) .*", "$1"));
            assertEquals(reference, JSON.std.anyFrom(rows.get(0).replaceFirst(".*? reference=", "")));
        }
    }

    /** Empty for a usage error. */
    private static Optional<TextCommand> parsed(String... words) {
        String[] arguments =
                Stream.concat(Stream.of("client"), Stream.of(words)).toArray(String[]::new);
        try {
            ParseResult result =
                    KingCobra.COMMANDS.parser(arguments).parseArgs(arguments).subcommand();
            assertEquals(List.of(), result.matchedOptions(), String.join(" ", words));
            return Optional.of(TextCommand.of(
                    result.commandSpec().positionalParameters().get(0).getValue()));
        } catch (ParameterException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    @Test
    void aReferenceFromTheShellIsStoredAsItIs() throws IOException {
        for (String text : TEXTS) {
            Optional<TextReply> reply =
                    parsed("send", "1", "bob", text).map(command -> client.execute(command, Optional.empty()));
            assertStored(reply.filter(each -> each.kind() == TextReply.Kind.OK).isPresent(), text);
        }
        assertTrue(payments > TEXTS.size() / 3, payments + " payments");
    }

    @Test
    void afterTwoHyphensEachWordIsText() {
        for (String text : AwkwardText.texts(1, 0)) {
            assertEquals(
                    List.of("1", "bob", text),
                    parsed("--", "send", "1", "bob", text).orElseThrow().arguments());
        }
    }

    @Test
    void aWordOfTheShellIsNeitherDroppedNorSplit() {
        assertEquals(Optional.empty(), parsed("send", "1", "", "bob"));
        assertEquals(Optional.empty(), parsed("send", "1", "--help"));
        assertEquals(
                List.of("100", "bob 10"),
                parsed("mint", "100", "bob 10").orElseThrow().arguments());
    }

    @Test
    void anInputFileGivesTheTextThatItsEditorShows(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("reference.txt"), "\uFEFFinvoice 9\r\n");
        assertEquals("invoice 9", ClientCommand.textOf(file));

        Files.writeString(file, "invoice 9", StandardCharsets.UTF_16);
        assertEquals(
                "invalid --input: the file is not in UTF-8; save it in that encoding",
                assertThrows(UsageException.class, () -> ClientCommand.textOf(file))
                        .getMessage());
    }

    @Test
    void bytesOfAnotherLocaleAndOptionsOfOtherCommandsAreRefused() {
        Map.of("M\ufffdller", "LC_ALL", "--count=2", "--count needs watch", "--warranty=5", "--warranty needs sell")
                .forEach((word, message) -> {
                    StringWriter text = new StringWriter();
                    PrintWriter out = new PrintWriter(text);
                    assertEquals(
                            ExitCode.USAGE,
                            KingCobra.COMMANDS.run(out, out, "client", "send", "1", "bob", "rent", word));
                    assertTrue(text.toString().contains(message), text.toString());
                });
    }

    @Test
    void aReferenceFromTheSocketLosesOnlyTheBlanksAroundIt() throws IOException {
        for (int i = 0; i < TEXTS.size(); i++) {
            String reply = overSocket("REQUEST:" + i + " send 1 bob " + TEXTS.get(i));
            assertTrue(SafeText.isHarmless(reply), reply);
            assertStored(
                    reply.startsWith("REPLY:" + i + " OK "),
                    CharMatcher.anyOf(" \t\r\n").trimFrom(TEXTS.get(i)));
        }
        assertTrue(payments > TEXTS.size() / 3, payments + " payments");
    }

    @Test
    void jsonKeepsAnyTextAndARefusalShowsIt() throws IOException {
        for (String text : TEXTS) {
            String json = JsonOutput.of(List.of(text));
            assertTrue(SafeText.isHarmless(json), json);
            assertEquals(List.of(text), JSON.std.anyFrom(json));
            assertEquals(
                    "MALFORMED_COMMAND no " + SafeText.line(text), Interpreter.reason(Reply.malformed("no " + text)));
        }
    }

    @Test
    void aUrlAndABodyReachTheServiceAsTheyAre() throws Exception {
        String token = "sixteen-or-more-characters";
        try (HttpGateway gateway =
                        HttpGateway.builder("127.0.0.1", 0).token(token).start(client.client());
                HttpClient http = HttpClient.newBuilder()
                        .proxy(HttpClient.Builder.NO_PROXY)
                        .build()) {
            String base = "http://127.0.0.1:" + gateway.port() + "/notes/";
            for (String text : AwkwardText.texts(3, 20)) {
                HttpRequest.Builder request = HttpRequest.newBuilder(
                                URI.create(base + "Echo?text=" + URLEncoder.encode(text, UTF_8)))
                        .header("Authorization", "Bearer " + token);
                assertEquals(
                        text,
                        JSON.std.anyFrom(http.send(request.build(), BodyHandlers.ofString())
                                .body()));
                request.uri(URI.create(base + "Keep"))
                        .header("Content-Type", "application/json")
                        .header(
                                "Idempotency-Key",
                                Digest.of(ByteString.copyFromUtf8(text)).toString())
                        .POST(HttpRequest.BodyPublishers.ofString(JSON.std.asString(Map.of("text", text))));
                HttpResponse<String> kept = http.send(request.build(), BodyHandlers.ofString());
                if (text.contains("\0")) {
                    assertTrue(kept.statusCode() == 400 && kept.body().contains("U+0000"), kept.body());
                } else {
                    assertEquals(text, JSON.std.anyFrom(kept.body()));
                }
            }
        }
    }
}
