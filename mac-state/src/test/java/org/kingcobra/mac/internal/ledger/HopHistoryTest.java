package org.kingcobra.mac.internal.ledger;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.typed.Dispatcher;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.state.FrozenState;
import org.kingcobra.bft.state.Journal;
import org.kingcobra.bft.state.MalformedStateException;
import org.kingcobra.bft.state.Page;
import org.kingcobra.bft.state.StateSpace;
import org.kingcobra.mac.ledger.Hop;
import org.kingcobra.mac.ledger.HopKind;
import org.kingcobra.mac.ledger.RecordProof;

class HopHistoryTest {
    /** Starts from a state with 2^24 tiles in files, whose files are never read. */
    @Test
    void aCoinMovesAndIsProvedAfterTwoTrillionHops() throws MalformedStateException {
        StateSpace space = new StateSpace("mac", new Journal());
        HopHistory hops = new HopHistory(space);
        HopHistory.Stamp stamp = new HopHistory.Stamp(3L << 31, 7);
        for (int i = 0; i < 1 << 17; i++) {
            hops.append(1, 1, stamp, i, new HopHistory.Link(0, 0, HopKind.MINTED));
        }
        FrozenState frozen = new FrozenState(1, Digest.ZERO);
        space.addTo(frozen);
        List<Page> pages = new ArrayList<>(frozen.image().pages());
        pages.set(0, Page.of(ByteString.copyFrom(Longs.toByteArray(1 << 24)).concat(Digest.ZERO.bytes())));
        space.restore(frozen.image().layout().get(0), pages.iterator());
        long minted = (1L << 41) + (1 << 17);
        Coins coins = (Coins) ((Dispatcher) Services.define(space, Coins::new)).implementation();
        TransferRun run = new TransferRun();
        run.set(0, coins.mint(0, 1, minted, 1), 0, 2);

        coins.readAll(run, 1);
        coins.moveAll(run, 1, hops.appendAll(run, 1, stamp, 5), 1);

        RecordProof proof = hops.proof(Coins.hop(coins.newest(1)));
        assertEquals(new Hop(minted + 1, 1, 1, HopKind.TRANSFERRED, 2, 3L << 31, 7, 5, minted), Hop.of(proof));
        assertTrue(proof.leadsTo(hops.root()) && hops.proof(minted).leadsTo(hops.root()));
        assertEquals(0, hops.tileSteps((1L << 41) + 1));
        assertTrue(hops.tileSteps(1L << 41) > 0);
    }

    @Test
    void aHopKeepsTheHighestSerialNumber() {
        HopHistory hops = new HopHistory(new StateSpace("mac", new Journal()));
        HopHistory.Stamp stamp = new HopHistory.Stamp(1, 0);
        TransferRun run = new TransferRun();
        run.set(0, Coins.SERIAL_MAX, 0, 1);
        hops.append(Coins.SERIAL_MAX, 1, stamp, 1 << 19, new HopHistory.Link(0, 0, HopKind.MINTED));
        hops.appendAll(run, 1, stamp, 1 << 19);
        for (long hop = 1; hop <= 2; hop++) {
            assertEquals(Coins.SERIAL_MAX, hops.serial(hop));
            assertEquals(Coins.SERIAL_MAX, Hop.of(hops.proof(hop)).serial());
            assertEquals(1 << 19, hops.hop(hop).element());
        }
    }
}
