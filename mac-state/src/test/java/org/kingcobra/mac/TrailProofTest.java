package org.kingcobra.mac;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.mac.Cast.ALICE;
import static org.kingcobra.mac.Cast.BOB;
import static org.kingcobra.mac.Cast.CAROL;
import static org.kingcobra.mac.Cast.spend;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.state.Journal;
import org.kingcobra.bft.state.SpaceRoots;
import org.kingcobra.bft.state.StateSpace;
import org.kingcobra.mac.LedgerCommands.ProveTrail;

/** A verifier that trusts the root of the ledger's state can verify a coin's trail without trusting anything else. */
class TrailProofTest {
    private static final CoinId COIN = new CoinId(1);

    private final Cast cast = Cast.withThreeCoins();

    @Test
    void theTrailLeadsToTheRootThatReplicasName() {
        TrailProof proof = asked();
        assertEquals(List.of(CAROL.id(), BOB.id(), ALICE.id()), proof.trail().holders());
        assertEquals("", proof.reasonAgainst(COIN, stateRoot()));
        assertEquals(proof, cast.ledger().trailProof(COIN).orElseThrow());
    }

    @Test
    void aTrailOfAnotherStateIsNotBelieved() {
        TrailProof before = asked();
        Digest then = stateRoot();
        cast.transfers(BOB, spend(3, 0, ALICE)); // another coin moves
        assertNotEquals(then, stateRoot());
        assertEquals("expected collections of the state in question", before.reasonAgainst(COIN, stateRoot()));
        assertEquals("", before.reasonAgainst(COIN, then));
    }

    @Test
    void anEditedHopIsNotBelieved() {
        TrailProof proof = asked();
        Trail trail = proof.trail();
        List<Trail.Step> steps = new ArrayList<>(trail.steps());
        steps.set(1, steps.get(2));
        TrailProof forged = new TrailProof(new Trail(trail.roots(), steps, trail.nextHop()), proof.opening());
        assertEquals("step 0: expected hop 4 to follow, got 1", forged.reasonAgainst(COIN, stateRoot()));
    }

    @Test
    void anExchangedCollectionRootIsNotBelieved() {
        TrailProof proof = asked();
        Cast other = Cast.withThreeCoins();
        other.transfers(ALICE, spend(1, 0, CAROL)); // a ledger in which Bob never held the coin
        TrailProof falsehood = other.ledger().trailProof(COIN).orElseThrow();
        Map<String, Digest> roots = new TreeMap<>(proof.opening().byCollection());
        roots.put("hops", falsehood.trail().roots().hops());
        roots.put("participants", falsehood.trail().roots().participants());
        TrailProof forged = new TrailProof(falsehood.trail(), new SpaceRoots(roots));
        assertEquals("expected collections of the state in question", forged.reasonAgainst(COIN, stateRoot()));
        TrailProof grafted = new TrailProof(falsehood.trail(), proof.opening());
        assertEquals("expected proofs for the roots in question", grafted.reasonAgainst(COIN, stateRoot()));
    }

    @Test
    void aRootUnderAnotherNameIsNotBelieved() {
        TrailProof proof = asked();
        Map<String, Digest> roots = new TreeMap<>(proof.opening().byCollection());
        roots.put("hop", roots.remove("hops"));
        SpaceRoots renamed = new SpaceRoots(roots);
        TrailProof forged = new TrailProof(proof.trail(), renamed);
        assertEquals("expected collections of the state in question", forged.reasonAgainst(COIN, stateRoot()));
        // The proof also fails for a state that really has these names, because that is no ledger's state.
        assertEquals(
                "expected the state of a ledger, with its hops and participants",
                forged.reasonAgainst(COIN, renamed.root()));
    }

    @Test
    void theStateOfAnotherServiceProvesNoTrail() {
        StateSpace other = new StateSpace("other", new Journal());
        other.longs("hops");
        other.longs("participants");
        TrailProof forged = new TrailProof(asked().trail(), other.roots());
        assertEquals("expected collections of the state in question", forged.reasonAgainst(COIN, stateRoot()));
        assertEquals("expected proofs for the roots in question", forged.reasonAgainst(COIN, other.root()));
    }

    @Test
    @Tag("full")
    void noByteOfTheProofCanBeChanged() {
        ByteString encoded = asked().encode();
        Digest root = stateRoot();
        List<Integer> survivors = new ArrayList<>();
        for (int at = 0; at < encoded.size(); at++) {
            byte[] forged = encoded.toByteArray();
            forged[at] ^= 4;
            boolean believed = TrailProof.decode(ByteString.copyFrom(forged))
                    .toOptional()
                    .filter(proof -> proof.reasonAgainst(COIN, root).isEmpty())
                    .isPresent();
            if (believed) {
                survivors.add(at);
            }
        }
        assertEquals(List.of(), survivors);
    }

    /** One client that asks all the time must not keep others from their proofs. */
    @Test
    void concurrentClientsAllGetTheirProofs() {
        cast.harness.advanceTo(1_000);
        asked();
        for (Identity sender : List.of(CAROL, CAROL, ALICE)) {
            ByteString proof = cast.answer(sender, new ProveTrail(COIN, 0));
            assertEquals("", Evidence.valid(TrailProof.decode(proof)).reasonAgainst(COIN, stateRoot()));
        }
    }

    /** No client can pay for hashing such a state. */
    @Test
    void aVeryLargeStateIsOpenedOnceASecond() {
        StateRootProofs openings = new StateRootProofs(new StateSpace("large", new Journal()));
        long large = StateRootProofs.STEPS_MAX + 1;
        assertTrue(openings.open(1_000, large).isPresent());
        assertFalse(openings.open(1_000, large).isPresent());
        assertFalse(openings.open(999 + StateRootProofs.INTERVAL_MICROS, large).isPresent());
        assertTrue(openings.open(1_000 + StateRootProofs.INTERVAL_MICROS, large).isPresent());
    }

    @Test
    void anUnknownCoinHasNoTrailProof() {
        cast.refused(LedgerStatus.COIN_UNKNOWN, BOB, new ProveTrail(new CoinId(9), 0));
    }

    private TrailProof asked() {
        if (cast.ledger().owner(COIN).orElseThrow().equals(ALICE.id())) {
            cast.transfers(ALICE, spend(1, 0, BOB));
            cast.transfers(BOB, spend(1, 1, CAROL));
        }
        return decoded(new ProveTrail(COIN, 0));
    }

    private TrailProof decoded(ProveTrail question) {
        return Evidence.valid(TrailProof.decode(cast.answer(BOB, question)));
    }

    private Digest stateRoot() {
        return Objects.requireNonNull(cast.harness.stateRoots().get(Ledger.NAME));
    }
}
