package org.kingcobra.workload.consortium;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Maps;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.kingcobra.bft.admin.ClientRequests.PermitClient;
import org.kingcobra.bft.admin.Permit;
import org.kingcobra.bft.admin.Proposal;
import org.kingcobra.bft.authority.AuthorityCommands;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.Envelope;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.wire.AuthorityCommandProto;
import org.kingcobra.bft.membership.Authority;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.sim.internal.actors.ClientRequestGenerator;
import org.kingcobra.sim.internal.model.CoreModel;
import org.kingcobra.sim.internal.model.ModelPermits;
import org.kingcobra.sim.internal.script.ScriptedReplica;
import org.kingcobra.sim.random.RandomStream;

/** The parties and their clients from day to day. Every key that has ever existed goes on sending, permitted or not. */
final class PartyTraffic {
    private static final int READS = 12;
    private static final int KEYS_MAX = 48;

    /** The present key of each party. */
    final SortedMap<String, Identity> partyKeys = new TreeMap<>();

    private final List<Identity> everybody = new ArrayList<>();
    private final RandomStream random;
    private final ConsortiumOracle oracle;
    private final FactoringRequestGenerator generator;

    PartyTraffic(Map<String, Identity> founders, ConsortiumOracle oracle, RandomStream random) {
        this.oracle = oracle;
        this.random = random;
        this.generator = new FactoringRequestGenerator(random, oracle);
        follow(founders);
    }

    /** The parties govern with these keys from now on. */
    void follow(Map<String, Identity> keys) {
        partyKeys.clear();
        partyKeys.putAll(keys);
        everybody.addAll(
                keys.values().stream().filter(key -> !everybody.contains(key)).toList());
    }

    /** Any key that a party or a client has ever had. */
    Identity anyKey() {
        return random.pick(everybody);
    }

    Identity keyOf(String party) {
        return requireNonNull(partyKeys.get(party));
    }

    List<String> honestParties(GroupDriver group) {
        return partyKeys.keySet().stream()
                .filter(party -> !group.forger.parties.contains(party) && !group.isSilent(party))
                .toList();
    }

    /** The key of the first honest party. */
    Identity operator(GroupDriver group) {
        return keyOf(honestParties(group).get(0));
    }

    void permitClients(GroupDriver group, Identity party) {
        group.order(List.of(group.sign(
                party,
                Stream.generate(() -> permit(group, party, newKey(group)))
                        .limit(2)
                        .toList())));
    }

    private Identity newKey(GroupDriver group) {
        Identity key = group.keys.identity("client");
        everybody.add(key);
        return key;
    }

    RequestedOperation ofAuthority(AuthorityCommands.Command command) {
        return new RequestedOperation(
                AuthorityCommands.TAG,
                command.in(oracle.reference().state().configurations().newest().number()));
    }

    RequestedOperation permit(GroupDriver group, Identity party, Identity client) {
        return RequestedOperation.of(
                PermitClient.signedBy(client, group.id(), partyOf(party), random.pick(Permit.KeyRecovery.class)));
    }

    ClientRequestGenerator clientRequests(GroupDriver group) {
        return new ClientRequestGenerator(
                random,
                oracle.parties.permits,
                group.id(),
                everybody,
                () -> everybody.size() < KEYS_MAX ? newKey(group) : anyKey());
    }

    AuthorityCommands.Command changeTo(Authority next, AuthorityCommands.Command... replicas) {
        return AuthorityCommands.changeParties(
                oracle.reference().state().configurations().newest().authority().orElseThrow(),
                next,
                List.of(replicas));
    }

    private String partyOf(Identity key) {
        return oracle.parties.permits.partyOfSigner(key.id()).orElse(Factoring.NOBODY);
    }

    /** Any key, but mostly one that is permitted. */
    private Identity anybody() {
        return random.below(6) == 0
                ? anyKey()
                : random.pick(everybody.stream()
                        .filter(key -> oracle.parties.serves(key.id()))
                        .toList());
    }

    /** Several keys send at once, then some read at single replicas, and perhaps time passes. */
    void round(GroupDriver group) {
        Map<Identity, List<RequestedOperation>> sent = new LinkedHashMap<>();
        for (int senders = 1 + random.below(4); senders > 0; senders--) {
            Identity key = anybody();
            boolean isGreedy = random.below(group.forger.parties.contains(partyOf(key)) ? 2 : 20) == 0;
            sent.put(
                    key,
                    Stream.generate(() -> isGreedy ? generator.greedy(partyOf(key)) : request(group, key))
                            .limit(1L + random.below(isGreedy ? 3 : 10))
                            .toList());
        }
        for (int governors = random.below(4); governors > 0; governors--) {
            Identity key = random.pick(List.copyOf(partyKeys.values()));
            sent.put(key, List.of(govern(group, key), govern(group, key)));
        }
        group.order(sent.entrySet().stream()
                .map(each -> group.sign(each.getKey(), each.getValue()))
                .toList());
        if (oracle.isPredicting() && random.below(6) == 0) {
            keepPortalBusy(group);
        }
        read(group);
        if (random.below(3) == 0) {
            // A leader may keep an envelope while time passes.
            Identity payer = anybody();
            Envelope held = group.sign(payer, List.of(generator.command(partyOf(payer))));
            group.advanceClocks(
                    random.below(10) == 0
                            ? TimeUnit.DAYS.toMicros(random.pick(List.of(4, 7)))
                            : TimeUnit.SECONDS.toMicros(1L + random.below(8)),
                    /* periodMicros= */ random.below(4) == 0 ? 0 : 200_000);
            group.order(List.of(held));
        }
    }

