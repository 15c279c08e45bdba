package org.kingcobra.workload.consortium;

import static org.kingcobra.sim.check.InvariantId.CORE_RULES;

import com.google.common.collect.Lists;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.admin.ClientRequests.AssignRole;
import org.kingcobra.bft.admin.ClientRequests.ListPermits;
import org.kingcobra.bft.admin.ClientRequests.PermitOf;
import org.kingcobra.bft.admin.Permit;
import org.kingcobra.bft.internal.request.Envelope;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.request.UserRequest;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientKey;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.status.PartyUsage;
import org.kingcobra.sim.internal.actors.ClientRequestGenerator;
import org.kingcobra.sim.internal.model.ModelPermits;
import org.kingcobra.workload.consortium.FactoringApi.Summarize;

/**
 * All parties and some registrars send many requests about clients. The oracle predicts each reply. Then the
 * usage and a service's view of the keys must fit the model. Few clients keep their permits, so this comes at the end
 * of a run.
 */
final class PermitChecks {
    private static final int EDITS = 12;

    private final GroupDriver group;
    private final PartyTraffic business;
    private final ModelPermits model;
    private final List<Identity> keys;

    PermitChecks(GroupDriver group, PartyTraffic business) {
        this.group = group;
        this.business = business;
        this.model = group.oracle.parties.permits;
        this.keys = Stream.generate(business::anyKey).limit(EDITS).toList();
    }

    void run() {
        ClientRequestGenerator requests = business.clientRequests(group);
        checkViewer(requests);
        for (int round = 0; round < 2; round++) {
            Stream<Identity> registrars = Stream.generate(() -> requests.mostly(Permit::isRegistrar));
            group.order(Stream.concat(business.partyKeys.values().stream(), registrars.limit(2))
                    .distinct()
                    .map(key -> group.sign(
                            key,
                            IntStream.range(0, EDITS)
                                    .mapToObj(i ->
                                            RequestedOperation.of(i == 0 ? requests.drop() : requests.draw(key.id())))
                                    .toList()))
                    .toList());
        }
        checkStandings();
        checkUsage();
    }

    /** A party names a viewer, which asks about its own and other parties' clients, and tries to change them. */
    private void checkViewer(ClientRequestGenerator requests) {
        Identity viewer = requests.mostly(permit -> permit.state() == Permit.State.PERMITTED);
        Optional<Identity> party = model.ownerOf(viewer.id()).map(name -> business.partyKeys.get(name));
        if (party.isEmpty()) {
            return;
        }
        AssignRole assign = new AssignRole(model.clientOf(viewer.id()), Permit.Role.VIEWER);
        group.order(List.of(group.sign(party.get(), List.of(RequestedOperation.of(assign)))));
        Stream<RequestedOperation> reads = Stream.<Request<?>>concat(
                        Stream.of(new ListPermits(Optional.empty())),
                        keys.stream().map(key -> new PermitOf(key.id())))
                .map(query -> UserRequest.ordered(NamedRequest.TAG, NamedRequest.payloadOf(query)));
        Stream<RequestedOperation> commands = Stream.generate(() -> RequestedOperation.of(requests.draw(viewer.id())));
        group.order(List.of(
                group.sign(viewer, Stream.concat(commands.limit(4), reads).toList())));
    }

    private void checkStandings() {
        List<PersonalDataService.ShowKey> questions =
                Lists.transform(keys, key -> new PersonalDataService.ShowKey(ClientKey.of(key.id())));
        Iterator<Reply> replies = group.callAll(
                        business.operator(group), Lists.transform(questions, RequestedOperation::of))
                .iterator();
        for (PersonalDataService.ShowKey question : questions) {
            ClientId key = question.key().asId();
            var expected = new PersonalDataService.KeyStanding(
                    model.ownerOf(key),
                    model.isViewer(key)
                            || (model.ownerOf(key).isPresent()
                                    && model.partyOf(key).isEmpty()));
            var actual = NamedRequest.answer(question, replies.next()).orThrow();
            InvariantViolationException.unless(
                    actual.equals(expected), CORE_RULES, "a service sees %s instead of %s", actual, expected);
        }
    }

    /** Each key sends one envelope. Only those of permitted keys count beyond dispute. */
    private void checkUsage() {
        List<PartyUsage> before =
                new ProposalDriver(group, business).authority().usage();
        InvariantViolationException.unless(
                Lists.transform(before, PartyUsage::party).equals(List.copyOf(business.partyKeys.keySet())),
                CORE_RULES,
                "the usage lists %s",
                before);
        group.awaitRest();
        Iterator<PartyUsage> earlier =
                group.oracle.reference().state().partyUsage().iterator();
        List<Envelope> sent = keys.stream()
                .distinct()
                .map(key -> group.sign(key, List.of(RequestedOperation.of(new Summarize()))))
                .toList();
        group.order(sent);
        for (PartyUsage usage : group.oracle.reference().state().partyUsage()) {
            PartyUsage old = earlier.next();
            long clients = model.of(usage.party()).stream()
                    .filter(each -> each.state() != Permit.State.DROPPED)
                    .count();
            long ordered = usage.orderedBytes() - old.orderedBytes();
            long disputable = usage.disputableBytes() - old.disputableBytes();
            InvariantViolationException.unless(
                    usage.clients() == clients
                            && ordered - disputable == bytesOf(usage.party(), sent, model::partyOfSigner)
                            && ordered >= bytesOf(usage.party(), sent, model::ownerOf),
                    CORE_RULES,
                    "the usage changes wrongly from %s to %s",
                    old,
                    usage);
        }
    }

    private static long bytesOf(String party, List<Envelope> sent, Function<ClientId, Optional<String>> partyOf) {
        return sent.stream()
                .filter(each -> partyOf.apply(each.client()).equals(Optional.of(party)))
                .mapToLong(each -> each.bytes().size())
                .sum();
    }
}
