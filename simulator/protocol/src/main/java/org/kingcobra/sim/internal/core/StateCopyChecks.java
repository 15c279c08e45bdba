package org.kingcobra.sim.internal.core;

import static org.kingcobra.sim.check.InvariantId.EXACTLY_ONCE;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.CoreCommands;
import org.kingcobra.bft.internal.execution.DecidedBatch;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.Envelope;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.storage.state.StateImage;
import org.kingcobra.bft.membership.Authority;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.Charter;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.bft.status.ServiceStatus;
import org.kingcobra.sim.check.InvariantId;
import org.kingcobra.sim.internal.model.CoreModel;
import org.kingcobra.sim.random.RandomStream;

/** Checks what copies of the state must show: an old folder, a forked one, and the backup of a recovered group. */
final class StateCopyChecks {
    private static final int STARTS_KEPT = 32;

    private final CoreGroup group;
    private final BiConsumer<InvariantId, String> violate;
    /** The batch of each start, by replica id. */
    private final Map<Integer, List<Long>> starts = new TreeMap<>();

    private Optional<BatchExecutor> old = Optional.empty();
    private Optional<BatchExecutor> forked = Optional.empty();
    private int forker;

    /** @param violate takes an invariant and the description of its violation */
    StateCopyChecks(CoreGroup group, BiConsumer<InvariantId, String> violate) {
        this.group = group;
        this.violate = violate;
    }

    void started(int replicaId, long sequence) {
        starts.computeIfAbsent(replicaId, _ -> new ArrayList<>()).add(sequence);
    }

    /** Keeps the present state twice. In one copy a replica then starts, as it does from a restored folder. */
    void take(BatchExecutor executor, RandomStream random) throws MalformedStateException {
        StateImage state = executor.snapshot();
        BatchExecutor branch = group.upgraded(group.restored(group.genesis, state));
        forker = random.pick(executor.state().configuration().voters());
        Identity replica =
                group.identity(executor.state().configuration().key(forker).orElseThrow());
        long number = executor.state().firstFreeOperation(replica.id());
        RequestedOperation start = new RequestedOperation(CoreRequests.TAG, CoreCommands.started(random.nextLong()));
        ByteString envelope = new EnvelopeSigner(group.genesis.groupId(), replica).sign(number, number, List.of(start));
        branch.apply(new DecidedBatch(branch.state().sequence() + 1, List.of(envelope)));
        old = Optional.of(group.restored(group.genesis, state));
        forked = Optional.of(branch)
                .filter(_ -> number <= Limits.operationMax(branch.state().sequence()));
    }

    /** An old copy is no fork. A forked one is, until later starts of its replica have displaced the proof. */
    void check(GroupState state) {
        old.ifPresent(copy -> expectFork(state, copy.state(), OptionalLong.empty()));
        List<Long> own = starts.getOrDefault(forker, List.of());
        forked.filter(copy -> own.size() < STARTS_KEPT
                        || own.get(own.size() - STARTS_KEPT) < copy.state().sequence())
                .ifPresent(copy -> expectFork(
                        state, copy.state(), OptionalLong.of(copy.state().sequence())));
    }

    private void expectFork(GroupState state, GroupState copy, OptionalLong expected) {
        for (OptionalLong found : List.of(state.fork(copy), copy.fork(state))) {
            if (!found.equals(expected)) {
                violate.accept(
                        CoreModel.INVARIANT,
                        "the fork from a copy of batch " + copy.sequence() + " is " + found + " instead of "
                                + expected);
            }
        }
    }

    /** A recovered group keeps the time, the versions and the clients, and executes no old number again. */
    void checkRecovery(BatchExecutor executor, List<Envelope> ordered) throws MalformedStateException {
        Authority kept = executor.state().configurations().newest().authority().orElseThrow();
        List<String> operator = kept.parties().values().stream().limit(1).toList();
        Genesis genesis = new Genesis(
                        executor.state().chainHead().bytes(), List.of(group.newKey()), kept.keys(), kept.threshold())
                .withCharter(new Charter(kept.parties(), operator, new TreeMap<>(), Optional.empty()));
        GroupState next = group.restored(
                        genesis,
                        executor.handOver(genesis, group.rules, executor.state().sequence() + 1, 0))
                .state();
        Configuration last = executor.state().configurations().newest();
        boolean keepsPolicy = group.named.stream()
                .map(Identity::id)
                .filter(key -> last.replicaIdOf(key) < 0 && !last.isAuthorityKey(key))
                .allMatch(key -> next.permits(key) == executor.state().permits(key)
                        && next.requester(key)
                                .client()
                                .equals(executor.state().requester(key).client()));
        if (!keepsPolicy
                || next.agreedTimeMicros() != executor.state().agreedTimeMicros()
                || !versionsOf(next).equals(versionsOf(executor.state()))) {
            violate.accept(CoreModel.INVARIANT, "a recovered group has other clients, or another time or version");
        } else if (!ordered.stream()
                .allMatch(each ->
                        each.end() - 1 > Limits.operationMax(executor.state().sequence()) || next.isSpent(each))) {
            violate.accept(EXACTLY_ONCE, "a recovered group can execute an operation of the old one again");
        }
    }

    private static List<Integer> versionsOf(GroupState state) {
        return state.services().stream().map(ServiceStatus::activeVersion).toList();
    }
}
