package org.kingcobra.bft.service;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.schema.Shape;
import org.kingcobra.bft.service.Declaration.Kind;

/**
 * Rejects a migration that would leave unconverted copies of its record in the service's state.
 *
 * <p>Only the entries of a map record the version that wrote them, so a migration can convert nothing else. A timer with
 * the same record would fire with the old value. The check looks only at the version before the migration, so no later
 * release changes its result.
 */
final class MigrationCheck {
    private record Migration(String map, int version) {}

    private final Set<Migration> migrations = new LinkedHashSet<>();
    private final SetMultimap<Migration, String> keptPlaces = LinkedHashMultimap.create();
    private final List<Declaration> governedCommands = new ArrayList<>();

    void add(String map, int version) {
        migrations.add(new Migration(map, version));
    }

    void keep(String map, int version, List<String> places) {
        keptPlaces.putAll(new Migration(map, version), places);
    }

    void addGoverned(Declaration command) {
        governedCommands.add(command);
    }

    /** Throws an {@link IllegalArgumentException} that names each place with an unconverted copy. */
    void run(List<Declaration> declarations) {
        for (Migration migration : migrations) {
            int version = migration.version();
            List<Declaration> earlier =
                    declarations.stream().filter(each -> each.since() < version).toList();
            Set<Class<?>> converted = convertedBy(migration, earlier);
            Set<String> places = new TreeSet<>();
            Set<String> records = new TreeSet<>();
            unconverted(earlier, version).forEach((place, type) -> {
                if (!keptPlaces.containsEntry(migration, place)) {
                    for (Class<?> copy : Sets.intersection(recordsIn(type.parts(version - 1)), converted)) {
                        places.add('"' + place + '"');
                        records.add(copy.getSimpleName());
                    }
                }
            });
            checkArgument(
                    places.isEmpty(),
                    "the migration of the map %s in version %s cannot convert the copies of %s in %s, so they would keep"
                            + " their old values. Instead of migrating, add a field with @Since(%s), and use the old field"
                            + " where the new one is empty. Another map can have its own migration. Only if the old values"
                            + " remain correct in a place, name it in keepOldValues. See docs/how-to/release-a-change.md",
                    migration.map(),
                    version,
                    String.join(" and ", records),
                    String.join(", ", places),
                    version);
        }
    }

    /** The map's record and those within it, except identifiers: a timer should refer to an entry by its key. */
    private static Set<Class<?>> convertedBy(Migration migration, List<Declaration> earlier) {
        Set<Class<?>> whole = new LinkedHashSet<>();
        Set<Class<?>> nested = new LinkedHashSet<>();
        Set<Class<?>> identifiers = new LinkedHashSet<>(List.of(TimerId.class));
        for (Declaration map : earlier) {
            if (map.kind() == Kind.MAP) {
                identifiers.addAll(recordsIn(map.type().parts(migration.version() - 1)));
                if (map.name().equals(migration.map())) {
                    RecordCodec<?> values = map.result().orElseThrow();
                    whole.addAll(recordsIn(List.of(values.shape())));
                    nested.addAll(recordsIn(values.parts(migration.version() - 1)));
                }
            }
        }
        return Sets.union(whole, Sets.difference(nested, identifiers));
    }

    /** The stored types that no migration of this version converts, by the name of their place. */
    private SetMultimap<String, RecordCodec<?>> unconverted(List<Declaration> earlier, int version) {
        SetMultimap<String, RecordCodec<?>> places = LinkedHashMultimap.create();
        for (Declaration each : earlier) {
            switch (each.kind()) {
                case TIMER, CELL, EVENT -> places.put(each.label(), each.type());
                case COMMAND -> {
                    places.put("answer of " + each.name(), each.result().orElseThrow());
                    if (governedCommands.contains(each)) {
                        places.put("proposal " + each.name(), each.type());
                    }
                }
                case MAP -> {
                    places.put("keys of " + each.label(), each.type());
                    if (!migrations.contains(new Migration(each.name(), version))) {
                        places.put(each.label(), each.result().orElseThrow());
                    }
                }
                case QUERY, INDEX -> {}
            }
        }
        return places;
    }

    private static Set<Class<?>> recordsIn(List<Shape> shapes) {
        Set<Class<?>> records = new LinkedHashSet<>();
        for (Shape shape : shapes) {
            switch (shape) {
                case Shape.Struct struct when struct.type().isRecord() && !struct.isBox() -> records.add(struct.type());
                case Shape.Generated(var prototype) -> records.add(prototype.getClass());
                default -> {}
            }
        }
        return records;
    }
}
