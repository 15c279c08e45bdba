package org.kingcobra.sim.internal.start;

import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.message.Refusal;
import org.kingcobra.bft.internal.node.replica.BootRecords;
import org.kingcobra.bft.internal.node.replica.Startup;
import org.kingcobra.bft.internal.order.OrderSettings;
import org.kingcobra.bft.internal.util.wire.BootRecord;
import org.kingcobra.bft.internal.util.wire.FrameKind;
import org.kingcobra.bft.internal.util.wire.LinkHistory;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.sim.report.Mark;

/**
 * The simulator's shell around {@link Startup}: nobody sets a folder up, and the replicas find their history as on the
 * network. Two processes that reach each other have a link, which delivers its frames in order until it closes. {@link
 * StartCheck} judges each correct process, and {@link ByzantineStartup} speaks for the others.
 */
public final class SimBoots {
    private static final int TICKS_PER_TIMEOUT = 16;
    private static final int GRACE_TIMEOUTS = 2;

    /** The mean delay of a link is a leader timeout divided by one of these. */
    private static final List<Integer> DELAYS_PER_TIMEOUT = List.of(1_000, 1_000, 1_000, 100, 16);

    private final BootMachines site;
    private final RandomStream random;
    private final long timeoutMicros;
    private final BootstrapOracle oracle;
    private final ByzantineStartup faulty;
    private final List<BootFolder> folders;
    private final TreeMap<Integer, BootProcess> processes = new TreeMap<>();

    /** Whether the operator declares absent voters lost in advance. Otherwise they do so when a start has hung. */
    private final boolean isOperatorHasty;

    private boolean isTicking;

    public SimBoots(BootMachines site, RandomStream random) {
        this.site = site;
        this.random = random;
        this.timeoutMicros = site.settings(0).timers().leaderTimeoutMicros();
        this.oracle = new BootstrapOracle(site);
        this.faulty = new ByzantineStartup(site, oracle, random);
        this.folders = new ArrayList<>(Collections.nCopies(site.machines(), BootFolder.EMPTY));
        this.isOperatorHasty = random.below(2) == 0;
    }

    /** How long a simulated start waits for a silent peer. */
    public static long graceMicros(OrderSettings timers) {
        return GRACE_TIMEOUTS * timers.leaderTimeoutMicros();
    }

    public BootFolder folder(int replicaId) {
        return folders.get(replicaId);
    }

    /** Ends the machine's process, and gives it another folder. */
    public void mount(int replicaId, BootFolder folder) {
        end(replicaId);
        folders.set(replicaId, folder);
    }

    /** The Byzantine replicas act as if they had empty folders, until they see a new history. */
    public void feignEmptyFolders() {
        faulty.holdBackProofs();
        IntStream.range(0, site.machines())
                .filter(site::isByzantine)
                .forEach(replicaId -> mount(replicaId, BootFolder.EMPTY));
    }

    /** Starts a process on the machine, in place of any that runs. It ends at once if it cannot use its folder. */
    public void start(int replicaId) {
        end(replicaId);
        if (!isTicking) {
            isTicking = true;
            tickLater();
        }
        Startup.Settings self = site.settings(replicaId);
        BootFolder found = folder(replicaId);
        ByteString nonce = Digest.hasher().add(random.nextLong()).digest().bytes();
        BootRecord record = BootRecords.atStart(self, found.contents(), nonce);
        StartCheck check = new StartCheck(site, oracle, self, record);
        boolean isRefused = BootRecords.refusal(self, record).isPresent();
        check.opens(found, isRefused);
        if (!isRefused && (found.record().equals(Optional.of(record)) || site.takesWrite(replicaId))) {
            folders.set(replicaId, found.with(record));
            BootProcess process = new BootProcess(self, record, check);
            processes.put(replicaId, process);
            process.step(nowMicros -> process.startup.begin());
        }
    }

    /** Ends the machine's process, if it has one. Its links close. */
    public void end(int replicaId) {
        BootProcess process = processes.remove(replicaId);
        if (process != null) {
            List.copyOf(process.links.values()).forEach(link -> close(process, link.to));
        }
    }

    public boolean runs(int replicaId) {
        return processes.containsKey(replicaId);
    }

    /** Whether the replica's process has begun to order. */
    public boolean isOrdering(int replicaId) {
        BootProcess process = processes.get(replicaId);
        return process != null && process.isOrdering;
    }

