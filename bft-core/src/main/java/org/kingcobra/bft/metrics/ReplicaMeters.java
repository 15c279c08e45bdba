package org.kingcobra.bft.metrics;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Maps;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.kingcobra.bft.model.Usage;
import org.kingcobra.bft.status.BreakerStatus;
import org.kingcobra.bft.status.FaultRecord;
import org.kingcobra.bft.status.PartyUsage;
import org.kingcobra.bft.status.ReplicaMetrics;
import org.kingcobra.bft.status.ReplicaMetrics.Conduct;
import org.kingcobra.bft.status.ReplicaMetrics.Count;
import org.kingcobra.bft.status.ReplicaMetrics.Health;
import org.kingcobra.bft.status.ReplicaMetrics.Level;
import org.kingcobra.bft.status.ReplicaMetrics.Phase;
import org.kingcobra.bft.status.ReplicaMetrics.RequestKind;
import org.kingcobra.bft.status.ReplicaMetrics.RequestRecorder;
import org.kingcobra.bft.status.ShareForecast;

/**
 * Binds a replica to Micrometer: {@code new ReplicaMeters(server.metrics()).bindTo(registry)}. The application supplies
 * {@code io.micrometer:micrometer-core}. Every meter has the tag {@code replica}; docs/reference/metrics.md lists them.
 */
public final class ReplicaMeters implements MeterBinder {
    private final ReplicaMetrics metrics;
    private final Tags tags;

    /** A binder for one replica's metrics. */
    public ReplicaMeters(ReplicaMetrics metrics) {
        this.metrics = metrics;
        tags = Tags.of("replica", Integer.toString(metrics.replica()));
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        for (Count count : Count.values()) {
            FunctionCounter.builder(name(count), metrics, replica -> replica.count(count))
                    .description(help(count))
                    .tags(tags)
                    .register(registry);
        }
        for (Level level : Level.values()) {
            Gauge.builder(name(level), () -> metrics.level(level))
                    .description(help(level))
                    .tags(tags)
                    .register(registry);
        }
        for (Health health : Health.values()) {
            Gauge.builder("kingcobra.health", () -> metrics.health() == health ? 1 : 0)
                    .description("1 for the state that the replica is in")
                    .tags(tags.and("state", word(health)))
                    .register(registry);
        }
        bindAnnounced(registry);
    }

    private Map<Phase, Timer> phaseTimers(MeterRegistry registry) {
        // The buckets range from 100 us to 13 s.
        Duration[] buckets = IntStream.range(0, 18)
                .mapToObj(power -> Duration.ofNanos(100_000L << power))
                .toArray(Duration[]::new);
        return Maps.toMap(
                EnumSet.allOf(Phase.class),
                phase -> Timer.builder("kingcobra.phase")
                        .description("Time in a phase of ordering, in buckets from 100 us to 13 s")
                        .serviceLevelObjectives(buckets)
                        .tags(tags.and("phase", word(phase)))
                        .register(registry));
    }

    /** Binds the meters that the replica announces while it runs. */
    private void bindAnnounced(MeterRegistry registry) {
        Map<Phase, Timer> timers = phaseTimers(registry);
        metrics.listen(new ReplicaMetrics.MetricsListener() {
            private final Set<Integer> peers = ConcurrentHashMap.newKeySet();
            private final Set<String> stores = ConcurrentHashMap.newKeySet();
            private final Set<String> parties = ConcurrentHashMap.newKeySet();
            private final Set<String> shares = ConcurrentHashMap.newKeySet();
            private final FaultRecordMeters faults = new FaultRecordMeters(registry, tags);
            private final BreakerMeters breakers = new BreakerMeters(registry, tags);

            @Override
            public void breakersKnown(BreakerStatus status) {
                breakers.update(status);
            }

            @Override
            public void faultRecordKnown(FaultRecord record) {
                faults.update(record);
            }

            @Override
            public void partyKnown(String party) {
                if (parties.add(party)) {
                    bindParty(registry, party);
                }
            }

            @Override
            public void shareKnown(String share) {
                if (shares.add(share)) {
                    bindShare(registry, share);
                }
            }

            @Override
            public RequestRecorder requestKnown(RequestKind kind, String service, String request) {
                return new RequestMeters(
                        registry, tags.and("kind", word(kind), "service", service, "request", request));
            }

            @Override
            public void storeKnown(String store) {
                if (stores.add(store)) {
                    bindStore(registry, store);
                }
            }

            @Override
            public void phaseEnded(Phase phase, long micros) {
                requireNonNull(timers.get(phase)).record(micros, TimeUnit.MICROSECONDS);
            }

            @Override
            public void peerKnown(int peer) {
                if (peers.add(peer)) {
                    bindPeer(registry, peer);
                }
            }
        });
    }

