package org.kingcobra.bft.internal.storage.transfer;

import java.util.Optional;
import java.util.TreeMap;
import org.kingcobra.bft.internal.message.Certificate;

/**
 * Collects the peers' reports of their newest checkpoints, from which state transfer selects the snapshot to download.
 * Only the latest report of each peer counts.
 */
final class CheckpointPoll {
    private final TreeMap<Integer, Optional<Certificate>> answers = new TreeMap<>();

    /** Takes an answer whose certificate was verified. */
    void add(int replica, Optional<Certificate> newest) {
        answers.put(replica, newest);
    }

    int size() {
        return answers.size();
    }

    boolean hasAnswerOf(int replica) {
        return answers.containsKey(replica);
    }

    /** The highest announced checkpoint. */
    Optional<Certificate> highest() {
        return answers.values().stream()
                .flatMap(Optional::stream)
                .reduce((first, second) -> first.sequence() >= second.sequence() ? first : second);
    }

    /** The number of replicas that announced the checkpoint. */
    long announcers(Certificate checkpoint) {
        return answers.values().stream()
                .flatMap(Optional::stream)
                .filter(known -> known.sequence() == checkpoint.sequence())
                .count();
    }
}
