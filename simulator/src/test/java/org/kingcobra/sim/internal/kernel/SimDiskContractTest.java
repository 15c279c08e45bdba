package org.kingcobra.sim.internal.kernel;

import org.kingcobra.bft.internal.storage.log.Storage;
import org.kingcobra.sim.random.RandomStream;

class SimDiskContractTest extends StorageContract {
    private static final long SECOND_MICROS = 1_000_000;

    private final EventQueue queue = new EventQueue();
    private final SimDisk disk = new SimDisk(queue, RandomStream.named(1, "disk"));
    private boolean isSynced;

    @Override
    Storage storage() {
        return disk;
    }

    @Override
    void sync() {
        isSynced = false;
        disk.sync(() -> isSynced = true);
        while (!isSynced) {
            queue.runNext(queue.nowMicros() + SECOND_MICROS);
        }
    }

    @Override
    void restart() {
        disk.crash();
    }

    @Override
    void setCapacity(long bytes) {
        disk.setCapacity(bytes);
    }
}
