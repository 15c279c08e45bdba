package org.kingcobra.bft.internal.runtime;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.logging.Level;
import java.util.stream.Stream;
import org.kingcobra.bft.internal.execution.DecidedBatch;
import org.kingcobra.bft.internal.execution.PartyTimeMeter;
import org.kingcobra.bft.internal.execution.RequestMeter;
import org.kingcobra.bft.internal.execution.breaker.Ruling;
import org.kingcobra.bft.internal.message.Admission;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.node.replica.ClockSchedule.StateTime;
import org.kingcobra.bft.internal.node.replica.ReplicaNode;
import org.kingcobra.bft.internal.node.replica.SplitDetector;
import org.kingcobra.bft.internal.order.OrderingReplica;
import org.kingcobra.bft.internal.storage.state.StorageBudget;
import org.kingcobra.bft.internal.storage.transfer.DownloadProgress;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.GroupSize;
import org.kingcobra.bft.model.Usage;
import org.kingcobra.bft.status.BreakerStatus;
import org.kingcobra.bft.status.CatchUpProgress;
import org.kingcobra.bft.status.CatchUpProgress.Stage;
import org.kingcobra.bft.status.Conviction;
import org.kingcobra.bft.status.FaultRecord;
import org.kingcobra.bft.status.PartyUsage;
import org.kingcobra.bft.status.ReplicaMetrics;
import org.kingcobra.bft.status.ShareForecast;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the messages and batches in the replica's loop, and derives its health. The loop's thread writes; any thread
 * reads.
 */
@SuppressWarnings("EnumOrdinal") // The ordinals index arrays that never leave this class.
public final class ReplicaMonitor implements ReplicaMetrics {
    private static final Logger LOG = LoggerFactory.getLogger(RunningReplica.class);
    private static final long SAMPLE_MICROS = 100_000;

    /** Five STATUS periods of an idle group. */
    private static final long RECENT_MICROS = 5_000_000;

    private static final long STUCK_MICROS = 60_000_000;

    /** A service that restores its state may show no progress for long, and a restart would only repeat that work. */
    private static final long STUCK_IN_INSTALL_MICROS = 600_000_000;

    /** Shorter than {@link #RECENT_MICROS}, so that the cause shows before its symptoms. */
    private static final long HUNG_SYNC_MICROS = 3_000_000;

    private static final long SLOW_SYNC_MICROS = 100_000;
    private static final long NEVER = Long.MIN_VALUE / 2;
    private static final int TIMED_BATCHES = 64;

    private final int replicaId;
    private final LongSupplier clockMicros;
    private final HealthLog healthLog;
    private final CatchUpLog catchUp;

    /** The network's thread uses it too, so each access locks it. */
    private final SplitDetector splits;

    private final AtomicLongArray counts = new AtomicLongArray(Count.values().length);
    private final AtomicLongArray levels = new AtomicLongArray(Level.values().length);
    private final Map<Integer, VoterProgress> progressByReplica = new ConcurrentHashMap<>();
    private final List<MetricsListener> listeners = new CopyOnWriteArrayList<>();
    private final Stopwatches proposed = new Stopwatches();
    private final Stopwatches accepted = new Stopwatches();
    private volatile Health health = Health.STARTING;
    private volatile long sampledMicros = NEVER;

    /** When the loop last began or ended an install, or the watchdog saw that it had begun a batch or used a file. */
    private volatile long progressMicros = NEVER;

    private long watchedWork;
    private volatile StateTime time = StateTime.NONE;
    private volatile SortedMap<String, Usage> storage = ImmutableSortedMap.of();
    private volatile Map<String, PartyUsage> parties = Map.of();
    private volatile Map<String, ShareForecast> shares = Map.of();
    private volatile Map<String, Duration> threadTime = Map.of();
    private volatile FaultRecord faultRecord = new FaultRecord(List.of(), List.of(), 0);
    private volatile BreakerStatus breakers = BreakerStatus.NONE;
    private volatile long readingMicros;
    private volatile long syncBegunMicros = NEVER;
    private volatile long historyBegunMicros = NEVER;
    private volatile boolean isDiskSlow;
    private volatile Optional<Usage> historyDisk = Optional.empty();
    private volatile int executingEnvelopes;
    private volatile boolean isClockWithheld;
    private int leader = -1;
    private long replacedLeaders;
    private long completedTerms;
    private volatile boolean isStopped;
    private volatile boolean isOutnumbered;
    private volatile boolean isAwaitingVoters;
    private boolean isFetchingState;
    private List<Integer> convictedVoters = List.of();
    private List<Integer> unreachablePeers = List.of();
    private Optional<String> advice = Optional.empty();
    private long executionMicros = NEVER;
    private Map<Integer, ClientId> keys = Map.of();

