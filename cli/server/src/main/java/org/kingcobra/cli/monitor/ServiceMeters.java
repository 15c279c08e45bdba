package org.kingcobra.cli.monitor;

import com.google.common.base.Ascii;
import com.google.common.base.Stopwatch;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Iterables;
import com.google.common.collect.Multiset;
import com.google.common.primitives.Longs;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.ReplicaServer;
import org.kingcobra.bft.internal.execution.typed.ListLateWork.LateWork;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.status.ReplicaMetrics.Health;
import org.kingcobra.bft.status.ReplicaMetrics.Level;
import org.kingcobra.console.ConsoleSnapshot;
import org.kingcobra.console.Finding;
import org.kingcobra.console.Finding.Kind;
import org.kingcobra.console.Finding.Owner;
import org.kingcobra.console.Finding.Scope;
import org.kingcobra.console.QuerySource;
import org.kingcobra.console.QueueHealth;
import org.kingcobra.console.ServiceHealth;
import org.kingcobra.console.SubscriptionHealth;
import org.kingcobra.console.WaitingWork;
import org.kingcobra.market.MessagingCommands.SubscriptionLag;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The warnings of {@link ServiceHealth} as metrics of one replica.
 *
 * <p>A background thread reads the replica's own state, one query at a time. A scrape gets the last result, and never waits.
 * Each kind and class of owner has its own quota of series. An unknown client's warnings are only counted, so it creates no series.
 */
final class ServiceMeters implements AutoCloseable {
    static final int SUBJECTS_MAX = 32;

    private static final Logger LOG = LoggerFactory.getLogger(ServiceMeters.class);
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(30);
    private static final long PAUSE_MILLIS_MIN = 10_000;
    private static final long PAUSE_MILLIS_MAX = 60_000;

    /** Within those bounds, a pause is this many times as long as the read before it. */
    private static final int PAUSE_FACTOR = 50;

