package org.kingcobra.sim.internal.core;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.admin.ClientRequests.RevokeClient;
import org.kingcobra.bft.admin.Permit;
import org.kingcobra.bft.admin.Proposal;
import org.kingcobra.bft.authority.AuthorityCommands;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.execution.BatchReplies;
import org.kingcobra.bft.internal.execution.CoreCommands;
import org.kingcobra.bft.internal.message.Roster;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.Envelope;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.request.SignedReplies;
import org.kingcobra.bft.internal.util.wire.AnnouncementProto;
import org.kingcobra.bft.internal.util.wire.Attestation;
import org.kingcobra.bft.internal.util.wire.CoreCommandProto;
import org.kingcobra.bft.internal.wire.AuthorityCommandProto;
import org.kingcobra.bft.membership.Authority;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.Configuration.Member;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientInstance;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.sim.internal.actors.ClientRequestGenerator;
import org.kingcobra.sim.internal.actors.CoreCommandGenerator;
import org.kingcobra.sim.internal.actors.ReplayMaterial;
import org.kingcobra.sim.internal.model.CoreModel;
import org.kingcobra.sim.internal.model.ModelPermits;
import org.kingcobra.sim.random.RandomStream;

/**
 * All who send commands in a {@link CoreRun}: replicas, holders of the authority, clients and former ones. The core's
 * rules must hold for any number of faulty keys, so every key both does its duty and breaks the rules.
 */
final class CoreActors {
    /** A quarter of the lifetime of an approval, so that time lands exactly on its end. */
    private static final long LONG_STEP_MICROS = TimeUnit.HOURS.toMicros(42);

    private static final int APPROVALS_IN_A_BURST = 66;
    private static final int STARTS_IN_A_BURST = 16;
    private static final int INSTANCES = 7;
    private static final int NAMED_KEYS_MAX = 32;
    private static final int ONE_IN_FILLS_THE_RECORD = 64;
    private static final List<Integer> WEIGHTS = List.of(0, 1, 1, 2, 5);

    private final CoreGroup group;
    private final RandomStream random;
    private final ReplayMaterial material;
    private final CoreCommandGenerator generator;
    private final ClientRequestGenerator requests;
    private final Supplier<BatchExecutor> executor;
    private final Consumer<Envelope> network;
    /** Each run has much of a few moves and verbs (Groce et al., "Swarm testing", ISSTA 2012). */
    private final List<Runnable> moves = new ArrayList<>();

    private final List<AuthorityCommandProto.CommandCase> verbs = new ArrayList<>();
    private final List<AuthorityCommandProto> recentOrders = new ArrayList<>();
    private final Map<ClientInstance, Long> nextNumbers = new TreeMap<>();

    private long clockMicros = LONG_STEP_MICROS;
    private long lastApproved;

    /**
     * @param executor supplies the group's executor, which a switch of the release replaces
     * @param network takes each signed envelope
     */
    CoreActors(
            CoreGroup group,
            RandomStream random,
            Supplier<BatchExecutor> executor,
            ModelPermits permits,
            Consumer<Envelope> network) {
        this.group = group;
        this.random = random;
        this.executor = executor;
        this.network = network;
        this.material = new ReplayMaterial(random);
        this.generator = new CoreCommandGenerator(random, material, () -> group.keys, group::newKey);
        this.requests =
                new ClientRequestGenerator(random, permits, group.genesis.groupId(), group.named, this::nameKey);
        group.clients.forEach(client -> material.add(client.id()));
        group.genesis.authorityKeys().forEach(material::add);
        List<Runnable> all = List.of(
                this::doDuties,
                this::govern,
                this::misbehave,
                this::readClocks,
                this::announce,
                this::accuse,
                this::conspire,
                this::call,
                this::crowd,
                this::manageClients,
                this::govern,
                this::doDuties);
        moves.addAll(all.subList(0, 3));
        all.forEach(move -> moves.addAll(Collections.nCopies(random.pick(WEIGHTS), move)));
        if (onceIn(ONE_IN_FILLS_THE_RECORD)) {
            moves.addAll(Collections.<Runnable>nCopies(moves.size(), this::liftAndConvict));
        }
        for (AuthorityCommandProto.CommandCase verb : AuthorityCommandProto.CommandCase.values()) {
            boolean isRich = verb == AuthorityCommandProto.CommandCase.RECONFIGURE;
            verbs.addAll(Collections.nCopies(isRich ? 1 + 3 * random.pick(WEIGHTS) : random.pick(WEIGHTS), verb));
        }
    }

    private boolean onceIn(int times) {
        return random.below(times) == 0;
    }

    /** Signs the envelopes that may enter the next batch. */
    void act() {
        if (!executor.get().state().hasServices() && onceIn(4)) {
            announce();
        }
        for (int i = random.below(3); i > 0; i--) {
            random.pick(moves).run();
        }
    }

