package org.kingcobra.mac;

import org.apiguardian.api.API;

/**
 * Identifies an escrow, which locks money until it is released to the payee or refunded. Ids are immutable, and the
 * ledger never uses one twice.
 *
 * @param issuer the numeric id (tag) of the service that opened the escrow, or the ledger's tag if a client opened it
 * @param number distinguishes the escrows of one issuer, and ascends from 1
 */
@API(status = API.Status.STABLE)
public record EscrowId(int issuer, long number) implements Comparable<EscrowId> {
    @Override
    public int compareTo(EscrowId other) {
        return issuer == other.issuer ? Long.compare(number, other.number) : Integer.compare(issuer, other.issuer);
    }
}
