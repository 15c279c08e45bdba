package org.kingcobra.bft.internal.storage.transfer;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.kingcobra.bft.internal.storage.wire.AskChunkProto;
import org.kingcobra.bft.internal.storage.wire.FoundManifestProto;
import org.kingcobra.bft.internal.storage.wire.ManifestProto;
import org.kingcobra.bft.internal.storage.wire.NewestCheckpointProto;
import org.kingcobra.bft.internal.storage.wire.TransferMessageProto;
import org.kingcobra.bft.internal.wire.CertificateProto;
import org.kingcobra.bft.model.Digest;

/** The encoding of the messages of state transfer. */
class TransferCodecProperties {
    private static final Snapshot STATE = Snapshots.of(8, "a state in chunks");

    @Provide
    Arbitrary<TransferMessage> messages() {
        Arbitrary<Long> sequences = Arbitraries.longs();
        Arbitrary<Integer> indices = Arbitraries.integers();
        Arbitrary<ByteString> bytes =
                Arbitraries.bytes().array(byte[].class).ofMaxSize(50).map(ByteString::copyFrom);
        Arbitrary<List<Digest>> digests = bytes.map(Digest::of).list().ofMaxSize(5);
        return Arbitraries.oneOf(
                Arbitraries.just(new TransferMessage.AskCheckpoint()),
                Arbitraries.of(
                        new TransferMessage.NewestCheckpoint(Optional.empty()),
                        new TransferMessage.NewestCheckpoint(Optional.of(STATE.checkpoint()))),
                sequences.map(TransferMessage.AskManifest::new),
                Combinators.combine(sequences, bytes, digests)
                        .as((sequence, summary, chunks) -> new TransferMessage.FoundManifest(
                                sequence, new Manifest(summary, chunks.size(), chunks))),
                sequences.map(TransferMessage.Gone::new),
                bytes.map(TransferMessage.SignedRuling::new),
                Combinators.combine(sequences, indices, Arbitraries.of(true, false))
                        .as(TransferMessage.BatchFinished::new),
                Combinators.combine(sequences, indices).as(TransferMessage.AskChunk::new),
                Combinators.combine(sequences, indices, bytes).as(TransferMessage.FoundChunk::new));
    }

    /** The handler and the encoder are chains of {@code instanceof}, which the compiler does not check for missing cases. */
    @Example
    void everyKindOfMessageHasAnEncodingAndAHandler() {
        ByteString bytes = ByteString.copyFromUtf8("bytes");
        List<TransferMessage> ofTransfer = List.of(
                new TransferMessage.AskCheckpoint(),
                new TransferMessage.NewestCheckpoint(Optional.of(STATE.checkpoint())),
                new TransferMessage.AskManifest(8),
                new TransferMessage.FoundManifest(8, STATE.manifest()),
                new TransferMessage.AskChunk(8, 1),
                new TransferMessage.FoundChunk(8, 1, bytes),
                new TransferMessage.Gone(8),
                new TransferMessage.AskLinks(1),
                new TransferMessage.FoundLinks(bytes));
        // BreakerVotingTest covers their handler.
        List<TransferMessage> ofBreakers = List.of(
                new TransferMessage.SignedRuling(bytes),
                new TransferMessage.BatchFinished(8, 1, /* isCheckpointed= */ true));
        List<TransferMessage> samples =
                Stream.concat(ofTransfer.stream(), ofBreakers.stream()).toList();
        assertEquals(
                Set.of(TransferMessage.class.getPermittedSubclasses()),
                samples.stream().map(Object::getClass).collect(Collectors.toSet()));
        StateTransfer transfer = new StateTransfer(Snapshots.MEMBERSHIP, 3, Snapshots.SETTINGS);
        for (TransferMessage sample : samples) {
            assertEquals(Optional.of(sample), TransferCodec.decode(TransferCodec.encode(sample)));
        }
        for (TransferMessage sample : ofTransfer) {
            assertDoesNotThrow(() -> transfer.received(0, sample, 1), sample::toString);
        }
    }

    @Property(tries = 300)
    void everyMessageArrivesAsItWasSent(@ForAll("messages") TransferMessage message) {
        assertEquals(Optional.of(message), TransferCodec.decode(TransferCodec.encode(message)));
    }

    @Property(tries = 500)
    void decodingAnyBytesNeverThrows(@ForAll byte[] noise) {
        TransferCodec.decode(ByteString.copyFrom(noise))
                .ifPresent(message ->
                        assertEquals(Optional.of(message), TransferCodec.decode(TransferCodec.encode(message))));
    }

    @Property(tries = 500)
    void aChangedBitIsAnotherMessageOrNone(@ForAll("messages") TransferMessage message, @ForAll int at) {
        byte[] bytes = TransferCodec.encode(message).toByteArray();
        bytes[Math.floorMod(at >> 3, bytes.length)] ^= (byte) (1 << (at & 7));
        TransferCodec.decode(ByteString.copyFrom(bytes))
                .ifPresent(changed ->
                        assertEquals(Optional.of(changed), TransferCodec.decode(TransferCodec.encode(changed))));
    }

    @Example
    void malformedBytesDecodeToNothing() {
        assertNone(TransferMessageProto.getDefaultInstance());
        assertNone(TransferMessageProto.newBuilder()
                .setNewestCheckpoint(
                        NewestCheckpointProto.newBuilder().setCertificate(CertificateProto.getDefaultInstance()))
                .build());
        assertNone(TransferMessageProto.newBuilder()
                .setFoundManifest(FoundManifestProto.newBuilder()
                        .setManifest(ManifestProto.newBuilder()
                                .setPages(1)
                                .addDigests(ByteString.copyFromUtf8("no digest"))))
                .build());
    }

    private static void assertNone(TransferMessageProto message) {
        assertEquals(Optional.empty(), TransferCodec.decode(message.toByteString()));
    }

    @Example
    void anOversizedManifestIsRefused() {
        ByteString summary = ByteString.copyFrom(new byte[Manifest.SUMMARY_BYTES_MAX + 1]);
        assertNone(TransferMessageProto.newBuilder()
                .setFoundManifest(FoundManifestProto.newBuilder()
                        .setManifest(ManifestProto.newBuilder().setSummary(summary)))
                .build());
        List<Digest> chunks = Collections.nCopies(Manifest.DIGESTS_MAX + 1, Digest.ZERO);
        assertThrows(IllegalArgumentException.class, () -> new Manifest(ByteString.EMPTY, chunks.size(), chunks));
    }

    @Example
    void aChunkRequestWithoutAnIndexIsForTheFirstChunk() {
        TransferMessageProto asked = TransferMessageProto.newBuilder()
                .setAskChunk(AskChunkProto.getDefaultInstance())
                .build();
        assertEquals(Optional.of(new TransferMessage.AskChunk(0, 0)), TransferCodec.decode(asked.toByteString()));
    }
}
