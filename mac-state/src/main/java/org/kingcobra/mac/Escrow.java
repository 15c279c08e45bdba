package org.kingcobra.mac;

import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.mac.internal.ledger.TableQuota;
import org.kingcobra.mac.ledger.HopKind;

/**
 * A set of coins that stay locked until they are released to the payee or refunded to the payer.
 *
 * @param payer the payer's participant number
 * @param payee the payee's participant number; equal to the payer if the coins are reserved for payment slips
 * @param coins serial numbers
 * @param deposit further coins that are locked meanwhile, and always return to the payer
 * @param isManaged whether only the service that opened it by {@link Money.Hold} may close it before its deadline
 * @param account the account whose share of the escrow table this entry uses, once the escrow is open
 */
record Escrow(
        int payer,
        ClientId payee,
        List<Long> coins,
        long deadlineMicros,
        List<Long> deposit,
        boolean isManaged,
        String reference,
        long account) {
    Escrow(int payer, ClientId payee, List<Long> coins, long deadlineMicros) {
        this(payer, payee, coins, deadlineMicros, List.of(), /* isManaged= */ false, "", TableQuota.NO_PARTY);
    }

    Escrow with(List<Long> moreLocked) {
        return new Escrow(payer, payee, coins, deadlineMicros, moreLocked, isManaged, reference, account);
    }

    Escrow withCoins(List<Long> others) {
        return new Escrow(payer, payee, others, deadlineMicros, deposit, isManaged, reference, account);
    }

    Escrow chargedTo(long other) {
        return new Escrow(payer, payee, coins, deadlineMicros, deposit, isManaged, reference, other);
    }

    HopKind hopKind() {
        return isManaged ? HopKind.PAID : HopKind.RELEASED;
    }

    /** All coins that are locked. */
    LongStream locked() {
        return Stream.concat(coins.stream(), deposit.stream()).mapToLong(Long::longValue);
    }

    int lockedCount() {
        return coins.size() + deposit.size();
    }
}
