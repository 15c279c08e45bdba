package org.kingcobra.bft.internal.archive.history;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.archive.history.MadeHistory.withCheckpoint;
import static org.kingcobra.bft.internal.archive.history.MadeHistory.withDecisions;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.util.wire.HistoryCheckpointProto;
import org.kingcobra.bft.membership.ConfigurationChain.ChainLink;
import org.kingcobra.bft.model.Digest;

class HistoryProofTest {
    private static final BatchRange TRUE = MadeHistory.batches("bank C");
    private static final BatchRange FORGED = MadeHistory.batches("bank D");
    private static final ByteString FIRST = withCheckpoint(TRUE.between(0, 10));
    private static final ByteString SECOND = withCheckpoint(TRUE.between(10, 20));
    private static final ByteString OPEN = withDecisions(TRUE.between(20, 30));

    private final Path temporary;

    HistoryProofTest(@TempDir Path temporary) {
        this.temporary = temporary;
    }

    private HistoryProof read(GroupConfig trusted, ByteString... files) throws IOException {
        Path parent = Files.createTempDirectory(temporary, "history");
        HistoryFolder folder = HistoryFolder.in(parent, MadeHistory.ID, MadeHistory.ID);
        Files.createDirectory(folder.path());
        for (ByteString file : files) {
            Files.write(folder.newFile(BatchRangeCodec.decode(file, 0).start()), file.toByteArray());
        }
        return new HistoryProof(List.of(parent), trusted, 1, new HistoryReplay.Listener() {});
    }

    private ChainPoint proven(ByteString... files) throws IOException {
        return read(MadeHistory.TODAY, files)
                .upTo(HistoryReplay.TO_THE_END)
                .requireFlawless()
                .end();
    }

    private void assertRefused(String beginning, ByteString... files) {
        String message = String.valueOf(
                assertThrows(HistoryException.class, () -> proven(files)).getMessage());
        assertTrue(message.startsWith(beginning), message);
    }

    private static ByteString replaced(ByteString bytes, String from, String to) {
        return ByteString.copyFrom(bytes.toString(ISO_8859_1).replace(from, to), ISO_8859_1);
    }

    /** As a forger would do it, who also renews the checksums. */
    private static BatchRange edited(BatchRange range, String from, String to) {
        return new BatchRange(
                range.start(),
                range.steps().stream()
                        .map(step -> new BatchRange.Step(
                                Batch.of(List.of(
                                        replaced(step.batch().envelopes().get(0), from, to))),
                                step.root(),
                                step.leafCount(),
                                step.breakers(),
                                step.decision(),
                                step.after()))
                        .toList(),
                Optional.empty(),
                false);
    }

    @Test
    void aCheckpointOfCurrentKeysProvesAllBeforeItAndDecisionsProveTheRest() throws IOException {
        assertEquals(TRUE.end(), proven(FIRST, SECOND, OPEN));
        assertEquals(
                TRUE.end(),
                read(MadeHistory.BOOTSTRAPPED, FIRST, SECOND, OPEN).upTo(30).end());
        assertEquals(
                20,
                proven(FIRST, SECOND, BatchRangeCodec.compact(TRUE.between(20, 30)))
                        .sequence());
    }

    @Test
    void retiredKeysProveNothingEvenIfTrueDecisionsOfCurrentKeysFollow() throws IOException {
        ByteString[] forgery = {withCheckpoint(FORGED.between(0, 10)), withDecisions(FORGED)};
        assertEquals(0, proven(forgery).sequence());
        assertEquals(
                FORGED.end(),
                read(MadeHistory.BOOTSTRAPPED, forgery).upTo(30).end(),
                "an old group.yaml still trusts them");
    }

    @Test
    void aCheckpointSurvivesOneRetiredSignerButADecisionDoesNot() throws IOException {
        GroupConfig three = without(MadeHistory.BOOTSTRAPPED, 0);
        BatchRange early = TRUE.between(0, 10);
        assertEquals(early.end(), read(three, withCheckpoint(early)).upTo(10).end());
        assertEquals(0, read(three, withDecisions(early)).upTo(10).end().sequence());
        assertEquals(
                0, read(without(three, 1), withCheckpoint(early)).upTo(10).end().sequence());
    }

