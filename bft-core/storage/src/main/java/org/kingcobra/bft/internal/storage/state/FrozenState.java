package org.kingcobra.bft.internal.storage.state;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.kingcobra.bft.internal.storage.state.Page.PageList;
import org.kingcobra.bft.internal.storage.wire.CollectionSummary;
import org.kingcobra.bft.internal.storage.wire.SpaceSummary;
import org.kingcobra.bft.internal.storage.wire.StateSummary;
import org.kingcobra.bft.model.Digest;

/**
 * A state at one moment. Its pages are digested in steps, while the live state keeps changing. Services do not use this
 * class.
 */
public final class FrozenState {
    private record Part(ByteString name, PageList pages) {}

    /** @param parts in order of name */
    private record Space(String name, List<Part> parts) {}

    /** A part whose pages are not known yet, and its place in a space. */
    private record Unwritten(PendingPages pages, List<Part> parts, int position) {}

    private final long sequence;
    private final Digest chainHead;
    private final List<Space> spaces = new ArrayList<>();

    private final List<Page> pages = new ArrayList<>();
    private final List<Unwritten> unwritten = new ArrayList<>();
    private Optional<Consumer<Throwable>> onFailure = Optional.empty();
    private boolean isWritten;
    private int digested;
    private long erasedAt;

    /** An empty state after this batch. {@link StateSpace#addTo} fills it. */
    public FrozenState(long sequence, Digest chainHead) {
        this.sequence = sequence;
        this.chainHead = chainHead;
    }

    /** Sets {@link StateImage#erasedAt}, and returns this state. */
    public FrozenState erasedAt(long batch) {
        erasedAt = batch;
        return this;
    }

    /** If a collection fails to write its {@link PendingPages}, the handler gets the failure, and this state becomes empty. */
    public FrozenState emptyOnFailure(Consumer<Throwable> handler) {
        onFailure = Optional.of(handler);
        return this;
    }

    void beginSpace(String name) {
        spaces.add(new Space(name, new ArrayList<>()));
    }

    void add(String collection, ReplicatedCollection contents) {
        Optional<PendingPages> pending = contents.beginPages();
        List<Part> parts = spaces.getLast().parts();
        pending.ifPresent(later -> unwritten.add(new Unwritten(later, parts, parts.size())));
        PageList own = PageList.copyOf(pending.isPresent() ? List.of() : contents.pages());
        for (int i = 0; i < own.size(); i++) {
            pages.add(own.get(i));
        }
        parts.add(new Part(ByteString.copyFromUtf8(collection), own));
    }

    /** Whether a collection is still writing its pages. */
    public boolean isBeingWritten() {
        return !isWritten && !unwritten.isEmpty();
    }

    @SuppressWarnings("IllegalCatch") // Services of users may throw anything.
    private void awaitPages() {
        if (!isBeingWritten()) {
            return;
        }
        try {
            for (Unwritten each : unwritten) {
                ByteString name = each.parts().get(each.position()).name();
                each.parts()
                        .set(
                                each.position(),
                                new Part(name, PageList.copyOf(each.pages().await())));
            }
        } catch (RuntimeException | Error thrown) {
            if (onFailure.isEmpty()) {
                throw thrown;
            }
            onFailure.get().accept(thrown);
            spaces.clear();
            erasedAt = 0;
        }
        isWritten = true;
        pages.clear();
        spaces.forEach(space -> space.parts().forEach(part -> pages.addAll(part.pages())));
    }

    /** Passes on the pages that may lie on disk. Their digests are known. */
    public void forEachStoredPage(Consumer<Page> action) {
        pages.stream().filter(Page::isReadOnDemand).forEach(action);
        unwritten.forEach(each -> each.pages().forEachPage(action));
    }

    /** The number of pages of all spaces, without those that are still being written. */
    public int pageCount() {
        return pages.size();
    }

    /**
     * Digests at most {@code pagesMax} further pages. Pages that were digested for an earlier state do not count.
     *
     * @return whether all pages are digested
     */
    public boolean digest(int pagesMax) {
        if (isBeingWritten()
                && !unwritten.stream().allMatch(each -> each.pages().advance())) {
            return false;
        }
        awaitPages();
        int left = pagesMax;
        while (digested < pages.size() && left > 0) {
            left -= pages.get(digested).isDigested() ? 0 : 1;
            pages.get(digested).digest();
            digested++;
        }
        return digested == pages.size();
    }

    /** The whole image. It first waits for the remaining pages, and digests them. */
    public StateImage image() {
        awaitPages();
        StateSummary.Builder summary = StateSummary.newBuilder()
                .setSequence(sequence)
                .setErasedAt(erasedAt)
                .setChainHead(chainHead.bytes());
        for (Space space : spaces) {
            SpaceSummary.Builder described = SpaceSummary.newBuilder().setName(space.name());
            Digest.Hasher root = Digest.hasher();
            for (Part part : space.parts()) {
                described.addCollections(CollectionSummary.newBuilder()
                        .setNameBytes(part.name())
                        .setPages(part.pages().size()));
                StateSpace.addRoot(root, part.name(), part.pages().digest());
            }
            summary.addSpaces(described.setRoot(root.digest().bytes()));
        }
        ByteString bytes = summary.build().toByteString();
        return new StateImage(bytes, pages);
    }
}
