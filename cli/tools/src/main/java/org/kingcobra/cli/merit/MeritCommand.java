package org.kingcobra.cli.merit;

import java.nio.file.Path;
import java.text.Normalizer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.kingcobra.advice.Merit;
import org.kingcobra.advice.Merit.Citation;
import org.kingcobra.advice.Merit.Explanation;
import org.kingcobra.advice.Merit.Score;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Clients;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.internal.util.DurationText;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.cli.JsonOutput;
import org.kingcobra.cli.ProgressPrinter;
import org.kingcobra.cli.Subcommand;
import org.kingcobra.cli.UsageException;
import org.kingcobra.cli.group.GroupFileOptions;
import org.kingcobra.cli.group.ReaderOptions;
import org.kingcobra.cli.table.Table;
import org.kingcobra.cli.table.TableOptions;
import org.kingcobra.cli.table.TimeText;
import org.kingcobra.console.ConsoleSnapshot;
import org.kingcobra.court.CourtCommands;
import org.kingcobra.court.client.CourtReader;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "merit",
        description = "Ranks members by reputation (merit), based on their ratings of each other. Trust and blame"
                + " spread along the ratings, starting from the members that you specify with --seeds.",
        footer = {
            "",
            "The table has the columns rater,ratee,rating,time. A rating is a number from -10 to 10.",
            "The newest rating of a pair counts, and it loses half of its weight after each full half-life.",
            "Merit is (trust + 1) / (trust + blame + 2), so 0.5 means that there is no evidence either"
                    + " way. See docs/internals/advice.md.",
            "",
            "Exit status: 0 on success, 2 for invalid usage or a malformed row."
        })
public final class MeritCommand extends Subcommand {