    private static GroupConfig without(GroupConfig group, int replica) {
        return group.withChain(group.chain()
                .trusting(List.of(ChainLink.unsigned(group.chain().newest().without(replica)))));
    }

    @Test
    void aForgedRangeDoesNotLeadToTheTrueCheckpoint() throws IOException {
        ByteString forged = withCheckpoint(FORGED.between(0, 10));
        assertRefused("one of the batches 1 to 10", forged, SECOND, OPEN);
        assertEquals(TRUE.end(), proven(forged, FIRST, SECOND, OPEN));
    }

    @Test
    void aTrueCertificateDoesNotCoverAnotherManifest() throws IOException {
        HistoryCheckpointProto swapped = MadeHistory.checkpoint(FORGED.end()).toBuilder()
                .setCertificate(MadeHistory.checkpoint(TRUE.end()).getCertificate())
                .build();
        assertEquals(
                0,
                proven(BatchRangeCodec.compact(FORGED).concat(BatchRangeCodec.entry(swapped)))
                        .sequence());
    }

    @Test
    void theDecisionOfTheBootstrapIsNoHistory() throws IOException {
        Batch tokens = Batch.of(List.of(ByteString.copyFromUtf8("boot tokens")));
        BatchRange.Step step = new BatchRange.Step(
                tokens,
                Digest.ZERO,
                0,
                List.of(),
                Optional.of(MadeHistory.certificate(Membership.BOOTSTRAP, SignedKind.ACCEPT, 1, tokens.digest())),
                TRUE.start().next(tokens, Digest.ZERO, 0, List.of()));
        HistoryFolder folder = HistoryFolder.in(temporary, MadeHistory.ID, Membership.BOOTSTRAP);
        Files.createDirectory(folder.path());
        folder.write(
                folder.newFile(TRUE.start()),
                withDecisions(new BatchRange(TRUE.start(), List.of(step), Optional.empty(), false)));
        assertThrows(
                HistoryException.class,
                () -> new HistoryProof(List.of(temporary), MadeHistory.BOOTSTRAPPED, 1, new HistoryReplay.Listener() {})
                        .upTo(1));
    }

    @Test
    void anAlteredBatchIsNamed() {
        assertRefused("batch 5 is damaged", replaced(FIRST, "bank C", "bank D"), SECOND, OPEN);
        assertRefused(
                "batch 5 was altered",
                BatchRangeCodec.compact(edited(TRUE.between(0, 10), "bank C", "bank D")),
                SECOND,
                OPEN);
        assertRefused(
                "batch 25 was altered",
                FIRST,
                SECOND,
                withDecisions(edited(TRUE.between(20, 30), "command 25", "command 52")));
    }

    @Test
    void missingBatchesAreNamed() {
        assertRefused("the history lacks batches 1 to 10:", SECOND, OPEN);
        assertRefused("the history lacks batches 11 to 20:", FIRST, OPEN);
        assertRefused("the history lacks batch 21:", FIRST, SECOND, withDecisions(TRUE.between(21, 30)));
        assertRefused("batch 30 is damaged or cut off", FIRST, SECOND, OPEN.substring(0, OPEN.size() - 1));
    }

    @Test
    void aHoleThatOnlyAnUnsignedFileClaimsNamesThatFile() {
        ByteString unsigned = BatchRangeCodec.compact(FORGED.between(25, 30));
        String message = String.valueOf(assertThrows(HistoryException.class, () -> proven(FIRST, SECOND, unsigned))
                .getMessage());
        assertTrue(message.contains("000000000000000026-"), message);
    }

    @Test
    void overlappingAndTornFilesCompleteEachOther() throws IOException {
        assertEquals(
                TRUE.end(),
                proven(
                        withDecisions(TRUE.between(0, 13)),
                        SECOND,
                        OPEN.substring(0, OPEN.size() / 2),
                        withDecisions(TRUE.between(22, 30))));
    }

    @Test
    @Tag("full")
    void anyDamagedByteLeavesOnlyTrueBatches() {
        for (int i = 0; i < FIRST.size(); i++) {
            byte[] bytes = FIRST.toByteArray();
            bytes[i] = (byte) ~bytes[i];
            BatchRange read = BatchRangeCodec.decode(ByteString.copyFrom(bytes), 0);
            assertTrue(read.isDamaged() && (read.steps().isEmpty() || TRUE.passes(read.end())), "byte " + i);
        }
    }
}
