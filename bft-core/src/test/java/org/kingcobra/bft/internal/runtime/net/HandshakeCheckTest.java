package org.kingcobra.bft.internal.runtime.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.kingcobra.bft.internal.runtime.remote.LinkCodec;
import org.kingcobra.bft.internal.storage.Release;
import org.kingcobra.bft.internal.util.wire.Lane;
import org.kingcobra.bft.internal.util.wire.LinkHello;

class HandshakeCheckTest {
    @ParameterizedTest
    @EnumSource(names = {"ORDER_LANE", "BULK_LANE"})
    void replicasOfDifferentReleasesDoNotLinkAlthoughTheirFormatsAreEqual(Lane lane) {
        LinkHello.Builder peer = LinkCodec.hello(lane).setLane(lane);
        assertEquals(Optional.empty(), HandshakeCheck.mismatch(LinkCodec.hello(lane), peer.build()));

        String refusal = HandshakeCheck.mismatch(
                        LinkCodec.hello(lane),
                        peer.setRelease(Release.NUMBER + 1).build())
                .orElseThrow();

        assertTrue(refusal.contains("release " + (Release.NUMBER + 1)), refusal);
    }

    @ParameterizedTest
    @EnumSource(names = {"CLIENT_LANE", "MONITOR_LANE"})
    void aClientOfReleaseOneIsServed(Lane lane) {
        LinkHello released = LinkHello.newBuilder().setFormat(2).setLane(lane).build();

        assertEquals(Optional.empty(), HandshakeCheck.mismatch(LinkCodec.hello(lane), released));
    }
}
