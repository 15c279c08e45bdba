package org.kingcobra.cli.client;

import com.google.common.base.Splitter;
import com.google.common.base.Strings;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import org.kingcobra.bft.internal.text.SafeText;

/**
 * The commands of the text language.  {@link TextCommand} reads them.
 */
enum Verb {
    MINT("AMOUNT TO [COIN_VALUE]", "create money, by default as one coin"),
    SEND("AMOUNT TO [TEXT]", "pay an amount; TEXT is the payment reference"),
    STATEMENT("[WHO] [START] [END]", "list payments from a date or after a payment number"),
    HOLDS("[WHO] [AFTER]", "list the open escrows that hold WHO's money"),
    BALANCE("[WHO] [TIME]", "show what WHO can spend, or its balance at a past time"),
    TRAIL("COIN [FROM_PAYMENT]", "list a coin's holders, newest first"),
    BALANCES("[WHO] [AFTER]", "list WHO's balance in each asset, and its freezes"),
    SUPPLY("", "show how much money exists"),
    BURN("AMOUNT", "take your own money out of circulation"),
    FREEZE("WHO", "as the issuer, stop the debits of an account"),
    UNFREEZE("WHO", "as the issuer, lift a freeze"),
    GRANT("TAG", "as the issuer, let a service debit and freeze any account"),
    REVOKE_GRANT("TAG", "as the issuer, end a service's grant"),
    ASSETS("[AFTER]", "list the assets with their issuers"),
    DEFINE_ASSET("NAME ISSUER [DECIMALS] [CAP]", "define an asset"),
    REPLACE_ISSUER("NAME ISSUER", "give an asset another issuer"),
    DEFINE("TYPE NAME [WINDOW] [BYTES]", "define a service type, open to disputes for WINDOW seconds"),
    OFFER("TYPE NAME PRICE SECONDS [LOSS_MAX]", "offer to deliver within SECONDS, and to lose at most LOSS_MAX"),
    OFFERS("TYPE", "list the offers of a type, cheapest first"),
    REQUEST("TYPE MAX_PRICE TEXT", "order from the cheapest available seller; pay into escrow"),
    REQUEST_FROM("WHO TYPE MAX TEXT", "order from one seller, for at most the price MAX"),
    REPLY("REQUEST TEXT", "as the seller, deliver an order to earn its price"),
    SHOW("REQUEST", "show the state of a request"),
    JOIN("NAME [BOND]", "deposit a bond to become a member, who may sell and rate"),
    LEAVE("", "end your membership; the bond is returned after 30 days"),
    ACCEPT("REQUEST", "accept a delivery, which releases the payment"),
    DISPUTE("REQUEST", "open a case over poor goods or denied service"),
    CONTEST("CASE", "as the seller, ask a panel of arbiters to decide"),
    CONCEDE("CASE", "concede a case, or waive the appeal"),
    APPEAL("CASE", "as the loser, ask for a larger panel"),
    CITE("WHO RATING", "rate a key from -10 to 10"),
    MEMBERS("[WHO]", "show the availability and integrity of members"),
    CANDIDATES("", "rank members by quality of service, to choose standbys"),
    TREE("", "show the reporting tree of the members"),
    CASES("", "list the open cases that you may see"),
    VERDICTS("[NUMBER]", "show the newest verdicts, or one of them"),
    ENROLL("WHO", "register a key as an arbiter (authority only)"),
    DISMISS("WHO", "remove an arbiter (authority only)"),
    SUSPEND("WHO", "suspend a seller that has an alarm (authority only)"),
    LIFT("WHO TEXT", "end a key's sentence, with a reason (authority only)"),
    CHANNEL("NAME UNIT PERIOD HALF_WIDTH TAU SENSOR...", "create a channel of sensors"),
    READING("CHANNEL SENSOR VALUE", "submit a sensor's value for the current round"),
    FUSE("CHANNEL [ROUND]", "show the newest fused result, or that of ROUND"),
    EXCLUDE("CHANNEL SENSOR", "fuse your channel without a sensor"),
    INCLUDE("CHANNEL SENSOR", "let an excluded sensor count again"),
    HALF_WIDTH("CHANNEL HALF_WIDTH", "change your channel's half-width, such as 0.5, or a percentage"),
    CALL("NAME [JSON]", "send a command or query to a typed service"),
    QUERY("NAME [JSON]", "send a query to a typed service"),
    DESCRIBE("[NAME]", "describe the requests and events of typed services"),
    EXECUTE("TEXT", "send a command to your own StateMachine"),
    READ("TEXT", "send a query to your own StateMachine");

    private final String arguments;
    private final String purpose;

    Verb(String arguments, String purpose) {
        this.arguments = arguments;
        this.purpose = purpose;
    }

    static Optional<Verb> named(String word) {
        return Arrays.stream(values()).filter(verb -> verb.word().equals(word)).findFirst();
    }

    /** Throws {@link IllegalArgumentException} for an unknown word. */
    static Verb of(String word) {
        return named(word)
                .orElseThrow(() -> new IllegalArgumentException(
                        "expected one of " + words(List.of(values())) + ", got " + SafeText.of(word)));
    }

    /** The names of the arguments. Optional ones are in brackets. */
    List<String> arguments() {
        return Splitter.on(' ').omitEmptyStrings().splitToList(arguments);
    }

    static String words(Collection<Verb> verbs) {
        return verbs.stream().map(Verb::word).collect(Collectors.joining(", "));
    }

    String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    String help() {
        return help(word() + " " + arguments, purpose);
    }

    static String help(String usage, String purpose) {
        return "  " + Strings.padEnd(usage + " ", 33, ' ') + purpose;
    }

    boolean isQuery() {
        return switch (this) {
            case STATEMENT, HOLDS, BALANCE, TRAIL, BALANCES, SUPPLY, ASSETS, OFFERS, SHOW -> true;
            case MEMBERS, CANDIDATES, TREE, CASES, VERDICTS, FUSE, QUERY, DESCRIBE, READ -> true;
            default -> false;
        };
    }
}
