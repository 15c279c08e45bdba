package org.kingcobra.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.internal.schema.CodecCompiler;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.schema.Since;
import org.kingcobra.bft.schema.Written;

/** When a compiled codec may skip the trial decoding of a value that it has written. */
class PassiveRecordsTest {
    record Plain(long number, String text, Optional<Checked> inner, List<Long> numbers) {}

    record Checked(long number) {
        Checked {
            if (number < 0) {
                throw new IllegalArgumentException("expected no negative number");
            }
        }
    }

    record Incrementing(int number) {
        Incrementing {
            number++;
        }
    }

    record Trimming(String text) {
        Trimming {
            text = text.strip();
        }
    }

    record Swapping(long one, long other) {
        Swapping(long one, long other) {
            this.one = other;
            this.other = one;
        }
    }

    record Hiding(long number) {
        @Override
        public long number() {
            return number + 1;
        }
    }

    record Outer(Optional<Trimming> inner) {}

    record Real(double number) {}

    record Grown(long number, @Since(2) long later) {}

    private static <T> Written<T> compiled(T value, int version) {
        RecordCodec<T> codec = RecordCodec.ofValue(value);
        CodecCompiler compiler = new CodecCompiler(1);
        compiler.run(() -> codec.tryDecode(ByteString.EMPTY));
        return compiler.run(() -> codec.write(value, version, /* isAnswer= */ false));
    }

    @Test
    void onlyAnImmutableValueThatEqualsItsCopyIsNotDecoded() {
        assertNull(compiled(new Plain(1, "a", Optional.of(new Checked(2)), List.of(3L)), 1)
                .copy());
        assertNull(compiled(new Grown(1, 2), 2).copy());
        for (Object value : List.of(
                new Plain(1, "a", Optional.empty(), new ArrayList<>()),
                new Incrementing(1),
                new Trimming("a"),
                new Swapping(1, 2),
                new Hiding(1),
                new Outer(Optional.of(new Trimming("a"))),
                new Real(Double.NaN),
                new Grown(1, 2))) {
            assertNotNull(compiled(value, 1).copy(), value::toString);
        }
    }

    @Test
    void anAuthorsCheckAlwaysSeesTheCopy(@TempDir Path folder) throws IOException, ReflectiveOperationException {
        String source = """
                package app;
                class App {
                    record Plain(String text) {}
                    record Picky(String text) {
                        Picky {
                            if (text != "same") throw new IllegalArgumentException();
                        }
                    }
                }""";
        URL[] urls = {
            SourceCompiler.compile(folder, Map.of("app.App", source)).toUri().toURL()
        };
        try (URLClassLoader loader = new URLClassLoader(urls, getClass().getClassLoader())) {
            Object picky = create(loader.loadClass("app.App$Picky"));

            assertNull(compiled(create(loader.loadClass("app.App$Plain")), 1).copy());
            assertThrows(IllegalArgumentException.class, () -> compiled(picky, 1));
        }
    }

    private static Object create(Class<?> record) throws ReflectiveOperationException {
        Constructor<?> constructor = record.getDeclaredConstructor(String.class);
        constructor.setAccessible(true);
        return constructor.newInstance("same");
    }

    record Tagged(List<String> names, @Since(2) long tag) {}

    record Tags(Set<Tagged> all) {}

    /** A release without the later field has only one of the two elements, and must count the same steps. */
    @Test
    void elementsThatDifferOnlyInALaterFieldCountOnce() {
        Tagged one = new Tagged(List.of("a", "b"), 1);

        assertEquals(12, compiled(new Tags(Set.of(one)), 1).elementSteps());
        assertEquals(
                12,
                compiled(new Tags(Set.of(one, new Tagged(one.names(), 2))), 1).elementSteps());
    }
}
