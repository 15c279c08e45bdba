package org.kingcobra.mac;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.base.Splitter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.OpenEscrow;
import org.kingcobra.mac.LedgerCommands.Redeem;
import org.kingcobra.mac.LedgerCommands.Retire;

/**
 * Runs the transcripts under {@code src/test/resources/transcripts}: a line {@code > client command} and the reply that
 * is expected under it. With the system property {@code transcripts.rewrite} the replies are rewritten; review them
 * before you commit them.
 */
class TranscriptTest {
    private static final Path FOLDER = Path.of("src/test/resources/transcripts");

    private final Cast cast = new Cast(ServiceHarness.with(Ledger.mount(Cast.CONFIGURATION)));
    private PaymentSlip slip = Evidence.slip(Cast.ALICE, 1, Cast.spend(1, 0, Cast.BOB));

    @ParameterizedTest
    @ValueSource(strings = {"double_spend.txt", "escrow.txt"})
    void repliesMatchTheTranscript(String name) throws IOException {
        Path file = FOLDER.resolve(name);
        List<String> written = Files.readAllLines(file, UTF_8);
        List<String> played = play(written);
        if (Boolean.getBoolean("transcripts.rewrite")) {
            Files.write(file, played, UTF_8);
        } else {
            assertEquals(String.join("\n", written), String.join("\n", played));
        }
    }

    private List<String> play(List<String> lines) {
        List<String> played = new ArrayList<>();
        for (String line : lines) {
            if (line.startsWith("> ")) {
                played.add(line);
                played.add("  " + act(Splitter.on(' ').splitToList(line.substring(2))));
            } else if (!line.startsWith("  ")) {
                played.add(line);
            }
        }
        return played;
    }

    private String act(List<String> words) {
        Identity sender = ServiceHarness.identity(words.get(0));
        List<String> arguments = words.subList(2, words.size());
        return switch (words.get(1)) {
            case "mints" -> done(sender, new Mint(number(arguments, 0), (int) number(arguments, 2), id(arguments, 4)));
            case "transfers" -> told(cast.does(sender, LedgerCommands.transfer(spends(arguments))));
            case "holds" -> done(sender, new OpenEscrow(spends(arguments), 1_000_000));
            case "releases" -> done(sender, new Money.Release(escrow(arguments)));
            case "refunds" -> done(sender, new Money.Refund(escrow(arguments)));
            case "retires" -> done(sender, Retire.of(spends(arguments)));
            case "waits" -> {
                cast.harness.advanceTo(number(arguments, 0));
                yield "time passed";
            }
            case "signs" -> {
                slip = Evidence.slip(
                        sender,
                        1_000_000,
                        spends(arguments.subList(1, arguments.size())).toArray(Spend[]::new));
                yield "a payment slip, handed over";
            }
            case "redeems" -> redeems(sender);
            case "trail" -> trail(number(arguments, 0));
            case "supply" -> cast.ledger().supply().toString();
            case "root" ->
                Objects.requireNonNull(cast.harness.stateRoots().get(Ledger.NAME))
                        .abbreviated();
            default -> throw new AssertionError("no such verb: " + words);
        };
    }

    private String done(Identity sender, Request<?> command) {
        return told(cast.does(sender, command));
    }

    private static String told(Reply reply) {
        String how = reply.effective() ? "" : ", no effect";
        String text = reply.effective() ? "" : reply.explanation().isEmpty() ? "" : " (" + reply.explanation() + ")";
        return LedgerStatus.of(reply.status()).name().toLowerCase(Locale.ROOT).replace('_', ' ') + how + text;
    }

    /** Reads {@code coin 1 hop 0 to bob}, several joined by {@code and}. */
    private static List<Spend> spends(List<String> words) {
        List<Spend> spends = new ArrayList<>();
        for (int i = 0; i < words.size(); i += 7) {
            Identity receiver = ServiceHarness.identity(words.get(i + 5));
            spends.add(new Spend(new CoinId(number(words, i + 1)), (int) number(words, i + 3), receiver.id()));
        }
        return spends;
    }

    /** Reads {@code escrow 1 of alice}: her first operation. */
    private static EscrowId escrow(List<String> words) {
        Identity payer = ServiceHarness.identity(words.get(3));
        return EscrowId.of(new org.kingcobra.bft.OperationId(payer.id(), number(words, 1)));
    }

    /** Redeems the slip that was signed last. */
    private String redeems(Identity sender) {
        Reply reply = cast.does(sender, new Redeem(slip));
        if (!reply.isDone() || Evidence.redeemed(reply).isPaid()) {
            return told(reply);
        }
        DoubleSpend evidence = Evidence.doubleSpend(reply);
        String reason = Evidence.reasonAgainst(evidence);
        return "double spend: evidence against " + name(evidence.accused()) + ", " + evidence.coin() + ", "
                + (reason.isEmpty() ? "proved" : reason);
    }

    private String trail(long coin) {
        Trail trail = cast.ledger().trail(new CoinId(coin)).orElseThrow();
        assertEquals("", trail.reasonAgainst(new CoinId(coin), cast.ledger().roots()));
        return String.join(
                        " <- ",
                        trail.holders().stream().map(TranscriptTest::name).toList()) + " <- mint";
    }

    private static String name(org.kingcobra.bft.model.ClientId id) {
        return List.of("mint", "alice", "bob", "carol", "dave").stream()
                .filter(name -> ServiceHarness.identity(name).id().equals(id))
                .findFirst()
                .orElse("somebody");
    }

    private static org.kingcobra.bft.model.ClientId id(List<String> words, int at) {
        return ServiceHarness.identity(words.get(at)).id();
    }

    private static long number(List<String> words, int at) {
        return Long.parseLong(words.get(at));
    }
}
