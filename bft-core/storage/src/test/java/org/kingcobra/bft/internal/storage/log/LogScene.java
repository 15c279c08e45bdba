package org.kingcobra.bft.internal.storage.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.kingcobra.bft.internal.storage.log.Entries.accepted;
import static org.kingcobra.bft.internal.storage.log.Entries.decided;
import static org.kingcobra.bft.internal.storage.log.Entries.snapshot;
import static org.kingcobra.bft.internal.storage.log.Entries.wrote;

import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.storage.log.Storage.Outcome;
import org.kingcobra.testing.TestStorage;

/** The log of one replica, on a disk whose faults are chosen by hand. */
class LogScene {
    final TestStorage storage = new TestStorage();
    ReplicaLog log = open();

    ReplicaLog open() {
        return ReplicaLog.open(storage, Entries.SETTINGS).log();
    }

    RecoveryResult recover() {
        ReplicaLog.Opened opened = ReplicaLog.open(storage, Entries.SETTINGS);
        log = opened.log();
        return opened.recovered();
    }

    void sync() {
        long position = log.beginSync();
        storage.sync();
        log.synced(position);
    }

    void syncAll() {
        while (log.wantsSync()) {
            sync();
        }
    }

    void append(LogRecord... entries) {
        for (LogRecord entry : entries) {
            assertEquals(Outcome.WRITTEN, log.append(entry));
        }
    }

    void live() {
        assertEquals(Outcome.WRITTEN, log.beginIncarnation(FirstBoot.FIRST_INCARNATION, LogMode.DURABLE));
    }

    String last(String word) {
        return LogFiles.name(word, LogFiles.numbers(storage, word).last());
    }

    void grow(long first, long last) {
        for (long sequence = first; sequence <= last; sequence++) {
            append(wrote(sequence), accepted(sequence), decided(sequence));
            if (sequence % 10 == 0) {
                assertEquals(Outcome.WRITTEN, log.checkpoint(snapshot(sequence)));
            }
            syncAll();
        }
    }
}
