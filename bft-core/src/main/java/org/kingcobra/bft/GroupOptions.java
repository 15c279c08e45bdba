package org.kingcobra.bft;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.ImmutableMap;
import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.util.CopyOnWrite;
import org.kingcobra.bft.membership.Authority;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;

/**
 * The options of an embedded group, whose replicas all run in this JVM. They control its storage, clock, keys and
 * consensus engine.
 *
 * <pre>{@code
 * GroupOptions options = GroupOptions.in(Path.of("data"))
 *         .withClient(ClientOptions.DEFAULT.withTimeout(Duration.ofSeconds(30)));
 * ReplicaGroup group = Replicas.embedded(4, options, Services.mount(Tickets::new));
 * }</pre>
 *
 * <p>Instances are immutable and thread-safe. Start from {@link #DEFAULT} or {@link #in}; each {@code with} method
 * returns a modified copy.
 */
@API(status = API.Status.STABLE)
public final class GroupOptions {
    /** The default options: an in-memory group with the {@code smart} engine, the system clock and random keys. */
    public static final GroupOptions DEFAULT = new GroupOptions(new Values());

    /** Never changed after construction, so this final field publishes it safely. */
    private final Values values;

    private GroupOptions(Values values) {
        this.values = values;
    }

    /**
     * Returns the options for a persistent group. The first start creates the group in the folder, and later starts
     * resume it. Acknowledged commands survive even a simultaneous crash of all replicas.
     *
     * @param folder the folder for the group's keys, logs and snapshots
     * @return the default options with this folder and {@link Durability#DURABLE}
     */
    public static GroupOptions in(Path folder) {
        return DEFAULT.withFolder(folder, Durability.DURABLE);
    }

    /**
     * Returns the name of the selected consensus engine.
     *
     * @return the name, or empty for the default engine, {@code smart}
     */
    public Optional<String> engine() {
        return values.engine;
    }

    /**
     * Returns the timeouts and size limits of the consensus engine.
     *
     * @return the engine settings
     */
    public EngineSettings settings() {
        return values.settings;
    }

    /**
     * Returns the clock that all replicas read.
     *
     * @return the configured clock, or the system clock by default
     */
    public InstantSource clock() {
        return values.clock;
    }

    /**
     * Returns how often replicas report their clocks while the group is busy.
     *
     * @return the interval, or zero if they report only on request
     */
    public Duration clockPeriod() {
        return values.clockPeriod;
    }

    /**
     * Returns the options of the clients that the group creates.
     *
     * @return the client options
     */
    public ClientOptions client() {
        return values.client;
    }

    /**
     * Returns the nonce set by {@link #withGenesis}.
     *
     * @return the nonce, or empty if the group generates a random one
     */
    public Optional<ByteString> nonce() {
        return values.nonce;
    }

    /**
     * Returns the key pairs set by {@link #withGenesis}.
     *
     * @return the identities of the replicas and then the standbys, or an empty list if the group generates them
     */
    public List<Identity> replicas() {
        return values.replicas;
    }

    /**
     * Returns where and how the group stores its files.
     *
     * @return the folder, or empty for an in-memory group
     */
    public Optional<Folder> folder() {
        return values.folder;
    }

    /**
     * Returns the key that may administer the group.
     *
     * @return the public key, or empty if the group has parties or no authority
     */
    public Optional<ClientId> authority() {
        return values.authority
                .filter(all -> all.parties().isEmpty())
                .map(all -> all.keys().getFirst());
    }

    /**
     * Returns the keys set by {@link #withAuthority} or {@link #withParties}. This method is internal.
     *
     * @return the keys with their threshold, or empty if the group has no authority
     */
    @API(status = API.Status.INTERNAL)
    public Optional<Authority> governingKeys() {
        return values.authority;
    }

    /**
     * Returns the number of standby replicas.
     *
     * @return the count set by {@link #withStandbys}, or 0 by default
     */
    public int standbys() {
        return values.standbys;
    }

    /**
     * Selects the consensus engine. The default is {@code smart}, the library's own implementation. The engine
     * {@code bftsmart} needs the dependency {@code bft-bftsmart}.
     *
     * @param name one of the names that {@link Replicas#engines} returns
     * @return a copy with the new value
     */
    public GroupOptions withEngine(String name) {
        return changed(draft -> draft.engine = Optional.of(name));
    }

    /**
     * Sets the timeouts and size limits of the consensus engine.
     *
     * @param newSettings the settings; the default is {@link EngineSettings#DEFAULT}
     * @return a copy with the new value
     */
    public GroupOptions withSettings(EngineSettings newSettings) {
        return changed(draft -> draft.settings = newSettings);
    }

