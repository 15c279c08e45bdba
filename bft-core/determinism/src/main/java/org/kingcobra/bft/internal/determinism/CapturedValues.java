package org.kingcobra.bft.internal.determinism;

import com.google.common.base.Ascii;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;
import com.google.protobuf.ByteString;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalAmount;
import java.util.Arrays;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.determinism.ValueUses.Use;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.FieldInsnNode;

/**
 * Hashes the plain values that a host hands to a service, such as a fee from a property file, so that replicas can compare them.
 *
 * <p>Each hash has a name that says where the value lies. Only values that can affect a result count. A value that the
 * service only logs, or reads only in exempt code, may differ between hosts.
 *
 * <p>Groups store these hashes. To change how a value is hashed, change its name too.
 */
final class CapturedValues {
    /** This bounds an announcement. Further values share one hash. */
    private static final int NAMES_MAX = 16;

    private static final int NAME_CHARS_MAX = 100;
    private static final int DEPTH_MAX = 8;

    /** The text of these classes is the same in every process and Java release. */
    private static final Pattern PLAIN = Pattern.compile("java.(lang.(String|Boolean|Character|Byte|Short|Integer|Long)"
            + "|math.\\w+|net.URI|util.(UUID|Currency|Locale|Optional(Int|Long)|regex.Pattern)|time.ZoneRegion)");

    private static final Pattern LOOKUP =
            Pattern.compile("java/util/\\w+[.](get|getProperty|getOrDefault|containsKey)[(]");

    private final ClassFiles files;
    private final ReachedCode reached;
    private final ValueUses uses;
    private final Set<Object> enclosing = Sets.newIdentityHashSet();
    private SortedMap<String, Long> hashes = new TreeMap<>();

    CapturedValues(ClassFiles files, ReachedCode reached) {
        this.files = files;
        this.reached = reached;
        this.uses = new ValueUses(files, reached);
    }

    /**
     * Adds what a factory holds. The values that a lambda has captured are the first parameters of its body. A refactoring may
     * reorder them, so those of one type share the sum of their hashes.
     */
    void addFactory(Object factory, MethodCode body) {
        if (!HeldObjects.isLambda(factory)) {
            add("the factory's field", factory);
            return;
        }
        List<Field> captured = HeldObjects.fields(factory.getClass()).toList();
        String types = captured.stream()
                .map(field -> field.getType().getSimpleName())
                .sorted()
                .collect(Collectors.joining(", ", "(", ")"));
        int receivers = body.method().name.equals("<init>") ? 1 : 0;
        for (int i = 0; i < captured.size(); i++) {
            SortedMap<String, Long> earlier = hashes;
            hashes = new TreeMap<>();
            addIfRead(
                    "a captured " + captured.get(i).getType().getSimpleName() + " of " + types,
                    HeldObjects.read(captured.get(i), factory).orElse(null),
                    reached.parameter(body, receivers + i).stream().toList());
            earlier.forEach((name, hash) -> hashes.merge(name, hash, Long::sum));
        }
    }

    /** Adds the fields of a new instance, and the static fields that other code can have assigned. */
    void addFields(Object service) {
        if (!HeldObjects.isLambda(service)) {
            add(service.getClass().getSimpleName(), service);
        }
        reached.sites().stream()
                .filter(site -> site.instruction().getOpcode() == Opcodes.GETSTATIC)
                .map(site -> (FieldInsnNode) site.instruction())
                .filter(access -> files.isFollowed(access.owner) && files.isOwn(access.owner))
                .flatMap(access -> files.assignableField(access).stream())
                .distinct()
                .forEach(field ->
                        addField(field.getDeclaringClass().getSimpleName() + "." + field.getName(), field, null));
    }

    private void addField(String name, Field field, @Nullable Object holder) {
        Set<CodeSite> readers =
                reached.readers(Type.getInternalName(field.getDeclaringClass()) + "." + field.getName());
        if (!readers.isEmpty() && !Modifier.isVolatile(field.getModifiers())) {
            addIfRead(name, HeldObjects.read(field, holder).orElse(null), readers);
        }
    }

    /** A property file also holds the host's own entries, so a lookup with a constant key counts only for that key. */
    private void addIfRead(String name, @Nullable Object value, Collection<CodeSite> sites) {
        List<Use> reads = uses.reads(sites);
        if (value instanceof Map<?, ?> map && !reads.isEmpty() && reads.stream().allMatch(this::hasConstantKey)) {
            Set<String> keys = reads.stream()
                    .flatMap(read -> reached.origins(read.user(), 1).stream())
                    .flatMap(key -> key.text().stream())
                    .collect(Collectors.toSet());
            map.forEach((key, entry) -> {
                if (keys.contains(key)) {
                    add(name + "[" + key + "]", entry);
                }
            });
            keys.forEach(key -> hashes.putIfAbsent(name + "[" + key + "]", hashOf(null)));
        } else if (!reads.isEmpty()) {
            add(name, value);
        }
    }

