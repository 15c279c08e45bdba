package org.kingcobra.cli.monitor;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.base.Splitter;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.aggregator.ArgumentsAccessor;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.bft.NotSentException;
import org.kingcobra.bft.model.GroupSize;
import org.kingcobra.bft.status.ReplicaMetrics.Health;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.console.ConsoleTown;
import org.kingcobra.console.Finding;
import org.kingcobra.console.ServiceHealth;
import org.kingcobra.testing.Programs;

/**
 * Runs {@code promtool test rules} on docs/deploy/alerts.yaml, with ten minutes of a group's metrics. They are scraped at
 * Prometheus's default interval of a minute. As in a running server, no evaluation coincides with a scrape.
 */
@Timeout(120)
class AlertRulesTest {
    private static final Path RULES = Path.of("../../docs/deploy/alerts.yaml").toAbsolutePath();

    private static final int EVALUATION_SECONDS = 61;

    private final List<String> series = new ArrayList<>();
    private int evaluations = 10;

    @TempDir
    private Path folder;

    @BeforeEach
    void findPromtool() {
        assumeTrue(
                Splitter.on(File.pathSeparator)
                        .splitToStream(System.getenv().getOrDefault("PATH", ""))
                        .anyMatch(directory -> new File(directory, "promtool").canExecute()),
                "promtool is not on the PATH: install Prometheus, or use .ci/run");
    }

    /** Each word is a replica's health, or {@code down}, or {@code gone} for a target that Prometheus has dropped. */
    private void group(String job, String voters, String standbys) {
        Splitter words = Splitter.on(' ').omitEmptyStrings();
        GroupSize size = new GroupSize(words.splitToList(voters).size());
        List<String> states = words.splitToList(voters + " " + standbys);
        for (int id = 0; id < states.size(); id++) {
            String state = states.get(id);
            String labels = "job=\"" + job + "\",instance=\"r" + id + "\"";
            add("up", labels, state.equals("gone") ? "1 1 stale" : state.equals("down") ? "0x10" : "1x10");
            if (!state.equals("gone") && !state.equals("down")) {
                replica(labels + ",replica=\"" + id + "\"", state, size, id < size.n());
            }
        }
    }

    private void replica(String labels, String state, GroupSize size, boolean isVoter) {
        Health health = Health.valueOf(state.toUpperCase(Locale.ROOT));
        for (Health each : Health.values()) {
            String word = each.name().toLowerCase(Locale.ROOT);
            add("kingcobra_health", labels + ",state=\"" + word + "\"", each == health ? "1x10" : "0x10");
        }
        boolean hasStarted = health != Health.STARTING;
        add("kingcobra_voters", labels, (hasStarted ? size.n() : 0) + "x10");
        add("kingcobra_quorum", labels, (hasStarted ? size.quorum() : 0) + "x10");
        add("kingcobra_is_voter", labels, hasStarted && isVoter ? "1x10" : "0x10");
    }

    private void add(String name, String labels, String values) {
        series.add("{series: '" + name + "{" + labels + "}', values: '" + values + "'}");
    }

    private void assertCritical(String alerts) throws IOException {
        assertFiring("critical", alerts);
    }

