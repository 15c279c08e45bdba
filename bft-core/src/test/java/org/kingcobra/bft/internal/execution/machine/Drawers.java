package org.kingcobra.bft.internal.execution.machine;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.io.MoreFiles;
import com.google.protobuf.ByteString;
import java.io.IOError;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLDataException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.kingcobra.bft.DatabaseStateMachine;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;

/** A database machine with one text for each part. The command {@code PART=TEXT} sets it, and the query {@code PART} reads it. */
public final class Drawers implements DatabaseStateMachine {
    /** A command with this text throws, after it has changed its part. */
    public static final String TOO_LONG = "a very long name";

    /** A snapshot with this text throws. */
    public static final String UNWRITABLE = "unwritable";

    /** The actions of all instances, and the faults that they have. */
    public static final class Probe {
        public final Map<Integer, Path> openFolders = new ConcurrentHashMap<>();
        public final List<Integer> starts = new CopyOnWriteArrayList<>();
        public final Set<Integer> failingReplicas = ConcurrentHashMap.newKeySet();
        public final Set<Integer> failingCommands = ConcurrentHashMap.newKeySet();
        public final Set<Integer> failingReads = ConcurrentHashMap.newKeySet();
        public final Set<Integer> failingMigrations = ConcurrentHashMap.newKeySet();
        public volatile int unreportedPart = -1;
        public volatile int alsoReported = -1;
        public volatile int declaredParts;
        final List<Integer> writtenParts = new CopyOnWriteArrayList<>();
        final AtomicInteger openSnapshots = new AtomicInteger();
        final AtomicInteger failingWrites = new AtomicInteger();
        volatile CountDownLatch mayWrite = new CountDownLatch(0);
        volatile Map<Integer, String> firstTexts = Map.of();
        volatile boolean isFixed = true;
        volatile int forgottenPart = -1;
        volatile long paddingBytes;

        public Mount mount() {
            return Mount.of(Drawers.class, context -> new Drawers(context, this));
        }
    }

    private final Context context;
    private final Probe probe;
    private final Map<Integer, String> texts = new TreeMap<>();

    private Drawers(Context context, Probe probe) throws IOException {
        this.context = context;
        this.probe = probe;
        if (probe.failingReplicas.contains(context.replicaId())) {
            throw new IOException("no space left");
        } else if (!MoreFiles.listFiles(context.folder()).isEmpty()
                || probe.openFolders.putIfAbsent(context.replicaId(), context.folder()) != null) {
            throw new AssertionError("expected an empty folder, and no other instance of this replica");
        }
        Files.writeString(context.folder().resolve("LOCK"), "");
        probe.starts.add(context.replicaId());
        texts.putAll(probe.firstTexts);
        texts.keySet().forEach(context::changed);
    }

    @Override
    public Reply apply(Ordered command) {
        if (probe.failingReplicas.contains(context.replicaId())) {
            throw new IOError(new IOException("no space left"));
        }
        failIfAmong(probe.failingCommands);
        String[] words = command.payload().toStringUtf8().split("=", 2);
        int part = Integer.parseInt(words[0]);
        if (part != probe.unreportedPart) {
            context.changed(part);
        }
        if (probe.alsoReported >= 0) {
            context.changed(probe.alsoReported);
        }
        texts.put(part, words[1]);
        if (words[1].equals(TOO_LONG)) {
            throw new IllegalStateException(new SQLDataException("value too long"));
        }
        return Reply.done("stored");
    }

    @Override
    public void setVersion(int version) {
        if (version > 1) {
            failIfAmong(probe.failingMigrations);
        }
    }

    private void failIfAmong(Set<Integer> replicas) {
        if (replicas.contains(context.replicaId())) {
            throw new UncheckedIOException(new IOException("no space left"));
        }
    }

    @Override
    public Reply read(ByteString query) {
        failIfAmong(probe.failingReads);
        return Reply.done(texts.getOrDefault(Integer.parseInt(query.toStringUtf8()), ""));
    }

    @Override
    public Snapshot snapshot() {
        Map<Integer, String> view = probe.isFixed ? new TreeMap<>(texts) : texts;
        probe.openSnapshots.incrementAndGet();
        return new Snapshot() {
            @Override
            public void write(int part, OutputStream out) throws IOException, InterruptedException {
                probe.mayWrite.await();
                if (probe.failingWrites.getAndDecrement() > 0 || UNWRITABLE.equals(view.get(part))) {
                    throw new IOException("cannot read the table");
                }
                if (probe.declaredParts == 0 || view.containsKey(part)) {
                    probe.writtenParts.add(part);
                }
                out.write(view.getOrDefault(part, "").getBytes(UTF_8));
                for (long left = probe.paddingBytes; left > 0; left -= 1 << 12) {
                    out.write(new byte[1 << 12]);
                }
            }

            @Override
            public IntStream allParts() {
                return IntStream.range(0, probe.declaredParts);
            }

            @Override
            public boolean isFixed() {
                return probe.isFixed;
            }

            @Override
            public void close() {
                probe.openSnapshots.decrementAndGet();
            }
        };
    }

    @Override
    public void restore(int part, InputStream in) throws IOException {
        if (part != probe.forgottenPart) {
            texts.put(part, new String(in.readAllBytes(), UTF_8));
        }
    }

    @Override
    public void close() {
        probe.openFolders.remove(context.replicaId());
    }
}