    /**
     * Sets the clock that all replicas read. The default is the system clock.
     *
     * <p>The group assumes that this clock runs continuously, so a delay set by a service can end up to 5 seconds late.
     * For a test clock that moves in steps, use {@link #withManualClock}.
     *
     * @param source a thread-safe clock, which is read with microsecond precision
     * @return a copy with the new value
     */
    public GroupOptions withClock(InstantSource source) {
        return changed(draft -> draft.clock = source);
    }

    /**
     * Sets how often replicas report their clocks while the group is busy. The group derives the agreed time, which
     * services see, from these reports. The default is 200 ms. A nonzero period below 50 ms acts as 50 ms.
     * The period also limits the age of agreed time: see docs/how-to/use-timers.md#accuracy-of-agreed-time.
     *
     * @param period the interval, from 1 ms to 24 days and rounded down to milliseconds; or zero to report only on
     *     {@link ReplicaGroup#syncClocks}
     * @return a copy with the new value
     * @throws IllegalArgumentException if the period is out of range
     */
    public GroupOptions withClockPeriod(Duration period) {
        return changed(draft ->
                draft.clockPeriod = period.isZero() ? period : OptionTimes.wholeMillis(period, 1, "a clock period"));
    }

    /**
     * Sets the options of every client that {@link ReplicaGroup#client} creates.
     *
     * @param options the client options; the default is {@link ClientOptions#DEFAULT}
     * @return a copy with the new value
     */
    public GroupOptions withClient(ClientOptions options) {
        return changed(draft -> draft.client = options);
    }

    /**
     * Sets the nonce and the replica keys that define the group's identity. Both are random by default. Fixed values
     * make the group id and signatures reproducible, which is useful in tests.
     *
     * @param newNonce 32 bytes that distinguish this group from others with the same keys
     * @param identities the key pairs of the replicas in order of replica id, followed by those of the standbys
     * @return a copy with the new values
     */
    public GroupOptions withGenesis(ByteString newNonce, List<Identity> identities) {
        return changed(draft -> {
            draft.nonce = Optional.of(newNonce);
            draft.replicas = List.copyOf(identities);
        });
    }

    /**
     * Makes the group persistent. The first start creates the group in the folder, and later starts resume it. By
     * default, a group keeps its state only in memory.
     *
     * @param path the folder for the group's keys, logs and snapshots
     * @param durability {@link Durability#DURABLE} or {@link Durability#ASYNC}
     * @return a copy with the new folder
     * @throws IllegalArgumentException if the durability is {@link Durability#MEMORY}
     */
    public GroupOptions withFolder(Path path, Durability durability) {
        return changed(draft -> draft.folder = Optional.of(new Folder(path, durability)));
    }

    /**
     * Sets the <i>authority</i>, the key that administers the group. By default there is none.
     *
     * <p>A client with this key can run commands that require an administrator's approval, change settings, permit
     * clients and erase data. In an in-memory group, it can also add, replace and remove replicas. This option requires
     * the default engine.
     *
     * @param key the public key of the initial authority, the group's administrator. A persistent group records it at
     *     the first start, and cannot add an authority later
     * @return a copy with the new value
     */
    public GroupOptions withAuthority(ClientId key) {
        return changed(draft -> draft.authority = Optional.of(Authority.of(key)));
    }

    /**
     * Gives the group <i>parties</i> (member organizations), so that you can develop under the rules of a consortium.
     * The group then serves only the parties' own keys and the clients that they permit. Each party runs at most one
     * voting replica, in the order of the names, so start no more replicas than there are parties.
     *
     * <p>This option and {@link #withAuthority} replace each other, and both require the default engine. A persistent
     * group records its parties at the first start.
     *
     * @param keysByName the public governing key of each of 1 to 16 parties. A name has a lower-case letter, and then
     *     at most 31 such letters, digits or hyphens
     * @param threshold the number of parties that must approve a governed command, which is more than half of them
     * @return a copy with the new values
     * @throws IllegalArgumentException if a name is malformed, a key is repeated, or a number is out of range
     */
    public GroupOptions withParties(Map<String, ClientId> keysByName, int threshold) {
        return changed(draft -> draft.authority = Optional.of(Authority.ofParties(keysByName, threshold)));
    }

    /**
     * Adds standby replicas. A standby executes every command, but votes only after it replaces a replica that was
     * proven faulty. Standby ids follow those of the voting replicas. This option requires an in-memory group
     * {@linkplain #withAuthority with an authority}.
     *
     * @param count the number of standbys; the default is 0
     * @return a copy with the new value
     * @throws IllegalArgumentException if the count is negative
     */
    public GroupOptions withStandbys(int count) {
        checkArgument(count >= 0, "expected at least 0 standbys, got %s", count);
        return changed(draft -> draft.standbys = count);
    }

