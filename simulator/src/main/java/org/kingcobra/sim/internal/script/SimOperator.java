package org.kingcobra.sim.internal.script;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Lists;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.admin.ClientRequests.AssignRole;
import org.kingcobra.bft.admin.ClientRequests.PermitClient;
import org.kingcobra.bft.admin.ClientRequests.RevokeClient;
import org.kingcobra.bft.admin.Permit;
import org.kingcobra.bft.authority.AuthorityCommands;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.internal.request.Envelope;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.membership.Authority;
import org.kingcobra.bft.membership.ClientPolicy;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.GroupSize;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.sim.fault.DiskOutcome;
import org.kingcobra.sim.internal.event.SimEvent;
import org.kingcobra.sim.internal.event.SimEvent.Reported;
import org.kingcobra.sim.internal.group.SimGroup;
import org.kingcobra.sim.internal.group.SimTransport;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.sim.report.Mark;

/**
 * The authority of a simulated group. It adds a replica on each spare machine, then removes as many random ones. In
 * between it moves replicas and rotates their keys. It also replaces a replica that evidence convicts. In some runs it
 * first restricts the clients, and in some it hands over to two of three keys. It uses its other verbs at random
 * moments.
 */
final class SimOperator extends OperatorScript {
    private static final int POLLS_PER_TIMEOUT = 20;
    private static final int POLLS_PER_REPEAT = 5;
    private static final int PERMITTING_TRIES = 4;
    private static final ClientId STRANGER = ClientId.keyless(Digest.ZERO);

    /** The leader timeouts after which it corrects a wrong address. */
    private static final int TIMEOUTS_PER_MISTAKE = 8;

    private final RandomStream random;
    private final RandomStream mistakes;
    private final GroupSize first;
    private final ArrayDeque<Runnable> changes = new ArrayDeque<>();
    private final Set<Integer> convicted = new TreeSet<>();
    private final Map<ClientId, Identity> holders = new TreeMap<>();
    private List<Envelope> sent = List.of();
    private long operation;
    private long polls;
    private boolean isPolling;

    SimOperator(SimGroup group) {
        super(group);
        this.random = group.random("operator");
        this.mistakes = group.random("operator's mistakes");
        this.first = group.identities().genesis().size();
    }

    /** Generates the script, which begins while there are faults. */
    void start(long healAtMicros) {
        List<Runnable> script = new ArrayList<>();
        IntStream.range(first.n(), group.replicaCount()).forEach(_ -> script.add(this::add));
        IntStream.range(first.n(), group.replicaCount()).forEach(_ -> script.add(this::remove));
        script.add(random.below(script.size() + 1), () -> move(random.pick(newest().voters())));
        for (int i = random.below(3); i > 0; i--) {
            script.add(random.below(script.size() + 1), () -> replace(random.pick(newest().voters())));
        }
        RandomStream verbs = group.random("operator's verbs");
        if (verbs.below(2) == 0) {
            script.add(verbs.below(script.size() + 1), this::handOver);
        }
        for (int i = verbs.below(3); i > 0; i--) {
            script.add(verbs.below(script.size() + 1), () -> once(List.of(sideCommand(verbs))));
        }
        if (verbs.below(2) == 0 || group.workload().hasCustomers()) {
            script.add(0, this::restrictClients);
        }
        script.add(() -> group.marks().reach(Mark.GREW_AND_SHRANK));
        begin(script, random.exponential(1 + healAtMicros / 8));
    }

    /** Starts a script that only restricts the clients. */
    void startPermitting() {
        begin(List.of(() -> restrictClients(PERMITTING_TRIES)), 0);
    }

    private void begin(List<Runnable> script, long delayMicros) {
        holders.put(group.identities().authority().id(), group.identities().authority());
        changes.addAll(script);
        isPolling = true;
        group.after(delayMicros, this::poll);
    }

    @Override
    Optional<String> awaited() {
        return isPolling ? Optional.of(super.awaited().orElse("its next change")) : Optional.empty();
    }

    @Override
    public void on(SimEvent event) {
        if (event instanceof Reported reported) {
            int accused = reported.evidence().accused();
            if (isPolling && group.identities().proves(reported.evidence()) && convicted.add(accused)) {
                changes.addFirst(() -> {
                    if (newest().votes(accused) && replace(accused)) {
                        then(() -> group.marks().reach(Mark.CONVICTED_REPLICA_REPLACED));
                    }
                });
            }
        }
    }

    private Configuration newest() {
        return group.identities().membership().chain().newest();
    }

    private void poll() {
        polls++;
        group.progress()
                .newestState(replicaId -> !group.faultBudget().isByzantine(replicaId))
                .filter(executor ->
                        executor.state().sequence() >= group.progress().highestExecuted())
                .ifPresent(this::proceed);
        isPolling = !steps.isEmpty() || !changes.isEmpty();
        if (isPolling) {
            group.after(group.settings().leaderTimeoutMicros() / POLLS_PER_TIMEOUT, this::poll);
        }
    }