    private final ExecutorService thread = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().daemon().name("kingcobra-service-meters").factory());

    private Optional<List<Finding>> warnings = Optional.empty();
    private WaitingWork waiting = WaitingWork.NONE;
    private boolean hasFailed;
    private volatile String text = "";

    void start(ReplicaServer replica, GroupConfig config) {
        thread.execute(() -> {
            try {
                Thread.sleep(PAUSE_MILLIS_MIN);
                while (!thread.isShutdown()) {
                    Stopwatch reading = Stopwatch.createStarted();
                    long pendingSyncSeconds = replica.metrics().level(Level.DISK_PENDING_SYNC_SECONDS);
                    refresh(replica.id(), replica.metrics().health(), pendingSyncSeconds, () -> read(replica, config));
                    Thread.sleep(Longs.constrainToRange(
                            PAUSE_FACTOR * reading.elapsed().toMillis(), PAUSE_MILLIS_MIN, PAUSE_MILLIS_MAX));
                }
            } catch (InterruptedException closed) {
                Thread.currentThread().interrupt();
            }
        });
    }

    private static ServiceHealth read(ReplicaServer replica, GroupConfig config) {
        QuerySource ownState = new QuerySource() {
            @Override
            public <R> R call(Query<R> query) {
                return replica.readLocal(query, QUERY_TIMEOUT);
            }
        };
        String party = config.chain()
                .newest()
                .holder(replica.id())
                .map(Configuration.Member::party)
                .orElse("");
        return ServiceHealth.read(
                ownState, ConsoleSnapshot.byClient(ownState, ConsoleSnapshot.namesOf(config, party)), Instant.now());
    }

    /**
     * A replica that is not ready may have an old state, in which each channel looks stale. It keeps its last findings.
     * A slow disk lets the replica follow its group, but a hung one does not.
     */
    @SuppressWarnings("IllegalCatch") // A thread boundary: the next read may succeed.
    void refresh(int replica, Health health, long pendingSyncSeconds, Supplier<ServiceHealth> services) {
        boolean isCurrent = health == Health.READY || (health == Health.SLOW_DISK && pendingSyncSeconds == 0);
        if (isCurrent) {
            try {
                ServiceHealth read = services.get();
                warnings = Optional.of(read.alerts());
                waiting = read.waiting();
                hasFailed = false;
            } catch (RuntimeException e) {
                if (!hasFailed && !thread.isShutdown()) {
                    LOG.warn(
                            "replica {} cannot read the detections of its services, and keeps trying: {}",
                            replica,
                            e.toString());
                }
                hasFailed = true;
            }
        }
        int readable = isCurrent && !hasFailed ? 1 : 0;
        PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        registry.config().commonTags("replica", Integer.toString(replica));
        gauge(
                registry,
                "services.readable",
                Tags.empty(),
                readable,
                "1 if the metrics of the services are current. At 0 they keep their last values, because the "
                        + "replica is not ready or its read has failed");
        warnings.ifPresent(all -> {
            for (Kind kind : Iterables.filter(List.of(Kind.values()), each -> each.scope() == Scope.SERVICES)) {
                for (Owner owner : Owner.values()) {
                    bind(registry, kind, owner, all);
                }
            }
        });
        for (LateWork oldest : waiting.overdue()) {
            long seconds = oldest.overdue().toSeconds();
            gauge(
                    registry,
                    "overdue.work.seconds",
                    Tags.of("service", oldest.owner()),
                    seconds,
                    "The age of a typed service's oldest due work, if that work is more than ten seconds late");
        }
        waiting.queues().stream().filter(queue -> queue.owner() == Owner.NAMED).forEach(queue -> bind(registry, queue));
        waiting.subscriptions().stream()
                .filter(each -> each.owner() == Owner.NAMED)
                .forEach(each -> bind(registry, each));
        text = registry.scrape();
        registry.close();
    }

    private static void bind(MeterRegistry registry, QueueHealth queue) {
        Tags tags = Tags.of("queue", queue.backlog().queue());
        long age = queue.age().orElse(Duration.ZERO).toSeconds();
        gauge(
                registry,
                "queue.items",
                tags,
                queue.backlog().depth(),
                "The ready and the claimed items of a work queue");
        gauge(
                registry,
                "queue.oldest.seconds",
                tags,
                age,
                "The age of a work queue's oldest ready or claimed item, or 0");
        gauge(registry, "queue.dead.letters", tags, queue.backlog().deadLetters(), "The dead letters of a work queue");
    }

    private static void bind(MeterRegistry registry, SubscriptionHealth subscription) {
        SubscriptionLag lag = subscription.lag();
        Tags tags = Tags.of(
                "topic",
                lag.topic(),
                "subscription",
                lag.subscription(),
                "subscriber",
                lag.subscriber().abbreviated());
        long left = subscription.timeLeft().orElse(lag.retention()).toSeconds();
        gauge(
                registry,
                "subscription.unread.messages",
                tags,
                lag.unread(),
                "The retained messages that a subscription has not read");
        gauge(
                registry,
                "subscription.lost.messages",
                tags,
                lag.lost(),
                "The messages that have expired before a subscription has read them");
        gauge(
                registry,
                "subscription.expiry.seconds",
                tags,
                left,
                "The time until a subscription's oldest unread message expires, or the retention if it has read "
                        + "all");
    }

    private static void gauge(MeterRegistry registry, String name, Tags tags, long value, String description) {
        Gauge.builder("kingcobra." + name, () -> value)
                .description(description)
                .tags(tags)
                .register(registry);
    }

    private static void bind(MeterRegistry registry, Kind kind, Owner owner, List<Finding> all) {
        Tags tags = Tags.of("kind", Ascii.toLowerCase(kind.name()), "owner", Ascii.toLowerCase(owner.name()));
        Multiset<Tags> series = HashMultiset.create();
        for (Finding warning : Iterables.filter(all, each -> each.kind() == kind && each.owner() == owner)) {
            boolean isListed = owner != Owner.OTHER && series.size() < SUBJECTS_MAX;
            series.add(tags.and("evidence", warning.evidenceWord())
                    .and("subject", isListed ? SafeText.line(warning.name()) : "(see kingcobra status)")
                    .and("offense", isListed && warning.evidence().isPresent() ? SafeText.line(warning.reason()) : ""));
        }
        gauge(
                registry,
                "service.warnings",
                tags,
                series.size(),
                "Services, sensors, keys, channels or types that need attention");
        String meaning = "The warnings about the services, with their subjects and evidence";
        series.forEachEntry((labels, count) -> gauge(registry, "service.warning.subjects", labels, count, meaning));
    }

    /** Before the first read there are no counts, so that an unknown health does not look like a good one. For any thread. */
    String scrape() {
        return text;
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
