package org.kingcobra.sim.internal.kernel;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.internal.storage.log.FileStorage;
import org.kingcobra.bft.internal.storage.log.Storage;

class FileStorageContractTest extends StorageContract {
    @TempDir
    Path folder;

    private FileStorage files;

    @BeforeEach
    void open() throws IOException {
        files = FileStorage.open(folder);
    }

    @AfterEach
    void close() {
        files.close();
    }

    @Override
    Storage storage() {
        return files;
    }

    @Override
    void sync() {
        CompletableFuture<Boolean> synced = new CompletableFuture<>();
        files.sync(() -> synced.complete(true), synced::completeExceptionally);
        synced.join();
    }

    @Override
    void restart() {
        setCapacity(Long.MAX_VALUE);
    }

    @Override
    void setCapacity(long bytes) {
        files.close();
        try {
            files = FileStorage.open(folder, bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
