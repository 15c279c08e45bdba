package org.kingcobra.bft;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apiguardian.api.API;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.FormatVersion;
import org.kingcobra.bft.model.Identity;

/**
 * The immutable options of an embedded group. Start from {@link #DEFAULT} or {@link #in}, and change them with the {@code with}
 * methods. Each returns a copy.
 */
@API(status = API.Status.STABLE)
public final class GroupOptions {
    /** A group in memory, on the engine {@code smart}, with the system clock and new keys. */
    public static final GroupOptions DEFAULT = new GroupOptions(new Draft());

    private final Optional<String> engine;
    private final EngineSettings settings;
    private final LongSupplier clock;
    private final int clockPeriodMillis;
    private final ClientOptions client;
    private final Optional<ByteString> nonce;
    private final List<Identity> replicas;
    private final Optional<Folder> folder;
    private final Optional<ClientId> authority;
    private final int standbys;

    private GroupOptions(Draft draft) {
        engine = draft.engine;
        settings = draft.settings;
        clock = draft.clock;
        clockPeriodMillis = draft.clockPeriodMillis;
        client = draft.client;
        nonce = draft.nonce;
        replicas = draft.replicas;
        folder = draft.folder;
        authority = draft.authority;
        standbys = draft.standbys;
    }

    /**
     * A group that lives in a folder. The first start creates it, and each later start resumes it. Acknowledged commands survive
     * a crash of all replicas at once ({@link Durability#DURABLE}).
     */
    public static GroupOptions in(Path folder) {
        return DEFAULT.withFolder(folder, Durability.DURABLE);
    }

    /** The engine's name; empty for {@code smart}, the library's own. */
    public Optional<String> engine() {
        return engine;
    }

    /** The timeouts and sizes of the ordering engine. */
    public EngineSettings settings() {
        return settings;
    }

    /** The clock of all replicas, in microseconds since the epoch. */
    public LongSupplier clock() {
        return clock;
    }

    /** The time between two reports of a busy replica's clock; 0 if replicas report only on request. */
    public int clockPeriodMillis() {
        return clockPeriodMillis;
    }

    /** The options of the group's clients. */
    public ClientOptions client() {
        return client;
    }

    /** The nonce of the genesis; empty for a random one. */
    public Optional<ByteString> nonce() {
        return nonce;
    }

    /** The identities of the replicas by replica id, followed by those of the standbys; empty for new keys. */
    public List<Identity> replicas() {
        return replicas;
    }

    /** The folder for the replicas' files; empty for a group in memory. */
    public Optional<Folder> folder() {
        return folder;
    }

    /** The key that may reconfigure the group; empty if none may. */
    public Optional<ClientId> authority() {
        return authority;
    }

    /** The number of further replicas that follow the group, ready to replace convicted ones. */
    public int standbys() {
        return standbys;
    }

    /** Chooses one of {@link Replicas#engines}. The default is {@code smart}. */
    public GroupOptions withEngine(String name) {
        return changed(draft -> draft.engine = Optional.of(name));
    }

    /** Sets the timeouts and sizes of the ordering engine. */
    public GroupOptions withSettings(EngineSettings newSettings) {
        return changed(draft -> draft.settings = newSettings);
    }

    /**
     * Sets the clock of all replicas, in microseconds since the epoch. The default is the system clock.
     * Delays assume that it runs, and can end up to 5 s late. Use {@link #withManualClock} for a clock that a test moves in steps.
     */
    public GroupOptions withClock(LongSupplier epochMicros) {
        return changed(draft -> draft.clock = epochMicros);
    }

    /**
     * Sets how often replicas report their clocks while the group is busy.
     *
     * @param millis the default is 200. With 0, they report only on {@link ReplicaGroup#syncClocks}
     * @throws IllegalArgumentException if it is negative
     */
    public GroupOptions withClockPeriodMillis(int millis) {
        checkArgument(millis >= 0, "expected a clock period of at least 0 ms, got %s", millis);
        return changed(draft -> draft.clockPeriodMillis = millis);
    }

    /** Sets the options of each client that {@link ReplicaGroup#client} opens. */
    public GroupOptions withClient(ClientOptions options) {
        return changed(draft -> draft.client = options);
    }

    /**
     * Fixes the nonce and the keys, which are random by default. Equal ones give an equal genesis and equal signatures.
     *
     * @param identities of the replicas by replica id, followed by those of the standbys
     */
    public GroupOptions withGenesis(ByteString newNonce, List<Identity> identities) {
        return changed(draft -> {
            draft.nonce = Optional.of(newNonce);
            draft.replicas = List.copyOf(identities);
        });
    }