    @Option(
            names = "--ratings",
            paramLabel = "FILE",
            description = "the ratings, as a CSV or Parquet table, or - for standard input")
    private Optional<Path> ratings = Optional.empty();

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "read the ratings (citations) from the running group of this group.yaml, instead of from a"
                    + " table")
    private Optional<Path> config = Optional.empty();

    @Option(
            names = "--seeds",
            required = true,
            split = "\\s*,\\s*",
            splitSynopsisLabel = ",",
            paramLabel = "MEMBER",
            description =
                    "the members that you trust from the outset; all scores are computed from their point of view")
    private List<String> seeds;

    @Option(
            names = "--explain",
            paramLabel = "MEMBER",
            description = "show only this member, with the ratings that determine its trust and its blame (two minimum"
                    + " cuts)")
    private Optional<String> explain = Optional.empty();

    @Option(
            names = "--at",
            paramLabel = "TIME",
            description = "compute the scores as of this time, and ignore later ratings (default: the time of the"
                    + " newest rating)")
    private Optional<String> at = Optional.empty();

    @Option(
            names = "--half-life",
            paramLabel = "TIME",
            description = "the age at which a rating has lost half of its weight, such as 12h, 1.5d or 365d; or"
                    + " never (default: 30d)")
    private Optional<String> halfLife = Optional.empty();

    @Option(
            names = "--top",
            paramLabel = "N",
            defaultValue = "10",
            description = "the number of highest-ranked and lowest-ranked members to print (default: 10)")
    private int top;

    @Option(names = "--json", description = "print one JSON object with all members")
    private boolean json;

    @Mixin
    private RatingsTable.Columns columns;

    @Mixin
    private TableOptions tableOptions;

    @Override
    public Integer call() {
        UsageException.check(
                top >= 1 && !seeds.isEmpty(),
                "invalid --seeds or --top: expected at least one seed, and --top of at least 1");
        if (ratings.isPresent() == config.isPresent() || (config.isPresent() && at.isPresent())) {
            throw new UsageException(
                    "exactly one source is needed: give either --ratings FILE, or --config FILE without --at");
        }
        long halfLifeMillis = halfLifeMillis();
        if (config.isPresent()) {
            print(report(citationsOf(config.get()), Optional.of(Instant.now()), halfLifeMillis));
            return ExitCode.OK;
        }
        try (Table table = columns.open(ratings.orElseThrow(), tableOptions)) {
            RatingsTable file = new RatingsTable(table, columns, mayFade());
            warn("read as: " + file.description());
            List<Citation<String>> citations = file.read();
            print(report(citations, time(file, citations), halfLifeMillis));
            return ExitCode.OK;
        }
    }

    private boolean mayFade() {
        return !halfLife.equals(Optional.of("never"));
    }

    private long halfLifeMillis() {
        if (halfLife.isEmpty() || !mayFade()) {
            return halfLife.isEmpty() ? Merit.HALF_LIFE_MILLIS : Long.MAX_VALUE;
        }
        long millis = DurationText.parse(halfLife.get()).map(Duration::toMillis).orElse(0L);
        if (millis == 0) {
            throw new UsageException("invalid --half-life: expected a time such as 12h or 30d, or never, got "
                    + SafeText.of(halfLife.get()));
        }
        return millis;
    }

    /** Keys go by their names in the configuration, or else by their 64 hexadecimal digits. */
    private static List<Citation<String>> citationsOf(Path file) {
        GroupConfig group = GroupFileOptions.checked(() -> GroupConfig.load(file));
        Map<ClientId, String> names = new TreeMap<>();
        group.keys().names().forEach((name, key) -> names.putIfAbsent(key, name));
        try (Client client = Clients.connect(group, new ReaderOptions().identity(group))) {
            client.awaitConnected();
            Map<ClientId, String> clients = ConsoleSnapshot.byClient(client::call, names);
            Function<ClientId, String> name = key -> clients.getOrDefault(key, CourtCommands.subject(key));
            return new CourtReader(client)
                    .citations().stream()
                            .map(cited -> new Citation<>(
                                    name.apply(cited.from()),
                                    name.apply(cited.to()),
                                    cited.rating(),
                                    Math.min(cited.at().toEpochMilli(), System.currentTimeMillis())))
                            .toList();
        } catch (RefusedException e) {
            throw new UsageException(
                    "the group has no court: it answers " + e.status().name());
        }
    }

    private Optional<Instant> time(RatingsTable file, List<Citation<String>> citations) {
        if ((at.isPresent() || (halfLife.isPresent() && mayFade())) && !file.hasTimes()) {
            throw new UsageException((at.isPresent() ? "--at" : "--half-life")
                    + " needs a table with times: specify their column with --time-column");
        }
        if (at.isPresent()) {
            return Optional.of(TimeText.parse(at.get())
                    .orElseThrow(() -> new UsageException(
                            "invalid --at: expected " + TimeText.EXPECTED + ", got " + SafeText.of(at.get())))
                    .instant());
        }
        return citations.stream()
                .map(Citation::timeMillis)
                .max(Long::compare)
                .filter(newest -> file.hasTimes())
                .map(Instant::ofEpochMilli);
    }

    private MeritReport report(List<Citation<String>> citations, Optional<Instant> time, long halfLifeMillis) {
        Set<String> named = citations.stream()
                .flatMap(citation -> Stream.of(citation.from(), citation.to()))
                .collect(Collectors.toSet());
        UnaryOperator<String> spelled = id -> named.contains(id) ? id : Normalizer.normalize(id, Normalizer.Form.NFC);
        seeds = seeds.stream().map(spelled).toList();
        explain = explain.map(spelled);
        List<String> unknown = Stream.concat(seeds.stream(), explain.stream())
                .filter(member -> !named.contains(member))
                .toList();
        UsageException.check(
                unknown.isEmpty(), "no rating mentions " + Table.quoted(unknown) + "; write them as the table does");
        Merit<String> merit =
                Merit.of(citations, seeds, time.map(Instant::toEpochMilli).orElse(0L), halfLifeMillis);
        merit.fadedAgeMillis()
                .ifPresent(age ->
                        warn("all merit has faded, because the seeds' ratings keep less than 1 % of their weight:"
                                + " give a longer half-life, such as --half-life "
                                + (TimeUnit.MILLISECONDS.toDays(age) + 1)
                                + "d or --half-life never"));
        if (!merit.silentSeeds().isEmpty()) {
            warn("no trust flows from " + Table.quoted(merit.silentSeeds())
                    + ": no positive rating of theirs counts at that time");
        }
        ProgressPrinter progress = new ProgressPrinter(err());
        Optional<Explanation<String>> explained = explain.map(merit::explain);
        List<Score<String>> scores = explained
                .map(one -> List.of(one.score()))
                .orElseGet(() -> merit.ranking(done ->
                        progress.at("ranked " + done + " of " + merit.members().size() + " members")));
        return new MeritReport(seeds, time, scores, explained);
    }

    private void print(MeritReport report) {
        if (json) {
            show(JsonOutput.of(report.json()));
        } else {
            report.printText(out(), top);
        }
    }
}