    /** Whether the replica's process exchanges messages of ordering and state transfer with this peer. */
    public boolean ordersWith(int replicaId, int peer) {
        BootProcess process = processes.get(replicaId);
        return process != null
                && process.isOrdering
                && !process.startup.foreignPeers().contains(peer);
    }

    private void tickLater() {
        site.after(timeoutMicros / TICKS_PER_TIMEOUT, () -> {
            for (BootProcess process : List.copyOf(processes.values())) {
                for (int peer = 0; peer < site.machines() && process.isAlive(); peer++) {
                    if (peer != process.id) {
                        dial(process, peer);
                    }
                }
                process.tick();
            }
            tickLater();
        });
    }

    /** A link closes when a partition cuts it, and opens some time after both ends can reach each other. */
    private void dial(BootProcess process, int peer) {
        BootProcess other = processes.get(peer);
        if (other == null || !site.reaches(process.id, peer) || !site.reaches(peer, process.id)) {
            process.unreachable.add(peer);
            if (other != null && process.links.containsKey(peer)) {
                close(process, other);
            }
        } else if (!process.links.containsKey(peer) && random.below(3) == 0) {
            long delayMicros = timeoutMicros / random.pick(DELAYS_PER_TIMEOUT);
            process.links.put(peer, new Link(other, delayMicros));
            other.links.put(process.id, new Link(process, delayMicros));
            process.linked(peer);
            other.linked(process.id);
        }
    }

    private static void close(BootProcess one, BootProcess other) {
        one.links.remove(other.id);
        other.links.remove(one.id);
        one.unlinked(other.id);
        other.unlinked(one.id);
    }

    /** One direction of a link. */
    private static final class Link {
        private final BootProcess to;
        private final long meanDelayMicros;
        private final ArrayDeque<StartFrame> inFlight = new ArrayDeque<>();
        private int ageTicks;

        Link(BootProcess to, long meanDelayMicros) {
            this.to = to;
            this.meanDelayMicros = meanDelayMicros;
        }
    }

    /** Ends a step of a process whose disk has refused a write, or whose replica could not start. */
    private static final class ProcessEnded extends RuntimeException {
        private static final long serialVersionUID = 1;

        ProcessEnded() {
            super(null, null, false, false);
        }
    }

    /** One run of a replica's process. */
    private final class BootProcess implements Startup.Io {
        private final int id;
        private final Startup startup;
        private final StartCheck check;
        private final TreeMap<Integer, Link> links = new TreeMap<>();
        private final TreeSet<Integer> unreachable = new TreeSet<>();
        private final long folderAgeMicros;
        private final long declarationMicros;
        private boolean isOrdering;

        /** A copy is from last night, and now and then a machine has been down for as long. */
        BootProcess(Startup.Settings self, BootRecord record, StartCheck check) {
            this.id = self.replicaId();
            boolean isOld = folder(id).loggedHistoryId().isEmpty() || folder(id).isCopy() || random.below(4) == 0;
            this.folderAgeMicros = isOld ? TimeUnit.DAYS.toMicros(1) : TimeUnit.MINUTES.toMicros(1);
            this.declarationMicros = site.nowMicros(id) + (isOperatorHasty ? 0 : self.graceMicros() + timeoutMicros);
            this.check = check;
            this.startup = new Startup(self, record, this);
        }

        boolean isAlive() {
            return this == processes.get(id);
        }

        void step(LongConsumer event) {
            site.run(id, () -> {
                try {
                    if (isAlive()) {
                        check.beginStep(this);
                        event.accept(site.nowMicros(id));
                    }
                } catch (ProcessEnded e) {
                    end(id);
                    site.ended(id);
                }
            });
        }

        void tick() {
            step(nowMicros -> {
                check.beginTick();
                startup.onTick(nowMicros);
                check.endTick(startup);
                if (site.isByzantine(id)) {
                    for (Map.Entry<Integer, Link> link : links.entrySet()) {
                        int peer = link.getKey();
                        faulty.unasked(id, peer, link.getValue().ageTicks++, startup.announcement())
                                .forEach(frame -> transmit(peer, frame));
                    }
                }
            });
        }

        void linked(int peer) {
            unreachable.remove(peer);
            step(nowMicros -> {
                check.linked(peer);
                startup.onLinked(peer);
            });
        }

