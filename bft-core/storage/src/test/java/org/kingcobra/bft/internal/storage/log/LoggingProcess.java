package org.kingcobra.bft.internal.storage.log;

import static com.google.common.base.Preconditions.checkState;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.random.RandomGenerator;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.internal.storage.log.ReplicaLog.LogSettings;

/**
 * A process that logs WRITEs in groups until it is killed, with an occasional snapshot. It continues from the end of
 * its folder. Its first line of output is the last sequence that it has recovered. Each further line is the last synced
 * one.
 */
public final class LoggingProcess {
    private static final int GROUP_MAX = 8;
    private static final int BYTES_MAX = 20_000;
    private static final int CHECKPOINT_INTERVAL = 50;

    private LoggingProcess() {}

    public static void main(String... arguments) throws IOException {
        RandomGenerator random = RandomGenerator.getDefault();
        FileStorage storage = FileStorage.open(Path.of(arguments[0]));
        ReplicaLog.Opened opened = open(storage, random.nextLong());
        ReplicaLog log = opened.log();
        if (opened.recovered().damage() == RecoveryResult.Damage.EMPTY) {
            log.beginIncarnation(FirstBoot.FIRST_INCARNATION, LogMode.DURABLE);
        }
        long sequence = lastOf(opened.recovered());
        System.out.println(sequence);
        while (true) {
            for (int left = 1 + random.nextInt(GROUP_MAX); left > 0; left--) {
                sequence++;
                write(log, sequence);
            }
            sync(storage, log);
            System.out.println(sequence);
        }
    }

    static ReplicaLog.Opened open(FileStorage storage, long salt) {
        return ReplicaLog.open(storage, new LogSettings(Entries.SETTINGS.owner(), salt, 1 << 20));
    }

    private static void write(ReplicaLog log, long sequence) {
        checkState(log.append(wrote(sequence)) == Storage.Outcome.WRITTEN);
        if (sequence % CHECKPOINT_INTERVAL == 0) {
            checkState(log.checkpoint(Entries.snapshot(sequence)) == Storage.Outcome.WRITTEN);
        }
    }

    private static void sync(FileStorage storage, ReplicaLog log) {
        Semaphore synced = new Semaphore(0);
        long position = log.beginSync();
        storage.sync(synced::release, failure -> Runtime.getRuntime().halt(1));
        synced.acquireUninterruptibly();
        log.synced(position);
    }

    static LogRecord wrote(long sequence) {
        byte[] operation = new byte[(int) (sequence * 7_919 % BYTES_MAX)];
        java.util.Arrays.fill(operation, (byte) sequence);
        Batch batch = Batch.of(List.of(ByteString.copyFrom(operation)));
        Vote vote = Entries.vote(SignedKind.WRITE, 0, sequence);
        return new LogRecord.Wrote(vote, batch);
    }

    /** The last sequence up to which all records are present and intact. */
    static long lastOf(RecoveryResult recovered) {
        checkState(
                recovered.damage() != RecoveryResult.Damage.DAMAGED,
                "expected a whole log, found: %s",
                recovered.reason());
        long cut = recovered.cut().sequence();
        Optional<Long> state = recovered.snapshot().map(RecoveryResult.Snapshot::sequence);
        checkState(state.orElse(0L) >= cut, "expected a state of %s or later, found %s", cut, state);
        long last = cut;
        for (LogRecord record : recovered.records()) {
            last += record.equals(wrote(last + 1)) ? 1 : 0; // Some records before the cut may remain too.
        }
        return last;
    }
}
