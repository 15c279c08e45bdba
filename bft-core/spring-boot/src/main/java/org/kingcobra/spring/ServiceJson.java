package org.kingcobra.spring;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.google.common.base.Suppliers;
import com.google.common.base.Throwables;
import com.google.common.reflect.TypeToken;
import com.google.protobuf.ByteString;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Member;
import java.lang.reflect.RecordComponent;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.text.CoreReason;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.bft.schema.ApiSchema;
import org.kingcobra.bft.schema.Omittable;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.schema.Shape;
import org.kingcobra.bft.schema.Since;
import org.kingcobra.bft.service.Declaration.Kind;
import org.kingcobra.bft.service.Services;
import org.kingcobra.http.internal.HttpProblem;
import org.kingcobra.http.internal.JsonDecoder;
import org.kingcobra.http.internal.JsonEncoder;

/**
 * Decides which classes have the gateway's JSON in controllers, for both versions of Jackson. They are the records, sealed
 * interfaces and generated messages within requests, answers and events. Jackson asks once for each class or property.
 *
 * <p>A client may have no {@link Mount} beans, so the requests that share a top-level class with a type count too.
 */
final class ServiceJson {
    private final Supplier<List<RecordCodec<?>>> mounted;

    /** The mounts are read at the first use, because a bean of that type may itself need Jackson. */
    ServiceJson(Supplier<Stream<Mount>> mounts) {
        mounted = Suppliers.memoize(() -> mounts.get()
                .flatMap(mount -> Services.declarations(mount).stream())
                .filter(each -> each.kind() == Kind.COMMAND || each.kind() == Kind.QUERY || each.kind() == Kind.EVENT)
                .<RecordCodec<?>>flatMap(each -> Stream.concat(Stream.of(each.type()), each.result().stream()))
                .toList());
    }

    /**
     * The gateway's JSON of one class.
     *
     * @param isInCommand whether a controller can send a value of it in a command
     */
    record Mapping<T>(Class<T> type, ApiSchema schema, boolean isInCommand) {
        static <T> Mapping<T> of(Class<T> type, boolean isInCommand) {
            ApiSchema.Builder schema = new ApiSchema.Builder();
            schema.add("", ApiSchema.Kind.EVENT, RecordCodec.NEWEST, RecordCodec.of(type), Optional.empty());
            return new Mapping<>(type, schema.build(), isInCommand);
        }

        String print(Object value) {
            return new JsonDecoder(schema).decode(index(), RecordCodec.of(type).encode(type.cast(value)));
        }

        /** The controller is a current client, so the group would take a field that the JSON omits for a cleared one. */
        T parse(String json) throws HttpProblem {
            RecordCodec<T> codec = RecordCodec.of(type);
            try {
                JsonEncoder encoder = new JsonEncoder(schema, Map.of());
                ByteString encoded = encoder.encode(index(), codec.name(), json);
                Optional<ApiSchema.Member> omitted = encoder.oldestOmitted();
                if (isInCommand && omitted.isPresent()) {
                    throw HttpProblem.of(Reply.refused(
                            CoreStatus.TYPES_DIFFER,
                            CoreReason.FIELD_ERASED.with(
                                    codec.name(), omitted.get().name())));
                }
                return codec.decodeRequest(encoded, RecordCodec.NEWEST);
            } catch (IllegalArgumentException e) {
                throw HttpProblem.invalid(String.valueOf(e.getMessage()));
            } catch (MalformedStateException e) {
                throw e.getCause() instanceof RefusedException refusal
                        ? HttpProblem.of(refusal.reply())
                        : HttpProblem.of(Reply.malformed(e.getMessage() + ": "
                                + Throwables.getRootCause(e).getMessage()));
            }
        }

        private int index() {
            return schema.entries().getFirst().type();
        }
    }

    /** The mapping of a parameter or property with this declared type. It is empty if the type is left to Jackson. */
    Optional<Mapping<?>> ofDeclared(Class<?> type) {
        boolean isOfAService = !type.getName().startsWith("java.")
                && type.getTypeParameters().length == 0
                && partsNear(type).anyMatch(type::equals);
        return isOfAService && !isCustomized(type)
                ? Optional.of(Mapping.of(type, isInCommand(type)))
                : Optional.empty();
    }

