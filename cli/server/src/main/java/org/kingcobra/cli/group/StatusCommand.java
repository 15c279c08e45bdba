package org.kingcobra.cli.group;

import com.google.common.base.Ascii;
import com.google.common.base.Stopwatch;
import com.google.common.base.Strings;
import com.google.common.collect.Comparators;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Streams;
import java.io.PrintWriter;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientException;
import org.kingcobra.bft.Clients;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.runtime.remote.DecidedBatches;
import org.kingcobra.bft.internal.storage.Release;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.status.Breaker;
import org.kingcobra.bft.status.FaultRecord;
import org.kingcobra.bft.status.GroupStatus;
import org.kingcobra.bft.status.ShareForecast;
import org.kingcobra.bft.status.Split;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.cli.JsonObject;
import org.kingcobra.cli.JsonOutput;
import org.kingcobra.cli.Subcommand;
import org.kingcobra.cli.UsageException;
import org.kingcobra.console.Assessment;
import org.kingcobra.console.Assessment.Topic;
import org.kingcobra.console.ConsoleSnapshot;
import org.kingcobra.console.Finding;
import org.kingcobra.console.Finding.Scope;
import org.kingcobra.console.Lookups;
import org.kingcobra.console.PartyState;
import org.kingcobra.console.ServiceHealth;
import org.kingcobra.console.ShareSection;
import org.kingcobra.console.StorageUse;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "status",
        description = "Shows the health of a running group. It reports each replica's state, the current leader and how"
                + " many more replicas may fail, and suggests a remedy for each problem.")
public final class StatusCommand extends Subcommand {
    private static final int POLL_MILLIS = 500;
    private static final int QUEUES_SHOWN = 5;
    private static final Set<Scope> DETECTIONS = Set.of(Scope.DETECTION, Scope.SERVICES);

    private static final String WHY_HISTORY =
            "This prevents replicas with empty folders from starting a second history.";

    @Mixin
    private GroupFileOptions group;

    @Mixin
    private ReaderOptions reader;

    @Option(
            names = "--timeout-ms",
            paramLabel = "N",
            description = "how long to wait for each replica's answer, in milliseconds (default: 5000)")
    private int timeoutMillis = 5_000;

    @Option(
            names = "--wait",
            paramLabel = "SECONDS",
            description = "wait up to this many seconds for all replicas to become ready (default: 0)")
    private int waitSeconds;

    @Option(names = "--json", description = "print one JSON object instead of text")
    private boolean isJson;

    /** Why the group's state could not be read. */
    private Optional<Finding> problem = Optional.empty();

    /** It shows how slow this process is. */
    private Duration longestPoll = Duration.ZERO;

    @Override
    public Integer call() throws InterruptedException {
        UsageException.checkAtLeast("--timeout-ms", timeoutMillis, 1);
        UsageException.checkAtLeast("--wait", waitSeconds, 0);
        GroupConfig config = group.load();
        Identity identity = reader.identityOrNew(config, this::warn);
        GroupStatus status = poll(config, identity);
        boolean isReadable = status.faultsStillTolerated() >= 0
                && status.split().filter(Split::isOfTheService).isEmpty();
        ConsoleSnapshot unread = ConsoleSnapshot.unread(Digest.ZERO);
        ConsoleSnapshot snapshot =
                (isReadable ? read(config, identity, unread) : unread).withStatus(status, config.historyId());
        Assessment assessment = new Assessment(snapshot, problem);
        List<Topic> topics = assessment.topics();
        Optional<Digest> unnamed =
                status.historyId().filter(_ -> config.historyId().isEmpty() && !assessment.hasOutage());
        List<String> notes = Streams.concat(
                        facts(snapshot, status),
                        topics.stream().flatMap(Topic::lines),
                        commandsOfSplit(config, status).stream(),
                        unnamed
                                .map(id -> "Add the line 'history: " + id + "' to each group.yaml. " + WHY_HISTORY)
                                .stream())
                .toList();
        long ready = status.replicas().stream()
                .filter(GroupStatus.MemberStatus::isReady)
                .count();
        long left = assessment.faultsStillTolerated().orElseThrow();
        String services = release(status) + (left < 0 ? "" : ServiceLines.of(status));
        if (isJson) {
            JsonObject json = JsonObject.document("kingcobra.status", 1)
                    .with("ready", ready)
                    .with("faultsStillTolerated", left)
                    .with("leader", status.leader())
                    .with("history", status.historyId())
                    .withEach("replicas", status.replicas(), each -> replicaJson(each, snapshot.replicas()))
                    .with("findings", findingsJson(topics, EnumSet.allOf(Scope.class)))
                    .with("detections", findingsJson(topics, DETECTIONS))
                    .with("detectionsRead", snapshot.readAt().isPresent())
                    .withEach("shares", snapshot.shares(), StatusCommand::shareJson)
                    .withEach("breakers", status.openBreakers(), StatusCommand::breakerJson)
                    .with(
                            "notes",
                            Stream.concat(services.lines(), notes.stream()).toList());
            show(JsonOutput.of(json));
        } else {
            printTable(out(), status, assessment.convictedVoters());
            out().print(services);
            notes.forEach(line -> out().print(SafeText.line(line) + "\n"));
            out().print(ready + " of " + status.replicas().size() + " ready; "
                    + (left < 0 ? "the group needs " + status.size().responsive() : "faults still tolerated: " + left)
                    + "\n");
        }
        return left < 0 ? ExitCode.GROUP_FAILED : assessment.hasOutage() ? ExitCode.FOUND_WRONG : ExitCode.OK;
    }

