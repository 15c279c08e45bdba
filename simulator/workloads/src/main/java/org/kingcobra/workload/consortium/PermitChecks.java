package org.kingcobra.workload.consortium;

import static org.kingcobra.sim.check.InvariantId.CORE_RULES;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.NamedRequest;
import org.kingcobra.bft.PartyUsage;
import org.kingcobra.bft.Permit;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.RequestedOperation;
import org.kingcobra.bft.internal.envelope.Envelope;
import org.kingcobra.bft.membership.AuthorityCommands;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.workload.consortium.FactoringApi.Summarize;

/**
 * All parties permit, claim, revoke and drop the same few keys. The oracle predicts each reply. Then the listings, the
 * usage and a service's view of the keys must fit the model. Few clients keep their permits, so this comes at the end
 * of a run.
 */
final class PermitChecks {
    private static final int EDITS = 12;

    private final GroupDriver group;
    private final PartyTraffic business;
    private final ModelPermits model;
    private final List<Identity> keys = new ArrayList<>();

    PermitChecks(GroupDriver group, PartyTraffic business) {
        this.group = group;
        this.business = business;
        this.model = group.oracle.parties.permits;
        for (int i = 0; i < EDITS; i++) {
            keys.add(i % 2 == 0 ? business.newKey(group) : business.anyKey());
        }
    }

    void run() {
        for (int round = 0; round < 2; round++) {
            group.order(business.partyKeys.keySet().stream()
                    .map(party -> group.sign(
                            business.keyOf(party),
                            Stream.generate(() -> business.ofAuthority(edit(party)))
                                    .limit(EDITS)
                                    .toList()))
                    .toList());
        }
        checkListing(group.random.pick(List.copyOf(business.partyKeys.keySet())));
        checkStandings();
        checkUsage();
    }

    private AuthorityCommands.Command edit(String party) {
        RandomStream random = group.random;
        Identity key = random.pick(keys);
        List<Permit> own = model.of(party);
        ClientId target = own.isEmpty() || random.below(2) == 0
                ? key.id()
                : random.pick(own).key();
        return switch (random.below(8)) {
            case 0, 1 -> AuthorityCommands.permit(target);
            case 2, 3 -> consenting(key, business.keyOf(party));
            case 4 -> consenting(key, business.anyKey());
            case 5, 6 -> AuthorityCommands.revoke(target);
            default ->
                AuthorityCommands.dropPermitsSince(
                        model.get(target).map(Permit::batch).orElse(0L) + random.below(2));
        };
    }

    private AuthorityCommands.Command consenting(Identity client, Identity party) {
        return AuthorityCommands.permit(client.id(), client.sign(AuthorityCommands.consentTo(group.id(), party.id())));
    }

    private void checkListing(String party) {
        List<Permit> expected = model.of(party);
        int skipped = expected.isEmpty() ? 0 : group.random.below(2);
        ByteString query = AuthorityCommands.permitsAfter(
                expected.stream().limit(skipped).map(Permit::key).findFirst());
        RequestedOperation listing = new RequestedOperation(AuthorityCommands.TAG, query);
        List<Permit> listed = Answer.of(
                        group.call(business.keyOf(party), listing), RecordCodec.of(Permit.Listing.class))
                .orThrow()
                .permits();
        InvariantViolationException.unless(
                listed.equals(expected.subList(skipped, expected.size())),
                CORE_RULES,
                "%s lists the permits %s",
                party,
                listed);
        InvariantViolationException.unless(
                !group.call(keys.get(0), listing).isDone(), CORE_RULES, "a client lists the permits of a party");
    }

    private void checkStandings() {
        List<PersonalDataService.ShowKey> questions =
                Lists.transform(keys, key -> new PersonalDataService.ShowKey(key.id()));
        Iterator<Reply> replies = group.callAll(
                        business.operator(group), Lists.transform(questions, RequestedOperation::of))
                .iterator();
        for (PersonalDataService.ShowKey question : questions) {
            ClientId key = question.key();
            var expected = new PersonalDataService.KeyStanding(
                    model.ownerOf(key),
                    model.payerOf(key).isPresent() && model.partyOf(key).isEmpty());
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
        Iterator<PartyUsage> earlier = group.oracle.reference().partyUsage().iterator();
        List<Envelope> sent = keys.stream()
                .distinct()
                .map(key -> group.sign(key, List.of(RequestedOperation.of(new Summarize()))))
                .toList();
        group.order(sent);
        for (PartyUsage usage : group.oracle.reference().partyUsage()) {
            PartyUsage old = earlier.next();
            long ordered = usage.orderedBytes() - old.orderedBytes();
            long disputable = usage.disputableBytes() - old.disputableBytes();
            InvariantViolationException.unless(
                    usage.keys() == model.quotaUsedBy(usage.party())
                            && usage.keysMax() == model.keysPerPartyMax
                            && ordered - disputable == bytesOf(usage.party(), sent, model::partyOf)
                            && ordered >= bytesOf(usage.party(), sent, model::payerOf),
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
