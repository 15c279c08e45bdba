package org.kingcobra.bft.internal.request;

import com.google.common.math.LongMath;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.wire.EnvelopeBody;
import org.kingcobra.bft.internal.wire.SignedEnvelope;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.OperationId;
import org.kingcobra.bft.model.SignatureCheck;

/**
 * A request that a user has signed, and that another client, the <i>portal</i>, sends as one of its own operations.
 *
 * <p>It is an envelope of one operation. In place of the group's id, it names a digest of that id and the portal's key. So no other
 * sender can use it, and it is not valid by itself.
 *
 * <p>A command has an id in place of an instance. The group remembers it until the deadline, so the command runs at
 * most once, and a user needs no session. An unordered query cannot be remembered, and has a short deadline instead.
 *
 * @param portal the key that may send it
 */
public record UserRequest(ClientId portal, Envelope signed) {
    /** The tag of the operation that carries it. */
    public static final int TAG = NamedRequest.TAG - 1;

    /** The time for which a signed query is valid. */
    public static final long QUERY_LIFETIME_MICROS = 30_000_000;

    private static final long QUERY_INSTANCE = 0;

    /** Signs for one user at one portal. Deadlines count from the agreed time. */
    public record Signer(Digest group, ClientId portal, Identity user, long agreedMicros) {
        /** The id is positive, and unique for the user. Of two commands with one deadline, the lower id is displaced first. */
        public ByteString command(long id, RequestedOperation command) {
            return new EnvelopeSigner(audience(group, portal), user, id)
                    .at(agreedMicros)
                    .sign(1, 1, List.of(command));
        }

        public ByteString query(RequestedOperation query) {
            return new EnvelopeSigner(audience(group, portal), user, QUERY_INSTANCE)
                    .until(LongMath.saturatedAdd(agreedMicros, QUERY_LIFETIME_MICROS))
                    .sign(1, 1, List.of(query));
        }
    }

    private static Digest audience(Digest group, ClientId portal) {
        return Digest.hasher()
                .addSized(ByteString.copyFromUtf8("kingcobra portal 1"))
                .add(group)
                .add(portal.key())
                .digest();
    }

    /** Empty unless the operation carries a request to a service, which its user has signed for this group and portal. */
    public static Optional<UserRequest> verify(
            Digest group, ClientId portal, RequestedOperation carrier, SignatureCheck signatures) {
        if (carrier.service() != TAG) {
            return Optional.empty();
        }
        return new EnvelopeCheck(audience(group, portal), signatures)
                .check(carrier.payload())
                .toOptional()
                .map(signed -> new UserRequest(portal, signed))
                .filter(user ->
                        user.signed.operations().size() == 1 && user.request().service() != CoreRequests.TAG);
    }

    /** The request within an operation that this process has built, or else that operation. It verifies nothing. */
    public static RequestedOperation unwrap(RequestedOperation own) {
        if (own.service() != TAG) {
            return own;
        }
        try {
            return EnvelopeBody.parseFrom(
                            SignedEnvelope.parseFrom(own.payload()).getBody())
                    .getOperationsList()
                    .stream()
                    .map(inner -> new RequestedOperation(inner.getService(), inner.getPayload()))
                    .findFirst()
                    .orElse(own);
        } catch (InvalidProtocolBufferException e) {
            return own;
        }
    }

    /** The operation that orders a query. A user's request is signed as a query, and needs no wrapper. */
    public static RequestedOperation ordered(int service, ByteString query) {
        return service == TAG
                ? new RequestedOperation(TAG, query)
                : new RequestedOperation(CoreRequests.TAG, CoreRequests.read(service, query));
    }

    /** Whether a reply may concern only this one delivery. The user's command may then have run before, or may still run. */
    public static boolean refusesDelivery(Reply reply) {
        return reply.is(CoreStatus.CLIENT_NOT_PERMITTED)
                || reply.is(CoreStatus.DEADLINE_EXCEEDED)
                || reply.is(CoreStatus.DEADLINE_TOO_DISTANT);
    }

    public OperationId id() {
        return signed.operationId(0);
    }

    public RequestedOperation request() {
        return signed.operations().getFirst();
    }

    /** The operation as it would be in an envelope that the user sends itself. */
    public RequestedOperation operation() {
        return isQuery()
                ? new RequestedOperation(
                        CoreRequests.TAG,
                        CoreRequests.read(request().service(), request().payload()))
                : request();
    }

    public boolean isQuery() {
        return signed.sender().id() == QUERY_INSTANCE;
    }
}