    ReplicaMonitor(int replicaId, LongSupplier clockMicros) {
        this(replicaId, clockMicros, LOG);
    }

    ReplicaMonitor(int replicaId, LongSupplier clockMicros, Logger log) {
        this.healthLog = new HealthLog(replicaId, log);
        this.catchUp = new CatchUpLog(replicaId, clockMicros, log);
        this.splits = new SplitDetector(replicaId);
        this.replicaId = replicaId;
        this.clockMicros = clockMicros;
    }

    /** How far a voter has executed, according to its own reports. */
    private static final class VoterProgress {
        final AtomicLongArray conduct = new AtomicLongArray(Conduct.values().length);
        long executed;
        long heardMicros = NEVER;
        long target;
        long targetMicros = NEVER;

        /** The voter has executed every batch that the group had executed at this time. */
        long levelMicros = NEVER;

        /**
         * Under load a replica is seldom exactly level with the group. So it is compared with the group's sequence of
         * an earlier moment.
         */
        void compareWithGroup(long groupSequence, long nowMicros) {
            if (executed >= Math.min(target, groupSequence)) {
                levelMicros = executed >= groupSequence ? nowMicros : targetMicros;
                target = groupSequence;
                targetMicros = nowMicros;
            }
        }
    }

    /** The start times of one phase, for the newest sequences. */
    private final class Stopwatches {
        private final long[] sequences = new long[TIMED_BATCHES];
        private final long[] startMicros = new long[TIMED_BATCHES];

        void start(long sequence) {
            int at = Math.floorMod(sequence, TIMED_BATCHES);
            if (sequences[at] != sequence) {
                sequences[at] = sequence;
                startMicros[at] = begin();
            }
        }

        void stop(long sequence, Phase phase) {
            int at = Math.floorMod(sequence, TIMED_BATCHES);
            if (sequences[at] == sequence) {
                end(phase, startMicros[at]);
                startMicros[at] = NEVER;
            }
        }
    }

    /** Resets the monitor before the loop's thread starts. */
    void starting() {
        health = Health.STARTING;
        isStopped = false;
        syncBegunMicros = NEVER;
        healthLog.starting();
        catchUp.reset();
        replacedLeaders = 0;
        completedTerms = 0;
        tellSplits(SplitDetector::onStateReplaced);
        sampledMicros = NEVER;
        for (VoterProgress progress : progressByReplica.values()) {
            progress.heardMicros = NEVER;
            progress.levelMicros = NEVER;
            progress.targetMicros = NEVER;
        }
    }

    /** A meter that reports to this monitor's listeners. */
    RequestMeter requestMeter(PartyTimeMeter clock) {
        return new RequestMeter(clock, listeners);
    }

    HealthLog healthLog() {
        return healthLog;
    }

    /**
     * The watchdog's thread calls this once a second, because a blocked loop cannot report on itself.
     *
     * @param activity a number that grows whenever the loop reads or writes a file, and while a handler is within its limit
     */
    void watch(long activity) {
        long work = activity + count(Count.BATCHES);
        if (work != watchedWork) {
            watchedWork = work;
            progressMicros = clockMicros.getAsLong();
        }
        logHealth();
        catchUp.reportIfDue();
    }

    /** It is empty unless the replica is catching up. Any thread may call this. */
    public Optional<CatchUpProgress> catchUpProgress() {
        return catchUp.progress();
    }

    private void logHealth() {
        healthLog.update(this::health, levels.get(Level.SEQUENCE.ordinal()));
    }