    /**
     * Sets a clock that a test controls. Services see a new time only after the test calls
     * {@link ReplicaGroup#syncClocks}.
     *
     * @param source a thread-safe clock, which is read with microsecond precision
     * @return a copy with this clock and a clock period of zero
     */
    public GroupOptions withManualClock(InstantSource source) {
        return withClock(source).withClockPeriod(Duration.ZERO);
    }

    private GroupOptions changed(Consumer<Values> change) {
        return new GroupOptions(values.copyWith(change));
    }

    /** Initialized to the defaults. Only {@code changed} modifies them, in a copy that nobody else has seen. */
    private static final class Values extends CopyOnWrite<Values> {
        private Optional<String> engine = Optional.empty();
        private EngineSettings settings = EngineSettings.DEFAULT;
        private InstantSource clock = () -> Instant.ofEpochMilli(System.currentTimeMillis());
        private Duration clockPeriod = Duration.ofMillis(200);
        private ClientOptions client = ClientOptions.DEFAULT;
        private Optional<ByteString> nonce = Optional.empty();
        private List<Identity> replicas = List.of();
        private Optional<Folder> folder = Optional.empty();
        private Optional<Authority> authority = Optional.empty();
        private int standbys;
    }

    /**
     * The storage location of a persistent group. The folder contains the group's nonce, a subfolder for each replica,
     * and private key files that only their owner can read. Instances are immutable and thread-safe.
     *
     * @param path the folder for the group's keys, logs and snapshots
     * @param durability {@link Durability#DURABLE} or {@link Durability#ASYNC}
     */
    public record Folder(Path path, Durability durability) {
        /**
         * Creates a storage location. Applications use {@link GroupOptions#withFolder} instead.
         *
         * @param path the folder for the group's keys, logs and snapshots
         * @param durability {@link Durability#DURABLE} or {@link Durability#ASYNC}
         * @throws IllegalArgumentException if the durability is {@link Durability#MEMORY}
         */
        @API(status = API.Status.INTERNAL)
        public Folder {
            checkArgument(durability != Durability.MEMORY, "expected a mode that writes files, got %s", durability);
        }
    }

    /**
     * The timeouts and size limits of the consensus engine. Pass them to {@link GroupOptions#withSettings} or
     * {@link ReplicaOptions#withSettings}.
     *
     * <pre>{@code
     * var settings = GroupOptions.EngineSettings.DEFAULT.withLeaderTimeout(Duration.ofSeconds(3));
     * GroupOptions options = GroupOptions.DEFAULT.withSettings(settings);
     * }</pre>
     *
     * <p>Instances are immutable and thread-safe. Start from {@link #DEFAULT}; each {@code with} method returns a
     * modified copy.
     */
    public static final class EngineSettings {
        /** The default settings. Each {@code with} method documents its default value. */
        public static final EngineSettings DEFAULT = new EngineSettings(new SettingsValues());

        /** The largest forward jump of agreed time, in days, that does not require {@link #withConfirmedTime}. */
        public static final int CLOCK_JUMP_DAYS_MAX = 21;

        private static final int TERM_MILLIS_MAX = 600_000;

        /** Never changed after construction, so this final field publishes it safely. */
        private final SettingsValues values;

        private EngineSettings(SettingsValues values) {
            this.values = values;
        }

        /**
         * Returns how long a command may stay pending before a replica suspects the leader.
         *
         * @return the value set by {@link #withLeaderTimeout}, or its default
         */
        public Duration leaderTimeout() {
            return values.leaderTimeout;
        }

        /**
         * Returns how long each leader serves before leadership rotates to the next voting replica.
         *
         * @return the value set by {@link #withLeaderTerm}, or its default
         */
        public Duration leaderTerm() {
            return values.leaderTerm;
        }

        /**
         * Returns the maximum number of envelopes (signed client messages) that are ordered as one batch.
         *
         * @return the value set by {@link #withBatchEnvelopesMax}, or its default
         */
        public int batchEnvelopesMax() {
            return values.batchEnvelopesMax;
        }

        /**
         * Returns the size, in bytes, of the largest envelope (signed client message) that replicas accept.
         *
         * @return the value set by {@link #withEnvelopeBytesMax}, or its default
         */
        public int envelopeBytesMax() {
            return values.envelopeBytesMax;
        }

        /**
         * Returns a point in time that an operator has confirmed to be in the past.
         *
         * @return the value set by {@link #withConfirmedTime}, or its default
         */
        public Instant confirmedTime() {
            return values.confirmedTime;
        }

