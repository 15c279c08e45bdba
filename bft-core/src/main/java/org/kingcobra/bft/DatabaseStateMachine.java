package org.kingcobra.bft;

import com.google.protobuf.ByteString;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.apiguardian.api.API;

/**
 * A {@link StateMachine} that owns its storage, such as an embedded RocksDB, H2 or SQLite database. Its snapshots are
 * streams, so its state may exceed the heap. Start it with {@link Mount#of(Class, Factory)}. See
 * docs/how-to/use-a-state-machine.md.
 *
 * <p><b>The database is working memory.</b> The library's checkpoint and log are the truth. Each instance begins with an
 * empty folder, is restored from the last checkpoint, and then executes the later commands. So the database needs neither
 * a write-ahead log nor a sync, and a start takes time in proportion to the state.
 *
 * <p><b>Parts.</b> A snapshot consists of numbered parts. Part 0 is written at every checkpoint, and a small state needs
 * no other. A large state is divided into many parts, such as ranges of keys. A checkpoint then writes only those that
 * were reported to {@link Context#changed}, and checks others. Each part that is not empty takes about 500 bytes of heap.
 *
 * <p><b>Determinism.</b> The rules of {@link StateMachine} apply. The determinism check allows files and JDBC in this
 * class, and does not look into libraries. It cannot see a query's order or a clock within SQL, so give each query a total
 * order.
 *
 * <p><b>Failures.</b> An exception may be the fault of one host, such as a full disk, so it never becomes an answer. The replica
 * stops, and runs the command again after its restart. If the command then fails at every replica, a circuit breaker lets it fail
 * with {@link CoreStatus#CIRCUIT_BREAKER_OPEN}. That costs an outage, so answer an invalid command with a refusal instead.
 *
 * <p><b>Thread safety.</b> A replica calls its instance from one thread at a time. Only a {@linkplain Snapshot#isFixed
 * fixed snapshot} is written concurrently.
 */
@API(status = API.Status.STABLE)
public interface DatabaseStateMachine {
    /**
     * Executes one command, as {@link StateMachine#apply} does.
     *
     * @param command the payload, with its authenticated sender and the agreed time
     * @return the reply for the client, with a result of at most 1 MiB
     */
    Reply apply(Ordered command);

    /**
     * Answers a query without changing the state, as {@link StateMachine#read} does.
     *
     * @param query the serialized query
     * @return the reply for the client
     */
    default Reply read(ByteString query) {
        return Reply.refused(CoreStatus.NOT_READABLE);
    }

    /**
     * Opens a snapshot of the current state. This method should return quickly, and leave the work to
     * {@link Snapshot#write}.
     *
     * @return the snapshot, which the library closes
     * @throws Exception if it fails, as for {@link Snapshot#write}
     */
    Snapshot snapshot() throws Exception;

    /**
     * Loads one part of a snapshot. The library calls this on a new instance before any command, for each part that is not
     * empty, in ascending order. It then has the parts written again, and refuses to start if their bytes differ.
     *
     * @param part the number of the part
     * @param in the bytes that {@link Snapshot#write} wrote for it, possibly on another replica
     * @throws Exception if it fails. The replica then stops, and keeps its files
     */
    void restore(int part, InputStream in) throws Exception;

    /**
     * Announces the active version, before any other call under that version. Change the schema here. A new instance gets this
     * call while it is empty, before {@link #restore}, and a version may be skipped. After a change, all parts are written again.
     * If this method throws, the replica stops.
     *
     * @param version the active version, within the range declared by {@link Mount#withVersions}
     */
    default void setVersion(int version) {}

    /**
     * Releases the database. The library calls this once, after it has closed all snapshots, and then deletes the folder.
     *
     * @throws Exception if it fails, which is only logged
     */
    void close() throws Exception;

    /**
     * Creates a state machine. It runs once for each start of a replica, and again when a replica replaces its state with
     * that of its peers, undoes a batch, or takes part in an erasure. The previous instance of that replica is closed first.
     * Before its start, a replica on the network also opens two empty instances, whose values it compares with those of its peers.
     *
     * @param <M> the class of the state machine
     */
    @FunctionalInterface
    @API(status = API.Status.STABLE)
    interface Factory<M extends DatabaseStateMachine> {
        /**
         * Creates a state machine in its initial state.
         *
         * @param context the folder and the replica of this instance
         * @return the new instance
         * @throws Exception if the database cannot be opened. The replica then does not start
         */
        M open(Context context) throws Exception;
    }

    /** The context of one instance. Only the library implements this interface. */
    @API(status = API.Status.STABLE)
    interface Context {
        /**
         * Returns the id of the replica, for logs and metrics. No reply and no snapshot may depend on it.
         *
         * @return the id, or -1 outside a replica, as in a recovery, an audit or the comparison of arguments
         */
        int replicaId();

        /**
         * Returns the folder of this instance. It lies within the replica's data folder, or else in {@code java.io.tmpdir}.
         *
         * @return a folder that is empty when the factory runs
         */
        Path folder();

        /**
         * Reports that the running command changes a part, so that the next checkpoint writes it. Part 0 needs no report.
         * After a command that takes effect without any report, the next checkpoint reads all parts, and logs those that have
         * changed. To avoid that cost for a command that changes no other part, report part 0.
         *
         * @param part the number of the part, which may be any {@code int}
         */
        void changed(int part);
    }

    /** The state at one moment. By default it is written before the next command runs, so the replica pauses. */
    @FunctionalInterface
    @API(status = API.Status.STABLE)
    interface Snapshot {
        /**
         * Writes all the contents of one part. Equal states must give identical bytes.
         *
         * @param part 0, one of {@link #allParts}, or a part that was once reported to {@link Context#changed}
         * @param out a buffered stream, which takes any number of bytes
         * @throws Exception if it fails. The replica stops. If it fails again after the restart, the replica continues, and
         *     cannot compact its log meanwhile
         */
        void write(int part, OutputStream out) throws Exception;

        /**
         * Returns the numbers of all parts that may have contents. The library checks these for unreported changes. Without
         * this method it knows only the parts that had contents when they were last reported, and a change of any other is lost
         * unless it is reported. The library reads the stream before the next command, also for a fixed snapshot.
         *
         * @return the numbers in any order, which must be equal for equal states; none by default
         */
        default IntStream allParts() {
            return IntStream.empty();
        }

        /**
         * Returns whether later commands leave this snapshot unchanged, as with a snapshot of RocksDB. Another thread then
         * calls {@link #write}, while the replica executes further commands. Several fixed snapshots may be open at once.
         *
         * @return {@code false} by default
         */
        default boolean isFixed() {
            return false;
        }

        /**
         * Releases the snapshot. The library calls this once, even if it has written no part.
         *
         * @throws Exception if it fails, which is only logged
         */
        default void close() throws Exception {}
    }
}
