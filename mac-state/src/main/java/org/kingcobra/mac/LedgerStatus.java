package org.kingcobra.mac;

import java.util.List;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Status;
import org.kingcobra.bft.Statuses;

/**
 * What the ledger answers, in descending precedence: a command or a single transfer is answered with the first that applies.
 * Codes of single transfers fit one byte on the wire.
 */
public enum LedgerStatus implements Status {
    DONE(CoreStatus.DONE.code()),

    // any command on coins, for each coin in the order in which they are named
    /** No coin has this serial number. */
    COIN_UNKNOWN(100),
    /** Nobody has this participant number. */
    RECEIVER_UNKNOWN(101),
    /** The coin has not moved as often as the signer says. */
    HOP_NOT_REACHED(102),
    /** The coin has moved on more than 1,024 times since. The ledger does not look back so far: the signer may have made this transfer. */
    HOP_TOO_LONG_AGO(113),
    /** At a hop gone by: the signer did not hold the coin then. At the newest: they do not hold it now. */
    NOT_THE_OWNER(103),
    /** The signer did this already: the coin left them at that hop for the same receiver. */
    ALREADY_TRANSFERRED(104),
    /** The coin has moved on since: the first receiver has it. */
    HOP_GONE_BY(106),
    /** The coin's reference count is 0. */
    COIN_RETIRED(107),
    /** The coin is promised to somebody until the escrow is released or refunded. */
    COIN_IN_ESCROW(108),
    /** One command that takes all coins or none names this one twice. */
    COIN_NAMED_TWICE(109),
    /** The coin has moved as often as a coin can: only retiring it is left. */
    COIN_WORN_OUT(110),
    /** The coin has moved as often as it may in this period; the answer says when the next one begins. */
    COIN_MOVED_TOO_OFTEN(112),
    /** None at all, or more than one command or one escrow can hold. */
    COIN_COUNT_OUT_OF_RANGE(111),

    // the mint
    /** Only the mint that the ledger was founded with issues coins. */
    NOT_THE_MINT(120),
    DENOMINATION_UNKNOWN(121),
    /** The serial number was given out once; it never is again, even after the coin is reaped. */
    SERIAL_ALREADY_MINTED(122),
    /** Serial numbers are consecutive. */
    SERIAL_NOT_NEXT(123),
    SUPPLY_CAP_EXCEEDED(124),
    /** The ledger demands a {@link ProofOfWork} for each new coin; the answer says how many digits. */
    WORK_NOT_PROVED(125),

    // escrow
    ESCROW_UNKNOWN(130),
    ESCROW_ALREADY_OPEN(131),
    DEADLINE_NOT_IN_THE_FUTURE(132),
    /** Only the payer releases before the deadline. */
    NOT_THE_PAYER(133),
    /** Only the payee refunds before the deadline. */
    NOT_THE_PAYEE(134),
    /** From the deadline on the coins go back to the payer. */
    DEADLINE_PASSED(135),
    /** Half of the places are taken, and the payer has not as much as an escrow locks now; the answer says how much that is. */
    TOO_MANY_ESCROWS(136),
    /** Nothing stays in escrow for so long; the answer says until when. */
    DEADLINE_TOO_FAR(138),
    /** Until the deadline these coins go to whom a payment slip names, perhaps their holder. */
    SET_ASIDE_FOR_SLIPS(139),

    // payments by services
    /** Only a service sends this request. A client pays through {@link MacClient}. */
    ONLY_FOR_SERVICES(170),
    /** A service holds this escrow, and only that service releases or refunds it. */
    HELD_BY_A_SERVICE(171),
    AMOUNT_NOT_POSITIVE(172),
    /** The payer's free coins are worth less than the amount. */
    INSUFFICIENT_FUNDS(173),
    /** The payer has the value, but no 4,096 coins that may move now make up the amount, even with change. */
    AMOUNT_NOT_PAYABLE(174),

    // payment slips
    /** Not signed by the payer that it names, or for another group. */
    SLIP_NOT_SIGNED(150),
    /** Only the receiver whom the slip names brings it. */
    NOT_THE_RECEIVER(151),

    // joint transactions; the first three and the deadline are checked before any coin
    /** The terms name another group, or another ledger of this group. */
    FOR_ANOTHER_LEDGER(160),
    /** The transaction was executed before, perhaps at another party's request. */
    ALREADY_COMMITTED(161),
    /** A party has not signed these terms; the answer names it. */
    SIGNATURE_MISSING(162),
    /** The receipt was never issued, has expired, or went back to its issuer. */
    RECEIPT_UNKNOWN(163),
    /** A coin has another value than the terms state, or a receipt has other goods, another holder or another hop. */
    NOT_AS_DESCRIBED(164),
    /** Places for receipts are scarce, and the issuer cannot lock the deposit; the answer states the amount. */
    TOO_MANY_RECEIPTS(165),

    // anything
    /** The state of this very large ledger was opened for a proof a moment ago; ask again in a second of agreed time. */
    OPENED_A_MOMENT_AGO(143),
    /** The ledger has no room for this many more coins, hops or participants. */
    LEDGER_FULL(141),
    /** The host or a service mounted above refused the command; the reply's own status says why. */
    REFUSED_ELSEWHERE(142);

    /** Names these statuses to {@link Statuses}. */
    public static final class Catalogue implements Statuses.Catalogue {
        @Override
        public List<Status> statuses() {
            return List.of(values());
        }
    }

    private static final List<LedgerStatus> ALL = List.of(values());

    private final int code;

    LedgerStatus(int code) {
        this.code = code;
    }

    @Override
    public int code() {
        return code;
    }

    public boolean isDone() {
        return this == DONE;
    }

    /** Refuses the command at hand with this status, unless it is {@link #DONE}. */
    public void orRefuse() {
        RefusedException.unless(isDone(), this);
    }

    /** Whether the coin at this hop is out of the signer's hand for good. */
    boolean isFinal() {
        return switch (this) {
            case COIN_UNKNOWN,
                    HOP_NOT_REACHED,
                    NOT_THE_OWNER,
                    ALREADY_TRANSFERRED,
                    HOP_GONE_BY,
                    HOP_TOO_LONG_AGO,
                    COIN_RETIRED -> true;
            default -> false;
        };
    }

    /** How a command to the ledger ended, whether the ledger or the host answered. */
    public static LedgerStatus of(Reply reply) {
        return ALL.stream()
                .filter(status -> status.code == reply.status())
                .findFirst()
                .orElse(REFUSED_ELSEWHERE);
    }

    /**
     * The status of a code.
     *
     * @throws IllegalArgumentException for a code that the ledger never answers
     */
    public static LedgerStatus of(int code) {
        return ALL.stream()
                .filter(status -> status.code == code)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("expected a status of the ledger, got " + code));
    }
}