    private RequestedOperation request(GroupDriver group, Identity key) {
        RequestedOperation query = generator.query(partyOf(key));
        return switch (random.below(24)) {
            case 0 -> govern(group, key);
            case 1, 2 -> RequestedOperation.of(clientRequests(group).draw(key.id()));
            case 3, 4 -> query;
            case 5, 6 -> new RequestedOperation(CoreRequests.TAG, CoreRequests.read(query.service(), query.payload()));
            case 7, 8 -> oracle.isPredicting() ? forUser(group, key) : query;
            default -> generator.command(partyOf(key));
        };
    }

    private RequestedOperation forUser(GroupDriver group, Identity portal) {
        Identity user = anybody();
        Optional<RequestedOperation> old =
                random.below(2) == 0 ? oracle.portals.repeat(portal.id(), random) : Optional.empty();
        return old.orElseGet(() -> oracle.portals.sign(group, portal.id(), user, generator.command(partyOf(user))));
    }

    /** While one user signs, another sends more commands than the group remembers. The portal then repeats the first of those. */
    private void keepPortalBusy(GroupDriver group) {
        Identity portal = anybody();
        Function<Identity, RequestedOperation> signing =
                user -> oracle.portals.sign(group, portal.id(), user, generator.command(partyOf(user)));
        RequestedOperation slow = signing.apply(anybody());
        List<RequestedOperation> sent = new ArrayList<>();
        Collections.nCopies(PortalRequests.idsMax(oracle) + 1, anybody())
                .forEach(busy -> sent.add(signing.apply(busy)));
        sent.addAll(List.of(slow, sent.get(0)));
        group.order(List.of(group.sign(portal, sent)));
    }

    /** Honest parties approve decrees and bans. The hostile one also proposes a veto for each party. */
    private RequestedOperation govern(GroupDriver group, Identity key) {
        boolean isHostile = group.forger.parties.contains(partyOf(key));
        List<Proposal> open = oracle.parties.open(oracle.reference().state().agreedTimeMicros()).stream()
                .filter(PartyTraffic::isRoutine)
                .sorted(Comparator.comparingInt(each -> -each.approvals().size()))
                .limit(2)
                .toList();
        return switch (random.below(open.isEmpty() ? 8 : 16)) {
            case 0 -> RequestedOperation.of(generator.decree());
            case 1 ->
                ofAuthority(AuthorityCommands.request(NamedRequest.payloadOf(generator.decree()))
                        .withId("decree-" + random.below(6)));
            case 2, 3, 4 -> RequestedOperation.of(clientRequests(group).draw(key.id()));
            case 5 -> new RequestedOperation(AuthorityCommands.TAG, AuthorityCommands.proposalsAfter(random.below(4)));
            case 6 ->
                isHostile
                        ? ofAuthority(changeTo(
                                Authority.ofParties(Maps.transformValues(partyKeys, Identity::id), partyKeys.size())))
                        : generator.command(partyOf(key));
            case 7 ->
                random.below(3) == 0
                        ? ofAuthority(AuthorityCommands.retract())
                        : new RequestedOperation(
                                AuthorityCommands.TAG,
                                AuthorityCommands.request(NamedRequest.payloadOf(generator.decree()))
                                        .approving(random.below(3))
                                        .in(random.below(3)));
            default -> {
                Proposal proposal = random.pick(open);
                yield ofAuthority(proposal.command().approving(random.below(8) == 0 ? 0 : proposal.number()));
            }
        };
    }

    /** Whether it is a decree or a ban. The other proposals belong to milestones, or to a hostile party. */
    private static boolean isRoutine(Proposal proposal) {
        AuthorityCommandProto command =
                CoreModel.parse(proposal.command().in(0)).getAuthority();
        return ModelPermits.requestIn(command.getRequest()).isPresent()
                || NamedRequest.decode(command.getRequest())
                        .filter(request -> request.name()
                                .equals(RecordCodec.of(FactoringApi.Decree.class)
                                        .name()))
                        .isPresent();
    }

    /** A reader chooses its replica, so a read must leave no trace there. */
    private void read(GroupDriver group) {
        List<ScriptedReplica> current = group.machines.stream()
                .filter(machine -> machine.isAt(oracle.reference().state().sequence()))
                .toList();
        for (int i = 0; i < READS && !current.isEmpty(); i++) {
            GroupState state = random.pick(current).state();
            Identity reader = anybody();
            oracle.checkRead(
                    state,
                    reader.id(),
                    i == 0
                            ? new RequestedOperation(AuthorityCommands.TAG, AuthorityCommands.proposalsAfter(0))
                            : generator.query(partyOf(reader)));
            if (i == 0) {
                oracle.checkPortalRead(state, anybody().id(), reader, generator.query(partyOf(reader)));
            }
            oracle.checkSubscriber(
                    state,
                    reader.id(),
                    i == 0
                            ? NamedRequest.topic(CarelessService.Secret.class, partyOf(reader))
                            : generator.topic(partyOf(reader)));
        }
    }

    void relay(GroupDriver group) {
        Identity signer = random.below(8) == 0 ? random.pick(group.machines).key : anybody();
        RelayChecks.relay(group, signer, generator.command(partyOf(signer)));
    }
}