    void stopped() {
        isStopped = true;
    }

    void reached(StateTime newer) {
        time = newer;
    }

    void stored(StorageBudget budget, Optional<Usage> disk) {
        SortedMap<String, Usage> now = budget.usage();
        now.put(ALL_SERVICES, new Usage(budget.usedBytes(), budget.bytesMax()));
        disk.ifPresent(usage -> now.put(FILE_SYSTEM, usage));
        historyDisk.ifPresent(usage -> now.put(HISTORY_FILE_SYSTEM, usage));
        Set<String> added = Sets.difference(now.keySet(), storage.keySet());
        storage = ImmutableSortedMap.copyOfSorted(now);
        listeners.forEach(listener -> added.forEach(listener::storeKnown));
    }

    @Override
    public SortedMap<String, Usage> storage() {
        return storage;
    }

    StateTime stateTime() {
        return time;
    }

    /** Any thread may call this. */
    void clockRead(long epochMicros, boolean isWithheld) {
        readingMicros = epochMicros;
        isClockWithheld = isWithheld;
    }

    /** Any thread may call this. */
    void used(PartyUsage.Listing usage, Map<String, Duration> byParty) {
        threadTime = byParty;
        parties = Maps.uniqueIndex(usage.parties(), PartyUsage::party);
        shares = Maps.uniqueIndex(usage.shares(), ShareForecast::share);
        listeners.forEach(listener -> shares.keySet().forEach(listener::shareKnown));
        listeners.forEach(listener -> parties.keySet().forEach(listener::partyKnown));
    }

    @Override
    public Map<String, PartyUsage> parties() {
        return parties;
    }

    @Override
    public Map<String, ShareForecast> shares() {
        return shares;
    }

    @Override
    public Map<String, Duration> threadTime() {
        return threadTime;
    }

    void add(Count count, long amount) {
        counts.addAndGet(count.ordinal(), amount);
    }

    void note(int peer, Conduct conduct) {
        progress(peer).conduct.incrementAndGet(conduct.ordinal());
    }

    /** The peers with any misbehavior. Any thread may call this. */
    public List<Integer> distrustedPeers() {
        return progressByReplica.keySet().stream()
                .filter(peer -> Stream.of(Conduct.values()).anyMatch(conduct -> count(peer, conduct) > 0))
                .sorted()
                .toList();
    }

    /** Forgets the record of each replica whose key has changed. */
    void configured(Map<Integer, ClientId> peers) {
        keys.forEach((peer, key) -> {
            if (!key.equals(peers.get(peer))) {
                progressByReplica.remove(peer);
                tellSplits(detector -> detector.forget(peer));
            }
        });
        keys = Map.copyOf(peers);
    }

    void admitted(Admission admission) {
        if (admission.outcome() == Admission.Outcome.BUSY) {
            add(Count.BUSY_ANSWERS, 1);
        }
    }

    /** Between two downloads, a replica may still be fetching a state: it then polls its peers. */
    void fetching(boolean isFetching, Optional<DownloadProgress> download) {
        isFetchingState = isFetching;
        download.ifPresent(catchUp::downloading);
    }

    void installing(DownloadProgress download) {
        progressMicros = clockMicros.getAsLong();
        catchUp.installing(download);
    }

    void restored(long sequence) {
        progressMicros = clockMicros.getAsLong();
        add(Count.STATE_TRANSFERS, 1);
        tellSplits(SplitDetector::onStateReplaced);
        catchUp.installed(sequence);
    }

    /** Counts and logs a damaged file, from any thread. The text is a sentence without its subject. */
    public void damaged(String what) {
        add(Count.DAMAGED_FILES, 1);
        LOG.warn("replica {} {}", replicaId, what);
    }

    public void historyHolds(long firstBatch, long bytes, Usage disk) {
        set(Level.HISTORY_FIRST_BATCH, firstBatch);
        set(Level.HISTORY_BYTES, bytes);
        historyDisk = Optional.of(disk).filter(known -> known.capacityBytes() > 0);
    }

