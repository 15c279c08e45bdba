package org.kingcobra.bft;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.FormatVersion;
import org.kingcobra.bft.model.Identity;

/**
 * How a group is to run. Start from {@link #DEFAULT}.
 *
 * @param engine the engine's name; empty takes {@code smart}, the library's own
 * @param clock microseconds since the epoch, as every replica of the group reads them
 * @param clockPeriodMillis how often replicas report their clocks while there is work; 0 for never, only on request
 * @param client what its clients do
 * @param nonce of the genesis; empty draws one
 * @param replicas their identities by seat, followed by those of the standbys; empty generates them
 * @param folder where replicas keep their files; empty keeps everything in memory
 * @param authority who may reconfigure the group; empty for nobody
 * @param standbys how many further replicas follow the group, to replace convicted ones
 */
public record GroupOptions(
        Optional<String> engine,
        EngineSettings settings,
        LongSupplier clock,
        int clockPeriodMillis,
        ClientOptions client,
        Optional<ByteString> nonce,
        List<Identity> replicas,
        Optional<Folder> folder,
        Optional<ClientId> authority,
        int standbys) {

    public static final GroupOptions DEFAULT = new GroupOptions(
            Optional.empty(),
            EngineSettings.DEFAULT,
            () -> Math.multiplyExact(System.currentTimeMillis(), 1_000L),
            200,
            ClientOptions.DEFAULT,
            Optional.empty(),
            List.of(),
            Optional.empty(),
            Optional.empty(),
            0);

    /**
     * A group's folder. It holds the nonce, the replicas' private keys, readable by their owner alone, and a folder a replica.
     *
     * @param durability {@link Durability#DURABLE} or {@link Durability#ASYNC}
     */
    public record Folder(Path path, Durability durability) {
        public Folder {
            checkArgument(durability != Durability.MEMORY, "expected a mode that writes files, got %s", durability);
        }
    }

    public GroupOptions {
        checkArgument(clockPeriodMillis >= 0, "expected a clock period of at least 0 ms, got %s", clockPeriodMillis);
        checkArgument(standbys >= 0, "expected at least 0 standbys, got %s", standbys);
        replicas = List.copyOf(replicas);
    }

    /**
     * A group that lives in a folder: the first start makes it, each further one goes on with it. Acknowledged commands outlive the
     * end of all replicas at once ({@link Durability#DURABLE}).
     */
    public static GroupOptions in(Path folder) {
        return DEFAULT.withFolder(folder, Durability.DURABLE);
    }

    public GroupOptions withFolder(Path path, Durability durability) {
        Optional<Folder> in = Optional.of(new Folder(path, durability));
        return new GroupOptions(
                engine, settings, clock, clockPeriodMillis, client, nonce, replicas, in, authority, standbys);
    }

    /** A client with this key may change replicas and clients. The group must live in memory, on the default engine. */
    public GroupOptions withAuthority(ClientId key) {
        return new GroupOptions(
                engine,
                settings,
                clock,
                clockPeriodMillis,
                client,
                nonce,
                replicas,
                folder,
                Optional.of(key),
                standbys);
    }

    /** This many standbys run beside the n replicas, with the ids from n on. The group needs {@link #withAuthority an authority}. */
    public GroupOptions withStandbys(int count) {
        return new GroupOptions(
                engine, settings, clock, clockPeriodMillis, client, nonce, replicas, folder, authority, count);
    }

    public GroupOptions withEngine(String name) {
        return new GroupOptions(
                Optional.of(name),
                settings,
                clock,
                clockPeriodMillis,
                client,
                nonce,
                replicas,
                folder,
                authority,
                standbys);
    }

    public GroupOptions withSettings(EngineSettings newSettings) {
        return new GroupOptions(
                engine, newSettings, clock, clockPeriodMillis, client, nonce, replicas, folder, authority, standbys);
    }

    /** Replicas read this clock, and report it only when {@link org.kingcobra.bft.ReplicaGroup#syncClocks()} asks. */
    public GroupOptions withManualClock(LongSupplier newClock) {
        return new GroupOptions(engine, settings, newClock, 0, client, nonce, replicas, folder, authority, standbys);
    }

    public GroupOptions withClient(ClientOptions newClient) {
        return new GroupOptions(
                engine, settings, clock, clockPeriodMillis, newClient, nonce, replicas, folder, authority, standbys);
    }

    /** The same group again: equal nonces and keys give equal genesis and equal signatures. */
    public GroupOptions withGenesis(ByteString newNonce, List<Identity> newReplicas) {
        return new GroupOptions(
                engine,
                settings,
                clock,
                clockPeriodMillis,
                client,
                Optional.of(newNonce),
                newReplicas,
                folder,
                authority,
                standbys);
    }

    /**
     * What every engine understands.
     *
     * @param leaderTimeoutMillis how long a pending command may wait before its leader is suspected
     * @param batchEnvelopesMax the most envelopes ordered as one batch
     * @param envelopeBytesMax the largest envelope that is accepted
     * @param formatVersion the newest format that a replica of the engine {@code smart} sends, logs and reads. Replicas may differ in
     *     it. A replica refuses to start on a log of a newer format (docs/formats.md)
     * @param confirmedEpochMicros a moment that the operator knows to have come, or 0: see {@link #withConfirmedEpochMicros}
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

        public EngineSettings withFormatVersion(FormatVersion version) {
            return new EngineSettings(
                    leaderTimeoutMillis,
                    batchEnvelopesMax,
                    envelopeBytesMax,
                    version,
                    confirmedEpochMicros,
                    leaderTermMillis);
        }

        public EngineSettings withLeaderTimeoutMillis(int millis) {
            return new EngineSettings(
                    millis, batchEnvelopesMax, envelopeBytesMax, formatVersion, confirmedEpochMicros, leaderTermMillis);
        }

        /**
         * Sets how long each leader serves before the next voter takes over. A slow or censoring leader does harm for one
         * term at a time, and each hand-over pauses the group for about four message delays (docs/failover.md). A term lasts at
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
         * most {@link #CLOCK_JUMP_DAYS_MAX} days after agreed time or after this moment (docs/operations.md).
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
