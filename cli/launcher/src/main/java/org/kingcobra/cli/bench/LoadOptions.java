package org.kingcobra.cli.bench;

import static java.util.Objects.requireNonNullElse;
import static org.kingcobra.cli.UsageException.expect;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bench.load.LoadGenerator;
import org.kingcobra.bench.load.internal.RateSweep;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.internal.util.DurationText;
import org.kingcobra.cli.OutputFile;
import org.kingcobra.cli.ServiceOptions;
import org.kingcobra.cli.group.GroupFileOptions;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options of {@code kingcobra bench} that measure a user's operation. */
final class LoadOptions {
    private static final int CLIENTS_MAX = 1_000;

    @Option(
            names = "--operation",
            paramLabel = "CLASS",
            description = "the operation to measure: " + UserOperation.FORM
                    + ". It runs against the group of --config, or against a temporary group if you pass"
                    + " --service or --consortium")
    String operation = "";

    @Option(
            names = "--consortium",
            paramLabel = "CLASS",
            description = "start a temporary group from the public static ConsortiumSetup field of this class")
    String consortium = "";

    @Option(
            names = "--metrics",
            split = ",",
            paramLabel = "URL",
            description = "with --config: read the execution time of each request from the metrics of replicas that you"
                    + " run, such as http://127.0.0.1:7500/metrics")
    List<URI> metrics = List.of();

    @Option(
            names = "--rate",
            split = ",",
            paramLabel = "N",
            description = "the request rate, in operations per second; several rates are measured one after the other")
    List<Double> rates = List.of();

    @Option(
            names = "--sweep",
            description = "raise the rate until the group is saturated (default for a temporary group)")
    private boolean sweep;

    @Option(
            names = "--duration",
            paramLabel = "TIME",
            converter = TimeConverter.class,
            description =
                    "how long to measure each rate, such as 30s or 5m (default: 30s for one rate," + " otherwise 10s)")
    private @Nullable Duration duration;

    @Option(
            names = "--warmup",
            paramLabel = "TIME",
            converter = TimeConverter.class,
            description = "how long to apply load before measuring begins (default: 30s)")
    private @Nullable Duration warmup;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            converter = TimeConverter.class,
            description = "how long to wait for the group, and for each call (default: 15s)")
    Duration timeout = ClientOptions.DEFAULT.timeout();

    @Option(
            names = "--concurrency",
            paramLabel = "N",
            description = "the maximum number of concurrent operations; each uses a thread (default: 1024)")
    int concurrency = 1_024;

    @Option(
            names = "--hdr-log",
            paramLabel = "FILE",
            description = "write the latencies as an HdrHistogram interval log")
    @Nullable
    Path hdrLog;

    @Mixin
    GroupFileOptions group = new GroupFileOptions();

    @Option(
            names = "--as",
            split = ",",
            paramLabel = "NAME",
            description = "sign requests with the key files NAME.p12 (default: a party's own key, otherwise a"
                    + " new key for each client). For a Consumer<NamedClients>, list its roles, each as NAME or ROLE=NAME."
                    + " In a temporary group, a name is a client of the consortium, or else a new key")
    List<String> signers = List.of();

    @Option(
            names = "--clients",
            paramLabel = "N",
            description =
                    "the number of clients that share the load, each with its own connections (default: one for each key);"
                            + " for a Consumer<NamedClients>, the number for each role (default: 1)")
    private @Nullable Integer clients;

    @Mixin
    ServiceOptions services = new ServiceOptions();

    @Option(
            names = "--set",
            paramLabel = "NAME=VALUE",
            description = "with --service: a setting of the temporary group, as for init. Repeatable")
    Map<String, String> settings = new TreeMap<>();

    /** A number without a unit means seconds, as in the other commands. */
    static final class TimeConverter implements ITypeConverter<Duration> {
        /** The load generator counts in nanoseconds, which overflow after 292 years. */
        private static final int DAYS_MAX = 36_500;

        @Override
        public Duration convert(String text) {
            return DurationText.parse(text.matches("\\d+") ? text + "s" : text)
                    .filter(time -> time.toDays() <= DAYS_MAX)
                    .orElseThrow(() -> new TypeConversionException(
                            "expected a time such as 500ms, 30s, 5m or 1h, got " + SafeText.of(text)));
        }
    }

    /** Shortens the times that the user has not set. */
    void shorten() {
        duration = requireNonNullElse(duration, Duration.ofSeconds(3));
        warmup = requireNonNullElse(warmup, Duration.ofSeconds(10));
    }

    Duration duration() {
        return requireNonNullElse(duration, Duration.ofSeconds(rates.size() == 1 ? 30 : 10));
    }

    Duration warmup() {
        return requireNonNullElse(warmup, Duration.ofSeconds(30));
    }

    /** The number of instances of the operation. One that has roles uses all keys, and any other uses one. */
    int clients(UserOperation loaded) {
        int least = loaded.hasRoles() ? 1 : Math.max(1, signers.size());
        int count = requireNonNullElse(clients, least);
        expect(
                count >= least && count <= CLIENTS_MAX,
                "1 to " + CLIENTS_MAX + " --clients, and at least one for each key");
        return count;
    }

    /** The name of the key of each role. */
    Map<String, String> keysByRole() {
        Map<String, String> keys = new LinkedHashMap<>();
        for (String signer : signers) {
            expect(signer.matches("[^=]+(=[^=]+)?"), "--as with NAME or ROLE=NAME, got " + SafeText.of(signer));
            int equals = signer.indexOf('=');
            String key = signer.substring(equals + 1);
            String earlier = keys.put(equals < 0 ? key : signer.substring(0, equals), key);
            expect(earlier == null || earlier.equals(key), "--as with one key for each role");
        }
        return keys;
    }

    boolean startsGroup() {
        return !services.isEmpty() || !consortium.isEmpty();
    }

    void check() {
        expect(
                !operation.isEmpty(),
                "--operation CLASS, " + UserOperation.FORM
                        + ". Try: --service shop.Inventory --operation shop.Restocking");
        // A sweep overloads its group, so it is never the default for a group that may have users.
        expect(rates.isEmpty() ? sweep || startsGroup() : !sweep, "either --rate N or --sweep");
        expect(
                rates.stream().allMatch(rate -> rate > 0 && rate <= RateSweep.PER_SECOND_MAX),
                "a --rate above 0 and of at most " + RateSweep.PER_SECOND_MAX);
        expect(!duration().isZero(), "a --duration above 0");
        expect(!timeout.isZero() && timeout.toDays() == 0, "a --timeout above 0 and below 24h");
        expect(
                concurrency >= 1 && concurrency <= LoadGenerator.CONCURRENCY_MAX,
                "a --concurrency of 1 to " + LoadGenerator.CONCURRENCY_MAX);
        expect(consortium.isEmpty() || services.isEmpty(), "either --service, or a --consortium that has the services");
        expect(settings.isEmpty() || !services.isEmpty(), "--set only with --service");
        expect(metrics.isEmpty() || !startsGroup(), "--metrics only with --config: a temporary group needs none");
        for (URI url : metrics) {
            expect(
                    url.getHost() != null && String.valueOf(url.getScheme()).matches("https?"),
                    "--metrics with a URL such as http://127.0.0.1:7500/metrics");
        }
        if (hdrLog != null) {
            OutputFile.check(hdrLog);
        }
    }
}
