package org.kingcobra.mac;

import org.apiguardian.api.API;

/**
 * The totals of one asset, in its smallest unit. The minted value always equals the sum of the held, escrowed and retired
 * value.
 *
 * <p>If a mint would take the minted value beyond {@link Long#MAX_VALUE}, the ledger first subtracts the retired value from both totals.
 *
 * @param cap the most value that may be held or escrowed at a time. It is the asset's cap, or the
 *     existing value while that is higher
 * @param minted all value that the issuer has issued. Change counts as neither minted nor retired
 * @param held the value that participants can spend
 * @param escrowed the value that is locked in escrows
 * @param retired the value that holders have taken out of circulation
 */
@API(status = API.Status.STABLE)
public record Supply(long cap, long minted, long held, long escrowed, long retired) {
    /**
     * Whether the totals add up, and respect the cap.
     *
     * @return true in every state of a correct ledger
     */
    public boolean isConserved() {
        return minted == held + escrowed + retired && minted - retired <= cap;
    }
}
