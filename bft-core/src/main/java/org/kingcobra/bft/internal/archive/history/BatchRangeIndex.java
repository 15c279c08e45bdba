package org.kingcobra.bft.internal.archive.history;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Finds the files that lead to a trusted chain head, by following the chain backwards. So a damaged, forged or diverged file is
 * never chosen. It keeps about 500 bytes for each file, and is thread-safe.
 *
 * @param <F> names a file
 */
final class BatchRangeIndex<F> {
    /** The batches of a file between two points. */
    record Piece<F>(F file, ChainPoint start, ChainPoint end) {}

    /** No file leads to this end. The nearest one below it ends with the batch {@code after}. */
    record Hole(long after, ChainPoint end) {
        @Override
        public String toString() {
            return after + 1 >= end.sequence()
                    ? "batch " + end.sequence()
                    : "batches " + (after + 1) + " to " + end.sequence();
        }
    }

    /** The pieces up to a trusted head, oldest first. They begin after the newest hole, if there is one. */
    record Route<F>(List<Piece<F>> pieces, Optional<Hole> hole) {}

    private final Function<F, BatchRange> reader;
    private final TreeMap<Long, List<Piece<F>>> byLast = new TreeMap<>();
    private final Map<ChainPoint, Piece<F>> byEnd = new LinkedHashMap<>();
    private long batchesMax;

    BatchRangeIndex(Function<F, BatchRange> reader) {
        this.reader = reader;
    }

    synchronized void add(F file, ChainPoint start, ChainPoint end) {
        if (end.sequence() > start.sequence()) {
            Piece<F> piece = new Piece<>(file, start, end);
            byLast.computeIfAbsent(end.sequence(), _ -> new ArrayList<>()).add(piece);
            byEnd.put(end, piece);
            batchesMax = Math.max(batchesMax, end.sequence() - start.sequence());
        }
    }

    /** Forgets the files that end before this batch. */
    synchronized void removeBefore(long sequence) {
        if (byLast.lowerKey(sequence) != null) {
            byLast.headMap(sequence).clear();
            byEnd.keySet().removeIf(end -> end.sequence() < sequence);
        }
    }

    /** The files that claim to hold a batch. */
    synchronized List<Piece<F>> holding(long sequence) {
        return byLast.subMap(sequence, sequence + batchesMax).values().stream()
                .flatMap(List::stream)
                .filter(piece -> piece.start().sequence() < sequence)
                .toList();
    }

    /** The first batch after this one that any file claims to hold. */
    synchronized OptionalLong firstAfter(long sequence) {
        return byLast.tailMap(sequence, false).values().stream()
                .flatMap(List::stream)
                .mapToLong(piece -> Math.max(sequence, piece.start().sequence()) + 1)
                .min();
    }

    /** The last batch that any file claims to hold; 0 if there is none. */
    synchronized long last() {
        return byLast.isEmpty() ? 0 : byLast.lastKey();
    }

    /** The way from the group's start to a trusted head. */
    synchronized Route<F> route(long start, ChainPoint trusted) {
        ArrayDeque<Piece<F>> pieces = new ArrayDeque<>();
        ChainPoint point = trusted;
        while (point.sequence() > start) {
            Optional<Piece<F>> piece = endingAt(point);
            if (piece.isEmpty()) {
                Long below = byLast.lowerKey(point.sequence());
                return new Route<>(
                        List.copyOf(pieces),
                        Optional.of(new Hole(below == null ? start : Math.max(start, below), point)));
            }
            byEnd.put(point, piece.get());
            pieces.addFirst(piece.get());
            point = piece.get().start();
        }
        return new Route<>(List.copyOf(pieces), Optional.empty());
    }

    private Optional<Piece<F>> endingAt(ChainPoint point) {
        return Optional.ofNullable(byEnd.get(point))
                .or(() -> holding(point.sequence()).stream()
                        .filter(piece -> reader.apply(piece.file()).passes(point))
                        .findFirst()
                        .map(piece -> new Piece<>(piece.file(), piece.start(), point)));
    }
}
