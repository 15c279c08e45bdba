package org.kingcobra.bft.state;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.kingcobra.bft.internal.wire.CollectionSummary;
import org.kingcobra.bft.internal.wire.SpaceSummary;
import org.kingcobra.bft.internal.wire.StateSummary;
import org.kingcobra.bft.model.Digest;

/** A state as it was at one moment, whose pages are digested bit by bit while the state itself goes on. */
public final class FrozenState {
    private final long sequence;
    private final Digest chainHead;
    private final List<SpaceSummary.Builder> spaces = new ArrayList<>();
    /** Those that do not follow from pages, by space and collection. */
    private final List<TreeMap<String, Digest>> roots = new ArrayList<>();

    private final List<Page> pages = new ArrayList<>();
    private int digested;

    /** Without any parts yet. */
    public FrozenState(long sequence, Digest chainHead) {
        this.sequence = sequence;
        this.chainHead = chainHead;
    }

    void beginSpace(String name) {
        spaces.add(SpaceSummary.newBuilder().setName(name));
        roots.add(new TreeMap<>());
    }

    void add(String collection, ReplicatedCollection contents) {
        List<Page> own = contents.pages();
        pages.addAll(own);
        contents.ownRoot().ifPresent(root -> roots.get(roots.size() - 1).put(collection, root));
        spaces.get(spaces.size() - 1)
                .addCollections(
                        CollectionSummary.newBuilder().setName(collection).setPages(own.size()));
    }

    /** Digests so many pages more, at most; tells whether all are. Those that have not changed since the last time cost next to nothing. */
    public boolean digest(int pagesMax) {
        int left = pagesMax;
        while (digested < pages.size() && left > 0) {
            left -= pages.get(digested).isDigested() ? 0 : 1;
            pages.get(digested).digest();
            digested++;
        }
        return digested == pages.size();
    }

    /** The whole image. What is not digested yet is now. */
    public StateImage image() {
        StateSummary.Builder summary =
                StateSummary.newBuilder().setSequence(sequence).setChainHead(chainHead.bytes());
        int from = 0;
        for (int i = 0; i < spaces.size(); i++) {
            TreeMap<String, Digest> all = new TreeMap<>(roots.get(i));
            for (CollectionSummary collection : spaces.get(i).getCollectionsList()) {
                int end = from + collection.getPages();
                List<Page> own = pages.subList(from, end);
                all.computeIfAbsent(collection.getName(), unused -> ReplicatedCollection.digestOf(own));
                from = end;
            }
            summary.addSpaces(spaces.get(i).setRoot(SpaceRoots.rootOf(all).bytes()));
        }
        ByteString bytes = summary.build().toByteString();
        return new StateImage(bytes, pages);
    }
}