    /** The figures below the table. They judge nothing, because that is the job of the {@link Assessment}. */
    private static Stream<String> facts(ConsoleSnapshot snapshot, GroupStatus status) {
        return Streams.concat(
                StorageUse.of(status, snapshot.shares()).lines().stream(),
                ShareSection.of(snapshot).lines().stream(),
                snapshot.parties().stream()
                        .flatMap(state -> state.usage().stream())
                        .map(usage -> PartyLines.of(usage, status)),
                queues(snapshot.health()));
    }

    static Stream<String> queues(ServiceHealth health) {
        Stream<String> subscriptions = health.waiting().subscriptions().stream()
                .filter(each -> each.lag().unread() > 0 && each.warning().isEmpty())
                .limit(QUEUES_SHOWN)
                .map(each -> "The subscription " + each.name() + " has " + each.contents() + ".");
        Stream<String> queues = health.waiting().queues().stream()
                .filter(queue -> queue.backlog().depth() > 0 && queue.warning().isEmpty())
                .limit(QUEUES_SHOWN)
                .map(queue -> "The queue " + queue.backlog().queue() + " has " + queue.contents() + ".");
        return Stream.concat(queues, subscriptions);
    }

    /** Different releases are a finding. */
    private static String release(GroupStatus status) {
        List<Integer> releases = status.replicas().stream()
                .flatMap(each -> each.report().stream())
                .map(GroupStatus.SelfReport::release)
                .distinct()
                .toList();
        return releases.size() == 1 ? Release.describe(releases.getFirst()) + ", at every replica that answered\n" : "";
    }

    /**
     * Asks until all replicas are ready twice in a row, or the wait has ended. In the first such status, some reports may
     * be older than the moment at which the last replica became ready.
     */
    private GroupStatus poll(GroupConfig config, Identity identity) throws InterruptedException {
        long startNanos = System.nanoTime();
        boolean wereReady = false;
        while (true) {
            Stopwatch asking = Stopwatch.createStarted();
            GroupStatus status = Clients.status(config, identity, Duration.ofMillis(timeoutMillis));
            longestPoll = Comparators.max(longestPoll, asking.elapsed());
            boolean areReady = status.replicas().stream().allMatch(GroupStatus.MemberStatus::isReady);
            if ((wereReady && areReady) || System.nanoTime() - startNanos >= TimeUnit.SECONDS.toNanos(waitSeconds)) {
                return status;
            } else if (!areReady) {
                Thread.sleep(POLL_MILLIS);
            }
            wereReady = areReady;
        }
    }

    /** A client's timeout includes its own handshakes, so a slow process needs a longer one. */
    private Duration readTimeout() {
        return Duration.ofMillis(Math.min(Integer.MAX_VALUE, timeoutMillis + 2 * longestPoll.toMillis()));
    }

