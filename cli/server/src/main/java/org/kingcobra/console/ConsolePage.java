package org.kingcobra.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import com.google.common.io.Resources;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.kingcobra.console.Assessment.Topic;
import org.kingcobra.console.ConsoleSnapshot.CourtState;
import org.kingcobra.console.ConsoleSnapshot.MoneyState;
import org.kingcobra.console.Finding.Kind;

/**
 * A page of the console as one HTML document. It is a pure function of a snapshot, and refers to no other file or host.
 * The problem says why the snapshot is stale, if it is.
 */
public record ConsolePage(ConsoleSnapshot snapshot, KeyNames names, String policy, Optional<Finding> problem) {
    /** A live page links to this path, followed by a verdict's number, for the receipt. */
    public static final String VERDICT_PATH = "/receipts/verdict/";

    /** A live page links to this path, followed by the number of a replica's conviction, for its proof. */
    public static final String CONVICTION_PATH = "/receipts/conviction/";

    /** A live page links to this path, followed by a payment's number, for the receipt. */
    public static final String PAYMENT_PATH = "/receipts/payment/";

    private static final String STYLE = resource("console.css");
    private static final String SCRIPT = resource("console.js");

    /** The cookie is sent only within the console's folder. Each page stores that folder, where only its origin can read it. */
    private static final String RETURN_SCRIPT = "if (localStorage.folder) location.replace(localStorage.folder)";

    private static final String POLICY = "default-src 'none'; base-uri 'none'; img-src data:; style-src " + hash(STYLE);

    /** The Content-Security-Policy of a live page. It allows the page's own style and script, and requests to its origin. */
    public static final String LIVE_POLICY = POLICY + "; form-action 'self'; script-src " + hash(SCRIPT) + " "
            + hash(RETURN_SCRIPT) + "; connect-src 'self'";

    /**
     * One section of a page. The page's policy blocks styles and scripts in its body.
     *
     * @param id unique on the page; letters and hyphens
     * @param lead one or two sentences below the title
     */
    public record Section(String id, String title, String lead, Html body) {
        /** It is empty without items to show. */
        static Optional<Section> of(List<?> items, String id, String title, String lead, Html body) {
            return items.isEmpty() ? Optional.empty() : Optional.of(new Section(id, title, lead, body));
        }
    }

    /**
     * The content of a page other than the overview.
     *
     * @param title for the browser's tab
     * @param head the part above the sections
     */
    record Detail(String title, Html head, List<Section> sections) {
        static Detail message(String title, String text) {
            return new Detail(title, Html.of("<h1>{}</h1><p class='facts'>{}</p>", title, text), List.of());
        }
    }

    /**
     * The overview without a script, to be saved as the demo's report.
     *
     * @param extra sections that follow the headline
     * @param styles the style sheets within those sections, which the policy then allows
     */
    public static String html(ConsoleSnapshot snapshot, List<Section> extra, String... styles) {
        String policy = Arrays.stream(styles)
                .map(style -> " " + hash(style))
                .collect(Collectors.joining("", POLICY, "; form-action 'none'"));
        return new ConsolePage(snapshot, new KeyNames(snapshot, false), policy, Optional.empty())
                .overview(extra, Html.EMPTY);
    }

    /** The answer to a browser that opens the root without a token. It leads a browser that has logged in to the overview. */
    public static String entrance(String refusal) {
        String page = "<!doctype html><title>KingCobra</title><p>{}</p><script>{}</script>";
        return Html.of(page, refusal, Html.trusted(RETURN_SCRIPT)).toString();
    }

    String overview(List<Section> extra, Html activity) {
        boolean isLive = names.isLive();
        Assessment assessment = new Assessment(snapshot, problem);
        // A saved page says nothing about the replicas' readiness, and will never learn it.
        List<Topic> topics = assessment.topics().stream()
                .filter(topic -> isLive || topic.kind() != Kind.UNCHECKED_REPLICAS)
                .toList();
        SummarySection summary = new SummarySection(snapshot, names, topics);
        List<Section> sections =
                Stream.concat(extra.stream(), sections(activity)).toList();
        Html head =
                summary.html(new ReplicaSection(snapshot.replicas(), snapshot.status()).tolerance(assessment, isLive));
        return document(summary.headline(), Html.EMPTY, head, sections, "");
    }

    /** The query fills the search field. */
    String detail(Detail detail, String query) {
        return document(
                detail.title,
                Html.of("<a href='/'>Overview</a>"),
                Html.of("<section id='subject'>{}</section>", detail.head),
                detail.sections,
                query);
    }

