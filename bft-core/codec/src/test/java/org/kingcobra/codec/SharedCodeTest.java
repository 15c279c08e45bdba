package org.kingcobra.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.schema.CodecCompiler;
import org.kingcobra.bft.schema.RecordCodec;

/** A record within several types is compiled once. */
class SharedCodeTest {
    record Tag(String text) {}

    record Tags(Set<Tag> all) {}

    record Box<T>(T content) {}

    record Order(Tags tags, Box<Long> amount) {}

    record Invoice(Tags tags, Box<String> address) {}

    @Test
    void codecsShareTheCodeOfRecordsWithoutTypeArguments() throws ReflectiveOperationException {
        List<Object> code = new ArrayList<>();
        for (Class<?> type : List.of(Order.class, Invoice.class)) {
            Object records = fieldOf(RecordCodec.of(type), "records");
            ((CodecCompiler.Compilable) records).compile();
            for (Object plan : (List<?>) fieldOf(records, "plans")) {
                code.add(fieldOf(plan, "compiled"));
            }
        }

        assertEquals(8, code.size());
        assertEquals(6, Set.copyOf(code).size());
    }

    /** Sharing changes nothing that a codec's methods could show. */
    private static Object fieldOf(Object owner, String name) throws ReflectiveOperationException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }

    @Test
    void sharedCodeWorksLikeReflectionInEachCodec() {
        Tags tags = new Tags(Set.of(new Tag("b"), new Tag("a")));
        assertBothPathsAgree(new Order(tags, new Box<>(7L)));
        assertBothPathsAgree(new Invoice(tags, new Box<>("Main Street")));
    }

    private static <T> void assertBothPathsAgree(T value) {
        RecordCodec<T> codec = RecordCodec.ofValue(value);
        BothPaths<T> paths = new BothPaths<>(codec);
        paths.writeAlike(value, 1);
        paths.readAlike(codec.encode(value), 1);
    }
}
