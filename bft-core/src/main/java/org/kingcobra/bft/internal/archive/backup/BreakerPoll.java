package org.kingcobra.bft.internal.archive.backup;

import com.google.common.collect.Maps;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.kingcobra.bft.internal.execution.breaker.Ruling;
import org.kingcobra.bft.internal.util.wire.BackupResponse;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.schema.RecordCodec;

/**
 * What the authority knows of a batch for which voters await a circuit breaker, and what it may sign.
 *
 * @param round the round of that batch, as a ruling to try it again
 * @param votes by replica id
 * @param finished the voters that claim to have answered the batch
 * @param absent the voters that have neither voted nor made that claim
 */
public record BreakerPoll(
        Configuration group,
        Ruling round,
        SortedMap<Integer, Ruling> votes,
        List<Integer> finished,
        List<Integer> absent) {
    /**
     * Evaluates the voters' responses. It is empty unless f+1 of them wait in the same round, so that a correct one does.
     *
     * @param responses by replica id, to requests that ask for the head
     */
    public static Optional<BreakerPoll> of(Configuration group, Map<Integer, BackupResponse> responses) {
        SortedMap<Integer, Ruling> all = new TreeMap<>();
        Maps.filterKeys(responses, group::votes)
                .forEach((voter, response) -> RecordCodec.of(Ruling.class)
                        .tryDecode(response.getBreakerVote())
                        .filter(vote -> vote.breaker().isPresent() && vote.configuration() == group.number())
                        .ifPresent(vote -> all.put(voter, vote)));
        return all.values().stream()
                .filter(vote -> all.values().stream().filter(vote::isRivalOf).count()
                        >= group.size().oneCorrect())
                .max(Comparator.comparingLong(Ruling::batch).thenComparingInt(Ruling::round))
                .map(vote -> inRound(group, vote, new TreeMap<>(Maps.filterValues(all, vote::isRivalOf)), responses));
    }

    private static BreakerPoll inRound(
            Configuration group,
            Ruling vote,
            SortedMap<Integer, Ruling> votes,
            Map<Integer, BackupResponse> responses) {
        List<Integer> others = group.voters().stream()
                .filter(voter -> !votes.containsKey(voter))
                .toList();
        List<Integer> finished = others.stream()
                .filter(voter -> responses
                                .getOrDefault(voter, BackupResponse.getDefaultInstance())
                                .getHead()
                                .getSequence()
                        >= vote.batch())
                .toList();
        return new BreakerPoll(
                group,
                vote.with(Optional.empty()),
                votes,
                finished,
                others.stream().filter(voter -> !finished.contains(voter)).toList());
    }

    /**
     * The breaker for which f+1 voters have voted; empty if the votes are split. A correct voter is among them, so any unanimous vote
     * that a faulty voter may complete later names the same breaker.
     */
    public Optional<Ruling> breaker() {
        return votes.values().stream()
                .filter(vote -> Collections.frequency(votes.values(), vote)
                        >= group.size().oneCorrect())
                .findFirst();
    }
}
