package org.kingcobra.mac;

import com.google.common.primitives.ImmutableLongArray;
import java.util.stream.LongStream;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.mac.ledger.HopKind;
import org.kingcobra.mac.wire.EscrowState;

/**
 * Coins that their holder cannot dispose of until they go to the payee or come back.
 *
 * @param payer participant number
 * @param payee the payer if the coins are set aside for payment slips
 * @param coins serial numbers
 * @param deposit of further coins that the payer cannot dispose of meanwhile, and that always come back
 * @param isManaged whether only the service that opened it by {@link Money.Hold} may close it before its deadline
 */
record Escrow(
        int payer,
        ClientId payee,
        ImmutableLongArray coins,
        long deadlineMicros,
        ImmutableLongArray deposit,
        boolean isManaged) {
    static final Codec<Escrow> CODEC = Codec.message(
            EscrowState.parser(),
            escrow -> EscrowState.newBuilder()
                    .setPayer(escrow.payer)
                    .setPayee(escrow.payee.key())
                    .addAllCoins(escrow.coins.asList())
                    .setDeadlineMicros(escrow.deadlineMicros)
                    .addAllDeposit(escrow.deposit.asList())
                    .setManaged(escrow.isManaged)
                    .build(),
            state -> new Escrow(
                    state.getPayer(),
                    new ClientId(state.getPayee()),
                    ImmutableLongArray.copyOf(state.getCoinsList()),
                    state.getDeadlineMicros(),
                    ImmutableLongArray.copyOf(state.getDepositList()),
                    state.getManaged()));

    Escrow(int payer, ClientId payee, ImmutableLongArray coins, long deadlineMicros) {
        this(payer, payee, coins, deadlineMicros, ImmutableLongArray.of(), /* isManaged= */ false);
    }

    Escrow with(ImmutableLongArray moreLocked) {
        return new Escrow(payer, payee, coins, deadlineMicros, moreLocked, isManaged);
    }

    Escrow withoutFirst(int count) {
        return new Escrow(
                payer, payee, coins.subArray(count, coins.length()).trimmed(), deadlineMicros, deposit, isManaged);
    }

    HopKind hopKind() {
        return isManaged ? HopKind.PAID : HopKind.RELEASED;
    }

    /** All coins that are locked. */
    LongStream locked() {
        return LongStream.concat(coins.stream(), deposit.stream());
    }

    int lockedCount() {
        return coins.length() + deposit.length();
    }
}