    private String document(String title, Html home, Html head, List<Section> sections, String query) {
        boolean isLive = names.isLive();
        String search =
                "<form role='search' action='/search'><input id='query' type='search' name='q' value='{}' maxlength='{}' aria-label='Search' placeholder='Find name, key, number' required></form>";
        String demo =
                "<p class='todo'><b>This is a demo.</b> The group ran only for this report, and its offenders were told to misbehave.</p>";
        String partial =
                "<p class='todo' id='partial'><b>Partial view.</b> Only the accounts, payments and cases of this console's key and its clients are shown.</p>";

        return Html.of(
                        """
                        <!doctype html>
                        <html lang='en'><head><meta charset='utf-8'>
                        <meta http-equiv='Content-Security-Policy' content='{}'>
                        <meta name='viewport' content='width=device-width, initial-scale=1'>
                        <link rel='icon' href='data:,'><title>{}{} · KingCobra</title><style>{}</style></head>
                        <body><div id='page' class='{}'>
                        <header id='top'><div class='bar'><span class='brand'>{}</span><code class='group' title='group {}'>{}</code>
                        {}<nav aria-label='Sections'>{}{}</nav><span id='freshness'>{}</span></div>
                        {}</header>
                        <main id='main'>{}{}{}{}</main>
                        <footer id='legend'>{}</footer>
                        </div>{}</body></html>
                        """,
                        policy,
                        problem.isPresent() ? "Stale: " : isLive ? "" : "Demo: ",
                        title,
                        Html.trusted(STYLE),
                        problem.isPresent() ? "stale" : isLive ? "live" : "saved",
                        names.link("/", "KingCobra"),
                        snapshot.group(),
                        snapshot.group().abbreviated(),
                        Html.when(isLive, search, query, SearchPage.QUERY_MAX),
                        home,
                        sections.stream().map(section -> Html.of("<a href='#{}'>{}</a>", section.id, section.title)),
                        problem.isPresent() ? "Stale" : isLive ? "Live" : "Demo",
                        banner(snapshot, problem),
                        Html.when(!isLive, demo),
                        Html.when(snapshot.money().filter(MoneyState::isPartial).isPresent(), partial),
                        head,
                        sections.stream().map(ConsolePage::section),
                        legend(snapshot),
                        Html.when(isLive, "<script>{}</script>", Html.trusted(SCRIPT)))
                .toString();
    }

    /** A section that would be empty is left out. */
    private Stream<Section> sections(Html activity) {
        ServiceHealth health = snapshot.health();
        Optional<CourtState> court = snapshot.court();
        Optional<PartySections> parties = snapshot.parties().map(PartySections::new);
        return Stream.of(
                        parties.flatMap(PartySections::proposals),
                        Optional.of(new ReplicaSection(snapshot.replicas(), snapshot.status()).section(activity)),
                        parties.map(PartySections::parties),
                        ShareSection.of(snapshot).section(),
                        snapshot.status().flatMap(status -> new ServiceSection(status).section()),
                        new QueueSection(health.waiting().queues(), names).section(),
                        new SubscriptionSection(health.waiting().subscriptions(), names).section(),
                        court.filter(state -> !state.members().isEmpty())
                                .map(state -> new MemberSection(state, names, health.now()).section()),
                        court.filter(state -> !state.openCases().isEmpty())
                                .map(state -> new CaseSection(state, names).section()),
                        new VerdictSection(snapshot, names, VerdictSection.BYTES_SHOWN).section(),
                        health.channels()
                                .filter(all -> all.total() > 0)
                                .map(all -> new SensorSection(health, names).section(snapshot.channels())),
                        court.filter(state -> !state.tree().isEmpty())
                                .map(state -> new TreeSection(state, names).section()),
                        snapshot.money()
                                .filter(_ -> health.assets().size() > 1
                                        || health.assets().getFirst().supply().minted() > 0)
                                .map(money -> new MoneySection(names, names.amounts()).section(money, health.assets())),
                        court.flatMap(state -> new AdviceSection(state, names).section()))
                .flatMap(Optional::stream);
    }

    private static Html section(Section section) {
        return Html.of(
                "<section id='{}'><h2>{}</h2><p class='lead'>{}</p>\n{}</section>\n",
                section.id,
                section.title,
                section.lead,
                section.body);
    }

    private static Html banner(ConsoleSnapshot snapshot, Optional<Finding> problem) {
        Html age = snapshot.readAt()
                .map(at -> Html.of("This page shows the state of {}, which may be out of date.", at))
                .orElse(Html.of("Nothing is known about the group's record yet."));
        return Html.of(
                "<div id='banner' role='alert'>{}</div>",
                problem.map(finding -> Html.of(
                        "<b>{}.</b> {}<details id='problem'><summary>Reason</summary>{}</details>",
                        finding.kind().headline,
                        age,
                        finding.reason())));
    }

    private static Html legend(ConsoleSnapshot snapshot) {
        List<String> absent = Stream.of(
                        snapshot.court().isEmpty() ? "no court" : "",
                        snapshot.health().channels().isEmpty() ? "no fusion service" : "",
                        snapshot.money().isEmpty() ? "no ledger" : "")
                .filter(words -> !words.isEmpty() && snapshot.readAt().isPresent())
                .toList();
        return Html.of("""
                <p>At least f+1 replicas have given each fact on this page, except the latency, and where it says <span class='claim'>own claim</span>.
                A <b>bold</b> name is the operator's. A name in <q>quotation marks</q> was chosen by a member, and proves nothing: compare the key.</p>{}
                """, Html.when(!absent.isEmpty(), "<p>This group has {}.</p>", String.join(", ", absent)));
    }

    private static String hash(String inline) {
        byte[] digest = Hashing.sha256().hashString(inline, UTF_8).asBytes();
        return "'sha256-" + Base64.getEncoder().encodeToString(digest) + "'";
    }

    /** A browser hashes the text after it has normalized the line ends. */
    private static String resource(String name) {
        try {
            return Resources.toString(Resources.getResource(ConsolePage.class, name), UTF_8)
                    .replace("\r\n", "\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
