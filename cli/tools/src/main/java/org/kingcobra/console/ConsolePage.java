package org.kingcobra.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import com.google.common.io.Resources;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.kingcobra.console.ConsoleSnapshot.CourtState;
import org.kingcobra.picture.FlowPicture;

/** The console's page as one HTML document. It is a pure function of a snapshot, and refers to no other file or host. */
public final class ConsolePage {
    /** A live page links to this path, followed by a verdict's number, for the receipt. */
    public static final String VERDICT_PATH = "/receipts/verdict/";

    /** A live page links to this path, followed by the number of a replica's conviction, for its proof. */
    public static final String CONVICTION_PATH = "/receipts/conviction/";

    private static final String STYLE = resource("console.css");
    private static final String SCRIPT = resource("console.js");

    private static final String SAVED_POLICY = "default-src 'none'; base-uri 'none'; form-action 'none'; img-src data:;"
            + " style-src " + hash(STYLE) + " " + hash(FlowPicture.styleSheet());

    /** The Content-Security-Policy of a live page. It allows the page's own style and script, and requests to its origin. */
    public static final String LIVE_POLICY = SAVED_POLICY + "; script-src " + hash(SCRIPT) + "; connect-src 'self'";

    /**
     * One section of the page. Its body may hold {@link Html#table}s and the SVG of the package {@code picture}. The page's
     * policy blocks all other styles and scripts.
     *
     * @param id unique on the page; letters and hyphens
     * @param lead one or two sentences below the title
     */
    public record Section(String id, String title, String lead, Html body) {}

    private ConsolePage() {}

    /** A page without a script, to be saved as a file. The extra sections follow the headline. */
    public static String html(ConsoleSnapshot snapshot, List<Section> extra) {
        return document(snapshot, extra, false, Optional.empty());
    }

    /**
     * A page that updates itself from its own address, and links to receipts.
     *
     * @param problem why the snapshot is stale, if it is
     */
    public static String live(ConsoleSnapshot snapshot, Optional<String> problem) {
        return document(snapshot, List.of(), true, problem);
    }

    private static String document(
            ConsoleSnapshot snapshot, List<Section> extra, boolean isLive, Optional<String> problem) {
        KeyNames names = new KeyNames(snapshot);
        SummarySection summary = new SummarySection(snapshot, names);
        List<Section> sections =
                Stream.concat(extra.stream(), sections(snapshot, names, isLive)).toList();
        return Html.of(
                        """
                        <!doctype html>
                        <html lang='en'><head><meta charset='utf-8'>
                        <meta http-equiv='Content-Security-Policy' content='{}'>
                        <meta name='viewport' content='width=device-width, initial-scale=1'>
                        <link rel='icon' href='data:,'><title>{}{} · KingCobra</title><style>{}</style></head>
                        <body><div id='page' class='{}'>
                        <header id='top'><div class='bar'><span class='brand'>KingCobra</span><span class='group'>group <code title='{}'>{}</code></span>
                        <nav aria-label='Sections'>{}</nav><span id='freshness'>{}</span></div>
                        {}</header>
                        <main id='main'>{}{}</main>
                        <footer id='legend'>{}</footer>
                        </div>{}</body></html>
                        """,
                        isLive ? LIVE_POLICY : SAVED_POLICY,
                        problem.isPresent() ? "Stale: " : "",
                        String.join(" ", summary.headline()),
                        Html.trusted(STYLE),
                        problem.isPresent() ? "stale" : isLive ? "live" : "saved",
                        snapshot.group(),
                        snapshot.group().abbreviated(),
                        sections.stream().map(section -> Html.of("<a href='#{}'>{}</a>", section.id, section.title)),
                        problem.isPresent() ? "Stale" : isLive ? "Live" : "Saved page",
                        banner(snapshot, problem),
                        summary.html(),
                        sections.stream().map(ConsolePage::section),
                        legend(snapshot),
                        Html.when(isLive, "<script>{}</script>", Html.trusted(SCRIPT)))
                .toString();
    }

    private static Stream<Section> sections(ConsoleSnapshot snapshot, KeyNames names, boolean isLive) {
        Instant now = snapshot.readAt().orElse(Instant.EPOCH);
        Optional<CourtState> court = snapshot.court();
        return Stream.of(
                        Optional.of(new ReplicaSection(snapshot).section()),
                        court.map(state -> new MemberSection(state, names, now).section()),
                        court.map(state -> new CaseSection(state, names).section()),
                        new VerdictSection(snapshot, names, isLive).section(),
                        snapshot.channels().map(channels -> new SensorSection(channels, names, now).section()),
                        court.map(state -> new TreeSection(state, names).section()),
                        snapshot.money().map(money -> new MoneySection(money, names).section()),
                        court.map(state -> new AdviceSection(state, names).section()))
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

    private static Html banner(ConsoleSnapshot snapshot, Optional<String> problem) {
        Html age = snapshot.readAt()
                .map(at -> Html.of("This page shows the state of {}, which may be out of date.", at))
                .orElse(Html.of("Nothing is known about its record yet."));
        return Html.of(
                "<div id='banner' role='alert'>{}</div>",
                problem.map(reason -> Html.of(
                        "<b>The group does not answer.</b> {}<details id='problem'><summary>Reason</summary>{}</details>",
                        age,
                        reason)));
    }

    private static Html legend(ConsoleSnapshot snapshot) {
        List<String> absent = Stream.of(
                        snapshot.court().isEmpty() ? "no court" : "",
                        snapshot.channels().isEmpty() ? "no fusion service" : "",
                        snapshot.money().isEmpty() ? "no ledger" : "")
                .filter(words -> !words.isEmpty() && snapshot.readAt().isPresent())
                .toList();
        return Html.of("""
                <p>At least f+1 replicas have given each fact on this page, except where it says <span class='claim'>own claim</span>.
                A <b>bold</b> name is the operator's. A name in <q>quotation marks</q> was chosen by a member, and proves nothing: compare the key.</p>{}
                """, Html.when(!absent.isEmpty(), "<p>This group has {}.</p>", String.join(", ", absent)));
    }

    private static String hash(String inline) {
        return "'sha256-"
                + Base64.getEncoder()
                        .encodeToString(
                                Hashing.sha256().hashString(inline, UTF_8).asBytes())
                + "'";
    }

    /** A browser hashes the text after it has normalised the line ends. */
    private static String resource(String name) {
        try {
            return Resources.toString(Resources.getResource(ConsolePage.class, name), UTF_8)
                    .replace("\r\n", "\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