    /** Refines {@link #ofValue} by the declared type of a property. An enum is a plain constant there. */
    Optional<Mapping<?>> ofProperty(Class<?> declared) {
        return declared.isEnum() ? Optional.of(Mapping.of(declared, /* isInCommand= */ false)) : ofDeclared(declared);
    }

    /** The mapping of a value whose declared type is unknown. A case is written as its sealed interface, unless it also travels alone. */
    Optional<Mapping<?>> ofValue(Class<?> type) {
        if (rootsNear(type).flatMap(root -> classOf(root.shape())).anyMatch(type::equals)) {
            return ofDeclared(type);
        }
        return ofDeclared(partsNear(type)
                .filter(part -> part.isSealed() && part.isAssignableFrom(type))
                .min(Comparator.comparing(Class::getName))
                .orElse(type));
    }

    /** Whether the JSON of a record that is left to Jackson needs an argument of its constructor, as in {@link Mapping#parse}. */
    boolean isRequired(Member creator, int position) {
        Class<?> type = creator.getDeclaringClass();
        if (!type.isRecord()
                || !(creator instanceof Constructor<?> constructor)
                || constructor.getParameterCount() != type.getRecordComponents().length) {
            return false;
        }
        RecordComponent field = type.getRecordComponents()[position];
        Since since = field.getAnnotation(Since.class);
        return since != null
                && since.value() > Mount.FIRST_VERSION
                && !field.isAnnotationPresent(Omittable.class)
                && !field.getAccessor().isAnnotationPresent(JsonIgnore.class)
                && isInCommand(type);
    }

    private boolean isInCommand(Class<?> type) {
        return rootsNear(type)
                .filter(root -> classOf(root.shape()).anyMatch(Command.class::isAssignableFrom))
                .flatMap(root -> root.parts().stream())
                .flatMap(ServiceJson::classOf)
                .anyMatch(type::equals);
    }

    private Stream<Class<?>> partsNear(Class<?> type) {
        return rootsNear(type).flatMap(root -> root.parts().stream()).flatMap(ServiceJson::classOf);
    }

    private Stream<RecordCodec<?>> rootsNear(Class<?> type) {
        Stream<Class<?>> neighbors =
                type.isRecord() || type.isSealed() || type.isEnum() ? Stream.of(type.getNestMembers()) : Stream.empty();
        return Stream.concat(
                mounted.get().stream(),
                neighbors.filter(Request.class::isAssignableFrom).flatMap(ServiceJson::withAnswer));
    }

    private static Stream<RecordCodec<?>> withAnswer(Class<?> request) {
        try {
            return request.isInterface()
                    ? Stream.of(RecordCodec.of(request))
                    : Stream.of(RecordCodec.of(request), NamedRequest.answerCodec(request));
        } catch (IllegalArgumentException e) {
            return Stream.empty(); // No service can handle this class, so the gateway has no JSON for it.
        }
    }

    private static Stream<Class<?>> classOf(Shape shape) {
        return switch (shape) {
            case Shape.Struct struct when !struct.isBox() -> Stream.of(struct.type());
            case Shape.Generated(var prototype) -> Stream.of(prototype.getClass());
            case Shape.Union union -> Stream.of(union.type());
            default -> Stream.empty();
        };
    }

    /** The gateway's mapping would reveal a field that {@code @JsonIgnore} hides. */
    private static boolean isCustomized(Class<?> type) {
        return RecordCodec.of(type).parts().stream()
                .flatMap(ServiceJson::classOf)
                .<Class<?>>flatMap(part -> TypeToken.of(part).getTypes().rawTypes().stream())
                .flatMap(part -> Stream.<AnnotatedElement[]>of(
                        new Class<?>[] {part}, part.getDeclaredFields(), part.getDeclaredMethods()))
                .flatMap(Stream::of)
                .flatMap(element -> Stream.of(element.getAnnotations()))
                .anyMatch(annotation -> annotation.annotationType().getName().contains(".jackson."));
    }
}
