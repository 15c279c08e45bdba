package org.kingcobra.bft.internal.execution.machine;

import com.google.common.collect.Iterators;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.kingcobra.bft.internal.storage.state.ContentChunker;
import org.kingcobra.bft.internal.storage.state.Page;
import org.kingcobra.bft.model.MalformedStateException;

/**
 * The stored format of a {@link DatabaseState}: the pages of a directory, and then those of each part that is not empty. The
 * directory consists of varints: the number of those parts, and for each its number and its count of pages, in ascending order.
 */
final class PartDirectory {
    private PartDirectory() {}

    static List<Page> encode(SortedMap<Integer, List<Page>> parts, int pageBytes) {
        ByteString.Output directory = ByteString.newOutput();
        try {
            CodedOutputStream out = CodedOutputStream.newInstance(directory);
            out.writeUInt32NoTag(parts.size());
            for (Map.Entry<Integer, List<Page>> part : parts.entrySet()) {
                out.writeUInt32NoTag(part.getKey());
                out.writeUInt32NoTag(part.getValue().size());
            }
            out.flush();
        } catch (IOException e) {
            throw new UncheckedIOException("expected no I/O in memory", e);
        }
        List<Page> pages = new ArrayList<>();
        ContentChunker.cut(directory.toByteString(), pageBytes).forEach(chunk -> pages.add(Page.of(chunk)));
        parts.values().forEach(pages::addAll);
        return Page.listOf(pages);
    }

    static SortedMap<Integer, List<Page>> decode(List<Page> pages) throws MalformedStateException {
        TreeMap<Integer, Integer> counts = new TreeMap<>();
        long total = 0;
        try {
            CodedInputStream in = CodedInputStream.newInstance(bytesOf(pages));
            for (long left = Integer.toUnsignedLong(in.readUInt32()); left > 0; left--) {
                int part = in.readUInt32();
                int count = in.readUInt32();
                total += count;
                if ((!counts.isEmpty() && part <= counts.lastKey()) || count < 1 || total >= pages.size()) {
                    throw new MalformedStateException("expected ascending parts within " + pages.size() + " pages");
                }
                counts.put(part, count);
            }
        } catch (IOException e) {
            throw new MalformedStateException("expected a directory of parts", e);
        }
        SortedMap<Integer, List<Page>> parts = new TreeMap<>();
        int from = pages.size() - (int) total;
        for (Map.Entry<Integer, Integer> part : counts.entrySet()) {
            parts.put(part.getKey(), List.copyOf(pages.subList(from, from + part.getValue())));
            from += part.getValue();
        }
        return parts;
    }

    /** The bytes of these pages, which are read one at a time. */
    static InputStream bytesOf(List<Page> pages) {
        return new SequenceInputStream(Iterators.asEnumeration(
                Iterators.transform(pages.iterator(), page -> page.bytes().newInput())));
    }
}