    private void assertFiring(String severity, String alerts) throws IOException {
        String samples = Splitter.on(' ')
                .omitEmptyStrings()
                .splitToStream(alerts)
                .map(alert -> alert.replace(":", "\",party=\"")
                        .replace("#", "\",share=\"")
                        .replace("@", "\",subject=\"")
                        .replace("*", "(see kingcobra status)"))
                .map(alert -> "{labels: '{alertname=\"KingCobra" + alert + "\"}', value: 1}")
                .collect(Collectors.joining(", "));
        Files.copy(RULES, folder.resolve("alerts.yaml"));
        Files.writeString(folder.resolve("test.yaml"), """
                rule_files: [alerts.yaml]
                evaluation_interval: %ds
                tests:
                  - interval: 1m
                    input_series: [%s]
                    promql_expr_test:
                      - expr: group by (alertname, party, share, subject) (ALERTS{severity=~"%s",alertstate="firing"})
                        eval_time: %ds
                        exp_samples: [%s]
                """.formatted(
                EVALUATION_SECONDS, String.join(", ", series), severity, evaluations * EVALUATION_SECONDS, samples));
        Programs.run(0, new ProcessBuilder("promtool", "test", "rules", "test.yaml").directory(folder.toFile()));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ready ready ready ready                               | ''          | ''
            ready ready clock_ahead down                          | down down   | ''
            ready ready ready stuck                               | ''          | ''
            ready                                                 | ''          | ''
            ready ready ready ready ready down starting           | ''          | ''
            no_quorum no_quorum down down                         | ''          | NoQuorum
            no_quorum starting down down                          | ''          | NoQuorum
            stuck stuck stuck stuck                               | ''          | NoQuorum
            awaiting_breaker awaiting_breaker ready down          | ''          | NoQuorum
            ready busy busy busy                                  | ''          | NoQuorum
            disk_full disk_full ready ready                       | ''          | NoQuorum
            starting starting starting starting                   | ''          | NoQuorum
            down down down down                                   | ''          | NoQuorum
            no_quorum no_quorum gone gone                         | ''          | NoQuorum
            ready ready not_voting down                           | ready ready | NoQuorum
            ready ready ready not_voting not_voting               | ''          | NoQuorum
            ready ready ready ready not_voting not_voting stuck   | ready       | NoQuorum
            gone gone gone gone                                   | ''          | NotScraped
            """)
    void aCriticalAlertFiresIfAndOnlyIfNoQuorumIsKnownToBeReady(String voters, String standbys, String alerts)
            throws Exception {
        group("kingcobra", voters, standbys);
        assertCritical(alerts);
    }

    @ParameterizedTest
    @CsvSource({"gone, NotScraped", "stuck, NoQuorum"})
    void aHealthyGroupDoesNotHideAnother(String state, String alert) throws Exception {
        group("kingcobra-shop", "ready ready ready ready", "");
        group("kingcobra-bank", (state + " ").repeat(4), "");
        assertCritical(alert);
    }

    @ParameterizedTest
    @CsvSource({
        "open, 1, ''",
        "open, 2, CircuitBreakerOpen",
        "voted, 1, AwaitsCircuitBreaker",
        "declined, 1, QueryDeclined"
    })
    void aCircuitBreakerWarnsButOneReplicaOfFourCannotFeignAnOpenOne(String state, int replicas, String alerts)
            throws Exception {
        group("kingcobra", "ready ready ready ready", "");
        for (int id = 0; id < replicas; id++) {
            String labels = "job=\"kingcobra\",instance=\"r" + id + "\",state=\"" + state + "\"";
            add("kingcobra_circuit_breaker", labels + ",service=\"s\",handler=\"h\",client=\"c\",batch=\"7\"", "1x10");
        }
        assertFiring("warning", alerts);
    }

    @Test
    void theGaugesOfAHungBatchRaiseTheirAlerts() throws Exception {
        group("kingcobra", "stuck", "");
        Map.of("faults_tolerated", "-1x10", "pending_envelopes", "1x10", "batches_total", "9x10")
                .forEach((name, values) -> add("kingcobra_" + name, "job=\"kingcobra\"", values));
        assertCritical("NoQuorum NoFaultTolerated Stalled");
    }

    @ParameterizedTest
    @CsvSource({"0+60x10, ''", "0+60x8 480 480, ''", "0+60x6 360x3, Stalled"})
    void aStallPagesWithinFourMinutes(String batches, String alerts) throws Exception {
        group("kingcobra", "ready", "");
        add("kingcobra_pending_envelopes", "job=\"kingcobra\"", "7x10");
        add("kingcobra_batches_total", "job=\"kingcobra\"", batches);
        assertCritical(alerts);
    }

    /** The series of a counter lacks one scrape. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            busy_answers_total   | ''               | Overloaded
            leader_changes_total | ''               | LeaderChangesOften
            divergences_total    | ''               | Diverged
            damaged_files_total  | ''               | DamagedFiles
            misbehavior_total    | kind="proof"     | ProofAgainstReplica
            misbehavior_total    | kind="suspicion" | SuspiciousPeer
            """)
    void aRisingCounterRaisesItsAlert(String name, String labels, String alert) throws IOException {
        evaluations = 20;
        add("up", "job=\"kingcobra-gateway\"", "1x20");
        add("kingcobra_" + name, "job=\"kingcobra\"," + labels, "0+1x16 _ 18+1x2");
        assertFiring(".+", alert);
    }

