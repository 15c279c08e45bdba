package org.kingcobra.bft.internal.transfer;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.model.GroupSize;

/** A poll of the peers' newest checkpoints. Only the latest answer of each peer counts. */
final class CheckpointPoll {
    private final GroupSize group;
    private final TreeMap<Integer, Optional<Certificate>> answers = new TreeMap<>();

    CheckpointPoll(GroupSize group) {
        this.group = group;
    }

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

    /** The highest announced checkpoint. The answers of the ignored replicas count only if there are no others. */
    Optional<Certificate> highest(Set<Integer> ignored) {
        boolean areAll = ignored.containsAll(answers.keySet());
        return answers.entrySet().stream()
                .filter(answer -> areAll || !ignored.contains(answer.getKey()))
                .flatMap(answer -> answer.getValue().stream())
                .reduce((first, second) -> first.sequence() >= second.sequence() ? first : second);
    }

    /** f+1: the number of replicas that includes a correct one. */
    int oneCorrect() {
        return group.oneCorrect();
    }

    /** The replicas that announced the checkpoint, and should have its state. */
    List<Integer> donors(Certificate checkpoint) {
        List<Integer> donors = new ArrayList<>();
        for (Map.Entry<Integer, Optional<Certificate>> answer : answers.entrySet()) {
            boolean isDonor = answer.getValue()
                    .filter(known -> known.sequence() == checkpoint.sequence())
                    .isPresent();
            if (isDonor) {
                donors.add(answer.getKey());
            }
        }
        return donors;
    }
}
