package org.kingcobra.workload.consortium;

import static org.kingcobra.sim.check.InvariantId.EXACTLY_ONCE;

import com.google.common.collect.Lists;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.admin.ClientRequests.PermitClient;
import org.kingcobra.bft.admin.ClientRequests.ReplaceKey;
import org.kingcobra.bft.admin.Permit;
import org.kingcobra.bft.idempotency.IdempotencyService.ExecuteOnce;
import org.kingcobra.bft.internal.request.Envelope;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.workload.consortium.PersonalDataService.Visit;
import org.kingcobra.workload.consortium.PersonalDataService.Visits;

/**
 * Checks {@code exactly-once} across one replacement of a key. Both keys send the same commands under the same request ids.
 * Each must run once, and as the same client. The oracle predicts which key the group serves at each operation.
 */
final class KeyReplacementChecks {

    private static final int VISITS = 2;

    private final Identity oldKey;
    private final Visits before;
    private final Instant retainedUntil;
    private final List<ExecuteOnce> visits;

    KeyReplacementChecks(GroupDriver group, Identity oldKey) {
        this.oldKey = oldKey;
        before = new Visits(
                group.oracle.parties.permits.clientOf(oldKey.id()),
                group.call(oldKey, new Visit()).count());
        retainedUntil = group.agreedTime().plus(Factoring.REQUEST_ID_RETENTION);
        visits = IntStream.rangeClosed(1, VISITS)
                .mapToObj(i -> new ExecuteOnce(
                        "visit-" + (before.count() + i), NamedRequest.TAG, NamedRequest.payloadOf(new Visit())))
                .toList();
    }

    /** A new client of a party, which no other traffic names. */
    static Identity newClient(GroupDriver group, Identity issuer, String party) {
        Identity key = group.keys.identity("customer");
        group.call(issuer, PermitClient.signedBy(key, group.id(), party, Permit.KeyRecovery.BY_PARTY));
        return key;
    }

    /** The replacement races with both keys' commands, under faults. The client's own one stands between two of them. */
    void replace(GroupDriver group, Identity sender, Identity newKey) {
        RequestedOperation replace = RequestedOperation.of(ReplaceKey.signedBy(newKey, group.id(), before.client()));
        List<RequestedOperation> operations = new ArrayList<>(Lists.transform(visits, RequestedOperation::of));
        List<Envelope> racing = new ArrayList<>(List.of(group.sign(newKey, operations)));
        if (sender.equals(oldKey)) {
            operations.add(1, replace);
        } else {
            racing.add(group.random.below(2), group.sign(sender, List.of(replace)));
        }
        racing.add(group.random.below(racing.size() + 1), group.sign(oldKey, operations));
        group.beginFaults();
        group.order(racing);
        group.awaitRest();
        send(group, newKey);
    }

    /** Sends the commands, or retries them. */
    void send(GroupDriver group, Identity key) {
        List<Reply> replies = group.callAll(key, Lists.transform(visits, RequestedOperation::of));
        for (int i = 0; i < VISITS; i++) {
            Reply reply =
                    NamedRequest.answer(visits.get(i), replies.get(i)).orThrow().reply();
            expect(i + 1, NamedRequest.answer(new Visit(), reply).orThrow());
        }
    }

    /** After any recovery: the old key adds no visit, and neither does a retry. */
    void check(GroupDriver group, Identity newKey) {
        if (!newKey.equals(oldKey)) {
            group.call(oldKey, RequestedOperation.of(new Visit()));
        }
        if (group.agreedTime().isBefore(retainedUntil)) {
            send(group, newKey);
        }
        expect(VISITS + 1, group.call(newKey, new Visit()));
    }

    private void expect(int further, Visits actual) {
        Visits expected = new Visits(before.client(), before.count() + further);
        InvariantViolationException.unless(
                actual.equals(expected), EXACTLY_ONCE, "a key replacement leads to %s instead of %s", actual, expected);
    }
}