    /**
     * Keeps the group in a folder. The first start creates it, and each later start resumes it.
     *
     * @throws IllegalArgumentException for {@link Durability#MEMORY}
     */
    public GroupOptions withFolder(Path path, Durability durability) {
        return changed(draft -> draft.folder = Optional.of(new Folder(path, durability)));
    }

    /**
     * Lets a client with this key govern the group: run governed commands, change settings, permit clients and erase data. In an
     * in-memory group it can also add, replace and remove replicas. The group must run on the default engine.
     *
     * @param key the public key of the first authority. A group in a folder records it at its first start, and cannot get one later
     */
    public GroupOptions withAuthority(ClientId key) {
        return changed(draft -> draft.authority = Optional.of(key));
    }

    /**
     * Runs standbys beside the n replicas, with the ids from n on. The group must live in memory, and needs an {@link #authority}.
     *
     * @throws IllegalArgumentException if the count is negative
     */
    public GroupOptions withStandbys(int count) {
        checkArgument(count >= 0, "expected at least 0 standbys, got %s", count);
        return changed(draft -> draft.standbys = count);
    }

    /** Makes the replicas read this clock, in microseconds since the epoch, and report it only on {@link ReplicaGroup#syncClocks}. */
    public GroupOptions withManualClock(LongSupplier epochMicros) {
        return withClock(epochMicros).withClockPeriodMillis(0);
    }

    private GroupOptions changed(Consumer<Draft> change) {
        Draft draft = new Draft(this);
        change.accept(draft);
        return new GroupOptions(draft);
    }

    /** The values of the next copy. They begin as the defaults. */
    private static final class Draft {
        private Optional<String> engine = Optional.empty();
        private EngineSettings settings = EngineSettings.DEFAULT;
        private LongSupplier clock = () -> Math.multiplyExact(System.currentTimeMillis(), 1_000L);
        private int clockPeriodMillis = 200;
        private ClientOptions client = ClientOptions.DEFAULT;
        private Optional<ByteString> nonce = Optional.empty();
        private List<Identity> replicas = List.of();
        private Optional<Folder> folder = Optional.empty();
        private Optional<ClientId> authority = Optional.empty();
        private int standbys;

        private Draft() {}

        private Draft(GroupOptions options) {
            engine = options.engine;
            settings = options.settings;
            clock = options.clock;
            clockPeriodMillis = options.clockPeriodMillis;
            client = options.client;
            nonce = options.nonce;
            replicas = options.replicas;
            folder = options.folder;
            authority = options.authority;
            standbys = options.standbys;
        }
    }

    /**
     * A group's folder. It holds the nonce, a subfolder for each replica, and the private keys, which only their owner can read.
     *
     * @param durability {@link Durability#DURABLE} or {@link Durability#ASYNC}
     */
    public record Folder(Path path, Durability durability) {
        /**
         * Checks the values.
         *
         * @throws IllegalArgumentException for {@link Durability#MEMORY}
         */
        public Folder {
            checkArgument(durability != Durability.MEMORY, "expected a mode that writes files, got %s", durability);
        }
    }

