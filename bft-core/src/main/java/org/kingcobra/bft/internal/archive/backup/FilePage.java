package org.kingcobra.bft.internal.archive.backup;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.storage.state.LostPageException;
import org.kingcobra.bft.internal.storage.state.Page;
import org.kingcobra.bft.internal.storage.state.PageStore;
import org.kingcobra.bft.model.Digest;

/** A page in a backup or in a temporary file. The file stays open until no page refers to it. */
record FilePage(Path path, FileChannel file, long position, int size, Digest digest) implements Page.Source {
    @Override
    public ByteString bytes() {
        ByteString bytes = UnsafeByteOperations.unsafeWrap(unverified(0, size));
        if (!Digest.of(bytes).equals(digest)) {
            throw new LostPageException(path + " has changed while it was read: check the disk", null);
        }
        return bytes;
    }

    @Override
    public byte[] unverified(int offset, int length) {
        ByteBuffer bytes = ByteBuffer.allocate(length);
        try {
            int read = 0;
            while (read >= 0 && bytes.hasRemaining()) {
                read = file.read(bytes, position + offset + bytes.position());
            }
        } catch (IOException e) {
            throw new LostPageException("cannot read " + path + ": " + e, e);
        }
        return bytes.array();
    }

    private Range<Long> extent() {
        return Range.closedOpen(position, position + size);
    }

    /** Takes the pages that a reader's replay writes. The first few stay in the heap, and the others go to a temporary file. */
    static final class Scratch implements PageStore {
        private static final long HEAP_BYTES = 8 << 20;

        private final RangeSet<Long> free = TreeRangeSet.create(List.of(Range.atLeast(0L)));
        private long heapBytesLeft = HEAP_BYTES;
        private long bytesUntilReclaim = HEAP_BYTES;
        private Path path = Path.of("");
        private @Nullable FileChannel file;

        @Override
        public Page put(Page page) {
            ByteString bytes = page.bytes();
            int size = bytes.size();
            heapBytesLeft -= size;
            if (heapBytesLeft >= 0) {
                return page;
            }
            try {
                if (file == null) {
                    path = Files.createTempFile("kingcobra-", ".pages");
                    file = FileChannel.open(
                            path,
                            StandardOpenOption.READ,
                            StandardOpenOption.WRITE,
                            StandardOpenOption.DELETE_ON_CLOSE);
                }
                long position = free.asRanges().stream()
                        .filter(gap -> gap.contains(gap.lowerEndpoint() + Math.max(0, size - 1)))
                        .findFirst()
                        .orElseThrow()
                        .lowerEndpoint();
                FilePage stored = new FilePage(path, file, position, size, page.digest());
                free.remove(stored.extent());
                bytesUntilReclaim -= size;
                bytes.writeTo(Channels.newOutputStream(file.position(position)));
                return Page.from(stored);
            } catch (IOException e) {
                throw new UncheckedIOException(
                        "cannot write a temporary file (" + e + "): set java.io.tmpdir to a folder with free space", e);
            }
        }

        /** Lets new pages overwrite all but these. It looks at them only after as many bytes were written as were last in use. */
        void reclaim(Consumer<Consumer<Page>> inUse) {
            if (bytesUntilReclaim < 0) {
                bytesUntilReclaim = 0;
                free.add(Range.atLeast(0L));
                inUse.accept(page -> {
                    if (page.source() instanceof FilePage stored && stored.file.equals(file)) {
                        free.remove(stored.extent());
                        bytesUntilReclaim += stored.size;
                    }
                });
                bytesUntilReclaim = Math.max(bytesUntilReclaim, HEAP_BYTES);
            }
        }
    }
}