    /** Keeps one member's true reply to a batch, which anybody may then misuse. */
    void see(BatchOutcome batch) {
        if (!batch.leaves().isEmpty()) {
            Identity member = member(newest());
            ByteString attestation = BatchReplies.attestation(
                    group.genesis, group.keys.historyId(), newest().replicaIdOf(member.id()), batch);
            material.add(BatchReplies.reply(batch, 0, attestation, SignedReplies.sign(member, attestation)));
        }
    }

    private Configuration newest() {
        return executor.get().state().configurations().newest();
    }

    private Configuration recentConfiguration() {
        long number = newest().number() - (onceIn(4) ? random.below(4) : 0);
        return executor.get()
                .state()
                .configurations()
                .numbered(Math.max(0, number))
                .orElseThrow();
    }

    private Identity member(Configuration configuration) {
        return group.identity(
                random.pick(List.copyOf(configuration.members().values())).key());
    }

    private List<Identity> someMembers(int outOfFour) {
        List<Identity> some = new ArrayList<>();
        for (Member member : newest().members().values()) {
            if (random.below(4) < outOfFour) {
                some.add(random.below(some.size() + 1), group.identity(member.key()));
            }
        }
        return some;
    }

    /** A present or former member or holder of the authority, or a client. */
    private Identity anybody() {
        return switch (random.below(6)) {
            case 0, 2 -> client();
            case 1 ->
                group.identity(random.pick(
                        recentConfiguration().authority().orElseThrow().keys()));
            default -> member(recentConfiguration());
        };
    }

    /** Some members do what the state asks of a correct replica. */
    private void doDuties() {
        for (Identity member : someMembers(1 + random.below(4))) {
            executor.get()
                    .state()
                    .toEndorse(member.id())
                    .map(executor.get().state().configurations()::statement)
                    .map(member::sign)
                    .ifPresent(given -> send(member, CoreModel.parse(CoreCommands.endorse(given))));
            executor.get().state().toConfirm(member.id()).ifPresent(command -> send(member, CoreModel.parse(command)));
            int replicaId = newest().replicaIdOf(member.id());
            if (newest().isStandby(replicaId)
                    && (executor.get().state().rankToTakeOver(member.id()).isPresent() || onceIn(8))) {
                send(member, generator.of(CoreCommandProto.CommandCase.TAKE_OVER, member, executor.get()));
            }
            boolean isNew = executor.get()
                    .state()
                    .newestMembership()
                    .nonces()
                    .get(replicaId)
                    .equals(Roster.NOT_JOINED.bytes());
            if (onceIn(isNew ? 3 : 30)) {
                send(member, generator.of(CoreCommandProto.CommandCase.REJOIN, member, executor.get()));
            }
        }
    }

    /** One key sends up to three commands, often of one kind. */
    private void misbehave() {
        Identity sender = anybody();
        List<CoreCommandProto> commands = new ArrayList<>(List.of(generator.any(sender, executor.get())));
        CoreCommandProto.CommandCase kind = commands.get(0).getCommandCase();
        boolean isBurst = kind == CoreCommandProto.CommandCase.STARTED && onceIn(2);
        for (int i = isBurst ? STARTS_IN_A_BURST - 1 : random.below(3); i > 0; i--) {
            commands.add(
                    isBurst || onceIn(2)
                            ? generator.of(kind, sender, executor.get())
                            : generator.any(sender, executor.get()));
        }
        send(sender, commands);
    }

    /** Many members send the same command of a replica, right or wrong. */
    private void conspire() {
        CoreCommandProto.CommandCase kind = random.pick(List.of(
                CoreCommandProto.CommandCase.CONFIRM_CONVICTED,
                CoreCommandProto.CommandCase.CHANGE_SETTING,
                CoreCommandProto.CommandCase.ENDORSE,
                CoreCommandProto.CommandCase.REJOIN));
        CoreCommandProto same = generator.of(kind, member(newest()), executor.get());
        boolean signsAnew = kind == CoreCommandProto.CommandCase.ENDORSE && onceIn(2);
        someMembers(1 + random.below(4))
                .forEach(member -> send(member, signsAnew ? generator.of(kind, member, executor.get()) : same));
    }

    private void readClocks() {
        clockMicros += onceIn(2) ? LONG_STEP_MICROS * (1 + random.below(2)) : 0;
        for (Identity member : someMembers(1 + random.below(4))) {
            long micros =
                    clockMicros + (onceIn(4) ? random.pick(List.of(-1L, 1L, -LONG_STEP_MICROS, LONG_STEP_MICROS)) : 0);
            send(member, CoreModel.parse(CoreCommands.clockReading(micros)));
        }
    }