    private boolean hasConstantKey(Use read) {
        return read.position() == 0
                && read.user().calls(LOOKUP)
                && reached.isAlways(read.user(), 1, key -> key.text().isPresent());
    }

    private void add(String name, @Nullable Object value) {
        Optional<String> text = textOf(value);
        if (text.isPresent()) {
            hashes.put(name, ServiceCode.hash(text.get()));
        } else if (value != null && enclosing.size() < DEPTH_MAX && enclosing.add(value)) {
            contentsOf(value)
                    .ifPresentOrElse(
                            contents -> hashes.put(name, ServiceCode.hash(contents)), () -> addParts(name, value));
            enclosing.remove(value);
        }
    }

    private static Optional<String> textOf(@Nullable Object value) {
        return switch (value) {
            case null -> Optional.of("");
            case Double number -> Optional.of(Double.toHexString(number));
            case Float number -> Optional.of(Float.toHexString(number));
            case Enum<?> constant -> Optional.of("=" + constant.name());
            case byte[] bytes -> Optional.of("=" + HexFormat.of().formatHex(bytes));
            case ByteString bytes -> textOf(bytes.toByteArray());
            case ClientId client -> textOf(client.key());
            case Identity identity -> textOf(identity.id());
            case TemporalAccessor _, TemporalAmount _ -> Optional.of("=" + value);
            default ->
                PLAIN.matcher(value.getClass().getName()).matches() ? Optional.of("=" + value) : Optional.empty();
        };
    }

    /** A concurrent collection is meant to change, so its contents at the start say nothing. */
    private Optional<String> contentsOf(Object value) {
        Stream<?> elements = switch (value) {
            case Object _ when value.getClass().getPackageName().equals("java.util.concurrent") -> null;
            case Optional<?> optional -> optional.stream();
            case Collection<?> collection -> collection.stream();
            case Map<?, ?> map -> map.entrySet().stream().map(each -> Arrays.asList(each.getKey(), each.getValue()));
            case Object _
            when value.getClass().isArray() ->
                IntStream.range(0, Array.getLength(value)).mapToObj(i -> Array.get(value, i));
            default -> null;
        };
        boolean isOrdered = value instanceof List || value.getClass().isArray();
        return Optional.ofNullable(elements)
                .map(all -> all.map(this::hashOf))
                .map(all -> (isOrdered ? all : all.sorted()).toList().toString());
    }

    /** The names of an element's fields do not count, so that a refactoring keeps the hash. */
    private long hashOf(@Nullable Object element) {
        SortedMap<String, Long> outer = hashes;
        hashes = new TreeMap<>();
        add("", element);
        long hash = hashes.size() == 1
                ? hashes.firstEntry().getValue()
                : ServiceCode.hash(hashes.values().toString());
        hashes = outer;
        return hash;
    }

    /** The objects of a library hold caches and connections, so only its records are opened. */
    private void addParts(String name, Object value) {
        Class<?> type = value.getClass();
        boolean isWhole = HeldObjects.isLambda(value)
                ? isOwn(HeldObjects.hostOf(type))
                : type.isRecord() && type.getPackage().equals(ClientId.class.getPackage());
        if (isWhole) {
            HeldObjects.fields(type)
                    .forEach(field -> add(
                            name + "." + field.getName(),
                            HeldObjects.read(field, value).orElse(null)));
            return;
        }
        for (; type != null && !type.isHidden(); type = type.getSuperclass()) {
            if (type.isRecord() || isOwn(Type.getInternalName(type))) {
                HeldObjects.fields(type).forEach(field -> addField(name + "." + field.getName(), field, value));
            }
        }
    }

    private boolean isOwn(String type) {
        return files.isFollowed(type) && files.isOwn(type);
    }

    /** Drops the values that another instance does not share. */
    void retainEqual(CapturedValues other) {
        hashes.entrySet().retainAll(other.hashes.entrySet());
    }

    /** The hashes by name. */
    SortedMap<String, Long> hashes() {
        SortedMap<String, Long> bounded = new TreeMap<>();
        hashes.forEach((name, hash) ->
                bounded.merge(Ascii.truncate(name, NAME_CHARS_MAX, "..."), hash, (one, other) -> 31 * one + other));
        if (bounded.size() > NAMES_MAX) {
            SortedMap<String, Long> rest = bounded.tailMap(Iterables.get(bounded.keySet(), NAMES_MAX - 1));
            String name = rest.firstKey() + " or a later value ("
                    + Long.toHexString(ServiceCode.hash(rest.keySet().toString())) + ")";
            long hash = ServiceCode.hash(rest.toString());
            rest.clear();
            bounded.put(name, hash);
        }
        return ImmutableSortedMap.copyOfSorted(bounded);
    }
}
