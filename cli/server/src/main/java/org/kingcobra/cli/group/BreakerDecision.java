package org.kingcobra.cli.group;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.MultimapBuilder;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.archive.backup.BreakerPoll;
import org.kingcobra.bft.internal.execution.breaker.Ruling;
import org.kingcobra.bft.internal.util.wire.BackupResponse;
import org.kingcobra.bft.membership.Authority;
import org.kingcobra.bft.status.Breaker;

/**
 * What {@code govern breaker} would sign after a poll of the voters, on which premises, or why it refuses.
 *
 * @param distrusted the replicas whose claim to have finished the batch the operator rejects
 */
record BreakerDecision(BreakerPoll poll, Outcome outcome, List<Integer> distrusted) {
    enum Outcome {
        BREAKER,
        ALL_CLIENTS,
        RETRY
    }

    /** The lines that show the result of the poll. */
    List<String> votes() {
        ListMultimap<Breaker, Integer> voters =
                MultimapBuilder.linkedHashKeys().arrayListValues().build();
        poll.votes().forEach((voter, vote) -> voters.put(vote.breaker().orElseThrow(), voter));
        List<String> lines = new ArrayList<>(List.of("Batch " + poll.round().batch() + " waits for a decision."));
        voters.asMap()
                .forEach((breaker, ids) -> lines.add("  voted to stop " + breaker.describe() + ": " + names(ids)));
        lines.add("  claims to have finished the batch: " + names(poll.finished()));
        lines.add("  absent, or still before the end of the batch: " + names(poll.absent()));
        return lines;
    }

    /** Why the authority must not sign. */
    Optional<String> refusal() {
        if (poll.votes().size() == poll.group().size().n()
                && poll.votes().values().stream().distinct().count() == 1) {
            return Optional.of("all voters have voted for this breaker, so it opens without the authority."
                    + " If they still wait, check the links between them with 'kingcobra status'");
        } else if (outcome == Outcome.RETRY) {
            return Optional.empty();
        } else if (poll.breaker().isEmpty()) {
            return Optional.of("the votes are split, because no breaker has "
                    + poll.group().size().oneCorrect() + " votes. Use --retry");
        }
        return poll.finished().stream()
                .filter(voter -> !distrusted.contains(voter))
                .findFirst()
                .map(voter -> "replica " + voter + " claims to have finished the batch, so a client may have accepted"
                        + " an answer that a breaker would change. Use --retry. If you know that the claim is false,"
                        + " add --distrust " + voter);
    }

    /** It exists unless there is a {@link #refusal}. */
    Ruling ruling() {
        return switch (outcome) {
            case RETRY -> poll.round();
            case BREAKER -> poll.breaker().orElseThrow();
            case ALL_CLIENTS ->
                poll.round().with(poll.breaker().orElseThrow().breaker().map(Breaker::forAllClients));
        };
    }

    /** The lines that state the {@link #ruling}, and what the operator must know to be true. */
    List<String> premises() {
        if (outcome == Outcome.RETRY) {
            return List.of(
                    "Decision: run the batch again, with ten times the limit of time.",
                    "Premise: a voter has really finished the batch, or the votes are split."
                            + " Otherwise all voters may have voted for a breaker, which then contradicts this decision.");
        }
        List<String> lines = new ArrayList<>();
        lines.add("Decision: open a circuit breaker for "
                + ruling().breaker().orElseThrow().describe() + ".");
        lines.add(
                "Premise: the voters that did not vote have not answered this batch. One that has counts among the f = "
                        + poll.group().size().f() + " faulty replicas.");
        if (outcome == Outcome.ALL_CLIENTS) {
            lines.add(
                    "Premise: an absent voter has not voted."
                            + " Otherwise all voters may have voted for the narrower breaker, which then contradicts this one.");
        }
        return List.copyOf(lines);
    }

    /** How many keys have approved: the signers of a complete ruling in any response, or else as many as f+1 voters report. */
    int approvals(Map<Integer, BackupResponse> responses) {
        Authority authority = poll.group().authority().orElseThrow();
        boolean holds = responses.values().stream()
                .flatMap(response -> response.getRulingsList().stream())
                .flatMap(bytes -> Ruling.Signed.decode(bytes).stream())
                .filter(signed -> signed.ruling().equals(ruling()) && signed.isByAuthority(poll.group()))
                .anyMatch(signed -> signed.isAuthentic(Ed25519.fastest()));
        long reported = poll.group()
                .vouchedFor(voter -> authority.keys().stream()
                        .filter(key -> responses
                                .getOrDefault(voter, BackupResponse.getDefaultInstance())
                                .getApproversList()
                                .contains(key.key()))
                        .count());
        // With enough approvals but no ruling, the replicas have refused it, because they have answered the batch
        // meanwhile.
        return holds ? authority.threshold() : reported < authority.threshold() ? (int) reported : 0;
    }

    private String names(Collection<Integer> ids) {
        return ids.isEmpty()
                ? "none"
                : ids.stream()
                        .map(id -> "replica " + id
                                + poll.group()
                                        .holder(id)
                                        .filter(member -> !member.party().isEmpty())
                                        .map(member -> " (" + member.party() + ")")
                                        .orElse(""))
                        .collect(Collectors.joining(", "));
    }
}
