package org.kingcobra.bft.internal.execution.machine;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.io.MoreFiles;
import com.google.protobuf.ByteString;
import java.io.IOError;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.kingcobra.bft.DatabaseStateMachine;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;

/** A database machine with one text for each part. The command {@code PART=TEXT} sets it, and the query {@code PART} reads it. */
public final class Drawers implements DatabaseStateMachine {
    /** The actions of all instances, and the faults that they have. */
    public static final class Probe {
        public final Map<Integer, Path> openFolders = new ConcurrentHashMap<>();
        public final List<Integer> starts = new CopyOnWriteArrayList<>();
        public final Set<Integer> failingReplicas = ConcurrentHashMap.newKeySet();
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
        String[] words = command.payload().toStringUtf8().split("=", 2);
        int part = Integer.parseInt(words[0]);
        context.changed(part);
        texts.put(part, words[1]);
        return Reply.done("stored");
    }

    @Override
    public Reply read(ByteString query) {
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
                if (probe.failingWrites.getAndDecrement() > 0) {
                    throw new IOException("cannot read the table");
                }
                probe.writtenParts.add(part);
                out.write(view.getOrDefault(part, "").getBytes(UTF_8));
                byte[] zeros = new byte[1 << 12];
                for (long left = probe.paddingBytes; left > 0; left -= zeros.length) {
                    out.write(zeros);
                }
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