    private void proceed(BatchExecutor executor) {
        while (steps.isEmpty() ? !changes.isEmpty() : steps.element().attempt().test(executor)) {
            if (steps.poll() == null) {
                changes.remove().run();
            }
            sent = List.of();
            progressMicros = group.nowMicros();
        }
    }

    private void then(Runnable action) {
        steps.add(new Step("nothing", executor -> {
            action.run();
            return true;
        }));
    }

    private void command(String what, AuthorityCommands.Command payload, Predicate<Configuration> isDone) {
        steps.add(new Step(what, executor -> {
            boolean hasEnded = isDone.test(executor.state().configurations().newest());
            if (!hasEnded && !isProposed(executor.state()) && (sent.isEmpty() || polls % POLLS_PER_REPEAT == 0)) {
                submit(List.of(payload), executor.state());
            }
            return hasEnded;
        }));
    }

    /** Sends commands until they are executed, with any outcome. The model of the core judges that. */
    private void once(List<AuthorityCommands.Command> commands) {
        steps.add(new Step("its commands to be executed", executor -> {
            boolean hasEnded = !sent.isEmpty() && sent.stream().allMatch(executor.state()::isSpent);
            if (!hasEnded && (sent.isEmpty() || polls % POLLS_PER_REPEAT == 0)) {
                submit(commands, executor.state());
            }
            return hasEnded;
        }));
    }

    /** One envelope permits the workload's clients and then restricts all others, so no honest client is refused. */
    private void restrictClients() {
        List<AuthorityCommands.Command> commands = new ArrayList<>();
        for (int number = 0; number < group.clients().all().size(); number++) {
            commands.add(AuthorityCommands.request(NamedRequest.payloadOf(PermitClient.signedBy(
                    group.identities().client(number), group.identities().groupId(), "", Permit.KeyRecovery.NONE))));
            if (group.workload().hasCustomers() && number % 2 == 1) {
                commands.add(AuthorityCommands.request(NamedRequest.payloadOf(
                        new AssignRole(group.identities().client(number).id(), Permit.Role.CUSTOMER))));
            }
        }
        commands.add(AuthorityCommands.serve(ClientPolicy.LISTED));
        once(commands);
    }

    /** An envelope expires if the agreed time leaps, as it does at the first clock reading. */
    private void restrictClients(int tries) {
        restrictClients();
        steps.add(new Step("nothing", executor -> {
            if (tries > 1 && executor.state().permits(STRANGER)) {
                changes.add(() -> restrictClients(tries - 1));
            }
            return true;
        }));
    }

    private void handOver() {
        List<Identity> next = Stream.generate(() -> group.identities().keys().identity("holder"))
                .limit(3)
                .toList();
        next.forEach(holder -> holders.put(holder.id(), holder));
        Authority successor = new Authority(Lists.transform(next, Identity::id), 2);
        command(
                "the authority to change",
                AuthorityCommands.transferTo(successor),
                now -> now.authority().equals(Optional.of(successor)));
    }

    /** A command that changes no configuration. */
    private AuthorityCommands.Command sideCommand(RandomStream verbs) {
        ClientId member = verbs.pick(List.copyOf(newest().members().values())).key();
        return verbs.pick(List.of(
                AuthorityCommands.request(NamedRequest.payloadOf(new RevokeClient(member))),
                AuthorityCommands.lift(
                        convicted.stream().findFirst().flatMap(newest()::key).orElse(member), "mended"),
                AuthorityCommands.upgrade(Mount.FIRST_TAG, Mount.FIRST_VERSION + 1),
                AuthorityCommands.retract(),
                AuthorityCommands.resume()));
    }

    private static boolean isProposed(GroupState state) {
        return state.configurations().newest().members().values().stream()
                .anyMatch(holder -> state.toEndorse(holder.key()).isPresent());
    }

    /**
     * As many holders as are needed send the commands, from the first client's machine. Spent commands may have been
     * refused, so they are signed anew.
     */
    private void submit(List<AuthorityCommands.Command> commands, GroupState state) {
        if (sent.stream().allMatch(state::isSpent)) {
            Configuration now = state.configurations().newest();
            Authority authority = now.authority().orElseThrow();
            List<RequestedOperation> operations = commands.stream()
                    .map(command -> new RequestedOperation(AuthorityCommands.TAG, command.in(now.number())))
                    .toList();
            int absent = (int) (polls % (authority.keys().size() - authority.threshold() + 1));
            sent = authority.keys().stream()
                    .skip(absent)
                    .limit(authority.threshold())
                    .map(key -> sign(requireNonNull(holders.get(key)), operations, state))
                    .toList();
        }
        sent.forEach(this::send);
    }

    private Envelope sign(Identity holder, List<RequestedOperation> operations, GroupState state) {
        long number = Math.max(operation + 1, state.firstFreeOperation(holder.id()));
        operation = number + operations.size() - 1;
        return sign(holder, number, operations, state);
    }

