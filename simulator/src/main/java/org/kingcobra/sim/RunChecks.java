package org.kingcobra.sim;

import com.google.common.collect.ImmutableList;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.NamedRequest;
import org.kingcobra.bft.ReplicaFault;
import org.kingcobra.bft.internal.engine.DecidedBatch;
import org.kingcobra.bft.internal.execution.Execution;
import org.kingcobra.bft.internal.log.Recovered;
import org.kingcobra.bft.internal.log.ReplicaLog;
import org.kingcobra.bft.internal.order.Evidence;
import org.kingcobra.bft.internal.order.Incarnation;
import org.kingcobra.bft.internal.order.Message;
import org.kingcobra.bft.internal.order.OrderingReplica;
import org.kingcobra.bft.internal.order.Slot;
import org.kingcobra.bft.internal.replica.ResourceUsage;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.sim.check.CalmPeriod;
import org.kingcobra.sim.check.Check;
import org.kingcobra.sim.check.Check.Answered;
import org.kingcobra.sim.check.Check.Ending;
import org.kingcobra.sim.check.Check.Executed;
import org.kingcobra.sim.check.Check.Judged;
import org.kingcobra.sim.check.Check.Read;
import org.kingcobra.sim.check.Check.Restored;
import org.kingcobra.sim.check.Check.Signed;
import org.kingcobra.sim.check.Check.Standing;
import org.kingcobra.sim.check.Check.Summarised;
import org.kingcobra.sim.check.Check.Told;
import org.kingcobra.sim.check.Checks;
import org.kingcobra.sim.check.Facts;
import org.kingcobra.sim.check.Facts.SeatView;
import org.kingcobra.sim.check.FairShares;
import org.kingcobra.sim.check.FullTerms;
import org.kingcobra.sim.check.ServiceExceptions;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.kernel.SimDisk;

/** Tells the invariants what happens in a group, and the group what they find. */
final class RunChecks implements Observer {
    private final SimGroup group;
    private final Checks checks;
    private final @Nullable Message[] latest;

    /** Promises no speed. */
    RunChecks(SimGroup group) {
        this(group, CalmPeriod.NONE);
    }

    RunChecks(SimGroup group, CalmPeriod calm) {
        this.group = group;
        this.latest = new Message[group.seats()];
        Facts facts = new Facts(
                group.seats(),
                group.settings(),
                group.parties().rules(),
                new GroupSeats(group),
                group.parties()::signedByReplica,
                group.parties()::isSaidBy,
                group.parties()::proves,
                group.parties()::membership);
        TreeSet<Integer> tags = new TreeSet<>(List.of(NamedRequest.TAG));
        group.session().mounts().forEach(mount -> tags.add(mount.tag()));
        this.checks = new Checks(
                facts,
                tags,
                group.session().model(),
                (findings, order) -> ImmutableList.<Check>builder()
                        .addAll(group.session().invariants(findings, order))
                        .add(new FullTerms(facts, calm, findings))
                        .add(new FairShares(facts, calm, findings))
                        .add(new ServiceExceptions(group.workload()::expects, findings))
                        .build());
    }

    /** What was found so far. */
    List<Violation> found() {
        return checks.violations();
    }

    /** To be called when the run is over. */
    void end() {
        List<Standing> replicas = group.parties().membership().chain().newest().seats().keySet().stream()
                .map(seat -> new Standing(
                        seat, group.replica(seat).host(), group.replica(seat).hasArchive()))
                .toList();
        checks.ended(new Ending(
                group.nowMicros(),
                replicas,
                group.clients().stream()
                        .flatMap(client -> client.unanswered().stream())
                        .toList()));
        checks.violations().forEach(group::violate);
    }

    @Override
    public void sent(long atMicros, int from, int to, SimMessage message) {
        if (message instanceof SimMessage.Ordering ordering && isNews(from, ordering.message())) {
            checks.said(atMicros, from, ordering.message());
        }
    }

    /** Not the same to the next peer. */
    private boolean isNews(int from, Message message) {
        boolean isNews = latest[from] != message;
        latest[from] = message;
        return isNews;
    }

    @Override
    public void arrived(int seat, ByteString envelope) {
        checks.arrived(seat, envelope);
    }

    @Override
    public void unlinked(int seat, int peer) {
        checks.unlinked(seat, peer);
    }

    @Override
    public void began(long atMicros, int seat, Incarnation incarnation) {
        checks.began(atMicros, seat, incarnation);
    }

    @Override
    public void executed(long atMicros, int seat, DecidedBatch batch, Execution execution) {
        if (!group.isByzantine(seat)) { // whatever is executed there
            checks.executed(new Executed(
                    atMicros,
                    seat,
                    batch.envelopes(),
                    execution,
                    group.replica(seat).host().orElseThrow()));
        }
    }