    @Test
    void slowSyncsAndTheRemainingGaugesRaiseTheirAlerts() throws IOException {
        evaluations = 20;
        String replica = "job=\"kingcobra\",instance=\"r0\",";
        add("up", replica, "0x20");
        add("kingcobra_health", replica + "state=\"ready\"", "0x20");
        add("kingcobra_phase_seconds_bucket", replica + "phase=\"sync\",le=\"1\"", "0+9x16 _ 162+9x2");
        add("kingcobra_phase_seconds_bucket", replica + "phase=\"sync\",le=\"+Inf\"", "0+9x16 _ 162+9x2");
        add("kingcobra_clock_offset_seconds", replica, "61x20");
        add("kingcobra_replacements_left", replica, "0x20");
        add("kingcobra_standbys", replica, "1x20");
        add("disk_free_bytes", replica, "1x20");
        add("disk_total_bytes", replica, "10x20");
        assertFiring("warning", "ReplicaDown ReplicaNotReady SlowDisk ClockOffset ReplacementsPaused DiskFillsUp");
    }

    @ParameterizedTest
    @ValueSource(strings = {"alerts.yaml", "dashboard.json"})
    void noRangeIsShorterThanFourDefaultScrapes(String file) throws IOException {
        List<String> shortRanges = Pattern.compile("\\w+(\\{[^}]*})?\\[(\\d+s|[1-3]m)]")
                .matcher(Files.readString(RULES.resolveSibling(file)))
                .results()
                .map(MatchResult::group)
                .toList();
        assertEquals(List.of(), shortRanges);
    }

    @ParameterizedTest
    @CsvSource({"39, 80, ''", "41, 80, StoreFillsUp", "39, 90, HeapFillsUp"})
    void aFullStoreOrHeapWarns(int storePercent, int heapPercent, String alerts) throws IOException {
        String replica = "job=\"kingcobra\",instance=\"r0\",";
        add("kingcobra_stored_bytes", replica + "store=\"orders\"", storePercent + "x10");
        add("kingcobra_capacity_bytes", replica + "store=\"orders\"", "100x10");
        add("jvm_memory_used_bytes", replica + "area=\"heap\"", heapPercent + "x10");
        add("jvm_memory_max_bytes", replica + "area=\"heap\"", "100x10");
        assertFiring("warning", alerts);
    }

