package org.kingcobra.bft.internal.order;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.order.TestReplica.MEMBERSHIP;
import static org.kingcobra.bft.internal.order.TestReplica.ONE;
import static org.kingcobra.bft.internal.order.TestReplica.SETTINGS;
import static org.kingcobra.bft.internal.order.TestReplica.TWO;
import static org.kingcobra.bft.internal.order.TestReplica.certificate;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.StopDataBody;
import org.kingcobra.bft.internal.wire.CertificateProto;

/** The settings are W = 2, K = 4 and L = 10. */
class StopDataBodyTest {
    private static final Optional<Certificate> NONE = Optional.empty();
    private static final Optional<Certificate> AT_FOUR = Optional.of(TestReplica.checkpoint(4, ONE.digest()));

    private static Certificate decided(long sequence) {
        return certificate(SignedKind.ACCEPT, 0, sequence, ONE);
    }

    private static Certificate locked(long sequence) {
        return certificate(SignedKind.WRITE, 0, sequence, ONE);
    }

    private static boolean isValid(Optional<Certificate> stable, List<Certificate> done, List<Certificate> open) {
        StopDataBody body = new StopDataBody(stable, done, open);
        return body.provesPast(MEMBERSHIP, SETTINGS.window(), SETTINGS.logLength(), known -> false)
                && body.provesBeyond(0, MEMBERSHIP);
    }

    @Test
    void theExecutedSequenceIsProvedByTheLastDecisionsOrTheCheckpoint() {
        assertEquals(0, TestReplica.emptyStopData().executedSequence());
        assertEquals(4, new StopDataBody(AT_FOUR, List.of(), List.of()).executedSequence());
        assertEquals(6, new StopDataBody(AT_FOUR, List.of(decided(5), decided(6)), List.of()).executedSequence());
    }

    @Test
    void decisionsOfTheLastWindowAreConsecutive() {
        assertTrue(isValid(NONE, List.of(), List.of()));
        assertTrue(isValid(NONE, List.of(decided(1)), List.of()));
        assertTrue(isValid(NONE, List.of(decided(1), decided(2)), List.of()));
        assertTrue(isValid(NONE, List.of(decided(2), decided(3)), List.of()));
        assertTrue(isValid(AT_FOUR, List.of(decided(5)), List.of()));
        assertFalse(isValid(NONE, List.of(decided(2)), List.of()), "the one before is missing");
        assertFalse(isValid(NONE, List.of(decided(1), decided(3)), List.of()), "a gap");
        assertFalse(isValid(NONE, List.of(decided(1), decided(2), decided(3)), List.of()), "more than a window");
        assertFalse(isValid(AT_FOUR, List.of(decided(6)), List.of()), "the one behind the checkpoint is missing");
        assertFalse(isValid(AT_FOUR, List.of(decided(4), decided(5)), List.of()), "below the checkpoint");
    }

    /**
     * Certificates for sequences that others have executed are not verified, and a correct leader relays them to all.
     */
    @Test
    void anUnverifiedCertificateHasNoMoreSignersThanThereAreReplicas() {
        Certificate made = locked(1);
        TreeMap<Integer, ByteString> signatures = new TreeMap<>(made.signatures());
        signatures.put(4, ByteString.EMPTY);
        Certificate crowded = new Certificate(made.kind(), made.slot(), made.digest(), signatures);
        assertTrue(new StopDataBody(NONE, List.of(), List.of(made))
                .provesPast(MEMBERSHIP, SETTINGS.window(), SETTINGS.logLength(), known -> false));
        assertFalse(new StopDataBody(NONE, List.of(), List.of(crowded))
                .provesPast(MEMBERSHIP, SETTINGS.window(), SETTINGS.logLength(), known -> false));
    }

    @Test
    void aCertificateWithASignatureThatIsTooLongDecodesToNothing() {
        CertificateProto made = MessageCodec.encode(locked(1));
        ByteString longer = made.getSignatures(0).concat(ByteString.copyFrom(new byte[1]));
        assertTrue(MessageCodec.decodeCertificate(made).isPresent());
        assertEquals(
                Optional.empty(),
                MessageCodec.decodeCertificate(
                        made.toBuilder().setSignatures(0, longer).build()));
    }