    public void historyLacks(long batches) {
        set(Level.HISTORY_MISSING_BATCHES, batches);
    }

    void diverged(long sequence) {
        add(Count.DIVERGENCES, 1);
        health = Health.DIVERGED;
        healthLog.update(() -> Health.DIVERGED, sequence); // It may be over before the next sample.
    }

    void received(int from, Message message) {
        switch (message) {
            case Message.Status status -> heard(from, status.executed());
            case Message.Checkpoint checkpoint -> tellSplits(detector -> detector.onCheckpoint(from, checkpoint));
            default -> {
                if (from == leader) {
                    timeProposal(message);
                }
            }
        }
    }

    void heard(int from, long executed) {
        VoterProgress progress = progress(from);
        progress.executed = executed;
        progress.heardMicros = clockMicros.getAsLong();
    }

    void sent(Message message) {
        switch (message) {
            case Message.VoteMessage(var vote)
            when vote.kind() == SignedKind.ACCEPT -> {
                proposed.stop(vote.slot().sequence(), Phase.WRITE);
                accepted.start(vote.slot().sequence());
            }
            case Message.Checkpoint own -> tellSplits(detector -> detector.onOwnCheckpoint(own));
            default -> timeProposal(message);
        }
    }

    void stable(long sequence) {
        tellSplits(detector -> detector.onStable(sequence));
    }

    private void timeProposal(Message message) {
        switch (message) {
            case Message.Propose(var vote, var _) -> proposed.start(vote.slot().sequence());
            case Message.ProposeDigests(var vote, var _) ->
                proposed.start(vote.slot().sequence());
            default -> {}
        }
    }

    /** Counts a batch, and begins its execution phase. */
    void executing(DecidedBatch batch) {
        add(Count.BATCHES, 1);
        add(Count.ENVELOPES, batch.envelopes().size());
        executingEnvelopes = batch.envelopes().size();
        accepted.stop(batch.sequence(), Phase.ACCEPT);
        executionMicros = begin();
    }

    /** Passes an event to the split detector, from any thread. */
    public void tellSplits(Consumer<SplitDetector> event) {
        synchronized (splits) {
            event.accept(splits);
        }
    }

    /** Asks the split detector, from any thread. */
    public <T> T askSplits(Function<SplitDetector, T> question) {
        synchronized (splits) {
            return question.apply(splits);
        }
    }

    /** Any thread may call this. */
    public void setOutnumbered(boolean outnumbered) {
        isOutnumbered = outnumbered;
    }

    /** Whether the replica's start waits for an absent voter. */
    public void setAwaitingVoters(boolean isAwaiting) {
        isAwaitingVoters = isAwaiting;
    }

    /**
     * Whether the group is split, or a voter has other results and no quorum is known to share this replica's. It does not wait
     * for the next sample, because a restarted replica would seem ready until then.
     */
    public boolean mayBeSplit(List<Integer> voters) {
        return health == Health.SPLIT || askSplits(detector -> detector.isDisputed(voters));
    }

    void executed(long sequence, Digest chainHead) {
        executingEnvelopes = 0;
        catchUp.executed(sequence);
        tellSplits(detector -> detector.onExecuted(sequence, chainHead));
        end(Phase.EXECUTE, executionMicros);
    }

    /** Times a sync from now until its callback runs, on any thread. */
    Runnable timingSync(LongConsumer tookMicros) {
        long beginMicros = clockMicros.getAsLong();
        syncBegunMicros = beginMicros;
        return () -> {
            syncBegunMicros = NEVER;
            end(Phase.SYNC, beginMicros);
            tookMicros.accept(clockMicros.getAsLong() - beginMicros);
        };
    }

    /** Runs a write to the history. If it blocks the loop, the health names the disk. */
    boolean timingHistory(BooleanSupplier write) {
        historyBegunMicros = clockMicros.getAsLong();
        try {
            return write.getAsBoolean();
        } finally {
            historyBegunMicros = NEVER;
        }
    }

    private long pendingSyncMicros() {
        return Math.max(ageMicros(syncBegunMicros), ageMicros(historyBegunMicros));
    }