    /**
     * The figures are those of one minute, for the parties p0, p1 and so on. A fifth amount of bytes is that of no party.
     * Where four replicas are scraped, the last one blames p1.
     */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1 | 3 1 0 0         | 6 1 0 0     | 0  | ''
            4 | 15 12 12 12     | 90 60 60 60 | 0  | ''
            1 | 15 3 3 3        | 1 1 1 1     | 0  | PartyTakesThread:p0
            4 | 15 3 3 3        | 60 1 1 1    | 0  | PartyTakesThread:p0 PartyOrdersBytes:p0
            1 | 9 9 2 2 2 2 2   | 1 1 1 1     | 0  | PartyTakesThread:p0 PartyTakesThread:p1
            1 | 1 1 1 1         | 60 1 1 1    | 59 | UnattributedBytes
            4 | 1 1 1 1         | 1 1 1 1 60  | 0  | UnattributedBytes
            """)
    void anAlertNamesAPartyOnlyForItsOwnExcess(
            int replicas, String seconds, String megabytes, int disputable, String alerts) throws Exception {
        for (int id = 0; id < replicas; id++) {
            String replica = "job=\"kingcobra\",instance=\"r" + id + "\"";
            addByParty("thread_seconds_total", replica, id == 3 ? "0 60 0 0" : seconds, "");
            addByParty("ordered_bytes", replica, id == 3 ? "0 999 0 0" : megabytes, "e6");
            addByParty("disputable_bytes", replica, disputable + " 0 0 0", "e6");
            int total = Splitter.on(' ')
                    .splitToStream(megabytes)
                    .mapToInt(Integer::parseInt)
                    .sum();
            add("kingcobra_ordered_bytes_total", replica, "0+" + total + "e6x10");
        }
        assertFiring("warning", alerts);
    }

    @Test
    void anAlertNamesAShareThatFillsUpAndOneReplicaOfFourCanNeitherRaiseNorHideIt() throws Exception {
        for (int id = 0; id < 4; id++) {
            for (String party : List.of("p0", "p1")) {
                String labels = "job=\"kingcobra\",instance=\"r" + id + "\",share=\"" + party + "\"";
                boolean fills = party.equals("p1") != (id == 0);
                // The last samples suffice, because a share can fill in minutes.
                add("kingcobra_share_days_until_full", labels, "Inf ".repeat(10) + (fills ? "0.01" : "Inf"));
                add("kingcobra_share_needs_room", labels, "0x9 " + (fills ? 1 : 0));
            }
        }
        assertFiring("warning", "ShareFillsUp#p1");
    }

    @ParameterizedTest
    @CsvSource({"(owner), 100, ''", "(owner), 99, StoreFillsUp", "(open group), 100, StoreFillsUp"})
    void aHalfFullStoreWarnsOnlyWhereTheForecastDoesNotApply(String share, int capacity, String alerts)
            throws IOException {
        String replica = "job=\"kingcobra\",instance=\"r0\",";
        add("kingcobra_stored_bytes", replica + "store=\"orders\"", "50x10");
        add("kingcobra_capacity_bytes", replica + "store=\"orders\"", capacity + "x10");
        add("kingcobra_capacity_bytes", replica + "store=\"all services\"", "100x10");
        add("kingcobra_share_days_until_full", replica + "share=\"" + share + "\"", "Inf ".repeat(10) + "Inf");
        assertFiring("warning", alerts);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            lagging   | 0x10    | 70x10   | 0x10    | ''
            slow_disk | 0x10    | 1x10    | 0x10    | SlowDisk
            slow_disk | 0+60x10 | 1x10    | 0x10    | HungDisk
            disk_full | 0x10    | 99x10   | 0x10    | DiskFull HistoryDiskFilling
            lagging   | 0x10    | 40+1x10 | 99-9x10 | HistoryDiskFilling
            lagging   | 0x10    | 1x10    | 7x10    | HistoryHole
            """)
    void anAlertNamesEachFaultOfADisk(String state, String pending, String percent, String missing, String alerts)
            throws Exception {
        group("kingcobra", "ready ready ready ready", "");
        String own = "job=\"kingcobra\",instance=\"r9\",";
        add("kingcobra_health", own + "state=\"" + state + "\"", "1x10");
        add("kingcobra_disk_pending_sync_seconds", own, pending);
        add("kingcobra_history_bytes", own, percent);
        add("kingcobra_stored_bytes", own + "store=\"history file system\"", percent);
        add("kingcobra_capacity_bytes", own + "store=\"history file system\"", "100x10");
        add("kingcobra_history_missing_batches", own, missing);

        assertFiring(".+", alerts);
    }

    /** The columns hold the times of the last start, the last success and the next start, and the number of running jobs. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            r0-backup | -90 | -60  | 9000  | 0 | ''
            r0-backup | -90 | -900 | 9000  | 1 | ''
            r0-backup | -90 | -900 | 9000  | 0 | BackupFailed
            r0-backup | -90 | _    | 9000  | 0 | BackupFailed
            r0-backup | _   | _    | -9000 | 0 | BackupMissed
            db-backup | -90 | _    | -9000 | 0 | ''
            """)
    void anAlertNamesABackupThatFailsOrDoesNotStart(ArgumentsAccessor row) throws Exception {
        add("up", "job=\"kingcobra\",namespace=\"shop\",instance=\"r0-0\"", "1x10");
        String labels = "namespace=\"shop\",cronjob=\"" + row.getString(0) + "\"";
        add("kube_cronjob_status_last_schedule_time", labels, row.getString(1) + "x10");
        add("kube_cronjob_status_last_successful_time", labels, row.getString(2) + "x10");
        add("kube_cronjob_next_schedule_time", labels, row.getString(3) + "x10");
        add("kube_cronjob_status_active", labels, row.getString(4) + "x10");

        assertFiring("warning", requireNonNull(row.getString(5)));
    }

    private void addByParty(String name, String replica, String increases, String exponent) {
        int party = 0;
        for (String increase : Splitter.on(' ').split(increases)) {
            add("kingcobra_party_" + name, replica + ",party=\"p" + party++ + "\"", "0+" + increase + exponent + "x10");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ready                    | ''
            ready no_quorum          | ''
            slow_disk                | ''
            ready ready down         | ''
            ready stuck down         | ''
            no_quorum                | NoQuorum
            down no_quorum           | NoQuorum
            ready stuck stuck down   | NoQuorum
            stuck                    | NoReplicaReady
            lagging                  | NoReplicaReady
            down                     | NoReplicaReady
            """)
    void aPartyThatScrapesOnlyItsOwnReplicasTellsTheirFailureFromTheGroups(String states, String alerts)
            throws Exception {
        int id = 0;
        for (String state : Splitter.on(' ').split(states)) {
            String own = "job=\"kingcobra\",instance=\"r" + id++ + "\"";
            add("up", own, state.equals("down") ? "0x10" : "1x10");
            if (!state.equals("down")) {
                replica(own, state, new GroupSize(7), /* isVoter= */ true);
            }
        }
        if (states.equals("stuck")) {
            add("kingcobra_faults_tolerated", "job=\"kingcobra\"", "-5x10");
        }
        assertCritical(alerts);
    }

    /** A series is absent until the first request of its type, and that request may already fail. */
    @ParameterizedTest
    @CsvSource({
        "_x10 3, HandlerFails",
        "_x8 NaN 0 60, HandlerFails",
        "_x9 NaN NaN, ''",
        "0+60x10, ''",
        "_x9 9000 9060, ''"
    })
    void onlyARecentExceptionOfAHandlerRaisesItsAlert(String ages, String alerts) throws Exception {
        group("kingcobra", "ready ready ready ready", "");
        String share = "job=\"kingcobra\",instance=\"r0\",service=\"cake\",request=\"Share\"";
        add("kingcobra_request_failure_age_seconds", share, ages);
        add("kingcobra_requests_total", share + ",outcome=\"invalid\"", "0+9000x10");
        add("kingcobra_requests_total", share + ",outcome=\"refused\"", "0+9000x10");
        assertFiring(".+", alerts);
    }

    @Test
    void aKeyRotationAndStoppedGatewaysPageNobody() throws Exception {
        String old = "job=\"kingcobra\",instance=\"old\"";
        add("up", old, "1 1 0x8");
        Map.of("is_voter", 1, "voters", 4, "quorum", 3)
                .forEach((name, value) -> add("kingcobra_" + name, old + ",replica=\"0\"", value + "x1 stale"));
        String successor = "job=\"kingcobra\",instance=\"new\"";
        add("up", successor, "1x10");
        replica(successor + ",replica=\"4\"", "ready", new GroupSize(4), /* isVoter= */ true);
        add("up", "job=\"kingcobra\",instance=\"gateway\"", "1 1 0x8");
        add("up", "job=\"kingcobra-gateway\"", "0x10");
        assertCritical("");
    }

    /** The series appears late, as after a restart. That does not make an old conviction new. */
    @ParameterizedTest
    @CsvSource({
        "1, 1, voter, 60, NewConviction:acme ConvictedVoter:acme",
        "4, 3, removed, 60, NewConviction:acme",
        "1, 1, removed, -7200, ''",
        "4, 1, voter, 60, ''"
    })
    void aConvictionNamesItsParty(int scraped, int reporting, String role, int seconds, String alerts)
            throws Exception {
        group("kingcobra", "ready ".repeat(scraped), "");
        for (int id = 0; id < reporting; id++) {
            String labels =
                    "job=\"kingcobra\",instance=\"r" + id + "\",peer=\"3\",party=\"acme\",role=\"" + role + "\"";
            add("kingcobra_conviction_timestamp_seconds", labels, "_ _ " + seconds + "+0x8");
        }
        assertCritical(alerts);
    }

    @ParameterizedTest
    @CsvSource({"0x10, ''", "0x5 1x4, WrongAnswers"})
    void aClientThatSeesAWrongAnswerWarns(String suspicions, String alerts) throws Exception {
        add("kingcobra_client_wrong_answers_total", "job=\"shop\"", suspicions);
        assertFiring("warning", alerts);
    }

    @Test
    void aSuspendedPartyAndAnAbsentReplicaAreNamed() throws Exception {
        add("kingcobra_party_suspended", "job=\"kingcobra\",party=\"acme\"", "1x10");
        add("kingcobra_absent_seconds", "job=\"kingcobra\",party=\"acme\"", "300x10");
        add("kingcobra_absent_seconds", "job=\"kingcobra\",party=\"bolt\"", "3600x10");
        assertFiring("warning|info", "PartySuspended:acme AbsentReplica:bolt");
    }

    @Test
    void aReplicaThatCatchesUpBlamesNoParty() throws Exception {
        for (String party : List.of("acme", "bolt", "cedar", "delta")) {
            String labels = "job=\"kingcobra\",party=\"" + party + "\"";
            add("kingcobra_party_ordered_bytes", labels, party.equals("acme") ? "1e12x8 0 1e12" : "0x10");
            add("kingcobra_party_disputable_bytes", labels, "0x10");
        }
        assertFiring("warning", "");
    }

    /** The series are those that a replica really serves. */
    private void services(int id, Supplier<ServiceHealth> health) {
        String target = "job=\"kingcobra\",instance=\"r" + id + "\",";
        Pattern.compile("(?m)^(\\w+)\\{?(.*?)}? (\\S+)$")
                .matcher(ServiceMetersTest.scrape(health))
                .results()
                .forEach(line -> add(line.group(1), target + line.group(2), line.group(3) + "x10"));
    }

    @ParameterizedTest
    @CsvSource({
        "0, true, authority, .+, ''",
        "0, false, authority, warning, TypeWithoutSellers@forecast",
        "1, true, authority, warning, StaleChannel@hall",
        "4, false, arbiter, warning|critical, SilentArbiters@arbiter",
        "4, false, somebody else, info, StaleChannel@* TypeWithoutSellers@*"
    })
    void theWarningsOfTheServicesRaiseAlerts(int hours, boolean isOffered, String named, String severity, String alerts)
            throws Exception {
        Instant start = Instant.parse("2027-01-15T08:00:00Z");
        ServiceHarness harness = ServiceHarness.with(ConsoleTown.mounts());
        harness.advanceTo(1_000 * start.toEpochMilli());
        ConsoleTown town = new ConsoleTown(harness::client, start::toEpochMilli);
        town.openMarket();
        town.enroll("arbiter", true);
        town.openChannel("authority", "hall", "°C", Duration.ofMinutes(1));
        if (isOffered) {
            town.join("seller", "seller");
            town.offer("seller");
        }
        group("kingcobra", "ready", "");
        services(
                0,
                () -> ServiceHealth.read(
                        harness.client("reader")::call,
                        Map.of(ConsoleTown.key(named), named),
                        start.plus(Duration.ofHours(hours))));
        assertFiring(severity, alerts);
    }

    @ParameterizedTest
    @CsvSource({
        "1, KeySuspended@x MemberAlarmed@x SensorEquivocated@x SensorAlarmed@x SensorSilent@x SensorDrifts@x DetectionOff@x"
                + " StaleChannel@x TypeWithoutSellers@x SilentArbiters@x WorkKeepsFailing@x WorkOverdue@x CaseWaits@x"
                + " QueueBacklog@x SubscriptionLags@x AssetUnbalanced@x RequestIdsForgotten@x",
        "4, ''"
    })
    void eachKindOfWarningHasAnAlertThatOneReplicaOfFourCannotRaise(int scraped, String alerts) throws Exception {
        group("kingcobra", "ready ".repeat(scraped), "");
        services(0, () -> ServiceMetersTest.withWarnings(Finding.Kind.values()));
        IntStream.range(1, scraped).forEach(id -> services(id, ServiceMetersTest::withWarnings));
        assertFiring(".+", alerts);
    }

    @Test
    void oneReplicaOfFourCanNeitherHideWaitingWorkNorBlameAnotherService() throws Exception {
        group("kingcobra", "ready ready ready ready", "");
        IntStream.range(0, 4)
                .forEach(id -> services(id, () -> ServiceMetersTest.withWaitingWork(id == 0 ? "bank" : "shop")));
        for (int copy = 0; copy < 9; copy++) {
            String labels = "job=\"kingcobra\",instance=\"r0\",kind=\"overdue_work\",replica=\"" + copy + "\"";
            add("kingcobra_service_warnings", labels, "0x10");
            add("kingcobra_service_warning_subjects", labels + ",subject=\"bank\"", "1x10");
        }
        assertFiring(".+", "WorkKeepsFailing@shop WorkOverdue@shop CaseWaits@shop");
    }

    @Test
    void aReplicaThatCannotReadSaysSo() throws Exception {
        group("kingcobra", "ready", "");
        services(0, () -> {
            throw new NotSentException("no answer");
        });
        assertFiring(".+", "ServicesNotWatched");
    }
}
