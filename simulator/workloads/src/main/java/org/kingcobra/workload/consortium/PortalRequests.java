package org.kingcobra.workload.consortium;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Lists;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.UserRequest;
import org.kingcobra.bft.internal.execution.untyped.RequestedOperation;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.model.OperationId;
import org.kingcobra.sim.random.RandomStream;

/** Signs users' requests for portals, and predicts which deliveries are refused. Any key may deliver any of them again later. */
final class PortalRequests {
    private static final int RECENT_MAX = 4;

    /** A command as its user has signed it. */
    record Signed(Digest group, ClientId portal, OperationId id, RequestedOperation command, long atMicros) {}

    private final Map<RequestedOperation, Signed> byCarrier = new LinkedHashMap<>();
    private final Set<RequestedOperation> repeated = new LinkedHashSet<>();
    private long lastNumber;

    RequestedOperation sign(GroupDriver group, ClientId portal, Identity user, RequestedOperation command) {
        long now = group.oracle.reference().agreedTimeMicros();
        lastNumber = Math.max(lastNumber + 1, group.oracle.reference().firstFreeOperation(portal));
        RequestedOperation carrier = new RequestedOperation(
                UserRequest.TAG,
                new UserRequest.Signer(group.id(), portal, user, now).command(1, lastNumber, lastNumber, command));
        byCarrier.put(carrier, new Signed(group.id(), portal, new OperationId(user.id(), 1, lastNumber), command, now));
        return carrier;
    }

    /** A recent request, mostly one that was signed for this sender. */
    Optional<RequestedOperation> repeat(ClientId sender, RandomStream random) {
        boolean isStolen = random.below(4) == 0;
        List<RequestedOperation> recent = Lists.reverse(List.copyOf(byCarrier.keySet())).stream()
                .filter(carrier -> isStolen || of(carrier).portal().equals(sender))
                .limit(RECENT_MAX)
                .toList();
        Optional<RequestedOperation> picked = recent.isEmpty() ? Optional.empty() : Optional.of(random.pick(recent));
        picked.ifPresent(repeated::add);
        return picked;
    }

    Signed of(RequestedOperation carrier) {
        return requireNonNull(byCarrier.get(carrier));
    }

    /** Later commands may have expired the number of a repeated one, so that refusal is taken as given. */
    Optional<CoreStatus> refusal(
            ConsortiumOracle oracle, ClientId sender, RequestedOperation carrier, long nowMicros, Reply given) {
        Signed signed = of(carrier);
        ClientId user = signed.id().client();
        // The numbers continue after a recovery, which may have lost the batches that made them possible.
        boolean isTooHigh =
                signed.id().number() > Limits.operationMax(oracle.reference().sequence());
        if (!signed.group().equals(oracle.reference().configurations().groupId())
                || !signed.portal().equals(sender)
                || isTooHigh
                || !oracle.parties.serves(user)
                || oracle.parties.suspends(user, carrier, 0)) {
            return Optional.of(CoreStatus.CLIENT_NOT_PERMITTED);
        }
        boolean hasExpired = oracle.replyTo(signed.id()).isPresent()
                || nowMicros > signed.atMicros() + Limits.ENVELOPE_LIFETIME_MICROS
                || (repeated.contains(carrier) && given.is(CoreStatus.DEADLINE_EXCEEDED));
        return hasExpired ? Optional.of(CoreStatus.DEADLINE_EXCEEDED) : Optional.empty();
    }
}