    private long ageMicros(long begunMicros) {
        return begunMicros == NEVER ? 0 : clockMicros.getAsLong() - begunMicros;
    }

    /** Whether an input may wait long for the loop. */
    public boolean isBlocked() {
        return isStalled() || catchUp.isAt(Stage.INSTALL);
    }

    /** Whether the loop has not turned for five seconds, whatever the reason. */
    private boolean isStalled() {
        return !isStopped && ageMicros(sampledMicros) > RECENT_MICROS;
    }

    /** The start of a phase. Without a listener it does not read the clock. */
    private long begin() {
        return listeners.isEmpty() ? NEVER : clockMicros.getAsLong();
    }

    private void end(Phase phase, long beginMicros) {
        if (beginMicros != NEVER) {
            long micros = clockMicros.getAsLong() - beginMicros;
            listeners.forEach(listener -> listener.phaseEnded(phase, micros));
        }
    }

    /**
     * Runs after each turn of the loop. It checks the leader each time, and samples the rest ten times a second at
     * most.
     */
    void turned(ReplicaNode node, long nowMicros) {
        node.order().ifPresent(this::followLeader);
        if (nowMicros - sampledMicros < SAMPLE_MICROS) {
            return;
        }
        OrderingReplica order = node.order().orElse(null);
        if (order == null) {
            sampledMicros = nowMicros;
            health = pendingSyncMicros() >= HUNG_SYNC_MICROS ? Health.SLOW_DISK : Health.DISK_FULL;
            logHealth();
            return;
        } else if (node.isReplaying()) {
            return; // It is still starting, and its state is that of an old checkpoint.
        }
        set(Level.PENDING_ENVELOPES, order.pendingEnvelopes());
        isDiskSlow =
                order.hasSlowDisk(replicaId) && order.fsyncLatencies().ownMicros(node.awakeMicros()) > SLOW_SYNC_MICROS;
        Health complete = node.hasAllPages() && node.isAnnounced() ? Health.READY : Health.LAGGING;
        Health waiting = node.isStandingBy() ? Health.READY : Health.NOT_VOTING;
        Health voting = order.takesPart() ? complete : waiting;
        follow(node.executor().state().faultRecord());
        follow(new BreakerStatus(
                node.executor().state().breakers(),
                node.breakers().vote().flatMap(Ruling::breaker),
                node.breakers().declinedQueries()));
        unreachable(node.addresses().unreachable());
        fetching(node.isFetchingState(), node.downloadProgress());
        sample(
                order.membership().voters(),
                node.executor().state().sequence(),
                order.isDiverged() ? Health.DIVERGED : voting);
    }

    /** A term's end is routine, so only a replaced leader is logged. */
    private void followLeader(OrderingReplica order) {
        if (order.replacedLeaders() > replacedLeaders) {
            LOG.info("replica {} has replaced its leader {}, which it suspected of a fault", replicaId, leader);
            add(Count.LEADER_CHANGES, order.replacedLeaders() - replacedLeaders);
            replacedLeaders = order.replacedLeaders();
        }
        if (order.completedTerms() > completedTerms) {
            add(Count.COMPLETED_TERMS, order.completedTerms() - completedTerms);
            completedTerms = order.completedTerms();
        }
        if (order.leader() != leader) {
            leader = order.leader();
            set(Level.LEADER, leader);
        }
    }

    void unreachable(List<Integer> peers) {
        unreachablePeers = peers;
    }

    /** Logs each vote once. */
    void follow(BreakerStatus now) {
        if (now.equals(breakers)) {
            return;
        }
        if (!now.vote().equals(breakers.vote())) {
            now.vote()
                    .ifPresent(vote -> LOG.warn(
                            "replica {} has voted for a circuit breaker in batch {}, against the handler {}",
                            replicaId,
                            vote.batch(),
                            vote.describe()));
        }
        breakers = now;
        listeners.forEach(listener -> listener.breakersKnown(now));
    }

    @Override
    public BreakerStatus breakers() {
        return breakers;
    }

