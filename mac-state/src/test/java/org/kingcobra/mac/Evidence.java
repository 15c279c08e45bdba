package org.kingcobra.mac;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.List;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.model.Decoded;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.wire.HoldReply;

/** What an outsider needs to judge evidence: the group's id and arithmetic. */
final class Evidence {
    private Evidence() {}

    static String reasonAgainst(DoubleSpend evidence) {
        return evidence.reasonAgainst(ServiceHarness.groupId(), Ed25519.fastest());
    }

    static <T> T valid(Decoded<T> decoded) {
        return decoded.match(value -> value, reason -> {
            throw new AssertionError(reason);
        });
    }

    /** A slip as a cheat signs it: for coins that are not set aside, and as often as she likes. */
    static PaymentSlip slip(Identity payer, long deadlineMicros, Spend... spends) {
        return PaymentSlip.sign(ServiceHarness.groupId(), payer, 0, List.of(spends), deadlineMicros);
    }

    /** The name in the answer to a hold. */
    static ByteString escrowName(Reply reply) {
        try {
            return HoldReply.parseFrom(reply.result()).getEscrow().getName();
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }
}
