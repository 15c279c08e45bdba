package org.kingcobra.bft.internal.request;

import static com.google.common.base.Preconditions.checkState;

import com.google.common.reflect.TypeToken;
import com.google.protobuf.ByteString;
import java.lang.reflect.Type;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.internal.schema.TypeCheck;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.bft.schema.ApiSchema;
import org.kingcobra.bft.schema.RecordCodec;

/**
 * A typed request as it travels: the payload of an operation with the tag {@link #TAG}. {@link Client#call} does all of
 * this. Only code that stores or relays payloads needs this class.
 *
 * @param name the request's {@link RecordCodec#name()}
 * @param body its encoding
 * @param requestHashes the {@link RecordCodec#hashes()} of the sender's request type. The group refuses the request as
 *     {@link CoreStatus#TYPES_DIFFER} unless they fit its own. They are empty if the sender knows none
 * @param answerHashes likewise for the answer's type
 */
public record NamedRequest(String name, ByteString body, ByteString requestHashes, ByteString answerHashes) {
    /** No service is mounted under this tag. The group passes the operation to the service that handles its name. */
    public static final int TAG = Integer.MAX_VALUE;

    private static final RecordCodec<NamedRequest> CODEC = RecordCodec.of(NamedRequest.class);

    private static final ClassValue<RecordCodec<?>> ANSWERS = new ClassValue<>() {
        @Override
        protected RecordCodec<?> computeValue(Class<?> request) {
            Type answer = TypeToken.of(request)
                    .resolveType(Request.class.getTypeParameters()[0])
                    .getType();
            try {
                return RecordCodec.ofType(answer);
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(
                        "the answer to " + request.getSimpleName() + " cannot be encoded: " + e.getMessage(), e);
            }
        }
    };

    /** A request whose types the group does not check. */
    public NamedRequest(String name, ByteString body) {
        this(name, body, ByteString.EMPTY, ByteString.EMPTY);
    }

    /**
     * The payload of a {@link Request} or of a generated protobuf message.
     *
     * @throws IllegalArgumentException if it cannot be encoded; the message names the field
     */
    public static ByteString payloadOf(Object request) {
        return payloadOf(
                request,
                request instanceof Request<?> ? answerCodec(request.getClass()).hashes() : ByteString.EMPTY);
    }

    /** As {@link #payloadOf(Object)}, with the hashes of the answer type that the sender expects. */
    public static ByteString payloadOf(Object request, ByteString answerHashes) {
        RecordCodec<Object> codec = RecordCodec.ofValue(request);
        return new NamedRequest(codec.name(), codec.encode(request), codec.hashes(), answerHashes).encode();
    }

    /** The payload of a request that a tool has encoded by the group's schema. */
    public static ByteString payloadFor(ApiSchema.Entry entry, ByteString body) {
        return new NamedRequest(entry.name(), body, entry.typeHashes(), entry.answerHashes()).encode();
    }

    /** The payload for an operation with the tag {@link #TAG}. */
    public ByteString encode() {
        return CODEC.encode(this);
    }

    /** Reads a payload. The result is empty if the bytes are not a named request. */
    public static Optional<NamedRequest> decode(ByteString payload) {
        return asReplicasRead(CODEC, payload);
    }

    /** The request that a payload holds, if it is a valid one of this class. */
    public static <T> Optional<T> decode(ByteString payload, Class<T> type) {
        RecordCodec<T> codec = RecordCodec.of(type);
        return decode(payload)
                .filter(request ->
                        request.name.equals(codec.name()) && codec.fits(request.requestHashes, RecordCodec.NEWEST))
                .flatMap(request -> asReplicasRead(codec, request.body));
    }

    private static <T> Optional<T> asReplicasRead(RecordCodec<T> codec, ByteString bytes) {
        try {
            return Optional.of(codec.decodeRequest(bytes, RecordCodec.NEWEST));
        } catch (MalformedStateException e) {
            return Optional.empty();
        }
    }

    /** The codec of the answers to a class of requests. */
    public static RecordCodec<?> answerCodec(Class<?> request) {
        return ANSWERS.get(request);
    }

    /** The typed form of the reply to a request. */
    @SuppressWarnings("unchecked") // The codec is that of R.
    public static <R> Answer<R> answer(Request<R> request, Reply reply) {
        return answer(request, (RecordCodec<R>) answerCodec(request.getClass()), reply);
    }

    /** As {@link #answer(Request, Reply)}, for a request whose class does not name its answer type. */
    public static <R> Answer<R> answer(Object request, RecordCodec<R> answers, Reply reply) {
        if (!reply.is(CoreStatus.TYPES_DIFFER)) {
            return Answer.of(reply, answers);
        }
        return Answer.refused(
                CoreStatus.TYPES_DIFFER,
                TypeCheck.explain(
                        reply.text(),
                        (subject, layout) -> (subject.equals(TypeCheck.ANSWER) ? answers : RecordCodec.ofValue(request))
                                .differenceFrom(layout)));
    }

    /** The topic under which events of a type are published, about a subject or, if that is empty, about none. */
    public static String topic(Class<?> event, String subject) {
        String name = RecordCodec.of(event).name();
        return subject.isEmpty() ? name : name + "/" + subject;
    }

    /**
     * Sends one service's request to another, and returns the answer or throws its refusal.
     *
     * @param versions gives the active version of the service that handles a request's name
     */
    public static <R> R callNested(
            Request<R> request, ToIntFunction<String> versions, Function<NamedRequest, Reply> service) {
        RecordCodec<Object> codec = RecordCodec.ofValue(request);
        int version = versions.applyAsInt(codec.name());
        // It sends one hash of each type, so that the call costs the same in all releases.
        Reply reply = service.apply(new NamedRequest(
                codec.name(),
                codec.encode(request, version),
                codec.hashes(version).substring(0, Integer.BYTES),
                answerCodec(request.getClass()).hashes(version).substring(0, Integer.BYTES)));
        checkState(
                !reply.is(CoreStatus.TYPES_DIFFER),
                "this service's records of %s differ from those of the service that it calls, so use those: %s",
                codec.name(),
                reply);
        if (!reply.isDone()) {
            throw RefusedException.forHandler(reply);
        }
        return answer(request, reply).orThrow();
    }
}
