package org.kingcobra.console;

import static org.kingcobra.console.Html.fact;

import com.google.common.base.Ascii;
import com.google.common.base.Joiner;
import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import com.google.protobuf.ByteString;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.kingcobra.bft.Statuses;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.status.Conviction;
import org.kingcobra.bft.status.FaultRecord;
import org.kingcobra.bft.verify.ProofFile;
import org.kingcobra.console.ConsolePage.Section;
import org.kingcobra.console.DetectionReader.Detections;
import org.kingcobra.court.CourtCommands.Lifted;
import org.kingcobra.court.Matter;
import org.kingcobra.court.MemberRecord;
import org.kingcobra.court.MoneyTrail;
import org.kingcobra.court.Panel;
import org.kingcobra.court.Verdict;
import org.kingcobra.mac.Payment;

/** The verdicts by their kind of evidence, each with its evidence, its error and its receipt; and the authority's lifts. */
final class VerdictSection {
    private static final int SHOWN = 5;

    /** A list of verdicts cuts their evidence. */
    static final int BYTES_SHOWN = 96;

    private final ConsoleSnapshot snapshot;
    private final KeyNames names;
    private final int bytesShown;
    private final List<Verdict> verdicts = new ArrayList<>();
    private final List<Lifted> lifts = new ArrayList<>();

    VerdictSection(ConsoleSnapshot snapshot, KeyNames names, int bytesShown) {
        this.snapshot = snapshot;
        this.names = names;
        this.bytesShown = bytesShown;
        snapshot.court().ifPresent(court -> {
            verdicts.addAll(court.convictions());
            verdicts.addAll(court.decisions());
            lifts.addAll(court.lifts());
        });
    }

    Optional<Section> section() {
        if (verdicts.isEmpty() && convictions().isEmpty()) {
            return Optional.empty();
        }
        Html body =
                Html.of("{}{}", Arrays.stream(EvidenceStyle.values()).map(style -> kind(style, _ -> true)), lifts());
        boolean isCut = snapshot.court()
                .filter(court -> court.convictions().size() >= ConsoleReader.CONVICTIONS_MAX
                        || court.decisions().size() >= ConsoleReader.DECISIONS_MAX)
                .isPresent();
        String cut = " The page shows at most the newest " + ConsoleReader.CONVICTIONS_MAX + " convictions and "
                + ConsoleReader.DECISIONS_MAX + " cases.";
        String lead = "Open a verdict for its evidence"
                + (names.isLive() ? ", its error and its receipt." : " and its error.");
        return Optional.of(new Section("verdicts", "Verdicts", lead + (isCut ? cut : ""), body));
    }

    /** The verdicts of the snapshot in which a key is the accused, the claimant or the victim. */
    Optional<Section> sectionOf(ClientId key) {
        Html body = Html.of("{}", Arrays.stream(EvidenceStyle.values()).map(style -> kind(style, key::equals)));
        String lead = "The recent verdicts in which it was the accused, the claimant or the victim.";
        return body.toString().isEmpty()
                ? Optional.empty()
                : Optional.of(new Section("verdicts", "Verdicts", lead, body));
    }

    private List<Conviction> convictions() {
        return Lists.reverse(snapshot.replicas().map(FaultRecord::convictions).orElse(List.of()));
    }

    private Html kind(EvidenceStyle style, Predicate<ClientId> isShown) {
        List<Html> rows = Stream.concat(
                        convictions().stream()
                                .filter(conviction -> style == EvidenceStyle.PROOF && isShown.test(conviction.key()))
                                .map(this::conviction),
                        verdicts.stream()
                                .filter(verdict -> EvidenceStyle.of(verdict.evidenceClass()) == style
                                        && (isShown.test(verdict.accused())
                                                || verdict.victim()
                                                        .filter(isShown)
                                                        .isPresent()))
                                .map(this::verdict))
                .toList();
        String id = "verdicts-" + style.cssClass();
        return Html.when(
                !rows.isEmpty(),
                "<div class='{}' id='{}'><h3><span class='kind'>{}</span> <span>{}</span></h3>{}</div>",
                style.cssClass(),
                id,
                style.title,
                Html.count(rows.size(), "verdict"),
                Html.folded(id + "-more", rows, SHOWN, some -> Html.of("<div class='list'>{}</div>", some.stream())));
    }

