package org.kingcobra.bft.internal.execution;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.execution.envelope.ExecutionLimits;
import org.kingcobra.bft.internal.request.EnvelopeCheck;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.request.SignedReplies;
import org.kingcobra.bft.internal.storage.Release;
import org.kingcobra.bft.internal.storage.state.StateImage;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;

/** Signed, hashed and sent bytes must not change by accident, because old evidence must always verify. */
class GoldenBytesTest {
    private static final Map<String, String> GOLDEN = read();
    private static final Identity ALICE = ServiceHarness.identity("alice");

    @Test
    void aGroupsId() {
        assertEquals(golden("group id"), ServiceHarness.groupId().toString());
    }

    @Test
    void anEnvelope() {
        ByteString envelope = new EnvelopeSigner(ServiceHarness.groupId(), ALICE)
                .sign(
                        7,
                        5,
                        List.of(
                                new RequestedOperation(Register.TAG, ByteString.copyFromUtf8("hello")),
                                new RequestedOperation(300, ByteString.EMPTY)));
        assertEquals(golden("envelope"), hex(envelope));
    }

    @Test
    void aClockReading() {
        assertEquals(golden("clock reading"), hex(CoreCommands.clockReading(1_700_000_000_000_000L)));
    }

    @Test
    void aSignedReplyTheChainAndTheRoots() {
        // A state of release 1 must keep its bytes, or it could not be restored.
        ExecutorOptions.Builder options = ExecutorOptions.preset(ExecutionLimits.SEQUENTIAL)
                .asRelease(Release.FIRST)
                .startingAt(new Release.Start(Release.FIRST, 0));
        EnvelopeCheck check = new EnvelopeCheck(ServiceHarness.groupId(), Ed25519.fastest());
        BatchExecutor executor =
                new BatchExecutor(ServiceHarness.genesis(), check, List.of(Register.MOUNT), options.build());
        ByteString envelope = new EnvelopeSigner(ServiceHarness.groupId(), ALICE)
                .at(0)
                .sign(1, 1, List.of(new RequestedOperation(Register.TAG, ByteString.copyFromUtf8("hello"))));
        executor.apply(new DecidedBatch(1, List.of(envelope)));
        assertEquals(golden("chain head"), executor.state().chainHead().toString());
        assertEquals(golden("state roots"), executor.state().stateRoots().toString());
        assertEquals(golden("snapshot digest"), digest(executor.snapshot()).toString());
    }

    @Test
    void anAttestedReply() {
        ByteString leaf = ByteString.copyFromUtf8("leaf");
        List<BatchOutcome.Answer> answers = List.of(
                new BatchOutcome.Answer(Optional.empty(), Optional.empty(), leaf),
                new BatchOutcome.Answer(Optional.empty(), Optional.empty(), ByteString.EMPTY));
        BatchOutcome execution =
                new BatchOutcome(3, Digest.ZERO, answers, BatchOutcome.tree(ServiceHarness.groupId(), 3, answers));
        ByteString attestation = BatchReplies.attestation(ServiceHarness.genesis(), 0, execution);
        ByteString signature = SignedReplies.sign(ServiceHarness.identity("replica 0"), attestation);
        assertEquals(
                golden("signed reply"),
                hex(BatchReplies.reply(execution, 0, attestation, signature).toByteString()));
    }

    private static Digest digest(StateImage state) {
        Digest.Hasher hasher = Digest.hasher().addSized(state.summary());
        state.pages().forEach(page -> hasher.addSized(page.bytes()));
        return hasher.digest();
    }

    private static String golden(String name) {
        return Objects.requireNonNull(GOLDEN.get(name), name);
    }

    private static Map<String, String> read() {
        try (InputStream file = Objects.requireNonNull(GoldenBytesTest.class.getResourceAsStream("/golden/host.txt"))) {
            return new String(file.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .map(line -> line.split(": ", 2))
                    .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1]));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String hex(ByteString bytes) {
        return HexFormat.of().formatHex(bytes.toByteArray());
    }
}
