package org.kingcobra.formats;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.time.Period;
import java.util.Arrays;
import java.util.Collections;
import java.util.Currency;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.PropertyDefaults;
import net.jqwik.api.Provide;
import net.jqwik.api.ShrinkingMode;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.admin.ClientRequests;
import org.kingcobra.bft.admin.Describe;
import org.kingcobra.bft.internal.execution.typed.KeyCodec;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.storage.store.SortKey;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.bft.schema.ApiSchema;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.schema.Shape;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.codec.GeneratedType;
import org.kingcobra.codec.ValueDrawer;

/** The rules for the keys and the API schemas of generated types. */
@PropertyDefaults(tries = 2_000, shrinking = ShrinkingMode.OFF)
class GeneratedTypesProperties {
    @Provide
    Arbitrary<GeneratedType> types() {
        return Arbitraries.of(GeneratedType.all());
    }

    /** Every group also describes the requests about its clients. */
    private static ApiSchema schemaOfGroup(List<Class<?>> events, int version) {
        ApiSchema.Builder schema = new ApiSchema.Builder();
        events.forEach(
                type -> schema.add("drawn", ApiSchema.Kind.EVENT, version, RecordCodec.of(type), Optional.empty()));
        Map.of(
                        ApiSchema.Kind.COMMAND,
                        ClientRequests.ReplaceKey.class,
                        ApiSchema.Kind.QUERY,
                        ClientRequests.ClientOf.class)
                .forEach((kind, type) -> schema.add(
                        ClientRequests.NAME,
                        kind,
                        1,
                        RecordCodec.of(type),
                        Optional.of(NamedRequest.answerCodec(type))));
        return schema.build();
    }

    @Example
    void twoReleasesDescribeTheOldVersionAlikeInAnyOrderOfDeclarations() {
        List<Class<?>> older = Lists.transform(GeneratedType.all(), GeneratedType::older);
        List<Class<?>> newer = Lists.reverse(Lists.transform(GeneratedType.all(), GeneratedType::newer));
        Mount mount = Services.mount("drawn", service -> {
            newer.forEach(service::event);
            return this;
        });
        ServiceHarness group = ServiceHarness.withOnly(mount);
        ApiSchema newest = Describe.ask(group.client("alice"));
        group.switchTo(mount.tag(), 1);

        assertTrue(
                schemaOfGroup(older, 1).equals(Describe.ask(group.client("alice"))),
                () -> GeneratedType.all().get(0).toString());
        assertTrue(
                schemaOfGroup(newer, 2).equals(newest),
                () -> GeneratedType.all().get(0).toString());
    }

    @Property
    void keysSortInTheirNaturalOrderAndAPrefixSelectsItsKeys(@ForAll("types") GeneratedType type, @ForAll Random random)
            throws MalformedStateException {
        if (type.codec().parts().stream()
                .anyMatch(part -> part instanceof Shape.Converted number
                        && Number.class.isAssignableFrom(number.type())
                        && number.scalar() == Shape.Scalar.STRING)) {
            assertThrows(IllegalArgumentException.class, () -> new KeyCodec<>(type.codec()));
            return;
        }
        KeyCodec<Object> keys = new KeyCodec<>(type.codec());
        Object old = new ValueDrawer(random).draw(type.older());
        assertEquals(
                new KeyCodec<>(type.olderCodec()).of(old, 1),
                keys.of(type.codec().decode(type.olderCodec().encode(old)), 2));
        List<Object> first = ValueDrawer.fieldsOf(type.value(random));
        List<Object> second = ValueDrawer.fieldsOf(type.value(random));
        Collections.copy(second, first.subList(0, random.nextInt(first.size() + 1))); // Later fields decide too.
        SortKey one = keys.of(ValueDrawer.make(type.newer(), first.toArray()), 2);
        SortKey other = keys.of(ValueDrawer.make(type.newer(), second.toArray()), 2);

        assertEquals(first.equals(second), one.equals(other));
        if (!type.hasTables()) {
            assertEquals(
                    Integer.signum(compare(first, second)),
                    Integer.signum(one.compareTo(other)),
                    () -> first + " and " + second);
        }
        assertEquals(first, ValueDrawer.fieldsOf(keys.decode(one)));
        assertEquals(other, keys.second(one.followedBy(other)));
        assertEquals(one.compareTo(other) < 0, one.next().compareTo(other) <= 0);
        for (int length = 0; length <= first.size(); length++) {
            boolean isSelected = keys.prefix(first.subList(0, length)).contains(other);
            assertEquals(first.subList(0, length).equals(second.subList(0, length)), isSelected);
        }
    }

    /** The order that {@link SortKey} documents. */
    @SuppressWarnings("unchecked") // Both values have one class there.
    private static int compare(Object one, Object other) {
        if (ValueDrawer.elements(one).isPresent()) {
            return Arrays.compare(
                    ValueDrawer.elements(one).orElseThrow().toArray(),
                    ValueDrawer.elements(other).orElseThrow().toArray(),
                    GeneratedTypesProperties::compare);
        } else if (one instanceof ByteString bytes) {
            return Arrays.compareUnsigned(bytes.toByteArray(), ((ByteString) other).toByteArray());
        } else if (ValueDrawer.classOf(one) != ValueDrawer.classOf(other)) {
            return ValueDrawer.classOf(one)
                    .getSimpleName()
                    .compareTo(ValueDrawer.classOf(other).getSimpleName());
        } else if (one instanceof Message message) {
            return compare(message.toByteString(), ((Message) other).toByteString());
        } else if (one instanceof UUID || one instanceof Currency || one instanceof Period) {
            return one.toString().compareTo(other.toString());
        }
        return one instanceof Comparable
                ? ((Comparable<Object>) one).compareTo(other)
                : compare(ValueDrawer.fieldsOf(one), ValueDrawer.fieldsOf(other));
    }
}
