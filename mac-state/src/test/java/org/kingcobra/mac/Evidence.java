package org.kingcobra.mac;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.util.List;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.model.Decoded;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.LedgerCommands.Redeemed;

/** Verifies evidence as an outsider does, with the group's id alone. */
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

    /** A slip as a cheat signs it: for coins that are not reserved, and as often as she likes. */
    static PaymentSlip slip(Identity payer, long deadlineMicros, Spend... spends) {
        return PaymentSlip.sign(ServiceHarness.groupId(), payer, 0, List.of(spends), deadlineMicros);
    }

    /** The escrow in the answer to a hold. */
    static EscrowId escrow(Reply reply) {
        return Answer.of(reply, RecordCodec.of(EscrowId.class)).orThrow();
    }

    /** The evidence in the answer to a slip, which must be that of a double spend. */
    static DoubleSpend doubleSpend(Reply reply) {
        return assertInstanceOf(Redeemed.DoubleSpent.class, redeemed(reply)).evidence();
    }

    static Redeemed redeemed(Reply reply) {
        return Answer.of(reply, RecordCodec.of(Redeemed.class)).orThrow();
    }
}