    /** Logs each conviction and each new advice once. */
    void follow(FaultRecord record) {
        if (!record.equals(faultRecord)) {
            faultRecord = record;
            listeners.forEach(listener -> listener.faultRecordKnown(record));
        }
        for (Conviction conviction : record.convictions()) {
            if (conviction.number() > level(Level.CONVICTIONS)) {
                set(Level.CONVICTIONS, conviction.number());
                LOG.warn(
                        "replica {} records that {} {}. Run 'kingcobra status': if that shows a split, the service may be to blame",
                        replicaId,
                        record.accused(conviction).name(),
                        conviction.describeOffense());
            }
        }
        convictedVoters = record.convictedVoters();
        set(Level.CONVICTED_VOTERS, convictedVoters.size());
        set(Level.STANDBYS, record.standbys().size());
        set(Level.REPLACEMENTS_LEFT, record.replacementsLeft());
        if (!record.advice().equals(advice)) {
            advice = record.advice();
            advice.ifPresent(text -> LOG.warn("replica {}: {}", replicaId, text));
        }
    }

    /** Compares this replica with the group. {@code own} is its health by its own state alone. */
    void sample(List<Integer> voters, long executed, Health own) {
        heard(replicaId, executed);
        long nowMicros = clockMicros.getAsLong();
        long sinceMicros = nowMicros - RECENT_MICROS;
        GroupSize size = new GroupSize(voters.size());
        List<Integer> running = voters.stream()
                .filter(voter -> progress(voter).heardMicros >= sinceMicros)
                .toList();
        List<VoterProgress> heard = running.stream()
                .map(this::progress)
                .sorted(Comparator.<VoterProgress>comparingLong(voter -> voter.executed)
                        .reversed())
                .toList();
        // The (f+1)-th highest: a correct replica has got there, so no faulty one can make others look late.
        long groupSequence = heard.size() > size.f() ? heard.get(size.f()).executed : executed;
        VoterProgress self = progress(replicaId);
        Health found = Health.NO_QUORUM;
        if (heard.size() >= size.quorum()) {
            progressByReplica.values().forEach(progress -> progress.compareWithGroup(groupSequence, nowMicros));
            // More than f amnesiac replicas may never catch up. Their operator must learn that they do not vote.
            found = self.levelMicros >= sinceMicros || own == Health.NOT_VOTING ? own : Health.LAGGING;
            followReplay(executed, groupSequence, self.levelMicros >= sinceMicros);
        }
        List<VoterProgress> convicted =
                convictedVoters.stream().map(this::progress).toList();
        List<VoterProgress> sound = heard.stream()
                .filter(voter -> !convicted.contains(voter))
                .filter(voter -> voter.levelMicros >= sinceMicros || voter.executed >= groupSequence)
                .filter(voter -> voter == self
                        ? own == Health.READY && breakers.vote().isEmpty()
                        : voter.conduct.get(Conduct.PROOF.ordinal()) == 0)
                .toList();
        long spare = (long) size.f() - (size.n() - sound.size());
        // A voter that clients cannot reach still orders, so it uses up a spare fault, but shows no outage.
        long unreachable = unreachablePeers.stream()
                .map(this::progress)
                .filter(sound::contains)
                .count();
        set(Level.SEQUENCE, executed);
        set(Level.VOTERS, size.n());
        set(Level.QUORUM, size.quorum());
        set(Level.IS_VOTER, voters.contains(replicaId) ? 1 : 0);
        set(Level.LAG_BATCHES, Math.max(groupSequence, executed) - executed);
        set(Level.FAULTS_TOLERATED, spare < 0 ? spare : Math.max(0, spare - unreachable));
        sampledMicros = nowMicros;
        found = breakers.vote().isPresent() ? Health.AWAITING_BREAKER : found;
        found = askSplits(detector -> detector.check(running, size)) ? Health.SPLIT : found;
        found = own == Health.DIVERGED ? own : found;
        found = isAwaitingVoters ? Health.STARTING : found;
        health = isOutnumbered ? Health.OTHER_HISTORY : found;
        logHealth();
    }