    /** A failure is a finding. The convictions count even if the services cannot be read. */
    private ConsoleSnapshot read(GroupConfig config, Identity identity, ConsoleSnapshot unread) {
        Optional<FaultRecord> record = Optional.empty();
        try (Client client = ReaderOptions.connect(config, identity, readTimeout())) {
            record = Optional.of(client.faultRecord());
            Configuration newest = config.chain().newest();
            String party = newest.parties().getOrDefault(client.key(), "");
            Map<ClientId, String> names =
                    ConsoleSnapshot.byClient(client::call, ConsoleSnapshot.namesOf(config, party));
            ServiceHealth health = ServiceHealth.read(client::call, names, Instant.now());
            GroupAuthority asked = new GroupAuthority(client);
            ConsoleSnapshot read = ConsoleSnapshot.ofHealth(
                            client.groupId(),
                            Optional.of(health.now()),
                            record,
                            health,
                            Lookups.ifGoverning(asked::forecasts))
                    .withReported(client.reportedReplicas());
            return newest.parties().isEmpty()
                    ? read
                    : read.withParties(new PartyState(
                            newest.authority().orElseThrow(),
                            newest.parties(),
                            Lookups.ifGoverning(asked::usage),
                            List.of()));
        } catch (ClientException | RefusedException e) {
            problem = Optional.of(Finding.ofFailure(e));
            return ConsoleSnapshot.ofHealth(unread.group(), Optional.empty(), record, unread.health(), List.of());
        }
    }

    private List<String> commandsOfSplit(GroupConfig config, GroupStatus status) throws InterruptedException {
        Optional<Long> sequence = status.split().filter(Split::isExact).map(Split::batch);
        if (sequence.isEmpty() || status.historyId().isEmpty()) {
            return List.of();
        }
        Optional<Identity> key = reader.operator(config);
        Optional<Batch> batch = key.isEmpty()
                ? Optional.empty()
                : DecidedBatches.fetch(
                        config.withHistory(status.historyId().get()), key.get(), sequence.get(), readTimeout());
        return List.of(
                batch.map(found -> "Batch " + sequence.get() + " holds " + OrderedRequest.summaryOf(found) + ".")
                        .orElse(
                                "The commands of that batch are shown only to a key of the authority, and while the logs have it: use --as, or kingcobra history."));
    }

    private static void printTable(PrintWriter out, GroupStatus status, List<Integer> convicted) {
        int width = status.replicas().stream()
                .mapToInt(replicaId -> place(replicaId).length())
                .reduce("address".length(), Math::max);
        out.print(row(
                "id",
                Strings.padEnd("address", width, ' '),
                "key",
                "state",
                "     batch  chain     history   links  certificate until     round trips, ms"));
        for (GroupStatus.MemberStatus replicaId : status.replicas()) {
            String state = state(replicaId)
                    + (status.leader().orElse(-1) == replicaId.id() ? ", leader" : "")
                    + (replicaId.isStandby() ? ", standby" : "")
                    + (replicaId.votes() || replicaId.isStandby() ? "" : ", learner")
                    + (convicted.contains(replicaId.id()) ? ", convicted" : "");
            out.print(row(
                    Integer.toString(replicaId.id()),
                    Strings.padEnd(place(replicaId), width, ' '),
                    replicaId.key().abbreviated(),
                    state,
                    replicaId
                            .report()
                            .map(own -> details(own) + "  " + roundTrips(own, status))
                            .orElse(replicaId.problem())));
        }
    }

    private static List<JsonObject> findingsJson(List<Topic> topics, Set<Scope> scopes) {
        return topics.stream()
                .filter(topic -> scopes.contains(topic.kind().scope()))
                .flatMap(topic -> topic.findings().stream().map(each -> findingJson(topic, each)))
                .toList();
    }

    private static JsonObject findingJson(Topic topic, Finding finding) {
        return new JsonObject()
                .with("kind", word(topic.kind()))
                .with("subject", finding.subject())
                .with("name", finding.name())
                .with("evidence", finding.evidenceWord())
                .with("reason", finding.reason())
                .with("severity", word(topic.severity()));
    }

