package org.kingcobra.bft.internal.bftsmart;

import static org.awaitility.Awaitility.await;

import bftsmart.communication.SystemMessage;
import bftsmart.tom.core.TOMLayer;
import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.kingcobra.bft.GroupOptions.EngineSettings;
import org.kingcobra.bft.internal.bftsmart.ArtifactBatch.Request;
import org.kingcobra.bft.model.GroupSize;

/** A running group, its recorders, and access to the artifact of any replica. */
final class TestGroup implements AutoCloseable {
    static final EngineSettings SETTINGS = EngineSettings.DEFAULT.withLeaderTimeout(Duration.ofSeconds(1));
    static final Duration TIMEOUT = Duration.ofSeconds(60);

    final List<Recorder> recorders = new ArrayList<>();
    final BftSmartEngine engine;
    private final int size;

    TestGroup(int size, EngineSettings settings) {
        this(size, settings, System::nanoTime);
    }

    TestGroup(int size, EngineSettings settings, LongSupplier nanoClock) {
        this.size = size;
        IntStream.range(0, size).forEach(index -> recorders.add(new Recorder()));
        engine = BftSmartEngine.start(
                List.copyOf(recorders), new GroupSize(size), settings, ArtifactSettings.Addresses::free, nanoClock);
    }

    static TestGroup ofFour() {
        return new TestGroup(4, SETTINGS);
    }

    Recorder recorder(int index) {
        return recorders.get(index);
    }

    /** Hands an envelope to every replica. */
    void submit(String text) {
        ByteString envelope = Recorder.envelope(text);
        for (int index = 0; index < size; index++) {
            engine.submit(index, envelope);
        }
    }

    void awaitExecuted(String text, int... replicas) {
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(5))
                .until(() ->
                        IntStream.of(replicas).allMatch(index -> recorder(index).hasExecuted(text)));
    }

    void awaitCount(int count, int... replicas) {
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(5))
                .until(() ->
                        IntStream.of(replicas).allMatch(index -> recorder(index).count() >= count));
    }

    TOMLayer layer(int index) {
        return engine.replica(index).layer();
    }

    /** The instance that the group will decide next. */
    int nextInstance() {
        return layer(0).getLastExec() + 1;
    }

    /** Sends over a replica's links to some peers only, as a crash in the middle of a broadcast does. */
    void sendAs(int replica, SystemMessage message, int... targets) {
        layer(replica).getCommunication().send(targets, message);
    }

    /** A batch as an honest leader proposes it. */
    static byte[] batch(String... texts) {
        ByteBuffer value = ByteBuffer.allocate(1 << 12);
        value.putLong(System.currentTimeMillis()).putInt(0).putInt(texts.length);
        for (String text : texts) {
            byte[] request = Request.of(Recorder.envelope(text).toByteArray()).message().serializedMessage;
            value.putInt(request.length).put(request);
        }
        value.putInt(0).flip();
        byte[] bytes = new byte[value.remaining()];
        value.get(bytes);
        return bytes;
    }

    @Override
    public void close() {
        engine.close();
    }
}
