package org.kingcobra.bft.state;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** A state of the user's own that gives and takes its bytes as a whole, once a checkpoint. */
record WholeState(Supplier<ByteString> read, Consumer<ByteString> write, int pageBytes)
        implements ReplicatedCollection {
    @Override
    public List<Page> pages() {
        return ContentChunker.cut(read.get(), pageBytes).stream().map(Page::of).toList();
    }

    @Override
    public void restore(List<Page> pages) {
        write.accept(ByteString.copyFrom(pages.stream().map(Page::bytes).toList()));
    }
}
