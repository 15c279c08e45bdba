package org.kingcobra.cli.group;

import com.google.common.base.Ascii;
import com.google.common.base.CharMatcher;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Multimaps;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.idempotency.IdempotencyService.ExecuteOnce;
import org.kingcobra.bft.internal.bytes.BoundedProtoParser;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.request.UserRequest;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.internal.util.wire.CoreCommandProto;
import org.kingcobra.bft.internal.wire.EnvelopeBody;
import org.kingcobra.bft.internal.wire.SignedEnvelope;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.cli.JsonOutput;

/**
 * A request in a certified batch, as far as it can be read without its service. The group may have refused it, or may have
 * ordered it before.
 * @param caller the signing key; only an execution shows its client
 * @param body encoded as its type says
 */
public record OrderedRequest(String caller, String type, ByteString body, boolean isCore) {
    private static final int SUMMARIZED_MAX = 12;
    private static final CharMatcher NAME = CharMatcher.inRange('a', 'z')
            .or(CharMatcher.inRange('A', 'Z'))
            .or(CharMatcher.anyOf("0123456789._-"))
            .precomputed();

    /** A quorum has verified the signatures of the envelopes, but not those of a portal's users. */
    public static List<OrderedRequest> allIn(Batch batch) {
        List<OrderedRequest> all = new ArrayList<>();
        for (ByteString envelope : batch.envelopes()) {
            try {
                EnvelopeBody body = EnvelopeBody.parseFrom(
                        SignedEnvelope.parseFrom(envelope).getBody());
                ClientId sender = new ClientId(body.getClient());
                body.getOperationsList().forEach(each -> {
                    RequestedOperation sent = new RequestedOperation(each.getService(), each.getPayload());
                    all.add(UserRequest.verify(new Digest(body.getGroup()), sender, sent, Ed25519.fastest())
                            .map(user -> of(user.id().client().toHex(), user.operation()))
                            .orElseGet(() -> of(sender.toHex(), sent)));
                });
            } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
                all.add(new OrderedRequest("", "malformed", envelope, false));
            }
        }
        return all;
    }

    private static OrderedRequest of(String caller, RequestedOperation signed) {
        CoreCommandProto core = coreOf(signed);
        RequestedOperation request = inner(signed);
        if (request.service() == CoreRequests.TAG) {
            Enum<?> kind = core.hasAuthority() ? core.getAuthority().getCommandCase() : core.getCommandCase();
            return new OrderedRequest(caller, Ascii.toLowerCase(kind.name()), signed.payload(), !core.hasAuthority());
        }
        if (request.service() == NamedRequest.TAG) {
            request = NamedRequest.decode(request.payload(), ExecuteOnce.class)
                    .map(once -> new RequestedOperation(once.service(), once.payload()))
                    .orElse(request);
        }
        Optional<NamedRequest> named =
                request.service() == NamedRequest.TAG ? NamedRequest.decode(request.payload()) : Optional.empty();
        return named.isPresent()
                ? new OrderedRequest(caller, named.get().name(), named.get().body(), false)
                : new OrderedRequest(caller, "tag-" + request.service(), request.payload(), false);
    }

    /** The types of a batch's requests with their first callers, the rarest first. */
    static String summaryOf(Batch batch) {
        return batch.isEmpty()
                ? "no request"
                : Multimaps.asMap(Multimaps.index(allIn(batch), OrderedRequest::type)).values().stream()
                        .sorted(Comparator.comparingInt(List::size))
                        .limit(SUMMARIZED_MAX)
                        .map(same -> word(same.getFirst().type()) + " by "
                                + same.getFirst().shortCaller()
                                + (same.size() > 1 ? " and " + (same.size() - 1) + " more" : ""))
                        .collect(Collectors.joining(", "));
    }

    private String shortCaller() {
        return Ascii.truncate(caller, 8, "");
    }

    public String text(long batch) {
        return batch + " " + shortCaller() + " " + word(type) + " (" + body.size() + " bytes)";
    }

    public String json(long batch) {
        return JsonOutput.of(ImmutableMap.of("batch", batch, "key", caller, "type", type, "base64", body));
    }

    /** The query of an ordered read, the request of an approval, or else the request itself. */
    public static RequestedOperation inner(RequestedOperation signed) {
        CoreCommandProto core = coreOf(signed);
        if (core.hasRead()) {
            return new RequestedOperation(
                    core.getRead().getService(), core.getRead().getQuery());
        }
        return core.getAuthority().hasRequest()
                ? new RequestedOperation(NamedRequest.TAG, core.getAuthority().getRequest())
                : signed;
    }

    /** A command of the core; one without a case for any other request. */
    public static CoreCommandProto coreOf(RequestedOperation request) {
        try {
            return CoreCommandProto.parseFrom(BoundedProtoParser.bounded(
                    CoreCommandProto.getDefaultInstance(),
                    request.service() == CoreRequests.TAG ? request.payload() : ByteString.EMPTY));
        } catch (InvalidProtocolBufferException e) {
            return CoreCommandProto.getDefaultInstance();
        }
    }

    /** A name that any client may have chosen, in quotes unless it is plain. */
    public static String word(String text) {
        return NAME.matchesAllOf(text) && !text.isEmpty() ? text : SafeText.json(text);
    }
}