    private void bindStore(MeterRegistry registry, String store) {
        Supplier<Usage> usage = () -> metrics.storage().getOrDefault(store, new Usage(0, 0));
        Gauge.builder("kingcobra.stored.bytes", () -> usage.get().bytes())
                .description(
                        "Bytes in a store, which is a service, its /events or /ids, 'all services', the 'file system' or"
                                + " the 'history file system'")
                .tags(tags.and("store", store))
                .register(registry);
        Gauge.builder("kingcobra.capacity.bytes", () -> usage.get().capacityBytes())
                .description("Bytes that a store can hold")
                .tags(tags.and("store", store))
                .register(registry);
    }

    /** A share that no longer exists has no value. */
    private void bindShare(MeterRegistry registry, String share) {
        Supplier<Optional<ShareForecast>> forecast =
                () -> Optional.ofNullable(metrics.shares().get(share));
        Gauge.builder(
                        "kingcobra.share.days.until.full",
                        () -> forecast.get()
                                .map(each -> each.daysUntilFull().orElse(Double.POSITIVE_INFINITY))
                                .orElse(Double.NaN))
                .description(
                        "Days until a share of the storage is full, at its present growth: 0 if it is full, and +Inf if "
                                + "it does not grow. A share belongs to a party, (authority), (owner) or (open group)")
                .tags(tags.and("share", share))
                .register(registry);
        Gauge.builder(
                        "kingcobra.share.needs.room",
                        () -> forecast.get().filter(ShareForecast::needsRoom).isPresent() ? 1 : 0)
                .description("1 if a share of the storage will be full soon, or nearly is")
                .tags(tags.and("share", share))
                .register(registry);
    }

    private void bindParty(MeterRegistry registry, String party) {
        bindUsage(registry, party, "keys", "Client keys of a party", PartyUsage::clients);
        bindUsage(registry, party, "stored.bytes", "Bytes that a party stores", PartyUsage::storedBytes);
        bindUsage(registry, party, "share.bytes", "Bytes that a party may store", PartyUsage::shareBytes);
        bindUsage(
                registry,
                party,
                "ordered.bytes",
                "Bytes of the ordered envelopes that a party's keys and replicas have signed, since the group's "
                        + "creation or its last recovery",
                PartyUsage::orderedBytes);
        bindUsage(
                registry,
                party,
                "disputable.bytes",
                "Ordered bytes of a party that another party's leader could have caused: repeated envelopes, and"
                        + " envelopes of revoked keys",
                PartyUsage::disputableBytes);
        bindUsage(registry, party, "suspended", "1 if a party is suspended", usage -> usage.isSuspended() ? 1L : 0L);
        Supplier<Duration> time = () -> metrics.threadTime().getOrDefault(party, Duration.ZERO);
        FunctionCounter.builder(
                        "kingcobra.party.thread.seconds",
                        metrics,
                        _ -> time.get().toNanos() / 1e9)
                .description(
                        "Time that this replica has spent on a party's queries, commands, timers, admission and backups,"
                                + " and on refused messages of the party's replica")
                .tags(tags.and("party", party))
                .register(registry);
    }