        /**
         * Sets how long a command may stay pending before a replica suspects the leader. The default is 1 second. A
         * shorter timeout replaces a failed leader sooner, but risks needless leader changes on a slow network.
         *
         * @param timeout the timeout, from 10 ms to 24 days; rounded down to milliseconds
         * @return a copy with the new value
         * @throws IllegalArgumentException if the value is out of range
         */
        public EngineSettings withLeaderTimeout(Duration timeout) {
            return changed(draft -> draft.leaderTimeout = OptionTimes.wholeMillis(timeout, 10, "a leader timeout"));
        }

        /**
         * Sets how long each leader serves before leadership rotates to the next voting replica. The default is 5
         * seconds.
         *
         * <p>Rotating the leader limits the harm of a slow or censoring leader to one term at a time. Each handover
         * pauses the group for about four message delays (see docs/internals/failover.md). A term lasts at least as
         * long as the leader timeout. Use the same value on all replicas. The {@code bftsmart} engine does not rotate
         * leaders.
         *
         * @param term the length of a term, from 10 ms to 10 minutes; rounded down to milliseconds
         * @return a copy with the new value
         * @throws IllegalArgumentException if the value is out of range
         */
        public EngineSettings withLeaderTerm(Duration term) {
            long millis = TimeUnit.MILLISECONDS.convert(term);
            checkArgument(
                    millis >= 10 && millis <= TERM_MILLIS_MAX,
                    "expected a leader's term of 10 to %s ms, got %s",
                    TERM_MILLIS_MAX,
                    millis);
            return changed(draft -> draft.leaderTerm = Duration.ofMillis(millis));
        }

        /**
         * Sets the maximum number of envelopes (signed client messages) that are ordered as one batch. The default is
         * 400.
         *
         * @param count the number of envelopes, at least 1
         * @return a copy with the new value
         * @throws IllegalArgumentException if the value is out of range
         */
        public EngineSettings withBatchEnvelopesMax(int count) {
            checkArgument(count >= 1, "expected batches of at least 1 envelope, got %s", count);
            return changed(draft -> draft.batchEnvelopesMax = count);
        }

        /**
         * Sets the size, in bytes, of the largest envelope (signed client message) that replicas accept. The default is
         * 4 MiB.
         *
         * @param bytes the size, at least 1,024. A value above 4 MiB does not allow larger commands
         * @return a copy with the new value
         * @throws IllegalArgumentException if the value is out of range
         */
        public EngineSettings withEnvelopeBytesMax(int bytes) {
            checkArgument(bytes >= 1_024, "expected envelopes of at least 1,024 bytes, got %s", bytes);
            return changed(draft -> draft.envelopeBytesMax = bytes);
        }

        /**
         * Sets a point in time that an operator has confirmed to be in the past. Use it to resume a group after a long
         * outage. The default is {@link Instant#EPOCH}, which confirms nothing.
         *
         * <p>The time on which the replicas agree never moves backward, so a jump caused by a wrong clock cannot be
         * undone. A replica therefore reports its clock only up to 21 days ({@link #CLOCK_JUMP_DAYS_MAX}) after that agreed
         * time or the time set here. See docs/how-to/handle-an-incident.md#handle-clock-skew-and-long-downtime.
         *
         * @param time the current date, not before 1970. Obtain it from a person, because reading the clock would
         *     defeat the check for a wrong clock
         * @return a copy with the new value
         * @throws IllegalArgumentException if the value is out of range
         */
        public EngineSettings withConfirmedTime(Instant time) {
            checkArgument(!time.isBefore(Instant.EPOCH), "expected a confirmed time from 1970 on, got %s", time);
            return changed(draft -> draft.confirmedTime = time);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof EngineSettings that && byName().equals(that.byName());
        }

        @Override
        public int hashCode() {
            return byName().hashCode();
        }

        @Override
        public String toString() {
            return "EngineSettings" + byName();
        }

        private ImmutableMap<String, Object> byName() {
            return ImmutableMap.of(
                    "leaderTimeout", values.leaderTimeout,
                    "leaderTerm", values.leaderTerm,
                    "batchEnvelopesMax", values.batchEnvelopesMax,
                    "envelopeBytesMax", values.envelopeBytesMax,
                    "confirmedTime", values.confirmedTime);
        }

        private EngineSettings changed(Consumer<SettingsValues> change) {
            return new EngineSettings(values.copyWith(change));
        }

        /** Initialized to the defaults. Only {@code changed} modifies them, in a copy that nobody else has seen. */
        private static final class SettingsValues extends CopyOnWrite<SettingsValues> {
            private Duration leaderTimeout = Duration.ofSeconds(1);
            private Duration leaderTerm = Duration.ofSeconds(5);
            private int batchEnvelopesMax = 400;
            private int envelopeBytesMax = 4 << 20;
            private Instant confirmedTime = Instant.EPOCH;
        }
    }
}
