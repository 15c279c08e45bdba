package org.kingcobra.bft.internal.storage.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.kingcobra.bft.internal.storage.log.FileStorageTest.sync;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A killed process loses no cached write, so no kill shows a missing sync. The flight recorder shows the calls. */
class DeviceSyncTest {
    private static final ByteString BYTES = ByteString.copyFromUtf8("bytes");

    @Test
    void filesAndTheirNamesAreSyncedBeforeTheConfirmation(@TempDir Path above) throws IOException {
        Path folder = above.resolve("replica");
        Path calls = above.resolve("calls.jfr");
        try (FileStorage storage = FileStorage.open(folder);
                Recording recording = new Recording()) {
            sync(storage);
            recording.enable("jdk.FileForce").withoutThreshold();
            recording.start();
            storage.append("new", BYTES);
            sync(storage);
            storage.delete("new");
            sync(storage);
            recording.stop();
            recording.dump(calls);
        }

        List<String> synced = RecordingFile.readAllEvents(calls).stream()
                .sorted(Comparator.comparing(RecordedEvent::getStartTime))
                .map(call -> Path.of(call.getString("path")))
                .filter(path -> path.startsWith(folder))
                .map(path -> path.getFileName().toString())
                .toList();
        assertEquals(List.of("new", "replica", "replica"), synced);
    }
}