    private void followReplay(long executed, long groupSequence, boolean isLevel) {
        if (isFetchingState && catchUp.isAt(Stage.DOWNLOAD)) {
            return;
        }
        if (isLevel) {
            catchUp.caughtUp(executed);
        } else {
            catchUp.replaying(executed, groupSequence);
        }
    }

    private void set(Level level, long value) {
        levels.set(level.ordinal(), value);
    }

    private VoterProgress progress(int replica) {
        VoterProgress known = progressByReplica.get(replica);
        if (known == null) {
            known = progressByReplica.computeIfAbsent(replica, _ -> new VoterProgress());
            if (replica != replicaId) {
                listeners.forEach(listener -> listener.peerKnown(replica));
            }
        }
        return known;
    }

    @Override
    public int replica() {
        return replicaId;
    }

    @Override
    public Health health() {
        Health last = isStopped ? Health.STOPPED : health;
        long ageMicros = clockMicros.getAsLong() - sampledMicros;
        boolean isSlow = isDiskSlow && !isStalled() && (last == Health.READY || last == Health.LAGGING);
        if (isSlow || (last != Health.STOPPED && pendingSyncMicros() >= HUNG_SYNC_MICROS)) {
            return Health.SLOW_DISK;
        } else if (last == Health.STOPPED || last == Health.STARTING || ageMicros <= RECENT_MICROS) {
            return last == Health.READY && isClockWithheld ? Health.CLOCK_AHEAD : last;
        }
        long idleMicros = Math.min(ageMicros, clockMicros.getAsLong() - progressMicros);
        if (catchUp.isAt(Stage.INSTALL)) {
            return idleMicros > STUCK_IN_INSTALL_MICROS ? Health.STUCK : Health.LAGGING;
        }
        return idleMicros > STUCK_MICROS ? Health.STUCK : Health.BUSY;
    }

    @Override
    public long level(Level level) {
        long sampled = levels.get(level.ordinal());
        return switch (level) {
            case DISK_PENDING_SYNC_SECONDS -> TimeUnit.MICROSECONDS.toSeconds(pendingSyncMicros());
            case TRANSFER_FETCHED_BYTES, TRANSFER_TOTAL_BYTES ->
                catchUp.progress()
                        .filter(now -> now.stage() != Stage.REPLAY)
                        .map(now -> level == Level.TRANSFER_TOTAL_BYTES ? now.total() : now.done())
                        .orElse(0L);
            case CLOCK_OFFSET_SECONDS -> {
                long agreedMicros = time.agreedMicros();
                boolean isKnown = agreedMicros != 0 && readingMicros != 0;
                yield isKnown ? TimeUnit.MICROSECONDS.toSeconds(readingMicros - agreedMicros) : 0;
            }
            case PENDING_ENVELOPES -> isSampling() ? sampled : Math.max(sampled, executingEnvelopes);
            case FAULTS_TOLERATED -> {
                if (isSampling()) {
                    yield sampled;
                }
                int voters = (int) level(Level.VOTERS);
                yield voters == 0 ? 0 : new GroupSize(voters).f() - voters;
            }
            default -> sampled;
        };
    }

    /** The loop samples the gauges, so its last healthy values would outlast it. */
    private boolean isSampling() {
        return switch (health()) {
            case STOPPED, STARTING, STUCK, BUSY, DISK_FULL -> false;
            case SLOW_DISK -> !isStalled() && health != Health.DISK_FULL && health != Health.SLOW_DISK;
            default -> !isStalled();
        };
    }

    @Override
    public long count(Count count) {
        return counts.get(count.ordinal());
    }

    @Override
    public long count(int peer, Conduct conduct) {
        VoterProgress known = progressByReplica.get(peer);
        return known == null ? 0 : known.conduct.get(conduct.ordinal());
    }

    @Override
    public void listen(MetricsListener listener) {
        listeners.add(listener);
        listener.faultRecordKnown(faultRecord);
        listener.breakersKnown(breakers);
        storage.keySet().forEach(listener::storeKnown);
        parties.keySet().forEach(listener::partyKnown);
        shares.keySet().forEach(listener::shareKnown);
        progressByReplica.keySet().stream().filter(peer -> peer != replicaId).forEach(listener::peerKnown);
    }
}
