package org.kingcobra.cli.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Lists;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.internal.archive.backup.BreakerPoll;
import org.kingcobra.bft.internal.execution.breaker.Ruling;
import org.kingcobra.bft.internal.util.wire.BackupResponse;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.status.Breaker;
import org.kingcobra.cli.group.BreakerDecision.Outcome;

class BreakerDecisionTest {
    private static final long BATCH = 7;
    private static final List<Identity> KEYS =
            Stream.of("first", "second").map(Identities::wellKnown).toList();
    private static final Configuration GROUP = ConfigurationChain.of(new Genesis(
                    Digest.ZERO.bytes(),
                    Stream.of("0", "1", "2", "3")
                            .map(name -> Identities.wellKnown(name).id())
                            .toList(),
                    Lists.transform(KEYS, Identity::id),
                    2))
            .newest();

    private static Ruling vote(String handler) {
        Breaker breaker =
                new Breaker(BATCH, "loans", handler, Optional.of(KEYS.get(0).id()));
        return new Ruling(Digest.ZERO, 0, BATCH, 0, Optional.of(breaker));
    }

    /** One letter for each voter: the handler that it has voted against, {@code !} if it has finished, or {@code -} if it is absent. */
    private static BreakerDecision decision(String voters, Outcome outcome, Integer... distrusted) {
        Map<Integer, BackupResponse> responses = new TreeMap<>();
        voters.chars().mapToObj(Character::toString).forEach(letter -> {
            BackupResponse.Builder response = BackupResponse.newBuilder();
            if (letter.equals("!")) {
                response.getHeadBuilder().setSequence(BATCH);
            } else if (!letter.equals("-")) {
                response.setBreakerVote(RecordCodec.of(Ruling.class).encode(vote(letter)));
            }
            responses.put(responses.size(), response.build());
        });
        return new BreakerDecision(BreakerPoll.of(GROUP, responses).orElseThrow(), outcome, List.of(distrusted));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            AAA- | BREAKER     | ''
            AAAB | ALL_CLIENTS | ''
            ABC- | BREAKER     | the votes are split
            ABC- | ALL_CLIENTS | the votes are split
            ABC- | RETRY       | ''
            AAA! | BREAKER     | replica 3 claims to have finished
            AAA! | ALL_CLIENTS | replica 3 claims to have finished
            AAA! | RETRY       | ''
            AAAA | ALL_CLIENTS | all voters have voted
            AAAA | RETRY       | all voters have voted
            """)
    void itRefusesWhatThePollShowsToBeUnsafe(String voters, Outcome outcome, String refusal) {
        Optional<String> found = decision(voters, outcome).refusal();

        assertEquals(refusal.isEmpty(), found.isEmpty());
        assertTrue(found.orElse("").startsWith(refusal), found::toString);
    }

    @Test
    void eachClaimToHaveFinishedMustBeRejectedByItself() {
        assertTrue(decision("AA!!", Outcome.BREAKER, 2).refusal().orElseThrow().contains("--distrust 3"));
        assertEquals(Optional.empty(), decision("AA!!", Outcome.BREAKER, 2, 3).refusal());
    }

    @Test
    void eachOutcomeHasItsRulingAndItsPremises() {
        BreakerDecision narrow = decision("BAA-", Outcome.BREAKER);
        BreakerDecision wide = decision("BAA-", Outcome.ALL_CLIENTS);

        assertEquals(vote("A"), narrow.ruling());
        assertEquals(
                vote("A").breaker().map(Breaker::forAllClients), wide.ruling().breaker());
        assertEquals(Optional.empty(), decision("BAA-", Outcome.RETRY).ruling().breaker());
        assertFalse(narrow.premises().toString().contains("has not voted"));
        assertTrue(wide.premises().toString().contains("an absent voter has not voted"));
    }

    @Test
    void aFaultyReplicaCannotFeignApprovals() {
        BreakerDecision decision = decision("AAA-", Outcome.BREAKER);
        var first = vote("A").signedBy(KEYS.get(0)).signatures();
        BackupResponse honest =
                BackupResponse.newBuilder().addApprovers(KEYS.get(0).id().key()).build();
        for (String signed : List.of("A", "B")) {
            var both = new TreeMap<>(first);
            both.putAll(vote(signed).signedBy(KEYS.get(1)).signatures());
            BackupResponse claim = honest.toBuilder()
                    .addApprovers(KEYS.get(1).id().key())
                    .addRulings(new Ruling.Signed(vote("A"), both).encode())
                    .build();

            assertEquals(signed.equals("A") ? 2 : 1, decision.approvals(Map.of(0, honest, 1, honest, 2, claim)));
        }
    }
}
