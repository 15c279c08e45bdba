package org.kingcobra.mac;

/**
 * The ledger's totals, in its unit of value. The minted value always equals the sum of the held, escrowed and retired
 * value.
 *
 * @param reaped the part of the retired value that the reaper has reaped
 * @param cap the most value that may be held or escrowed at a time
 * @param minted all value that the mint has issued. Change counts as neither minted nor retired
 */
public record Supply(long cap, long minted, long held, long escrowed, long retired, long reaped) {
    /** Whether the totals add up, and respect the cap. */
    public boolean isConserved() {
        return minted == held + escrowed + retired && reaped <= retired && minted - retired <= cap;
    }
}
