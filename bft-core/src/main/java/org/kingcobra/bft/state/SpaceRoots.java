package org.kingcobra.bft.state;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.ImmutableSortedMap;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.kingcobra.bft.internal.wire.CollectionRoot;
import org.kingcobra.bft.internal.wire.SpaceRootsMessage;
import org.kingcobra.bft.model.Digest;

/**
 * The roots of a space's collections, by name. The space's own root is their digest. A verifier that trusts that root
 * recomputes it from these, and can then trust each of them. So a proof that leads to one collection's root extends to
 * the root that the group certifies.
 */
public record SpaceRoots(Map<String, Digest> byCollection) {
    /** The most collections of one space. It is far more than any service has, and few enough to hash cheaply. */
    public static final int COLLECTIONS_MAX = 1_024;

    /** Decodes only ascending, distinct names with whole digests. */
    public static final Codec<SpaceRoots> CODEC =
            Codec.message(SpaceRootsMessage.parser(), SpaceRoots::toMessage, SpaceRoots::of);

    /**
     * Sorts and copies the roots.
     *
     * @throws IllegalArgumentException if there are more than {@link #COLLECTIONS_MAX}
     */
    public SpaceRoots {
        byCollection = ImmutableSortedMap.copyOf(byCollection);
        checkArgument(
                byCollection.size() <= COLLECTIONS_MAX,
                "expected at most %s collections, got %s",
                COLLECTIONS_MAX,
                byCollection.size());
    }

    /** The root of the space that has these collections. */
    public Digest root() {
        return rootOf(byCollection);
    }

    /** As {@link #root()} of these, which are in order of name. */
    static Digest rootOf(Map<String, Digest> byCollection) {
        Digest.Hasher hasher = Digest.hasher();
        byCollection.forEach((name, root) -> add(hasher, ByteString.copyFromUtf8(name), root));
        return hasher.digest();
    }

    /** Feeds the next collection into the root of its space. */
    static void add(Digest.Hasher space, ByteString name, Digest root) {
        space.addSized(name).add(root);
    }

    /** The root of one collection; empty if the space has none of this name. */
    public Optional<Digest> of(String collection) {
        return Optional.ofNullable(byCollection.get(collection));
    }

    private SpaceRootsMessage toMessage() {
        SpaceRootsMessage.Builder message = SpaceRootsMessage.newBuilder();
        byCollection.forEach((name, root) ->
                message.addCollections(CollectionRoot.newBuilder().setName(name).setRoot(root.bytes())));
        return message.build();
    }

    private static SpaceRoots of(SpaceRootsMessage message) {
        List<CollectionRoot> collections = message.getCollectionsList();
        checkArgument(collections.size() <= COLLECTIONS_MAX, "expected at most %s collections", COLLECTIONS_MAX);
        ImmutableSortedMap.Builder<String, Digest> roots = ImmutableSortedMap.naturalOrder();
        for (int i = 0; i < collections.size(); i++) {
            String name = collections.get(i).getName();
            boolean ascends = i == 0 || collections.get(i - 1).getName().compareTo(name) < 0;
            checkArgument(ascends, "expected names in ascending order, got %s", name);
            roots.put(name, new Digest(collections.get(i).getRoot()));
        }
        return new SpaceRoots(roots.buildOrThrow());
    }
}
