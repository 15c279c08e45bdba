package org.kingcobra.cli.client;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.common.base.Strings;
import java.util.Arrays;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.kingcobra.bft.internal.text.SafeText;

/** The commands of the text language. A last argument TEXT, JSON or NAME... takes the rest of the line. */
enum Verb {
    MINT("AMOUNT TO [COIN_VALUE]", "issue an amount, in few coins by default"),
    SEND("AMOUNT TO [TEXT]", "pay, with change; TEXT is the reference"),
    STATEMENT("[AFTER]", "this key's payments after a number, oldest first"),
    BALANCE("[WHO]", "the amount that a key can spend"),
    TRAIL("COIN [FROM_HOP]", "a coin's holders, newest first"),
    DEFINE("TYPE NAME [WINDOW]", "define a type of service; disputes within WINDOW seconds"),
    OFFER("TYPE NAME PRICE SECONDS", "offer a service within a time frame"),
    OFFERS("TYPE", "the offers of a type, cheapest first"),
    REQUEST("TYPE MAX_PRICE TEXT", "order from the cheapest working seller; pay into escrow"),
    REQUEST_FROM("WHO TYPE MAX TEXT", "order from one seller, for at most the price MAX"),
    REPLY("REQUEST TEXT", "deliver, and be paid"),
    SHOW("REQUEST", "the state of a request"),
    JOIN("NAME [BOND]", "lock a bond and become a member, who may sell and cite"),
    LEAVE("", "end the membership; the bond returns after 30 days"),
    ACCEPT("REQUEST", "end the dispute window: the seller is paid"),
    DISPUTE("REQUEST", "claim poor goods or denial, before the whole roll"),
    CONTEST("CASE", "as the seller, ask for a panel"),
    CONCEDE("CASE", "give in, or waive the appeal"),
    APPEAL("CASE", "as the loser, ask for a larger panel"),
    CITE("WHO RATING", "rate a key from -10 to 10"),
    MEMBERS("[WHO]", "availability and integrity of all members, or of one key"),
    CANDIDATES("", "the members by quality of service, for the list of standbys"),
    TREE("", "the reporting tree of the members"),
    CASES("", "the open cases"),
    VERDICTS("[NUMBER]", "the newest verdicts, or one of them"),
    ENROL("WHO", "put a key on the roll of arbiters (authority)"),
    DISMISS("WHO", "remove a key from the roll (authority)"),
    SUSPEND("WHO", "suspend a seller that an alarm has named (authority)"),
    LIFT("WHO TEXT", "end a sentence, with a reason (authority)"),
    CHANNEL("NAME UNIT PERIOD HALF_WIDTH TAU SENSOR...", "create a channel of sensors"),
    READING("CHANNEL SENSOR VALUE", "submit a value for the current round"),
    FUSE("CHANNEL [ROUND]", "the newest result, or that of a round"),
    CALL("NAME [JSON]", "a command or query of a typed service"),
    QUERY("NAME [JSON]", "a query of a typed service"),
    DESCRIBE("[NAME]", "the typed requests and events, or one of them"),
    EXECUTE("TEXT", "a command for your own state machine"),
    READ("TEXT", "a query for your own state machine");

    private static final Splitter WORDS =
            Splitter.on(CharMatcher.anyOf(" \t")).omitEmptyStrings().trimResults();

    private final String arguments;
    private final String purpose;

    Verb(String arguments, String purpose) {
        this.arguments = arguments;
        this.purpose = purpose;
    }

    /** The verb that begins a line. Throws {@link IllegalArgumentException} if none does. */
    static Verb of(String line) {
        String word = WORDS.splitToStream(line).findFirst().orElse("");
        return Arrays.stream(values())
                .filter(verb -> verb.word().equals(word))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "expected one of " + words(List.of(values())) + ", got " + SafeText.of(word)));
    }

    static String words(Collection<Verb> verbs) {
        return verbs.stream().map(Verb::word).collect(Collectors.joining(", "));
    }

    String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    String help() {
        return "  " + Strings.padEnd(word() + " " + arguments + " ", 33, ' ') + purpose;
    }

    boolean isQuery() {
        return EnumSet.of(
                        STATEMENT,
                        BALANCE,
                        TRAIL,
                        OFFERS,
                        SHOW,
                        MEMBERS,
                        CANDIDATES,
                        TREE,
                        CASES,
                        VERDICTS,
                        FUSE,
                        QUERY,
                        DESCRIBE,
                        READ)
                .contains(this);
    }

    /** The words after the verb. Throws {@link IllegalArgumentException} if they are too few or too many. */
    List<String> arguments(String line) {
        int named = WORDS.splitToList(arguments).size();
        List<String> words = (arguments.contains("TEXT") || arguments.endsWith("[JSON]")
                        ? WORDS.limit(1 + named)
                        : WORDS)
                .splitToList(line);
        int given = words.size() - 1;
        boolean fits = given == named
                || (arguments.endsWith("]") && given == named - 1)
                || (arguments.endsWith("...") && given > named);
        checkArgument(fits, "expected %s %s", word(), arguments);
        return words.subList(1, words.size());
    }
}