    private List<Integer> freeIds() {
        return IntStream.range(0, group.replicaCount())
                .filter(replicaId -> newest().holder(replicaId).isEmpty())
                .boxed()
                .toList();
    }

    /** Sometimes the next change does not wait for the promotion. */
    private void add() {
        int replicaId = random.pick(freeIds());
        join(replicaId, (key, address) -> AuthorityCommands.add(replicaId, key, address));
        if (random.below(2) == 0 || freeIds().size() == 1) {
            steps.add(new Step(
                    "learners to vote",
                    executor -> newest().members().keySet().stream()
                            .allMatch(each -> group.faultBudget().isByzantine(each) || newest().votes(each))));
        }
    }

    /** A new machine starts before or after the command. A used one gets a new key, and may keep its folder. */
    private void join(int replicaId, BiFunction<ClientId, String, AuthorityCommands.Command> addition) {
        boolean isMistyped = !group.faultBudget().isByzantine(replicaId) && mistakes.below(3) == 0;
        Identity installed = group.identities().replica(replicaId);
        boolean isUsed =
                group.identities().membership().chain().lastWith(installed.id()).isPresent();
        Identity key = isUsed ? group.identities().newReplicaKey() : installed;
        Runnable start = () -> {
            if (isUsed) {
                group.machines().switchOff(replicaId);
                group.identities().install(replicaId, key);
                group.machines().setAmnesiac(replicaId);
            }
            boolean isEmptied = isUsed && random.below(2) == 0;
            group.machines().switchOn(replicaId, isEmptied ? DiskOutcome.LOST_DIRECTORY : DiskOutcome.SYNCED_PREFIX);
        };
        boolean isEarly = !isUsed && random.below(2) == 0;
        if (isEarly) {
            then(start);
        }
        command(
                "replica " + replicaId + " to be added",
                addition.apply(key.id(), isMistyped ? SimTransport.WRONG_ADDRESS : "host:" + replicaId),
                now -> now.replicaIdOf(key.id()) == replicaId);
        if (!isEarly) {
            then(start);
        }
        if (isMistyped) {
            long delayMicros = TIMEOUTS_PER_MISTAKE * group.settings().leaderTimeoutMicros();
            steps.add(new Step(
                    "a wrong address to be noticed", executor -> group.nowMicros() >= progressMicros + delayMicros));
            move(replicaId);
            then(() -> group.marks().reach(Mark.ADDRESS_CORRECTED));
        }
    }

    /** f+1 addresses of the genesis stay in use, so that a client with the genesis finds the group. */
    private boolean keepsFirst() {
        return newest().members().headMap(first.n()).size() <= first.oneCorrect();
    }

    /** A faulty learner goes first. */
    private void remove() {
        Configuration now = newest();
        int replicaId = now.members().keySet().stream()
                .filter(each -> !now.votes(each))
                .findFirst()
                .orElseGet(() -> random.pick(List.copyOf(
                        now.members().tailMap(keepsFirst() ? first.n() : 0).keySet())));
        remove(replicaId);
    }

    private void remove(int replicaId) {
        command(
                "replica " + replicaId + " to be removed",
                AuthorityCommands.remove(replicaId, true),
                next -> next.holder(replicaId).isEmpty());
    }

    private void move(int replicaId) {
        command(
                "replica " + replicaId + " to move",
                AuthorityCommands.move(replicaId, "moved:1"),
                now -> now.holder(replicaId).orElseThrow().address().equals("moved:1"));
    }

    /** Rotates a voter's key, while f others may be faulty. Returns whether a machine is free for the successor. */
    private boolean replace(int voter) {
        List<Integer> free = freeIds().stream()
                .filter(each -> !group.faultBudget().isByzantine(each))
                .toList();
        if (free.isEmpty() || (voter < first.n() && keepsFirst())) {
            return false;
        }
        int replicaId = random.pick(free);
        BiFunction<ClientId, String, AuthorityCommands.Command> addition =
                (key, address) -> AuthorityCommands.addSuccessor(replicaId, voter, key, address);
        if (random.below(3) == 0) {
            ClientId lost = group.identities().newReplicaKey().id();
            command(
                    "a successor that never starts",
                    addition.apply(lost, "host:" + replicaId),
                    now -> now.replicaIdOf(lost) == replicaId);
            remove(replicaId);
            then(() -> group.marks().reach(Mark.ROTATION_CANCELED));
        }
        join(replicaId, addition);
        steps.add(new Step("replica " + voter + " to hand over", executor -> newest().votes(replicaId)));
        then(() -> group.marks().reach(Mark.KEY_ROTATED));
        return true;
    }

    /** A key of the first authority, or of a later one. */
    Identity holder(ClientId key) {
        return holders.getOrDefault(key, group.identities().authority());
    }
}
