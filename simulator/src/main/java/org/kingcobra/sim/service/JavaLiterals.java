package org.kingcobra.sim.service;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Ascii;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Ordering;
import com.google.common.collect.Streams;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Period;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.time.temporal.TemporalAccessor;
import java.util.Currency;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientKey;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.schema.Shape;
import org.kingcobra.bft.schema.Shape.Container;
import org.kingcobra.bft.schema.Shape.ListOf;
import org.kingcobra.bft.schema.Shape.Struct;

/** Writes values as Java expressions, and collects the imports that they need. */
final class JavaLiterals {
    private final SortedSet<String> imports = new TreeSet<>();
    /** The names under which the harness knows the keys of the test. */
    private final Map<ClientId, String> keyNames = new TreeMap<>();

    JavaLiterals(List<ClientId> clients, TestSpec test) {
        keyNames.put(ServiceWorkload.OPERATOR.id(), "operator");
        for (int party = 0; party < test.partyNames().size(); party++) {
            keyNames.put(ServiceWorkload.authorityKey(party).id(), "party " + party);
        }
        clients.forEach(client -> keyNames.put(client, "client " + clients.indexOf(client)));
        Streams.forEachPair(test.participantIds().stream(), test.participantNames().stream(), keyNames::put);
    }

    /** Writes a value of {@code java.time} as a call of its {@code parse} method. */
    String parsed(Object value) {
        return name(value.getClass()) + ".parse(\"" + value + "\")";
    }

    List<String> imports() {
        return imports.stream().map(name -> "import " + name + ";").toList();
    }

    /** @param variables expressions that replace parts of the value, by their {@link ValuePart#path} */
    String of(ValuePart part, Map<String, String> variables) {
        Object value = part.value();
        String children =
                part.children().stream().map(child -> of(child, variables)).collect(Collectors.joining(", ", "(", ")"));
        if (variables.containsKey(part.path())) {
            return variables.get(part.path());
        }
        return switch (part.shape()) {
            case ListOf list -> container(list, children);
            case Shape.OptionalOf _ ->
                name(Optional.class) + (((Optional<?>) value).isEmpty() ? ".empty" : ".of") + children;
            case Struct struct when struct.type() == Map.Entry.class -> name(Map.class) + ".entry" + children;
            case Struct _
            when part.hasFields() ->
                "new " + name(value.getClass()) + (value.getClass().getTypeParameters().length > 0 ? "<>" : "")
                        + children;
            default -> scalar(value);
        };
    }

    private String container(ListOf list, String elements) {
        if (list.container() == Container.LIST) {
            return name(List.class) + ".of" + elements;
        }
        String plain = (list.isMap() ? name(Map.class) + ".ofEntries" : name(Set.class) + ".of") + elements;
        if (list.container() == Container.SET || list.container() == Container.MAP) {
            return plain;
        } else if (list.order().equals(Ordering.natural())) {
            return "new " + name(list.isMap() ? TreeMap.class : TreeSet.class) + "<>(" + plain + ")";
        }
        String keys = list.isMap()
                ? name(ImmutableMap.class) + ".<Object, Object>ofEntries" + elements + ".keySet().asList()"
                : name(List.class) + ".<Object>of" + elements;
        String order = name(Ordering.class) + ".explicit(" + keys + ")";
        return list.isMap()
                ? name(ImmutableSortedMap.class) + ".copyOf(" + plain + ", " + order + ")"
                : name(ImmutableSortedSet.class) + ".copyOf(" + order + ", " + plain + ")";
    }

    private String scalar(Object value) {
        return switch (value) {
            case Number number -> number(number);
            case String text -> quoted(text, '"');
            case Character _ -> quoted(value.toString(), '\'');
            case Enum<?> constant -> name(constant.getDeclaringClass()) + "." + constant.name();
            case ZoneOffset _ -> name(ZoneOffset.class) + ".of(\"" + value + "\")";
            case Currency _ -> name(Currency.class) + ".getInstance(\"" + value + "\")";
            case Duration duration -> name(Duration.class) + duration(duration);
            case TemporalAccessor _, Period _ -> parsed(value);
            case ByteString bytes -> bytes(bytes);
            case UUID _ -> name(UUID.class) + ".fromString(\"" + value + "\")";
            case Digest digest -> "new " + name(Digest.class) + "(" + bytes(digest.bytes()) + ")";
            case ClientId client -> client(client);
            case ClientKey key -> name(ClientKey.class) + ".of(" + client(key.asId()) + ")";
            case Message message ->
                name(RecordCodec.class) + ".of(" + name(value.getClass()) + ".class).readBack("
                        + bytes(message.toByteString()) + ")";
            default -> value.toString();
        };
    }

    private String client(ClientId client) {
        return keyNames.containsKey(client)
                ? "harness.client(\"" + keyNames.get(client) + "\").id()"
                : "new " + name(ClientId.class) + "(" + bytes(client.key()) + ")";
    }

    private String number(Number number) {
        String type = name(number.getClass());
        if (number instanceof BigDecimal || number instanceof BigInteger) {
            return "new " + type + "(\"" + number + "\")";
        } else if (!Double.isFinite(number.doubleValue())) {
            return type + ".valueOf(\"" + number + "\")";
        } else if (number instanceof Byte || number instanceof Short) {
            return "(" + Ascii.toLowerCase(type) + ") " + number;
        }
        return number + (number instanceof Long ? "L" : number instanceof Float ? "f" : "");
    }

    private static String duration(Duration duration) {
        if (duration.isZero()) {
            return ".ZERO";
        }
        for (ChronoUnit unit :
                List.of(ChronoUnit.DAYS, ChronoUnit.HOURS, ChronoUnit.MINUTES, ChronoUnit.SECONDS, ChronoUnit.MILLIS)) {
            long count = TimeUnit.of(unit).convert(duration);
            if (count == (int) count && Duration.of(count, unit).equals(duration)) {
                return ".of" + unit + "(" + count + ")";
            }
        }
        return ".parse(\"" + duration + "\")";
    }

    String bytes(ByteString bytes) {
        return name(ByteString.class)
                + (bytes.isValidUtf8()
                        ? ".copyFromUtf8(" + quoted(bytes.toStringUtf8(), '"') + ")"
                        : ".fromHex(\"" + HexFormat.of().formatHex(bytes.toByteArray()) + "\")");
    }

    private static String quoted(String text, char quote) {
        StringBuilder literal = new StringBuilder().append(quote);
        text.chars().forEach(c -> {
            if (c < ' ' || c > '~') {
                literal.append(String.format(Locale.ROOT, c < ' ' ? "\\%03o" : "\\u%04x", c));
            } else {
                literal.append(c == quote || c == '\\' ? "\\" : "").append((char) c);
            }
        });
        return literal.append(quote).toString();
    }

    /** A nested type is named through its outer class, so that one import covers all requests of a service. */
    String name(Class<?> type) {
        if (type.isMemberClass()) {
            return name(requireNonNull(type.getDeclaringClass())) + "." + type.getSimpleName();
        } else if (!type.isLocalClass() && !List.of("", "java.lang").contains(type.getPackageName())) {
            imports.add(type.getName());
        }
        return type.getSimpleName();
    }
}
