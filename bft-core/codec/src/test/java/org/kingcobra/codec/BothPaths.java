package org.kingcobra.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.base.Throwables;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.kingcobra.bft.internal.schema.CodecCompiler;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.schema.Written;

/** Checks that a codec behaves alike by reflection and compiled: in bytes, values, errors and counted work. */
public final class BothPaths<T> {
    private final RecordCodec<T> codec;
    private final CodecCompiler compiler = new CodecCompiler(1);

    public BothPaths(RecordCodec<T> codec) {
        this.codec = codec;
        compiler.run(() -> codec.tryDecode(ByteString.EMPTY));
    }

    public void writeAlike(T value, int version) {
        alike(() -> codec.encode(value, version));
        alike(() -> codec.encodeAnswer(value, version));
        alike(() -> {
            Written<T> written = codec.write(value, version, /* isAnswer= */ false);
            return List.of(written.bytes(), written.elementSteps(), Objects.requireNonNullElse(written.copy(), value));
        });
    }

    public void readAlike(ByteString bytes, int version) {
        alike(() -> codec.decode(bytes));
        alike(() -> codec.decodeAnswer(bytes));
        alike(() -> codec.decodeCanonical(bytes, version));
        alike(() -> {
            List<Object> seen = new ArrayList<>();
            seen.add(outcome(() -> codec.decodeRequest(bytes, version, seen::add, id -> {
                seen.add(id);
                return id;
            })));
            return seen;
        });
    }

    private void alike(Callable<?> use) {
        assertEquals(outcome(use), compiler.run(() -> outcome(use)));
    }

    @SuppressWarnings("IllegalCatch") // The exception is the outcome.
    private static Object outcome(Callable<?> use) {
        try {
            return use.call();
        } catch (Exception e) {
            // The JIT compiler leaves out the messages of the JVM's own exceptions, so only their classes count.
            List<Throwable> chain = Throwables.getCausalChain(e);
            Throwable root = Throwables.getRootCause(e);
            boolean isOfJvm = root instanceof IndexOutOfBoundsException
                    || root instanceof ArithmeticException
                    || root instanceof NullPointerException;
            return chain.stream()
                    .map(each -> isOfJvm ? each.getClass().getName() : each.toString())
                    .toList();
        }
    }

    /** Empty for a refusal. Any other exception fails the test. */
    public static <T> Optional<T> accepted(RecordCodec<T> codec, ByteString bytes, int version) {
        try {
            return Optional.of(codec.decodeCanonical(bytes, version));
        } catch (MalformedStateException e) {
            return Optional.empty();
        }
    }
}