    private static JsonObject replicaJson(GroupStatus.MemberStatus replica, Optional<FaultRecord> record) {
        String role = replica.votes() ? "voter" : "learner";
        Optional<Boolean> convicted = record.map(read ->
                read.replicas().stream().anyMatch(each -> each.key().equals(replica.key()) && each.isConvicted()));
        return new JsonObject()
                .with("id", replica.id())
                .with("key", replica.key())
                .with("party", replica.party())
                .with("address", replica.address())
                .with("role", replica.isStandby() ? "standby" : role)
                .with("state", state(replica))
                .with("convicted", convicted)
                .with("report", replica.report().map(StatusCommand::reportJson))
                .with("problem", replica.problem());
    }

    private static JsonObject reportJson(GroupStatus.SelfReport own) {
        Optional<JsonObject> catchUp = own.catchUp()
                .map(progress -> new JsonObject()
                        .with("stage", word(progress.stage()))
                        .with("done", progress.done())
                        .with("total", progress.total()));
        return new JsonObject()
                .with("release", own.release())
                .with("sequence", own.sequence())
                .with("chainHead", own.chainHead())
                .with("history", own.historyId())
                .with("linkedPeers", own.linkedPeers())
                .with("certificateExpiry", own.certificateExpiry())
                .withEach(
                        "roundTrips",
                        List.copyOf(own.roundTrips().entrySet()),
                        each -> new JsonObject()
                                .with("peer", each.getKey())
                                .with("micros", TimeUnit.MICROSECONDS.convert(each.getValue())))
                .with("catchUp", catchUp)
                .withEach("services", own.services(), each -> ImmutableMap.of("name", each.name(), "tag", each.tag()))
                .with("breakerVote", own.breakers().vote().map(StatusCommand::breakerJson))
                .withEach("declinedQueries", own.breakers().declinedQueries(), StatusCommand::breakerJson);
    }

    private static JsonObject breakerJson(Breaker breaker) {
        return new JsonObject()
                .with("batch", breaker.batch())
                .with("service", breaker.service())
                .with("handler", breaker.handler())
                .with("client", breaker.client());
    }

    private static JsonObject shareJson(ShareForecast share) {
        Optional<BigDecimal> days = share.daysUntilFull().stream()
                .mapToObj(exact -> BigDecimal.valueOf(exact).setScale(4, RoundingMode.DOWN))
                .findFirst();
        return new JsonObject()
                .with("name", share.share())
                .with("storedBytes", share.storedBytes())
                .with("capacityBytes", share.capacityBytes())
                .with("daysUntilFull", days)
                .with("needsRoom", share.needsRoom());
    }

    private static String word(Enum<?> constant) {
        return Ascii.toLowerCase(constant.name());
    }

    private static String state(GroupStatus.MemberStatus replica) {
        return replica.health().map(StatusCommand::word).orElse("down");
    }

    private static String place(GroupStatus.MemberStatus replica) {
        return replica.address() + (replica.party().isEmpty() ? "" : " (" + replica.party() + ")");
    }

    private static String row(String id, String address, String key, String state, String rest) {
        return String.format(Locale.ROOT, "%2s  %s  %-8s  %-17s  %s", id, address, key, state, rest) + "\n";
    }

    private static String details(GroupStatus.SelfReport report) {
        return String.format(
                Locale.ROOT,
                "%10d  %-8.8s  %-8.8s  %5d  %s",
                report.sequence(),
                report.chainHead().abbreviated(),
                report.historyId().map(Digest::abbreviated).orElse("none"),
                report.linkedPeers(),
                report.certificateExpiry());
    }

    /** One figure for each row of the table. A dash stands for the replica itself, and for a peer that does not answer. */
    private static String roundTrips(GroupStatus.SelfReport report, GroupStatus status) {
        return status.replicas().stream()
                .map(peer -> Optional.ofNullable(report.roundTrips().get(peer.id()))
                        .map(time -> Long.toString(time.toMillis()))
                        .orElse("-"))
                .map(millis -> Strings.padStart(millis, 3, ' '))
                .collect(Collectors.joining(" "));
    }
}
