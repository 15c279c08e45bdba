package org.kingcobra.mac.internal.ledger;

import static org.kingcobra.bft.model.Invariants.check;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.state.Journal;
import org.kingcobra.bft.state.LongColumn;
import org.kingcobra.bft.state.MalformedStateException;
import org.kingcobra.bft.state.MerkleLog;
import org.kingcobra.bft.state.Page;
import org.kingcobra.bft.state.ReplicatedCollection;
import org.kingcobra.bft.state.StateSpace;
import org.kingcobra.mac.ledger.RecordProof;

/** The participants and their balances. Each gets a permanent number, counted from 1, when it first receives a coin. */
public final class Participants {
    /** The most participants. */
    public static final int PARTICIPANTS_MAX = 1 << 24;

    /** The name of the collection in the ledger's state. */
    public static final String COLLECTION = "participants";

    private static final int FIELDS = ClientId.BYTES / Integer.BYTES;

    /** The heap of a participant: its key in the log and in the index, and its elements of all columns, with their copies. */
    private static final int BYTES = 512;

    private static final int HEAP_PARTS = 6;

    private final TableQuota places;
    private final Journal journal;
    private final Directory directory;
    private final LongColumn balances;
    private final LongColumn escrowed;

    public Participants(StateSpace state) {
        journal = state.journal();
        places = new TableQuota(
                        state,
                        COLLECTION,
                        () -> Math.min(
                                PARTICIPANTS_MAX, state.journal().storage().heapBytes() / HEAP_PARTS / BYTES))
                .reportedAs(COLLECTION, BYTES);
        directory = state.add(COLLECTION, new Directory(new RecordLog(journal, MerkleLog.resident(journal), FIELDS)));
        balances = state.longs("balances");
        escrowed = state.longs("balances.escrowed");
    }

    public int size() {
        return (int) directory.log.size();
    }

    /** The places of the participants. Each is charged to the account whose command brought it its first coin. */
    public TableQuota places() {
        return places;
    }

    /** The participant's number, or 0 if it has none. */
    public int number(ClientId id) {
        return directory.numbers.get(id);
    }

    /** Returns the participant's number, and assigns one if it has none. */
    public int register(ClientId id) {
        int known = number(id);
        if (known != 0) {
            return known;
        }
        check(size() < PARTICIPANTS_MAX, "participant %s of %s", size(), PARTICIPANTS_MAX);
        int[] key = new int[FIELDS];
        id.key().asReadOnlyByteBuffer().asIntBuffer().get(key);
        int number = (int) directory.log.append(key) + 1;
        directory.numbers.add(id);
        journal.record(directory, number, 0);
        places.take(places.sender());
        balances.add(0);
        escrowed.add(0);
        return number;
    }

    public ClientId id(int number) {
        return directory.id(number);
    }

    /** Value of the coins that the participant holds and that are not in escrow. */
    public long balance(int number) {
        return balances.get(number - 1);
    }

    public void addToBalance(int number, long value) {
        long balance = Math.addExact(balances.get(number - 1), value);
        check(balance >= 0, "participant %s would be left with %s", number, balance);
        balances.set(number - 1, balance);
    }

    /** Value of the coins that the participant has in escrow as their payer. */
    public long escrowed(int number) {
        return escrowed.get(number - 1);
    }

    public void addToEscrowed(int number, long value) {
        long sum = Math.addExact(escrowed.get(number - 1), value);
        check(sum >= 0, "participant %s would have %s in escrow", number, sum);
        escrowed.set(number - 1, sum);
    }

    public RecordProof proof(int number) {
        return directory.log.proof(number - 1);
    }

    /** The key in a participant record. */
    public static ClientId id(RecordProof proof) {
        return new ClientId(proof.record());
    }

    public Digest root() {
        return directory.log.root();
    }

    /** The log of keys by number, with a reverse index that is derived from it and is not replicated. */
    private static final class Directory implements ReplicatedCollection, Journal.Undoable {
        private final RecordLog log;
        private final KeyNumbers numbers = new KeyNumbers();

        Directory(RecordLog log) {
            this.log = log;
        }

        ClientId id(int number) {
            return new ClientId(log.records(number - 1, 1));
        }

        /** Undoes a registration. The journal undoes the log's append after this, so the key can still be read. */
        @Override
        public void undo(long index, long oldNumber, @Nullable Object key, @Nullable Object oldValue) {
            numbers.removeLast(id((int) index));
        }

        @Override
        public List<Page> pages() {
            return log.pages();
        }

        @Override
        public Optional<Digest> ownRoot() {
            return log.ownRoot();
        }

        @Override
        public void restore(List<Page> pages) throws MalformedStateException {
            log.restore(pages);
            numbers.clear();
            for (int number = 1; number <= log.size(); number++) {
                if (numbers.add(id(number)) != number) {
                    throw new MalformedStateException(
                            "expected each participant once, got number " + number + " twice");
                }
            }
        }
    }
}
