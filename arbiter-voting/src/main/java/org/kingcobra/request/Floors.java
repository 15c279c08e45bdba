package org.kingcobra.request;

import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.bft.state.ReplicatedMap;
import org.kingcobra.bft.state.StateSpace;

/**
 * Under which message ids no request is new any more: an id acts once, for ever, in bounded state. A forgotten request raises the floor that
 * its buyer's node shares with all others that hash to it. So a node may find its ids below the floor although it has not used them: it
 * begins a new boot, which the floor does not cover ({@link MessageIds}).
 */
final class Floors {
    private final ReplicatedMap<Long, Floor> floors;

    Floors(StateSpace state) {
        floors = state.map("floors", Codec.LONG, Floor.CODEC);
    }

    Floor of(RequestId id) {
        return floors.getOrDefault(place(id), Floor.NONE);
    }

    void raise(RequestId id) {
        floors.put(place(id), of(id).raisedTo(id.message()));
    }

    private static long place(RequestId id) {
        Digest node =
                Digest.hasher().add(id.buyer().key()).add(id.message().node()).digest();
        return Math.floorMod(node.bytes().asReadOnlyByteBuffer().getLong(), (long) MarketLimits.FLOORS);
    }
}
