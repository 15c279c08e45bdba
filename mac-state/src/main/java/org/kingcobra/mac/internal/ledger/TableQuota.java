package org.kingcobra.mac.internal.ledger;

import java.util.function.LongSupplier;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Usage;
import org.kingcobra.bft.state.StateSpace;
import org.kingcobra.bft.state.StorageBudget;

/**
 * Counts the places of a bounded table, and who has taken them. In a group of parties, any account may take a place while half of
 * the table is free. The other half is kept in equal shares for the parties and their authority.
 */
public final class TableQuota {
    /** The account of all keys that belong to no party. They cost nothing, so a share for each would bind nobody. */
    public static final long NO_PARTY = 0;

    private final StateSpace space;
    private final StorageBudget group;
    private final LongSupplier capacity;
    private final KeyedCounters byAccount;

    public TableQuota(StateSpace space, String name, LongSupplier capacity) {
        this.space = space;
        this.capacity = capacity;
        group = space.journal().storage();
        byAccount = new KeyedCounters(space.longs(name + ".places"));
    }

    /** Shows the table in the metrics of the stores, on which the alert for a full store rests. */
    public TableQuota reportedAs(String name, int placeBytes) {
        group.report(space, "/" + name, () -> new Usage(taken() * placeBytes, capacity() * placeBytes));
        return this;
    }

    /** The first 64 bits of a key's account. */
    public long accountOf(ClientId key) {
        ClientId account = group.accounts().of(key);
        return group.accounts().partyCount() > 0 && account.isKeyless()
                ? account.key().asReadOnlyByteBuffer().getLong()
                : NO_PARTY;
    }

    /** The account of the client whose command is running. */
    public long sender() {
        return space.work().payer().map(payer -> accountOf(payer.client())).orElse(NO_PARTY);
    }

    public long capacity() {
        return capacity.getAsLong();
    }

    public long taken() {
        return byAccount.sum();
    }

    /** Whether the sender may take more places, if the table ends at a limit. */
    public boolean admits(long more, long limit) {
        long after = taken() + more;
        return after <= limit
                && (group.accounts().partyCount() == 0 || after <= limit / 2 || isWithinShare(sender(), more, limit));
    }

    /** Whether an account is sure of more places, whatever the others hold. */
    public boolean isSureOf(long account, long more) {
        return isWithinShare(account, more, capacity());
    }

    private boolean isWithinShare(long account, long more, long limit) {
        return account != NO_PARTY
                && byAccount.get(account) + more
                        <= limit / 2 / (group.accounts().partyCount() + 1);
    }

    public void take(long account) {
        byAccount.add(account, 1);
    }

    /** Takes several places, or gives them back if the change is negative. */
    public void add(long account, long change) {
        byAccount.add(account, change);
    }

    public void giveBack(long account) {
        byAccount.add(account, -1);
    }

    /** The account with the most places. At least one place must be taken. */
    public long largestHolder() {
        return byAccount.largest(key -> true);
    }
}
