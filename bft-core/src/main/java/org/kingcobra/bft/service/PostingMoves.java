package org.kingcobra.bft.service;

import com.google.common.collect.AbstractIterator;
import com.google.protobuf.ByteString;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.storage.state.Journal;
import org.kingcobra.bft.internal.storage.store.KeyBounds;
import org.kingcobra.bft.internal.storage.store.RunMap;
import org.kingcobra.bft.internal.storage.store.SortKey;

/**
 * Lets the streams over one index follow the entries that move before they are read.
 *
 * <p>A moved entry gets a new posting, and a {@link RunMap} hides new keys from its open readers. So each stream also follows a chain of
 * the moves since its creation. The chain links only forwards, so a move is garbage unless a stream has yet to see it. It is no
 * replicated state, because no stream outlasts its request.
 */
final class PostingMoves {
    /** A posting is absent before an insertion, and after a removal. */
    private static final class Move implements Journal.Undoable {
        private final Optional<SortKey> from;
        private final Optional<Map.Entry<SortKey, ByteString>> to;
        private boolean isUndone;
        private @Nullable Move later;

        Move(Optional<SortKey> from, Optional<Map.Entry<SortKey, ByteString>> to) {
            this.from = from;
            this.to = to;
        }

        /** A refused nested call is undone before its caller's stream goes on. */
        @Override
        public void undo(@Nullable Object key, @Nullable Object oldValue) {
            isUndone = true;
        }
    }

    private final Journal journal;
    private Move newest = new Move(Optional.empty(), Optional.empty());

    PostingMoves(Journal journal) {
        this.journal = journal;
    }

    /** Notes a write of the postings, which has already counted its work. */
    void add(Optional<SortKey> from, Optional<Map.Entry<SortKey, ByteString>> to) {
        Move move = new Move(from, to);
        journal.work().countAs(0, () -> journal.record(move, null, null));
        newest.later = move;
        newest = move;
    }

    /** Of the entries that are within bounds now, each step returns the first that is unread and still within them. */
    Iterator<Map.Entry<SortKey, ByteString>> entries(RunMap postings, KeyBounds bounds, boolean isReversed) {
        return new Cursor(postings.entries(bounds, isReversed), bounds, isReversed, newest);
    }

    private static final class Cursor extends AbstractIterator<Map.Entry<SortKey, ByteString>> {
        private final Iterator<Map.Entry<SortKey, ByteString>> unmoved;
        private final KeyBounds bounds;
        private final int direction;

        /** All postings that are newer than this cursor. */
        private final Set<SortKey> added = new TreeSet<>();

        /** The unread postings that {@link #unmoved} will not return. They may have left the bounds, and may return. */
        private final TreeMap<SortKey, ByteString> unread = new TreeMap<>();

        private Move seen;

        /** The last key from {@link #unmoved}; null before the first. */
        private @Nullable SortKey position;

        Cursor(Iterator<Map.Entry<SortKey, ByteString>> unmoved, KeyBounds bounds, boolean isReversed, Move seen) {
            this.unmoved = unmoved;
            this.bounds = bounds;
            this.direction = isReversed ? -1 : 1;
            this.seen = seen;
        }

        @Override
        protected Map.@Nullable Entry<SortKey, ByteString> computeNext() {
            for (Move move = seen.later; move != null; move = move.later) {
                seen = move;
                if (!move.isUndone) {
                    follow(move);
                }
            }
            Map.Entry<SortKey, ByteString> first = firstUnread();
            if ((first == null || isAhead(first.getKey())) && unmoved.hasNext()) {
                Map.Entry<SortKey, ByteString> next = unmoved.next();
                position = next.getKey();
                if (first == null || isAhead(first.getKey())) {
                    return next;
                }
                unread.put(next.getKey(), next.getValue()); // It waits behind a moved entry, and may move meanwhile.
            }
            if (first == null) {
                return endOfData();
            }
            unread.remove(first.getKey());
            return first;
        }

        private void follow(Move move) {
            boolean isUnread = move.from.isPresent() && takeUnread(move.from.get());
            move.to.ifPresent(posting -> {
                added.add(posting.getKey());
                if (isUnread) {
                    unread.put(posting.getKey(), posting.getValue());
                }
            });
        }

        private boolean takeUnread(SortKey key) {
            return unread.remove(key) != null || (!added.contains(key) && bounds.contains(key) && isAhead(key));
        }

        private boolean isAhead(SortKey key) {
            return position == null || Integer.signum(key.compareTo(position)) == direction;
        }

        private Map.@Nullable Entry<SortKey, ByteString> firstUnread() {
            SortKey upper = bounds.upper();
            Map.Entry<SortKey, ByteString> first;
            if (direction > 0) {
                first = unread.ceilingEntry(bounds.lower());
            } else {
                first = upper == null ? unread.lastEntry() : unread.lowerEntry(upper);
            }
            return first != null && bounds.contains(first.getKey()) ? first : null;
        }
    }
}
