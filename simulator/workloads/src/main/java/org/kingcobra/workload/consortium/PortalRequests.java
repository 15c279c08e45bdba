package org.kingcobra.workload.consortium;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Lists;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.request.UserRequest;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.model.OperationId;
import org.kingcobra.sim.random.RandomStream;

/** Signs users' requests for portals, and predicts which deliveries are refused. Any key may deliver any of them again later. */
final class PortalRequests {
    private static final int RECENT_MAX = 4;

    /** The group remembers one id of each user for this many bytes of a page. */
    private static final int PAGE_BYTES_PER_ID = 256;

    /** A command as its user has signed it. */
    record Signed(Digest group, ClientId portal, OperationId id, RequestedOperation command, long atMicros) {}

    private final Map<RequestedOperation, Signed> byCarrier = new LinkedHashMap<>();

    /** It is above the ids of all instances, because a command's id takes the place of one. */
    private long lastId = 1L << 40;

    static int idsMax(ConsortiumOracle oracle) {
        return oracle.reference().state().pageBytes() / PAGE_BYTES_PER_ID;
    }

    RequestedOperation sign(GroupDriver group, ClientId portal, Identity user, RequestedOperation command) {
        long now = group.oracle.reference().state().agreedTimeMicros();
        lastId++;
        RequestedOperation carrier = new RequestedOperation(
                UserRequest.TAG, new UserRequest.Signer(group.id(), portal, user, now).command(lastId, command));
        byCarrier.put(carrier, new Signed(group.id(), portal, new OperationId(user.id(), lastId, 1), command, now));
        return carrier;
    }

    /** A recent request, mostly one that was signed for this sender. */
    Optional<RequestedOperation> repeat(ClientId sender, RandomStream random) {
        boolean isStolen = random.below(4) == 0;
        List<RequestedOperation> recent = Lists.reverse(List.copyOf(byCarrier.keySet())).stream()
                .filter(carrier -> isStolen || of(carrier).portal().equals(sender))
                .limit(RECENT_MAX)
                .toList();
        return recent.isEmpty() ? Optional.empty() : Optional.of(random.pick(recent));
    }

    Signed of(RequestedOperation carrier) {
        return requireNonNull(byCarrier.get(carrier));
    }

    /** A signature is valid for its whole period, until it has run or too many later ones of its own user have. */
    Optional<CoreStatus> refusal(ConsortiumOracle oracle, ClientId sender, RequestedOperation carrier, long nowMicros) {
        Signed signed = of(carrier);
        ClientId user = signed.id().client();
        if (!signed.group().equals(oracle.reference().state().configurations().groupId())
                || !signed.portal().equals(sender)
                || !oracle.parties.serves(user)
                || oracle.parties.suspends(user, carrier, 0)) {
            return Optional.of(CoreStatus.CLIENT_NOT_PERMITTED);
        }
        boolean hasExpired = oracle.replyTo(signed.id()).isPresent()
                || nowMicros > signed.atMicros() + Limits.ENVELOPE_LIFETIME_MICROS
                || laterRuns(oracle, signed) >= idsMax(oracle);
        return hasExpired ? Optional.of(CoreStatus.DEADLINE_EXCEEDED) : Optional.empty();
    }

    private long laterRuns(ConsortiumOracle oracle, Signed signed) {
        ClientId user = oracle.parties.permits.clientOf(signed.id().client());
        return byCarrier.values().stream()
                .filter(other -> other.group().equals(signed.group())
                        && other.id().instance() > signed.id().instance()
                        && oracle.replyTo(other.id()).isPresent()
                        && oracle.parties.permits.clientOf(other.id().client()).equals(user))
                .count();
    }
}
