package org.kingcobra.bft.internal.execution.machine;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import java.io.IOError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The place where the state machines of one replica run. A replica builds a new executor for each start and each transferred
 * state. The host outlasts those, and closes a mount's previous machine before the next one opens.
 */
public final class MachineHost {
    /** The folder of the databases, within a replica's data folder. */
    public static final String FOLDER = "state-machine";

    private static final Logger LOG = LoggerFactory.getLogger(MachineHost.class);

    private static final int NO_REPLICA = -1;

    private final int replicaId;
    private final Optional<Path> parent;
    private final boolean hasThreads;
    private final Map<String, HostedMachine<?>> open = new ConcurrentHashMap<>();
    private final Map<Path, Thread> exitHooks = new ConcurrentHashMap<>();

    private volatile LongSupplier lastRetried = () -> -1;

    private MachineHost(int replicaId, Optional<Path> parent, boolean hasThreads) {
        this.replicaId = replicaId;
        this.parent = parent;
        this.hasThreads = hasThreads;
    }

    /** For a running replica. It must hold the lock of its data folder while a machine opens. */
    public static MachineHost ofReplica(int replicaId, Optional<Path> dataFolder) {
        return new MachineHost(replicaId, dataFolder.map(own -> own.resolve(FOLDER)), /* hasThreads= */ true);
    }

    /** For a simulated replica. Its own thread writes a fixed snapshot, one part in each step. */
    public static MachineHost withoutThreads(int replicaId) {
        return new MachineHost(replicaId, Optional.empty(), /* hasThreads= */ false);
    }

    /** For a recovery, an audit or a test. */
    static MachineHost outsideReplica() {
        return withoutThreads(NO_REPLICA);
    }

    /**
     * Sets the last batch that gets no further restart if a database fails in it. That is the last one that was logged before this
     * start. A replica without a log would lose its state in a restart, so it names the highest possible batch.
     */
    public void hasRetriedUpTo(LongSupplier batch) {
        lastRetried = batch;
    }

    /**
     * Whether a failure of a database in this batch stops the replica at once. A full disk is the likeliest cause, and it may be
     * shared by all replicas of a process. So only a failure that outlasts a restart counts as the fault of a request or a snapshot.
     */
    public boolean stopsAtFailureIn(long batch) {
        return batch > lastRetried.getAsLong();
    }

    int replicaId() {
        return replicaId;
    }

    boolean hasThreads() {
        return hasThreads;
    }

    /** Closes the previous machine of a mount. */
    void admit(String mount, HostedMachine<?> next) {
        Optional.ofNullable(open.put(mount, next))
                .filter(old -> !old.equals(next))
                .ifPresent(HostedMachine::close);
    }

    /** Deletes what a crash has left. The name is new, because the thread of an abandoned handler may still use the last one. */
    Path newFolder() throws IOException {
        if (parent.isEmpty()) {
            Path folder = Files.createTempDirectory("kingcobra-" + FOLDER + "-");
            if (replicaId == NO_REPLICA) { // A test harness is never closed, and an audit may be interrupted.
                Thread hook = new Thread(() -> release("the folder " + folder, () -> delete(folder)));
                Runtime.getRuntime().addShutdownHook(hook);
                exitHooks.put(folder, hook);
            }
            return folder;
        }
        for (Path left : MoreFiles.listFiles(Files.createDirectories(parent.get()))) {
            delete(left);
        }
        return Files.createTempDirectory(parent.get(), "").toAbsolutePath();
    }

    void deleteFolder(Path folder) throws IOException {
        Optional.ofNullable(exitHooks.remove(folder)).ifPresent(Runtime.getRuntime()::removeShutdownHook);
        delete(folder);
    }

    private static void delete(Path folder) throws IOException {
        MoreFiles.deleteRecursively(folder, RecursiveDeleteOption.ALLOW_INSECURE);
    }

    /** Runs a step of closing. Its failure loses nothing, and must not keep the later steps from running. */
    @SuppressWarnings("IllegalCatch") // State machines of users may throw anything.
    static void release(String what, AutoCloseable step) {
        try {
            step.close();
        } catch (Exception | IOError | MachineFailure e) {
            LOG.warn("cannot release {}", what, e);
        }
    }

    /** Closes the open machines. No thread may be using them. */
    public void close() {
        List.copyOf(open.values()).forEach(HostedMachine::close);
        open.clear();
    }
}
