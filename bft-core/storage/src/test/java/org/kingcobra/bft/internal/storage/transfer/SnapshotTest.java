package org.kingcobra.bft.internal.storage.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.storage.state.Page;
import org.kingcobra.bft.internal.storage.state.StateImage;

class SnapshotTest {
    /** An index chunk then holds 16 digests. */
    private static final int CHUNK_BYTES = 512;

    @Test
    void theStreamedDigestIsThatOfTheManifestWithAndWithoutAnIndex() {
        for (int count = 0; count <= 50; count++) {
            List<Page> pages = IntStream.range(0, count)
                    .mapToObj(page -> Page.of(ByteString.copyFromUtf8("page " + page)))
                    .toList();
            StateImage state = new StateImage(ByteString.copyFromUtf8("summary"), pages);

            assertEquals(
                    Snapshot.manifest(state, Snapshot.index(pages, CHUNK_BYTES)).digest(),
                    Snapshot.digestOf(state.summary(), pages, CHUNK_BYTES),
                    count + " pages");
        }
    }
}
