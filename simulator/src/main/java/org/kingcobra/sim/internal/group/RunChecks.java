package org.kingcobra.sim.internal.group;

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
import org.kingcobra.bft.internal.message.Evidence;
import org.kingcobra.bft.internal.message.Incarnation;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.order.OrderingReplica;
import org.kingcobra.bft.internal.replica.ResourceUsage;
import org.kingcobra.bft.model.Digest;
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
import org.kingcobra.sim.check.Observer;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.internal.check.Checks;
import org.kingcobra.sim.internal.check.FairShares;
import org.kingcobra.sim.internal.check.FaultFreePeriod;
import org.kingcobra.sim.internal.check.FullTerms;
import org.kingcobra.sim.internal.check.RunContext;
import org.kingcobra.sim.internal.check.RunContext.ReplicaView;
import org.kingcobra.sim.internal.check.ServiceExceptions;
import org.kingcobra.sim.internal.kernel.SimDisk;
import org.kingcobra.sim.internal.kernel.SimMessage;

/** Tells the invariants what happens in a group, and the group what they find. */
final class RunChecks implements Observer {
    private final SimGroup group;
    private final Checks checks;
    private final @Nullable Message[] latest;

    /** Promises no speed. */
    RunChecks(SimGroup group) {
        this(group, FaultFreePeriod.NONE);
    }

    RunChecks(SimGroup group, FaultFreePeriod calm) {
        this.group = group;
        this.latest = new Message[group.replicaCount()];
        RunContext facts = new RunContext(
                group.replicaCount(),
                group.settings(),
                group.identities().rules(),
                new GroupReplicas(group),
                group.identities()::signedByReplica,
                group.identities()::isSaidBy,
                group.identities()::proves,
                group.identities()::membership);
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
        List<Standing> replicas = group.identities().membership().chain().newest().members().keySet().stream()
                .map(replicaId -> new Standing(
                        replicaId,
                        group.replica(replicaId).host(),
                        group.replica(replicaId).hasArchive()))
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
    public void arrived(int replicaId, ByteString envelope) {
        checks.arrived(replicaId, envelope);
    }

    @Override
    public void unlinked(int replicaId, int peer) {
        checks.unlinked(replicaId, peer);
    }

    @Override
    public void began(long atMicros, int replicaId, Incarnation incarnation) {
        checks.began(atMicros, replicaId, incarnation);
    }

    @Override
    public void executed(long atMicros, int replicaId, DecidedBatch batch, Execution execution) {
        if (!group.isByzantine(replicaId)) { // whatever is executed there
            checks.executed(new Executed(
                    atMicros,
                    replicaId,
                    batch.envelopes(),
                    execution,
                    group.replica(replicaId).host().orElseThrow()));
        }
    }

    @Override
    public void judged(Judged event) {
        checks.judged(event);
    }

    @Override
    public void summarised(long atMicros, int replicaId, long sequence, Digest state) {
        checks.summarised(new Summarised(atMicros, replicaId, sequence, state));
    }

    @Override
    public void stabilised(long atMicros, int replicaId, long sequence) {
        checks.stabilised(atMicros, replicaId, sequence);
    }

    @Override
    public void restored(long atMicros, int replicaId, long sequence, Digest chainHead) {
        checks.restored(new Restored(atMicros, replicaId, sequence, chainHead));
    }

    @Override
    public void heardFromFaulty(long atMicros, int replicaId, int from, SimMessage message) {
        if (message instanceof SimMessage.Ordering ordering
                && group.replica(replicaId).hears()) {
            checks.heard(atMicros, replicaId, ordering.message());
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
    public void toldClock(long atMicros, int replicaId, long readingMicros) {
        checks.toldClock(atMicros, replicaId, readingMicros);
    }

    @Override
    public void reported(long atMicros, int replicaId, Evidence evidence) {
        checks.reported(atMicros, replicaId, evidence);
    }

    /** What a link between the two has damaged looks as if its sender had. */
    @Override
    public void suspected(long atMicros, int replicaId, int suspect, String why) {
        if (!group.network().hasDamaged(suspect, replicaId) && !group.network().hasDamaged(replicaId, suspect)) {
            checks.suspected(atMicros, replicaId, suspect, why);
        }
    }

    @Override
    public void diverged(long atMicros, int replicaId, long sequence) {
        checks.diverged(atMicros, replicaId, sequence);
    }

    @Override
    public void held(long atMicros, int replicaId, ResourceUsage usage) {
        checks.held(atMicros, replicaId, usage);
    }

    @Override
    public void crashed(long atMicros, int replicaId) {
        checks.crashed(atMicros, replicaId);
    }

    @Override
    public void broken(long atMicros, int replicaId, String what) {
        if (!group.isByzantine(replicaId)) {
            group.violate(new Violation(
                    "I0", atMicros, replicaId, group.replica(replicaId).executed(), "own bug: " + what));
        }
    }

    /** The seats of a group as its invariants see them. */
    static final class GroupReplicas implements ReplicaView {
        private final SimGroup group;

        GroupReplicas(SimGroup group) {
            this.group = group;
        }

        @Override
        public boolean isFaulty(int replicaId) {
            return group.isFaulty(replicaId);
        }

        @Override
        public boolean isByzantine(int replicaId) {
            return group.isByzantine(replicaId);
        }

        @Override
        public boolean isAccountable(int replicaId) {
            return group.isAccountable(replicaId);
        }

        @Override
        public Optional<Slot> regency(int replicaId) {
            SimReplica replica = group.replica(replicaId);
            return replica.takesPart() ? replica.regency() : Optional.empty();
        }

        @Override
        public boolean keepsProposal(int replicaId, long sequence) {
            return group.replica(replicaId)
                    .order()
                    .filter(order -> order.keepsProposal(sequence))
                    .isPresent();
        }

        @Override
        public long logEnd(int replicaId) {
            return group.replica(replicaId).order().map(OrderingReplica::logEnd).orElse(0L);
        }

        @Override
        public boolean judgesProposal(int replicaId, long sequence) {
            return group.replica(replicaId)
                    .order()
                    .filter(order -> order.judgesProposal(sequence))
                    .isPresent();
        }

        @Override
        public long clockMicros(int replicaId) {
            return group.clock(replicaId).nowMicros();
        }

        @Override
        public boolean isSpent(int replicaId, ByteString envelope) {
            return group.replica(replicaId).isSpent(envelope);
        }

        @Override
        public long configurationOf(int client) {
            return group.clients()
                    .get(client - group.replicaCount())
                    .configuration()
                    .number();
        }

        @Override
        public List<Integer> skipped(long membership) {
            return group.identities().skipped(membership);
        }

        @Override
        public Optional<Recovered> log(int replicaId) {
            return group.deployment().forgets()
                    ? Optional.empty()
                    : Optional.of(ReplicaLog.inspect(
                            group.disk(replicaId), group.replica(replicaId).logOwner()));
        }

        @Override
        public SimDisk disk(int replicaId) {
            return group.disk(replicaId);
        }
    }
}