    @Test
    void onlyDecisionsProveExecution() {
        assertFalse(isValid(NONE, List.of(locked(1)), List.of()));
        assertFalse(isValid(Optional.of(decided(4)), List.of(), List.of()));
        assertFalse(
                isValid(
                        Optional.of(certificate(SignedKind.CHECKPOINT, new Slot(1, 0, 4), ONE.digest(), 0, 1, 2)),
                        List.of(),
                        List.of()),
                "of a membership to come");
    }

    @Test
    void undecidedSequencesAscendAndAreCertified() {
        assertTrue(isValid(AT_FOUR, List.of(decided(5)), List.of(locked(6), decided(8))));
        assertFalse(isValid(AT_FOUR, List.of(decided(5)), List.of(locked(5))), "executed already");
        assertFalse(isValid(AT_FOUR, List.of(), List.of(locked(6), locked(6))), "twice");
        assertFalse(isValid(AT_FOUR, List.of(), List.of(locked(7), locked(6))), "descending");
        assertFalse(isValid(NONE, List.of(), List.of(certificate(SignedKind.PROPOSE, 0, 1, ONE))));
        assertFalse(
                isValid(
                        NONE,
                        List.of(),
                        List.of(certificate(SignedKind.WRITE, new Slot(1, 0, 1), ONE.digest(), 0, 1, 2))),
                "of another membership");
    }

    @Test
    void certificatesForSequencesThatAnotherReplicaExecutedAreNotVerified() {
        Certificate unproven = certificate(SignedKind.WRITE, new Slot(0, 0, 5), ONE.digest(), 0, 1);
        StopDataBody body = new StopDataBody(AT_FOUR, List.of(), List.of(unproven, locked(6)));
        assertTrue(body.provesPast(MEMBERSHIP, SETTINGS.window(), SETTINGS.logLength(), known -> false));
        assertFalse(body.provesBeyond(4, MEMBERSHIP));
        assertTrue(body.provesBeyond(5, MEMBERSHIP));
    }

    @Test
    void aCertificateBeyondTwoLogLengthsIsRefused() {
        assertTrue(isValid(NONE, List.of(), List.of(locked(20))));
        assertFalse(isValid(NONE, List.of(), List.of(locked(21))));
        assertTrue(isValid(AT_FOUR, List.of(), List.of(locked(24))));
        assertFalse(isValid(AT_FOUR, List.of(), List.of(locked(25))));
    }

    @Test
    void theChoiceIsTheDecisionElseTheHighestLockElseNothing() {
        Certificate high = certificate(SignedKind.WRITE, 3, 6, TWO);
        ReproposalChoice choice = ReproposalChoice.of(List.of(
                new StopDataBody(AT_FOUR, List.of(decided(5)), List.of(locked(6), locked(9))),
                new StopDataBody(AT_FOUR, List.of(), List.of(locked(5), high, decided(7))),
                new StopDataBody(NONE, List.of(), List.of(certificate(SignedKind.WRITE, 5, 7, TWO)))));
        assertEquals(5, choice.executed());
        assertEquals(List.of(6L, 7L, 8L, 9L), List.copyOf(choice.values().keySet()));
        assertEquals(Optional.of(high), choice.values().get(6L));
        assertEquals(Optional.of(decided(7)), choice.values().get(7L));
        assertEquals(Optional.empty(), choice.values().get(8L));
        assertEquals(9, choice.last());
    }

    @Test
    void whereNothingIsCertifiedNothingIsChosen() {
        ReproposalChoice choice = ReproposalChoice.of(List.of(new StopDataBody(AT_FOUR, List.of(), List.of())));
        assertTrue(choice.values().isEmpty());
        assertEquals(4, choice.last());
    }

    @Test
    void theFirstOfTwoEqualLocksIsChosenInEitherOrder() {
        Certificate low = locked(1);
        Certificate high = certificate(SignedKind.WRITE, 1, 1, TWO);
        StopDataBody first = new StopDataBody(NONE, List.of(), List.of(low));
        StopDataBody second = new StopDataBody(NONE, List.of(), List.of(high));
        assertEquals(
                Optional.of(high),
                ReproposalChoice.of(List.of(first, second)).values().get(1L));
        assertEquals(
                Optional.of(high),
                ReproposalChoice.of(List.of(second, first)).values().get(1L));
    }
}