    private Html conviction(Conviction conviction) {
        String consequence = conviction.lift().isPresent()
                ? "lifted by the authority"
                : Assessment.consequence(snapshot.replicas().orElseThrow(), conviction);
        Html evidence = Html.of(
                "Its own signature. Each replica verified the accusation in batch {}. <code>kingcobra convictions --json</code> prints the signed bytes.",
                Html.number(conviction.sequence()));
        return Html.of(
                "<details class='verdict' id='conviction-{}'><summary>{}<span>{}{}</span>{}</summary><dl>{}</dl></details>\n",
                conviction.number(),
                names.unlinked(conviction.key()),
                conviction.describeOffense(),
                Html.when(conviction.lift().isPresent(), " <span class='badge'>lifted</span>"),
                conviction.time(),
                Stream.of(
                        fact("Key", key(conviction.key())),
                        fact("Evidence", evidence),
                        fact("Accuser", names.of(conviction.accuser())),
                        fact("Error", "None, if at most f replicas are faulty and the services are deterministic."),
                        fact("Consequence", Html.of("<span class='sentence'>{}.</span>", consequence)),
                        receipt(
                                ConsolePage.CONVICTION_PATH + conviction.number(),
                                "conviction-" + conviction.number())));
    }

    private boolean isLifted(Verdict verdict) {
        return lifts.stream().anyMatch(lift -> lift.verdict() == verdict.number());
    }

    private Html verdict(Verdict verdict) {
        return Html.of(
                "<details class='verdict' id='verdict-{}'><summary>{}<span><b><bdi>{}</bdi></b>{} <span class='dim'>· <bdi>{}</bdi></span></span>{}</summary><dl>{}</dl></details>\n",
                verdict.number(),
                names.unlinked(verdict.accused()),
                verdict.offense(),
                Html.when(isLifted(verdict), " <span class='badge'>lifted</span>"),
                gist(verdict),
                verdict.at(),
                facts(verdict));
    }

    Html facts(Verdict verdict) {
        Html number = names.link(CasePage.path(verdict.number()), "#" + verdict.number());
        return Html.of(
                "{}{}{}{}{}",
                fact("Verdict", Html.of("{} on {}", number, key(verdict.accused()))),
                verdict.victim()
                        .map(victim -> fact(verdict.outcome().isPresent() ? "Claimant" : "Victim", names.of(victim))),
                ground(verdict),
                Html.when(verdict.outcome().isEmpty(), "{}", fact("Sentence", sentence(verdict))),
                receipt(ConsolePage.VERDICT_PATH + verdict.number(), "verdict-" + verdict.number()));
    }

    /** The ground of a verdict in a few words. */
    static String gist(Verdict verdict) {
        return switch (verdict.ground()) {
            case Verdict.Proof proof -> Statuses.render(proof.subject());
            case Verdict.Alarm alarm -> Statuses.render(alarm.observed());
            case Verdict.Decision decision -> gistOfDecision(decision);
        };
    }

    private static String gistOfDecision(Verdict.Decision decision) {
        return switch (decision.outcome()) {
            case CONCEDED -> "conceded by the accused";
            case UNJUDGED -> "claim stands: most arbiters cannot judge this type";
            case ABANDONED -> "abandoned by the claimant";
            case UPHELD -> "claim upheld" + tally(decision, Panel.Vote.UPHOLD);
            case REJECTED -> "claim rejected" + tally(decision, Panel.Vote.REJECT);
            case AWARDED -> "claim awarded by the authority";
            case DISMISSED -> "claim dismissed by the authority";
            case SPLIT -> "split, with " + decision.claimantPercent() + " % for the claimant";
        };
    }

    private static String tally(Verdict.Decision decision, Panel.Vote winning) {
        Panel panel = decision.panels().getLast();
        return (decision.panels().size() > 1 ? " on appeal" : "") + " by " + panel.count(winning) + " of "
                + Html.count(panel.seats(), "arbiter");
    }