    @Override
    public void judged(Judged event) {
        checks.judged(event);
    }

    @Override
    public void summarised(long atMicros, int seat, long sequence, Digest state) {
        checks.summarised(new Summarised(atMicros, seat, sequence, state));
    }

    @Override
    public void stabilised(long atMicros, int seat, long sequence) {
        checks.stabilised(atMicros, seat, sequence);
    }

    @Override
    public void restored(long atMicros, int seat, long sequence, Digest chainHead) {
        checks.restored(new Restored(atMicros, seat, sequence, chainHead));
    }

    @Override
    public void heardFromFaulty(long atMicros, int seat, int from, SimMessage message) {
        if (message instanceof SimMessage.Ordering ordering
                && group.replica(seat).hears()) {
            checks.heard(atMicros, seat, ordering.message());
        }
    }

    @Override
    public void asked(Signed event) {
        checks.signed(event);
    }

    @Override
    public void answered(Answered event, ByteString leaf) {
        checks.answered(event);
    }

    @Override
    public void told(Told event) {
        checks.told(event);
    }

    @Override
    public void read(Read event) {
        checks.read(event);
    }

    @Override
    public void blamed(long atMicros, int client, ReplicaFault fault) {
        checks.blamed(atMicros, client, fault);
    }

    @Override
    public void toldClock(long atMicros, int seat, long readingMicros) {
        checks.toldClock(atMicros, seat, readingMicros);
    }

    @Override
    public void reported(long atMicros, int seat, Evidence evidence) {
        checks.reported(atMicros, seat, evidence);
    }

    /** What a link between the two has damaged looks as if its sender had. */
    @Override
    public void suspected(long atMicros, int seat, int suspect, String why) {
        if (!group.network().hasDamaged(suspect, seat) && !group.network().hasDamaged(seat, suspect)) {
            checks.suspected(atMicros, seat, suspect, why);
        }
    }

    @Override
    public void diverged(long atMicros, int seat, long sequence) {
        checks.diverged(atMicros, seat, sequence);
    }

    @Override
    public void held(long atMicros, int seat, ResourceUsage usage) {
        checks.held(atMicros, seat, usage);
    }

    @Override
    public void crashed(long atMicros, int seat) {
        checks.crashed(atMicros, seat);
    }

    @Override
    public void broken(long atMicros, int seat, String what) {
        if (!group.isByzantine(seat)) {
            group.violate(
                    new Violation("I0", atMicros, seat, group.replica(seat).executed(), "own bug: " + what));
        }
    }

    /** The seats of a group as its invariants see them. */
    static final class GroupSeats implements SeatView {
        private final SimGroup group;

        GroupSeats(SimGroup group) {
            this.group = group;
        }

        @Override
        public boolean isFaulty(int seat) {
            return group.isFaulty(seat);
        }

        @Override
        public boolean isByzantine(int seat) {
            return group.isByzantine(seat);
        }

        @Override
        public boolean isAccountable(int seat) {
            return group.isAccountable(seat);
        }

        @Override
        public Optional<Slot> regency(int seat) {
            SimReplica replica = group.replica(seat);
            return replica.takesPart() ? replica.regency() : Optional.empty();
        }

        @Override
        public boolean keepsProposal(int seat, long sequence) {
            return group.replica(seat)
                    .order()
                    .filter(order -> order.keepsProposal(sequence))
                    .isPresent();
        }

        @Override
        public long logEnd(int seat) {
            return group.replica(seat).order().map(OrderingReplica::logEnd).orElse(0L);
        }

        @Override
        public boolean judgesProposal(int seat, long sequence) {
            return group.replica(seat)
                    .order()
                    .filter(order -> order.judgesProposal(sequence))
                    .isPresent();
        }

        @Override
        public long clockMicros(int seat) {
            return group.clock(seat).nowMicros();
        }

        @Override
        public boolean isSpent(int seat, ByteString envelope) {
            return group.replica(seat).isSpent(envelope);
        }

        @Override
        public long configurationOf(int client) {
            return group.clients().get(client - group.seats()).configuration().number();
        }

        @Override
        public List<Integer> skipped(long membership) {
            return group.parties().skipped(membership);
        }

        @Override
        public Optional<Recovered> log(int seat) {
            return group.deployment().forgets()
                    ? Optional.empty()
                    : Optional.of(ReplicaLog.inspect(
                            group.disk(seat), group.replica(seat).logOwner()));
        }

        @Override
        public SimDisk disk(int seat) {
            return group.disk(seat);
        }
    }
}
