package org.kingcobra.cli.group;

import com.google.common.base.Ascii;
import com.google.common.base.Stopwatch;
import com.google.common.base.Strings;
import com.google.common.collect.Comparators;
import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import java.io.PrintWriter;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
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
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.internal.util.Release;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.status.Breaker;
import org.kingcobra.bft.status.CatchUpProgress;
import org.kingcobra.bft.status.FaultRecord;
import org.kingcobra.bft.status.GroupStatus;
import org.kingcobra.bft.status.ShareForecast;
import org.kingcobra.bft.status.Split;
import org.kingcobra.cli.ExitCode;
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

    private record Json(
            String schema,
            int version,
            long ready,
            long faultsStillTolerated,
            OptionalInt leader,
            Optional<Digest> history,
            List<ReplicaJson> replicas,
            List<FindingJson> findings,
            List<FindingJson> detections,
            boolean detectionsRead,
            List<ShareJson> shares,
            List<BreakerJson> breakers,
            List<String> notes) {}

    private record FindingJson(
            String kind, String subject, String name, String evidence, String reason, String severity) {
        static Stream<FindingJson> of(Topic topic) {
            String kind = Ascii.toLowerCase(topic.kind().name());
            String severity = Ascii.toLowerCase(topic.severity().name());
            return topic.findings().stream()
                    .map(each -> new FindingJson(
                            kind, each.subject(), each.name(), each.evidenceWord(), each.reason(), severity));
        }
    }

    private record ReplicaJson(
            int id,
            ClientId key,
            String party,
            String address,
            String role,
            String state,
            Optional<Boolean> convicted,
            Optional<ReportJson> report,
            String problem) {}

    private record ReportJson(
            int release,
            long sequence,
            Digest chainHead,
            Optional<Digest> history,
            int linkedPeers,
            Instant certificateExpiry,
            List<RoundTripJson> roundTrips,
            Optional<CatchUpJson> catchUp,
            List<ServiceJson> services,
            Optional<BreakerJson> breakerVote,
            List<BreakerJson> declinedQueries) {}

    private record BreakerJson(long batch, String service, String handler, Optional<ClientId> client) {
        BreakerJson(Breaker breaker) {
            this(breaker.batch(), breaker.service(), breaker.handler(), breaker.client());
        }
    }

    private record ShareJson(
            String name, long storedBytes, long capacityBytes, Optional<BigDecimal> daysUntilFull, boolean needsRoom) {
        ShareJson(ShareForecast share) {
            this(
                    share.share(),
                    share.storedBytes(),
                    share.capacityBytes(),
                    share.daysUntilFull().stream()
                            .mapToObj(days -> BigDecimal.valueOf(days).setScale(4, RoundingMode.DOWN))
                            .findFirst(),
                    share.needsRoom());
        }
    }

    private record ServiceJson(String name, int tag) {}

    private record CatchUpJson(String stage, long done, long total) {
        CatchUpJson(CatchUpProgress progress) {
            this(progress.stage().name().toLowerCase(Locale.ROOT), progress.done(), progress.total());
        }
    }

    private record RoundTripJson(int peer, long micros) {}

    @Override
    public Integer call() throws UsageException, InterruptedException {
        checkOptions();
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
            Json json = new Json(
                    "kingcobra.status",
                    1,
                    ready,
                    left,
                    status.leader(),
                    status.historyId(),
                    Lists.transform(status.replicas(), each -> replicaJson(each, snapshot.replicas())),
                    topics.stream().flatMap(FindingJson::of).toList(),
                    topics.stream()
                            .filter(topic -> DETECTIONS.contains(topic.kind().scope()))
                            .flatMap(FindingJson::of)
                            .toList(),
                    snapshot.readAt().isPresent(),
                    Lists.transform(snapshot.shares(), ShareJson::new),
                    Lists.transform(status.openBreakers(), BreakerJson::new),
                    Stream.concat(services.lines(), notes.stream()).toList());
            out().print(JsonOutput.of(json) + "\n");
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
        return health.waiting().queues().stream()
                .filter(queue -> queue.backlog().depth() > 0 && queue.warning().isEmpty())
                .limit(QUEUES_SHOWN)
                .map(queue -> "The queue " + queue.backlog().queue() + " has " + queue.contents() + ".");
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

    private void checkOptions() throws UsageException {
        if (timeoutMillis < 1) {
            throw new UsageException("invalid --timeout-ms: expected at least 1, got " + timeoutMillis);
        } else if (waitSeconds < 0) {
            throw new UsageException("invalid --wait: expected 0 or more seconds, got " + waitSeconds);
        }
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

    private List<String> commandsOfSplit(GroupConfig config, GroupStatus status)
            throws UsageException, InterruptedException {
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

    private static ReplicaJson replicaJson(GroupStatus.MemberStatus replica, Optional<FaultRecord> record) {
        String role = replica.votes() ? "voter" : "learner";
        return new ReplicaJson(
                replica.id(),
                replica.key(),
                replica.party(),
                replica.address(),
                replica.isStandby() ? "standby" : role,
                state(replica),
                record.map(read -> read.replicas().stream()
                        .anyMatch(each -> each.key().equals(replica.key()) && each.isConvicted())),
                replica.report()
                        .map(own -> new ReportJson(
                                own.release(),
                                own.sequence(),
                                own.chainHead(),
                                own.historyId(),
                                own.linkedPeers(),
                                own.certificateExpiry(),
                                own.roundTrips().entrySet().stream()
                                        .map(each -> new RoundTripJson(
                                                each.getKey(), TimeUnit.MICROSECONDS.convert(each.getValue())))
                                        .toList(),
                                own.catchUp().map(CatchUpJson::new),
                                own.services().stream()
                                        .map(service -> new ServiceJson(service.name(), service.tag()))
                                        .toList(),
                                own.breakers().vote().map(BreakerJson::new),
                                Lists.transform(own.breakers().declinedQueries(), BreakerJson::new))),
                replica.problem());
    }

    private static String state(GroupStatus.MemberStatus replica) {
        return replica.health()
                .map(health -> health.name().toLowerCase(Locale.ROOT))
                .orElse("down");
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
