package org.kingcobra.bft.attack;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Lists;
import com.google.common.io.Closer;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.internal.contract.Chronicle;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.request.EnvelopeCheck;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.util.wire.FrameKind;
import org.kingcobra.bft.internal.util.wire.Lane;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.Limits;

/** An untrusted client's attacks on one replica's port. Each method asserts how the replica reacts. */
record SocketAttacks(AttackedGroup group, int target, Random random) {
    /** The start of a TLS handshake record of 16,000 bytes. */
    private static final ByteString TLS_RECORD_HEADER = ByteString.fromHex("1603033e80");

    ByteString noise(int bytes) {
        byte[] noise = new byte[bytes];
        random.nextBytes(noise);
        return ByteString.copyFrom(noise);
    }

    Intruder outsider() {
        return Intruder.as(group, target, Identities.generate(), Lane.CLIENT_LANE);
    }

    ByteString envelope(Identity signer, long operation, List<ByteString> commands) {
        return new EnvelopeSigner(group.id(), signer)
                .at(1_000 * (System.currentTimeMillis() - 60_000))
                .sign(
                        operation,
                        operation,
                        Lists.transform(commands, command -> new RequestedOperation(Chronicle.TAG, command)));
    }

    /** It names the victim, and signs with another key. */
    static Identity impostor(ClientId victim) {
        Identity forger = Identities.generate();
        return new Identity() {
            @Override
            public ClientId id() {
                return victim;
            }

            @Override
            public ByteString sign(ByteString message) {
                return forger.sign(message);
            }
        };
    }

    ByteString forgedEnvelope() {
        return envelope(
                impostor(group.client.id()),
                Limits.operationMax(group.replica(target).status().sequence()),
                List.of(Chronicle.line("forged")));
    }

    void garbage() throws IOException {
        for (ByteString bytes : List.of(noise(2_000), ByteString.copyFromUtf8("GET / HTTP/1.1\r\n\r\n"))) {
            try (Intruder intruder = new Intruder(group.address(target))) {
                intruder.write(bytes);
                intruder.dripUntilClosed();
            }
        }
        for (ByteString bytes : List.of(
                Intruder.header(0, 99),
                Intruder.frame(FrameKind.READ, noise(200)),
                Intruder.frame(FrameKind.HELLO, ByteString.EMPTY),
                Intruder.frame(FrameKind.ORDERING, MessageCodec.encode(new Message.Status(0, 0, true, 0, 0, 0))))) {
            assertEndsTheConnection(bytes);
        }
    }

    void hugeFrames() throws IOException {
        assertEndsTheConnection(Intruder.header(-1, FrameKind.REQUEST_VALUE));
        assertEndsTheConnection(Intruder.frame(
                FrameKind.REQUEST, ByteString.copyFrom(new byte[Limits.ENVELOPE_BYTES_MAX + (64 << 10)])));
    }

    private void assertEndsTheConnection(ByteString bytes) throws IOException {
        try (Intruder intruder = outsider()) {
            assertTrue(intruder.isServed());
            intruder.write(bytes);
            assertFalse(intruder.isServed());
        }
    }

    /** Ten times the quota of handshakes and one frame, none of which ever ends. */
    void slowLoris(Runnable meanwhile) throws IOException {
        try (Closer closer = Closer.create()) {
            List<Intruder> open = new ArrayList<>(List.of(closer.register(outsider())));
            open.get(0).write(Intruder.header(1 << 20, FrameKind.REQUEST_VALUE));
            for (int i = 0; i < 10 * AttackedGroup.LIMITS.handshakesPerAddress(); i++) {
                Intruder intruder = closer.register(new Intruder(group.address(target)));
                intruder.write(TLS_RECORD_HEADER);
                open.add(intruder);
            }
            meanwhile.run();
            await().atMost(AttackedGroup.TIMEOUT).pollInSameThread().until(() -> {
                open.removeIf(intruder -> !intruder.drip());
                return open.isEmpty();
            });
        }
    }

    /** Clients that send forged and malformed requests, read nothing, and vanish. */
    void requestFlood(Runnable meanwhile) throws IOException {
        try (Closer closer = Closer.create()) {
            Identity own = Identities.generate();
            for (ByteString request : List.of(
                    forgedEnvelope(), noise(100), envelope(impostor(own.id()), 1, List.of(Chronicle.line("forged"))))) {
                ByteString flood =
                        ByteString.copyFrom(Collections.nCopies(600, Intruder.frame(FrameKind.REQUEST, request)));
                closer.register(
                                EnvelopeCheck.names(request, own.id())
                                        ? Intruder.as(group, target, own, Lane.CLIENT_LANE)
                                        : outsider())
                        .write(flood);
            }
            meanwhile.run();
        }
    }
}