    /** Only the first replica announces code that the executor lacks, so no quorum activates it. */
    private void announce() {
        int ahead = executor.get().state().hasServices() ? random.below(3) : 1 + random.below(2);
        AnnouncementProto release = generator.announcement(executor.get(), ahead);
        for (Identity member : someMembers(1 + random.below(5))) {
            AnnouncementProto own = generator.withHost(
                    onceIn(5) ? generator.announcement(executor.get(), ahead) : release,
                    executor.get().state());
            if (member.id().equals(group.genesis.replicas().get(0)) && onceIn(3)) {
                sign(
                        member,
                        0,
                        List.of(operationOf(CoreCommandProto.newBuilder()
                                .setAnnounce(generator.alien(own))
                                .build())));
            } else {
                send(member, CoreCommandProto.newBuilder().setAnnounce(own).build());
            }
        }
    }

    private void accuse() {
        send(
                anybody(),
                CoreCommandProto.newBuilder()
                        .setAccuse(generator.accusation(
                                member(recentConfiguration()), executor.get().state()))
                        .build());
    }

    /** Fills the record, so that the group must drop convictions. The first replica keeps an old one. */
    private void liftAndConvict() {
        Authority authority = newest().authority().orElseThrow();
        for (Identity member : someMembers(3)) {
            if (!member.id().equals(group.genesis.replicas().get(0))) {
                ByteString lift = AuthorityCommands.lift(member.id(), "mended").in(newest().number());
                authority
                        .keys()
                        .subList(0, authority.threshold())
                        .forEach(key -> send(group.identity(key), CoreModel.parse(lift)));
            }
            Attestation.Builder nonsense = Attestation.newBuilder()
                    .setGroup(group.genesis.groupId().bytes())
                    .setReplica(newest().replicaIdOf(member.id()))
                    .setSequence(executor.get().state().sequence() + 2);
            send(
                    member,
                    CoreModel.parse(
                            CoreRequests.accuseOfReply(SignedReplies.alone(member, nonsense, ByteString.EMPTY), 0)));
        }
    }

    /** Some holders approve a new command, or one that others have approved or executed before. */
    private void govern() {
        Authority authority =
                (onceIn(8) ? recentConfiguration() : newest()).authority().orElseThrow();
        List<ClientId> holders = new ArrayList<>(authority.keys());
        if (onceIn(60)) {
            approveMany(group.identity(random.pick(holders)));
            return;
        }
        AuthorityCommandProto order = nextOrder();
        CoreCommandProto command =
                CoreCommandProto.newBuilder().setAuthority(order).build();
        for (int i = onceIn(2) ? authority.threshold() : 1 + random.below(holders.size()); i > 0; i--) {
            send(
                    group.identity(
                            onceIn(10) ? random.pick(authority.keys()) : holders.remove(random.below(holders.size()))),
                    command);
        }
    }

    private AuthorityCommandProto nextOrder() {
        if (!recentOrders.isEmpty() && onceIn(3)) {
            AuthorityCommandProto again = random.pick(recentOrders);
            return onceIn(4)
                    ? again
                    : again.toBuilder()
                            .setProposal(onceIn(4) ? random.below(8) : 0)
                            .setConfiguration(newest().number())
                            .build();
        }
        AuthorityCommandProto order =
                generator.verb(random.pick(verbs), executor.get().state());
        recentOrders.add(order);
        if (recentOrders.size() > 4) {
            recentOrders.remove(0);
        }
        return order;
    }

    private void approveMany(Identity holder) {
        List<RequestedOperation> approvals = Stream.generate(group::newKey)
                .limit(APPROVALS_IN_A_BURST)
                .map(key -> approval(AuthorityCommands.request(NamedRequest.payloadOf(new RevokeClient(key)))))
                .toList();
        sign(holder, 0, approvals);
    }

    private RequestedOperation approval(AuthorityCommands.Command command) {
        return new RequestedOperation(CoreRequests.TAG, command.in(newest().number()));
    }

    /** Mostly the current key of one of the first clients, and sometimes its first key. */
    private Identity client() {
        Identity first = random.pick(group.clients);
        return onceIn(6) ? first : group.identity(requests.model().keyOf(first.id()));
    }

    private Identity nameKey() {
        if (group.named.size() == NAMED_KEYS_MAX) {
            return random.pick(group.named);
        }
        Identity key = onceIn(5) ? anybody() : group.identity(group.newKey());
        group.named.add(key);
        return key;
    }