    private void bindUsage(
            MeterRegistry registry, String party, String name, String help, Function<PartyUsage, Long> figure) {
        Gauge.builder(
                        "kingcobra.party." + name,
                        () -> Optional.ofNullable(metrics.parties().get(party))
                                .map(figure)
                                .orElse(0L))
                .description(help)
                .tags(tags.and("party", party))
                .register(registry);
    }

    private void bindPeer(MeterRegistry registry, int peer) {
        for (Conduct conduct : Conduct.values()) {
            FunctionCounter.builder("kingcobra.misbehavior", metrics, replica -> replica.count(peer, conduct))
                    .description(
                            "Misbehavior that this replica has seen of a peer. The kind is proof, invalid_message or "
                                    + "suspicion")
                    .tags(tags.and("peer", Integer.toString(peer), "kind", word(conduct)))
                    .register(registry);
        }
    }

    private static String help(Count count) {
        return switch (count) {
            case BATCHES -> "Batches that this process has executed";
            case ENVELOPES -> "Signed envelopes in executed batches";
            case ORDERED_BYTES -> "Bytes of the envelopes in executed batches";
            case BUSY_ANSWERS -> "Envelopes that were answered with BUSY, for lack of capacity";
            case LEADER_CHANGES ->
                "Leaders that this replica has replaced on suspicion of a fault. A healthy group has none";
            case COMPLETED_TERMS ->
                "Regular hand-overs of the leader: one for each term while there is work, and one for each "
                        + "planned stop of a leader";
            case STATE_TRANSFERS -> "Completed state transfers from peers";
            case DIVERGENCES -> "Checkpoints at which this replica's state differed from the state of a quorum";
            case DAMAGED_FILES -> "Files that were found damaged, and are replaced. The log names each file";
        };
    }

    private static String help(Level level) {
        return switch (level) {
            case SEQUENCE -> "The last executed batch";
            case LEADER -> "The leader that this replica follows";
            case VOTERS -> "Replicas that vote";
            case QUORUM -> "Voters that the group needs to order anything";
            case IS_VOTER -> "1 if this replica is one of the voters";
            case PENDING_ENVELOPES -> "Envelopes that are not executed yet";
            case LAG_BATCHES -> "Batches by which f+1 replicas are ahead of this replica";
            case TRANSFER_FETCHED_BYTES ->
                "Bytes that the running state transfer has fetched. It equals the total while the snapshot is "
                        + "installed, and is 0 afterwards";
            case TRANSFER_TOTAL_BYTES -> "Estimated bytes that the running state transfer needs in all";
            case CLOCK_OFFSET_SECONDS ->
                "This replica's clock minus agreed time. It is negative if agreed time is ahead";
            case FAULTS_TOLERATED ->
                "How many more replicas may fail: f, minus the voters that are silent, lagging, convicted or "
                        + "proved faulty. It may be negative. A voter with a broken address lowers it too, but not below 0";
            case CONVICTIONS -> "Convictions of replicas since the group began";
            case CONVICTED_VOTERS -> "Voters that are convicted now";
            case STANDBYS -> "Standbys that are listed and not convicted";
            case REPLACEMENTS_LEFT -> "Convicted voters that standbys may still replace";
            case DISK_PENDING_SYNC_SECONDS ->
                "Age of the oldest unfinished sync of the log or write to the history, in whole seconds";
            case HISTORY_BYTES -> "Bytes in the history folder, or 0 without that folder";
            case HISTORY_FIRST_BATCH ->
                "The oldest batch that the history folder still retains, or 0 without that folder";
            case HISTORY_MISSING_BATCHES -> "Batches in the newest gap of the history folder, or 0 if no gap is known";
        };
    }

    private static String name(Enum<?> meter) {
        return "kingcobra." + word(meter).replace('_', '.');
    }

    static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }
}
