package org.kingcobra.sim.internal.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.storage.log.Storage;
import org.kingcobra.bft.internal.storage.log.Storage.Outcome;

/** The guarantees that a replica needs from simulated and from real files alike. */
abstract class StorageContract {
    private static final String FILE = "log-1";
    private static final String OTHER = "log-2";
    private static final ByteString ONE = ByteString.copyFromUtf8("one");
    private static final ByteString TWO = ByteString.copyFromUtf8("two");

    abstract Storage storage();

    /** Returns when it is confirmed. */
    abstract void sync();

    /** Ends the process, and opens its files in a new one. */
    abstract void restart();

    /** Limits the total size of all files. */
    abstract void setCapacity(long bytes);

    private void append(String file, ByteString bytes) {
        assertEquals(Outcome.WRITTEN, storage().append(file, bytes));
    }

    @Test
    void aFileIsWhatWasAppendedInThisOrder() {
        assertEquals(Set.of(), storage().files());
        assertEquals(ByteString.EMPTY, storage().read(FILE));
        append(FILE, ONE);
        append(OTHER, ONE);
        append(FILE, TWO);
        assertEquals(ONE.concat(TWO), storage().read(FILE));
        sync();
        append(FILE, ONE);
        assertEquals(2L * ONE.size() + TWO.size(), storage().size(FILE));
        assertEquals(ONE.concat(TWO).concat(ONE), storage().read(FILE));
        assertEquals(Set.of(FILE, OTHER), storage().files());
    }

    @Test
    void aDeletedFileIsGoneAndBeginsAnew() {
        append(FILE, ONE);
        sync();
        storage().delete(FILE);
        storage().delete(OTHER);
        assertEquals(Set.of(), storage().files());
        append(FILE, TWO);
        assertEquals(TWO, storage().read(FILE));
        sync();
        restart();
        assertEquals(TWO, storage().read(FILE));
    }

    @Test
    void syncedDataSurvivesARestart() {
        append(FILE, ONE);
        append(OTHER, TWO);
        sync();
        storage().delete(OTHER);
        sync();
        restart();
        assertEquals(Set.of(FILE), storage().files());
        assertEquals(ONE, storage().read(FILE));
        append(FILE, TWO);
        assertEquals(ONE.concat(TWO), storage().read(FILE));
    }

    @Test
    void aHintIsReadAsIfItHadBeenAppended() {
        append(FILE, ONE);
        assertEquals(Outcome.WRITTEN, storage().hint(FILE, TWO));
        assertEquals(ONE.concat(TWO), storage().read(FILE));
    }

    @Test
    void aFullDiskWritesNothingUntilAFileIsDeleted() {
        setCapacity(2L * ONE.size());
        append(FILE, ONE);
        append(OTHER, ONE);
        assertEquals(Outcome.NO_SPACE, storage().append(FILE, TWO));
        assertEquals(Outcome.NO_SPACE, storage().append("log-3", TWO));
        assertEquals(ONE, storage().read(FILE));
        assertEquals(Set.of(FILE, OTHER), storage().files());
        storage().delete(OTHER);
        append(FILE, TWO);
        assertEquals(ONE.concat(TWO), storage().read(FILE));
    }
}
