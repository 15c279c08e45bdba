package org.kingcobra.bft.internal.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.node.client.Replies;
import org.kingcobra.bft.internal.request.SignedReplies;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.ReplicaKey;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.status.ReplicaFault;
import org.kingcobra.bft.status.ReplicaFault.Kind;

/** Only a replica's own signature counts against it. */
class FaultLogTest {
    private static final ClientId ALICE = Identities.wellKnown("alice").id();
    private static final ByteString NONSENSE = ByteString.copyFromUtf8("no answer at all");
    private static final SignedReply HONEST = Replies.signed(1, 7, Replies.reply(ALICE, 1, "done"));

    private final FaultLog faults = new FaultLog(ALICE, new FakeGroup(), fault -> {});

    @Test
    void signedNonsenseConvincesThirdParties() {
        SignedReply signed = Replies.signed(1, 7, NONSENSE);
        faults.judge(1, signed);
        ReplicaFault fault = faults.list().get(0);
        assertEquals(Kind.SIGNED_NONSENSE, fault.kind());
        assertEquals(signed.toByteString(), fault.evidence());
        assertEquals(
                1,
                SignedReplies.signerOfNonsense(
                                signed,
                                Replies.GENESIS.groupId(),
                                Configuration.first(Replies.GENESIS.replicas()),
                                Ed25519.fastest())
                        .orElseThrow());
    }

    @Test
    void aReplyThatAReplicaHasNotSignedIsOnlyASuspicion() {
        List<SignedReply> made = List.of(
                Replies.forged(1, 7, NONSENSE),
                HONEST.toBuilder().setLeaf(NONSENSE).build(),
                HONEST.toBuilder().setAttestation(NONSENSE).build(),
                Replies.signed(2, 7, NONSENSE)); // passed on by replica 1
        made.forEach(reply -> faults.judge(1, reply));
        assertEquals(
                Collections.nCopies(
                        made.size(),
                        new ReplicaFault(
                                Kind.UNSIGNED_ANSWER,
                                new ReplicaKey(Replies.REPLICAS.get(1).id(), 1, "", false),
                                ByteString.EMPTY)),
                faults.list());
        assertEquals(made.size() - 1, faults.unsigned());
    }
}