    private Stream<Html> ground(Verdict verdict) {
        Html gist = Html.of("<bdi>{}</bdi>", gist(verdict));
        return switch (verdict.ground()) {
            case Verdict.Proof proof -> {
                Optional<String> paid =
                        verdict.victim().map(_ -> ", " + names.bond(proof.compensation()) + " paid to the victim");
                yield Stream.of(
                        fact("Evidence", Html.of("{}{}", gist, bytes(proof.evidence()))),
                        fact("Error", "None, if the code that verified it is right."),
                        fact("Bond", Html.of("{} forfeited{}.", names.bond(proof.forfeited()), paid)));
            }
            case Verdict.Alarm alarm -> {
                String observations = Html.number(BigDecimal.TWO.pow(alarm.thresholdBits())) + " observations";
                String premise = Statuses.render(alarm.premise());
                yield Stream.of(
                        fact("Evidence", gist),
                        fact(
                                "Error",
                                "An honest key raises this alarm at most once in " + observations + ", on average."),
                        fact("Premise", Html.of("That bound holds only if <bdi>{}</bdi>.", premise)));
            }
            case Verdict.Decision decision ->
                Streams.concat(
                        decision
                                .matter()
                                .money()
                                .flatMap(MoneyTrail::disputed)
                                .map(money -> fact("Award", award(decision, money)))
                                .stream(),
                        hearing(decision.matter(), decision.panels()),
                        Stream.of(fact("Error", error(decision))));
        };
    }

    /** On the market, the claimant is the buyer, and its share is rounded down. */
    private Html award(Verdict.Decision decision, MoneyTrail.Disputed money) {
        if (decision.request().isEmpty()) {
            return Html.of(
                    "{} % for the claimant. The service that opened the case moves the money.",
                    decision.claimantPercent());
        }
        int percent = money.state() == MoneyTrail.State.REFUNDED ? 100 : decision.claimantPercent();
        long refund = BigDecimal.valueOf(money.amount())
                .multiply(BigDecimal.valueOf(percent, 2))
                .longValue();
        return Html.of(
                "{} back to {}, and {} to {}",
                names.amounts().text(refund, money.asset()),
                names.of(money.payer()),
                names.amounts().text(money.amount() - refund, money.asset()),
                names.of(money.payee()));
    }

    /** The evidence for the arbiters, and their votes so far. */
    Stream<Html> hearing(Matter matter, List<Panel> panels) {
        return Streams.concat(
                Stream.of(
                        fact("Subject", Html.quoted(matter.subject())),
                        fact(matter.type().isPresent() ? "Request" : "Evidence", bytes(matter.request()))),
                matter.reply().stream().map(reply -> fact("Reply", bytes(reply))),
                matter.money().stream().flatMap(this::money),
                IntStream.range(0, panels.size())
                        .mapToObj(round -> fact(round == 0 ? "Panel" : "Appeal", votes(panels.get(round)))));
    }

    private Stream<Html> money(MoneyTrail trail) {
        String missing =
                "Missing: the ledger had no such escrow or payment between the two sides. That counts against nobody.";
        return trail.disputed()
                .map(disputed -> Stream.of(fact("Money", disputed(disputed)), fact("Trail", trail(trail))))
                .orElseGet(() -> Stream.of(fact("Money", missing)));
    }

    private Html disputed(MoneyTrail.Disputed money) {
        String state = switch (money.state()) {
            case IN_ESCROW -> "In escrow";
            case REFUNDED -> "Already refunded";
            case PAID -> "Already paid";
        };
        return Html.of(
                "{} from {} for {}{}<small>{} when the case opened.</small>",
                names.amounts().text(money.amount(), money.asset()),
                names.of(money.payer()),
                names.of(money.payee()),
                Html.when(!money.reference().isEmpty(), ": {}", Html.quoted(money.reference())),
                state);
    }

    private Html trail(MoneyTrail trail) {
        String end = switch (trail.end()) {
            case ORIGIN -> "A case shows nothing earlier.";
            case MISSING -> "The next hop is missing, because it had left the ledger. That counts against nobody.";
            case TOO_LONG -> "The origin lies further back than a case shows. That counts against nobody.";
            case PRIVATE -> "Only the panel and the readers of the payer's account see the trail.";
        };
        return Html.of(
                "{}{}{}<small>{}</small>",
                trail.coin().map(coin -> Html.of("<div>Coin {}.</div>", Long.toString(coin.serial()))),
                Html.when(
                        !trail.exchanges().isEmpty(),
                        "<div>The payer split, merged or got change in payments {}.</div>",
                        Joiner.on(", ").join(trail.exchanges())),
                trail.origin()
                        .map(origin -> Html.of(
                                "<div>Payment {}: {} {} {}, {}.</div>",
                                Long.toString(origin.number()),
                                names.amounts().text(origin.amount(), origin.asset()),
                                origin.kind() == Payment.Kind.MINTED ? "minted by" : "from",
                                names.of(origin.from()),
                                origin.time())),
                end);
    }

