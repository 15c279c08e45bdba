package org.kingcobra.bft.service;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.schema.Shape;

/** Hashes of the values that a typed service's constructor has chosen. They can change results, so replicas compare them. */
final class ServiceSettings {
    /** By name, then by the first version that has the value. */
    private final Map<String, NavigableMap<Integer, Long>> hashes = new TreeMap<>();

    /** Adds a setting. Each field of a record becomes a setting of its own, so that a message can name it. */
    void set(String name, int since, Object value) {
        if (value instanceof Record
                && RecordCodec.ofValue(value).shape() instanceof Shape.Struct struct
                && struct.type() == value.getClass()
                && !struct.isBox()) {
            for (Shape.Field field : struct.fields()) {
                put(
                        name + "." + field.at(1).name(),
                        Math.max(since, field.since()),
                        field.accessor().apply(value));
            }
        } else {
            put(name, since, value);
        }
    }

    private void put(String name, int since, Object value) {
        Long hash = hashOf(value, since).prefix();
        Long other = versions("setting " + name).putIfAbsent(since, hash);
        checkArgument(
                other == null || other.equals(hash),
                "version %s has two values of %s: declare the later one after service.since(...)",
                since,
                name);
    }

    private static Digest hashOf(Object value, int version) {
        return switch (value) {
            case Optional<?> optional -> hashOf(optional.stream().toList(), version);
            // A later version may widen it.
            case Integer _, Short _, Byte _ -> hashOf(((Number) value).longValue(), version);
            case Map<?, ?> map -> hashOf(map.entrySet(), version);
            case Map.Entry<?, ?> entry -> hashOf(List.of(entry.getKey(), entry.getValue()), version);
            case Set<?> set ->
                hashOf(
                        set.stream()
                                .map(each -> hashOf(each, version).bytes())
                                .sorted(ByteString.unsignedLexicographicalComparator())
                                .toList(),
                        version);
            case List<?> list -> {
                Digest.Hasher hasher = Digest.hasher();
                list.forEach(each -> hasher.add(hashOf(each, version)));
                yield hasher.digest();
            }
            case ByteString bytes -> hashOfEncoding(Digest.of(bytes), version);
            default -> hashOfEncoding(value, version);
        };
    }

    private static Digest hashOfEncoding(Object plain, int version) {
        RecordCodec<Object> codec = RecordCodec.ofValue(plain);
        return Digest.hasher()
                .addSized(ByteString.copyFromUtf8(codec.name()))
                .add(codec.encode(plain, version))
                .digest();
    }

    /** Adds a value or entry that the constructor has written. The order does not count, and neither does a zero value. */
    void fill(String collection, int since, ByteString bytes) {
        if (!bytes.isEmpty()) {
            versions("first contents of " + collection)
                    .merge(since, Digest.of(bytes).prefix(), Long::sum);
        }
    }

    private NavigableMap<Integer, Long> versions(String name) {
        return hashes.computeIfAbsent(name, _ -> new TreeMap<>());
    }

    /** The hashes, as a version has it. The caller may change the map. */
    SortedMap<String, Long> fingerprints(int version) {
        SortedMap<String, Long> fingerprints = new TreeMap<>();
        hashes.forEach((name, versions) -> Optional.ofNullable(versions.floorEntry(version))
                .ifPresent(hash -> fingerprints.put(name, hash.getValue())));
        return fingerprints;
    }
}