    /** A holder, a registrar or a client sends requests about clients, and calls a service after each. Some holders approve the open ones. */
    private void manageClients() {
        List<ClientId> holders = newest().authority().orElseThrow().keys();
        Identity sender = onceIn(2) ? group.identity(random.pick(holders)) : requests.mostly(Permit::isRegistrar);
        List<RequestedOperation> operations = new ArrayList<>();
        for (int i = 1 + random.below(3); i > 0; i--) {
            RequestedOperation request =
                    RequestedOperation.of(onceIn(12) ? requests.drop() : requests.draw(sender.id()));
            operations.add(onceIn(8) ? approval(AuthorityCommands.request(request.payload())) : request);
            operations.add(new RequestedOperation(Mount.FIRST_TAG, ByteString.EMPTY));
        }
        sign(sender, 0, operations);
        Reply open = executor.get()
                .state()
                .read(holders.get(0), CoreRequests.TAG, AuthorityCommands.proposalsAfter(lastApproved));
        for (Proposal each : Answer.of(open, RecordCodec.of(Proposal.Listing.class))
                .orThrow()
                .proposals()) {
            lastApproved = each.number();
            if (each.command().request().isPresent()) {
                List<RequestedOperation> approval =
                        List.of(approval(each.command().approving(each.number())));
                holders.stream().limit(5).forEach(holder -> sign(group.identity(holder), 0, approval));
            }
        }
    }

    /** An instance calls a service. Its numbers repeat, conflict, leave gaps and go back. */
    private void call() {
        boolean isClient = !onceIn(6);
        Identity client = isClient ? client() : anybody();
        long instance = isClient ? random.below(1 + random.below(INSTANCES)) : 0;
        List<RequestedOperation> operations = new ArrayList<>();
        for (int i = 1 + random.below(3); i > 0; i--) {
            int bytes = group.hasScarceMemory() ? random.below(2) * 300 : onceIn(6) ? 1 : 0;
            operations.add(
                    new RequestedOperation(onceIn(4) ? 1 + random.below(3) : 1, ByteString.copyFrom(new byte[bytes])));
        }
        long next = nextNumber(new ClientInstance(client.id(), instance));
        if (onceIn(4)) {
            operations.add(new RequestedOperation(
                    CoreRequests.TAG, CoreRequests.recall(Math.max(0, next - random.below(8)), random.below(4))));
        }
        long first = onceIn(30)
                ? Limits.operationMax(executor.get().state().sequence() + 1) - random.below(3)
                : Math.max(1, next + (onceIn(2) ? 0 : random.below(10) - 7));
        sign(client, instance, first, Math.max(1, first - random.pick(List.of(0, 2, 8, 30))), operations);
    }

    /** New keys, or new instances of one key, fill the client table. */
    private void crowd() {
        Identity client = random.pick(group.clients);
        boolean hasOneKey = onceIn(2);
        for (int i = 1 + random.below(4); i > 0; i--) {
            Identity sender = hasOneKey ? client : group.identity(group.newKey());
            sign(sender, random.nextLong(), List.of(new RequestedOperation(Mount.FIRST_TAG, ByteString.EMPTY)));
        }
    }

    private static RequestedOperation operationOf(CoreCommandProto command) {
        return new RequestedOperation(CoreRequests.TAG, command.toByteString());
    }

    private void send(Identity sender, CoreCommandProto command) {
        send(sender, List.of(command));
    }

    private void send(Identity sender, List<CoreCommandProto> commands) {
        commands.forEach(material::add);
        sign(sender, 0, commands.stream().map(CoreActors::operationOf).toList());
    }

    /** An instance counts on until its numbers have expired, and then asks for a fresh one. */
    private long nextNumber(ClientInstance sender) {
        long next = nextNumbers.getOrDefault(sender, 1L);
        Envelope probe = new Envelope(
                ByteString.EMPTY,
                Digest.ZERO,
                sender,
                next,
                next,
                0,
                List.of(operationOf(CoreCommandProto.getDefaultInstance())));
        return executor.get().state().isSpent(probe) && !onceIn(5)
                ? executor.get().state().firstFreeOperation(sender.client())
                : next;
    }

    /** The floor is sometimes lower, so that an envelope that the leader has held back can still be executed. */
    private void sign(Identity sender, long instance, List<RequestedOperation> operations) {
        long first = nextNumber(new ClientInstance(sender.id(), instance));
        sign(sender, instance, first, onceIn(2) ? Math.max(1, first - STARTS_IN_A_BURST) : first, operations);
    }

    private void sign(Identity sender, long instance, long first, long floor, List<RequestedOperation> operations) {
        nextNumbers.merge(new ClientInstance(sender.id(), instance), first + operations.size(), Math::max);
        long errorMicros = onceIn(40) ? random.below(3) - 1 - random.below(2) * Limits.ENVELOPE_LIFETIME_MICROS : 0;
        ByteString bytes = new EnvelopeSigner(group.genesis.groupId(), sender, instance)
                .at(executor.get().state().agreedTimeMicros() + errorMicros)
                .sign(first, floor, operations);
        network.accept(group.envelopes.check(bytes).toOptional().orElseThrow());
    }
}
