package org.kingcobra.bft.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.message.Evidence;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.Message.SignedStopData;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.StopDataBody;
import org.kingcobra.bft.internal.node.client.Replies;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.OperationId;

class OfflineVerifierTest {
    private static final Identity ALICE = Identities.wellKnown("alice");
    private static final ByteString PAYLOAD = ByteString.copyFromUtf8("pay");

    private final OfflineVerifier verifier = new OfflineVerifier(Replies.GENESIS);

    private Optional<OfflineVerifier.SignedCommand> command(Digest group, int index) {
        ByteString envelope = new EnvelopeSigner(group, ALICE).sign(7, 1, List.of(new RequestedOperation(2, PAYLOAD)));
        return verifier.command(new Ordered.Origin(envelope, index));
    }

    @Test
    void anOriginProvesOnlyAnOperationThatWasSignedForThisGroup() {
        Digest group = Replies.GENESIS.groupId();
        assertEquals(
                Optional.of(new OfflineVerifier.SignedCommand(new OperationId(ALICE.id(), 7), 2, PAYLOAD)),
                command(group, 0));
        assertEquals(Optional.empty(), command(group, 1));
        assertEquals(Optional.empty(), command(Digest.ZERO, 0));
    }

    @Test
    void aReplyNamesItsSignerUnlessItIsForged() {
        assertEquals(
                3,
                verifier.reply(Replies.signed(3, 9, PAYLOAD).toByteString())
                        .orElseThrow()
                        .replica());
        assertEquals(
                Optional.empty(), verifier.reply(Replies.forged(3, 9, PAYLOAD).toByteString()));
        assertEquals(Optional.empty(), verifier.reply(PAYLOAD));
    }

    @Test
    void aThirdPartyConvictsTheKeyOfAnAcceptAndALaterStopDataWithoutItsLock() {
        List<Identity> keys = IntStream.range(0, 4)
                .mapToObj(id -> Identities.wellKnown("replica " + id))
                .toList();
        Membership members =
                new Membership(Digest.ZERO, 0, keys.stream().map(Identity::id).toList(), Ed25519.fastest());
        Membership signers = members.inHistory(Digest.of(ByteString.copyFromUtf8("a later history")));
        Digest batch = Digest.of(ByteString.copyFromUtf8("a batch"));
        ByteString body = MessageCodec.encode(new StopDataBody(Optional.empty(), List.of(), List.of()));
        Evidence evidence = new Evidence.HiddenLock(
                signers.sign(3, keys.get(3), SignedKind.ACCEPT, new Slot(0, 1, 5), batch),
                new SignedStopData(
                        signers.sign(3, keys.get(3), SignedKind.STOP_DATA, new Slot(0, 2, 0), Digest.of(body)), body));

        assertEquals(
                Optional.of(keys.get(3).id()),
                new OfflineVerifier(members.chain(), Ed25519.fastest())
                        .convicted(MessageCodec.encode(evidence, signers)));
    }
}