    /**
     * The timeouts and sizes of an ordering engine. The constructors throw {@link IllegalArgumentException} for a value out of range.
     *
     * @param leaderTimeoutMillis how long a pending command may wait before its leader is suspected
     * @param batchEnvelopesMax the most envelopes ordered as one batch
     * @param envelopeBytesMax the largest envelope that is accepted
     * @param formatVersion the newest format that a replica of the engine {@code smart} sends, logs and reads. Replicas may differ in
     *     it. A replica refuses to start on a log of a newer format (docs/reference/formats.md)
     * @param confirmedEpochMicros a time that the operator knows to have passed, or 0: see {@link #withConfirmedEpochMicros}
     * @param leaderTermMillis how long each leader serves: see {@link #withLeaderTermMillis}
     */
    public record EngineSettings(
            int leaderTimeoutMillis,
            int batchEnvelopesMax,
            int envelopeBytesMax,
            FormatVersion formatVersion,
            long confirmedEpochMicros,
            int leaderTermMillis) {
        /** The largest jump of agreed time that needs no consent. It is shorter than any month. */
        public static final int CLOCK_JUMP_DAYS_MAX = 21;

        private static final int TERM_MILLIS = 5_000;
        private static final int TERM_MILLIS_MAX = 600_000;

        public static final EngineSettings DEFAULT = new EngineSettings(1_000, 400, 4 << 20);

        /**
         * Checks the values.
         *
         * @throws IllegalArgumentException if the timeout is below 10 ms, the term is not from 10 to 600,000 ms, a
         *     batch holds no envelope, an envelope has fewer than 1,024 bytes, or the confirmed time is negative
         */
        public EngineSettings {
            checkArgument(
                    leaderTimeoutMillis >= 10,
                    "expected a leader timeout of at least 10 ms, got %s",
                    leaderTimeoutMillis);
            checkArgument(
                    leaderTermMillis >= 10 && leaderTermMillis <= TERM_MILLIS_MAX,
                    "expected a leader's term of 10 to %s ms, got %s",
                    TERM_MILLIS_MAX,
                    leaderTermMillis);
            checkArgument(batchEnvelopesMax >= 1, "expected batches of at least 1 envelope, got %s", batchEnvelopesMax);
            checkArgument(
                    envelopeBytesMax >= 1_024, "expected envelopes of at least 1,024 bytes, got %s", envelopeBytesMax);
            checkArgument(
                    confirmedEpochMicros >= 0,
                    "expected a confirmed time from 1970 on, got %s us",
                    confirmedEpochMicros);
        }

        /** With the newest format and the default term. */
        public EngineSettings(int leaderTimeoutMillis, int batchEnvelopesMax, int envelopeBytesMax) {
            this(leaderTimeoutMillis, batchEnvelopesMax, envelopeBytesMax, FormatVersion.NEWEST, 0, TERM_MILLIS);
        }

        /**
         * A copy that orders at most this many envelopes as one batch.
         *
         * @throws IllegalArgumentException if the count is below 1
         */
        public EngineSettings withBatchEnvelopesMax(int count) {
            return new EngineSettings(
                    leaderTimeoutMillis,
                    count,
                    envelopeBytesMax,
                    formatVersion,
                    confirmedEpochMicros,
                    leaderTermMillis);
        }

        /**
         * A copy that accepts envelopes up to this size.
         *
         * @throws IllegalArgumentException if the size is below 1,024 bytes
         */
        public EngineSettings withEnvelopeBytesMax(int bytes) {
            return new EngineSettings(
                    leaderTimeoutMillis,
                    batchEnvelopesMax,
                    bytes,
                    formatVersion,
                    confirmedEpochMicros,
                    leaderTermMillis);
        }

        /** A copy whose replicas write and read no newer format than this one. */
        public EngineSettings withFormatVersion(FormatVersion version) {
            return new EngineSettings(
                    leaderTimeoutMillis,
                    batchEnvelopesMax,
                    envelopeBytesMax,
                    version,
                    confirmedEpochMicros,
                    leaderTermMillis);
        }

        /**
         * A copy in which a command may be pending this long before its leader is suspected.
         *
         * @throws IllegalArgumentException if the timeout is below 10 ms
         */
        public EngineSettings withLeaderTimeoutMillis(int millis) {
            return new EngineSettings(
                    millis, batchEnvelopesMax, envelopeBytesMax, formatVersion, confirmedEpochMicros, leaderTermMillis);
        }

        /**
         * Sets how long each leader serves before the next voter takes over. A slow or censoring leader does harm for one
         * term at a time, and each hand-over pauses the group for about four message delays (docs/explanation/failover.md). A term lasts at
         * least the leader timeout. Give all replicas the same value. The engine {@code bftsmart} has no terms.
         *
         * @param millis 10 to 600,000; the default is 5,000
         * @throws IllegalArgumentException outside that range
         */
        public EngineSettings withLeaderTermMillis(int millis) {
            return new EngineSettings(
                    leaderTimeoutMillis,
                    batchEnvelopesMax,
                    envelopeBytesMax,
                    formatVersion,
                    confirmedEpochMicros,
                    millis);
        }

        /**
         * Consents to a jump of agreed time, which can never be undone. A replica reports its clock only if the reading is at
         * most {@link #CLOCK_JUMP_DAYS_MAX} days after agreed time or after this moment (docs/how-to/monitor.md).
         *
         * @param epochMicros today's date, in microseconds since the epoch. Take it from a person, never from the clock
         */
        public EngineSettings withConfirmedEpochMicros(long epochMicros) {
            return new EngineSettings(
                    leaderTimeoutMillis,
                    batchEnvelopesMax,
                    envelopeBytesMax,
                    formatVersion,
                    epochMicros,
                    leaderTermMillis);
        }
    }
}
