package org.kingcobra.bft.internal.archive.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.storage.state.Page;

class FilePageTest {
    private static ByteString bytes(int number) {
        return ByteString.copyFromUtf8(Integer.toString(number).repeat(10_000 + number * 7_919 % 11_000));
    }

    /** Of 30 MiB, every 16th page stays, and the others are soon obsolete. */
    @Test
    void theTemporaryFileReusesTheSpaceOfObsoletePagesOnly() throws IOException {
        FilePage.Scratch scratch = new FilePage.Scratch();
        Map<Integer, Page> inUse = new TreeMap<>();
        for (int number = 100; number <= 780; number++) {
            inUse.put(number, scratch.put(Page.of(bytes(number))));
            if (number % 16 != 0) {
                inUse.remove(number - 5);
            }
            scratch.reclaim(inUse.values()::forEach);
        }

        try (FileChannel file = assertInstanceOf(
                        FilePage.class, scratch.put(Page.of(bytes(0))).source())
                .file()) {
            inUse.forEach((number, page) -> assertEquals(bytes(number), page.bytes()));
            assertTrue(file.size() < 12 << 20, file.size() + " bytes");
        }
    }
}