    private static String error(Verdict.Decision decision) {
        if (decision.outcome() != Verdict.Outcome.UPHELD && decision.outcome() != Verdict.Outcome.REJECTED) {
            return "No error is stated, because no panel has decided.";
        }
        Panel panel = decision.panels().getLast();
        BigDecimal percent = BigDecimal.valueOf(panel.errorMillionths(), 4).round(new MathContext(3, RoundingMode.UP));
        return "Such a panel errs in at most " + percent.stripTrailingZeros().toPlainString() + " % of its cases, if "
                + decision.assumptions() + ". That allows for " + Html.count(panel.corruptMax(), "corrupt arbiter")
                + " among " + Html.count(panel.rollSize(), "candidate") + ". This is not the probability of guilt.";
    }

    private Html votes(Panel panel) {
        Map<String, List<ClientId>> byVote = new TreeMap<>(Comparator.reverseOrder());
        panel.ballots()
                .forEach(ballot -> byVote.computeIfAbsent(
                                ballot.vote()
                                        .map(vote -> vote.name().toLowerCase(Locale.ROOT))
                                        .orElse(ballot.seal().isPresent() ? "sealed" : "without a vote"),
                                absent -> new ArrayList<>())
                        .add(ballot.arbiter()));
        return Html.of(
                "{} selected at random from {}.{}",
                Html.count(panel.seats(), "seat"),
                Html.count(panel.rollSize(), "arbiter"),
                byVote.entrySet().stream()
                        .map(vote -> Html.of(
                                "<div>{} {}: {}</div>",
                                vote.getValue().size(),
                                vote.getKey(),
                                names.list(vote.getValue()))));
    }

    private Html sentence(Verdict verdict) {
        Detections detections = snapshot.health().detections();
        MemberRecord record = detections.keys().get(verdict.accused());
        Optional<MemberRecord.Sentence> current =
                record == null ? Optional.empty() : record.integrity().sentence();
        if (isLifted(verdict)) {
            return Html.of("The authority has <a href='{}#lifts'>lifted</a> it.", names.isLive() ? "/" : "");
        } else if (!verdict.suspends() && current.stream().noneMatch(each -> each.verdict() == verdict.number())) {
            return Html.of("None. This alarm only flags the key.");
        }
        String absent = detections.mayOmitKeys() ? "See the page of the key." : "The key is not suspended now.";
        return current.map(each -> Html.of("The key is suspended until {}.", each.until()))
                .orElse(Html.of(absent));
    }

    private Html lifts() {
        Stream<Html> ofReplicas = convictions().stream()
                .flatMap(conviction -> conviction.lift().stream()
                        .map(lift -> lift(
                                conviction.key(), "conviction-" + conviction.number(), lift.reason(), lift.time())));
        Stream<Html> ofMembers =
                lifts.stream().map(lift -> lift(lift.key(), "verdict-" + lift.verdict(), lift.reason(), lift.at()));
        List<Html> rows = Stream.concat(ofReplicas, ofMembers).toList();
        return Html.when(
                !rows.isEmpty(),
                "<div id='lifts'><h3>Lifted by the authority <span>{}</span></h3>{}</div>",
                rows.size(),
                Html.folded("lifts-more", rows, SHOWN, some -> Html.of("<div class='list'>{}</div>", some.stream())));
    }

    private Html lift(ClientId key, String anchor, String reason, Instant at) {
        return Html.of(
                "<a class='lift' href='#{}'>{}<span>{}</span>{}</a>",
                anchor,
                names.unlinked(key),
                Html.quoted(reason),
                at);
    }

    private Html receipt(String path, String name) {
        return names.isLive() ? download(path, name) : Html.EMPTY;
    }

    static Html download(String path, String name) {
        String file = name + ProofFile.EXTENSION;
        String link =
                "<a class='button' href='{}' download='{}'>Download the receipt</a><small>Anybody can check it offline: <code>kingcobra verify {} --config group.yaml</code></small>";
        return fact("Receipt", Html.of(link, path, file, file));
    }

    /** The start of the bytes, as text if they are text. */
    private Html bytes(ByteString bytes) {
        String whole = SafeText.forDisplay(bytes).orElseGet(() -> HexFormat.of().formatHex(bytes.toByteArray()));
        return Html.of(
                "{}<small>{}, SHA-256 <code>{}</code></small>",
                Html.when(!bytes.isEmpty(), "<samp><bdi>{}</bdi></samp>", Ascii.truncate(whole, bytesShown, "…")),
                Html.count(bytes.size(), "byte"),
                Digest.of(bytes).abbreviated());
    }

    private Html key(ClientId key) {
        return names.link(KeyNames.path(key), Html.code(key));
    }
}