        void unlinked(int peer) {
            step(nowMicros -> {
                check.unlinked(peer);
                startup.onUnlinked(peer);
            });
        }

        private void receive(int from, StartFrame frame) {
            step(nowMicros -> {
                check.receives(from, frame);
                if (site.isByzantine(id)) {
                    faulty.learn(from, frame);
                }
                switch (frame.kind()) {
                    case BOOT_TOKEN ->
                        startup.onToken(from, site.settings(from).identity().id(), frame.payload(), nowMicros);
                    case WITNESS -> startup.onWitness(from, frame.witness(), nowMicros);
                    case HISTORY -> startup.onAnnouncement(from, frame.announcement(), nowMicros);
                    default -> startup.onBootstrap(from, frame.payload(), nowMicros);
                }
            });
        }

        private void transmit(int peer, StartFrame frame) {
            Link link = links.get(peer);
            if (link != null) {
                link.inFlight.add(frame);
                site.after(1 + random.exponential(link.meanDelayMicros), () -> {
                    if (link == links.get(peer)) {
                        link.to.receive(id, link.inFlight.remove());
                    }
                });
            }
        }

        private void send(int peer, StartFrame frame) {
            check.sends(peer, frame, folder(id).isCopy());
            if (site.isByzantine(id)) {
                faulty.learn(id, frame);
                faulty.instead(id, peer, frame).forEach(other -> transmit(peer, other));
            } else {
                transmit(peer, frame);
            }
        }

        private static void require(boolean hasSucceeded) {
            if (!hasSucceeded) {
                throw new ProcessEnded();
            }
        }

        @Override
        public Configuration configuration() {
            return site.configuration();
        }

        @Override
        public boolean hasGroupRun() {
            return site.hasGroupRun(links.keySet());
        }

        @Override
        public boolean isUnreachable(int peer) {
            return unreachable.contains(peer);
        }

        @Override
        public boolean isDeclaredLost(int peer) {
            return site.nowMicros(id) >= declarationMicros;
        }

        @Override
        public long folderAgeMicros() {
            return folderAgeMicros;
        }

        @Override
        public boolean hasForgotten(Certificate vote) {
            return site.hasForgotten(id, vote);
        }

        @Override
        public void send(int peer, FrameKind kind, ByteString payload) {
            send(peer, new StartFrame(kind, payload));
        }

        @Override
        public void announce(int peer, LinkHistory own) {
            LinkHistory.Builder frame = own.toBuilder();
            site.newestSignedBy(id, peer).ifPresent(vote -> frame.setYourVote(MessageCodec.encode(vote)));
            send(peer, StartFrame.of(frame.build()));
        }

        @Override
        public void store(BootRecord record) {
            require(tryStore(record));
        }

        @Override
        public boolean tryStore(BootRecord record) {
            if (!site.takesWrite(id)) {
                check.isRefusedAWrite();
                return false;
            }
            check.stores(record);
            folders.set(id, folder(id).with(record));
            return true;
        }

        @Override
        public void setFirstBoot(boolean isFirst) {
            require(site.takesWrite(id));
            folders.set(id, folder(id).withFirstBootFile(isFirst));
            site.setFirstBoot(id, isFirst);
        }

        @Override
        public void start(Digest historyId) {
            check.starts(historyId, folder(id));
            require(site.start(id));
            folders.set(id, folder(id).startedIn(historyId));
        }

        @Override
        public void beginOrdering() {
            check.beginsOrdering();
            isOrdering = true;
            site.beginOrdering(id);
        }

        @Override
        public void quarantineFiles(Certificate vote) {
            check.quarantines(vote);
            require(site.quarantineFiles(id, vote));
        }

        @Override
        public void stop(String reason) {
            check.stops();
            site.reach(Mark.STOPPED_ON_HISTORY_MISMATCH);
            throw new ProcessEnded();
        }

        @Override
        public void reportLaterBoot() {
            // The stored verdict says the same.
        }

        @Override
        public void reportForeign(int peer, Digest own, Digest other) {
            // StartCheck compares the whole set of such peers.
        }

        @Override
        public void reportRefused(int peer, Refusal reason) {
            if (site.isByzantine(peer)) {
                site.reach(Mark.FALSE_START_REFUSED);
            } else if (!site.isByzantine(id)) {
                site.violate(id, "it refuses a frame of the correct replica " + peer + " as " + reason);
            }
        }
    }
}
