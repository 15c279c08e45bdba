package org.kingcobra.workload.consortium;

import com.google.common.base.Ascii;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.schema.Renamed;
import org.kingcobra.bft.schema.Since;
import org.kingcobra.bft.schema.Widened;
import org.kingcobra.bft.service.TimerId;

/** The records of {@link Factoring}. Together its requests use each feature of a typed service, and can end in each way. */
final class FactoringApi {
    private FactoringApi() {}

    /** The maps of invoices, in the order of their names, with the first versions of each map and of two indexes. */
    enum Book {
        CREDITS(2, 2, 2),
        DRAFTS(1, 2, 3),
        INVOICES(1, 1, 1);

        final int since;
        final int byDebtSince;
        final int byReferenceSince;

        Book(int since, int byDebtSince, int byReferenceSince) {
            this.since = since;
            this.byDebtSince = byDebtSince;
            this.byReferenceSince = byReferenceSince;
        }

        String mapName() {
            return Ascii.toLowerCase(name());
        }
    }

    enum Reason {
        AS_ASKED,
        NOT_YOURS,
        TAKEN,
        TOO_MANY_DESKS,
        NO_FREE_DESK,
        NOT_YET
    }

    /** The end of a handler, after it has made its changes. */
    enum Ending {
        SUCCEED,
        REFUSE,
        THROW;

        void happen() {
            RefusedException.unless(this != REFUSE, Reason.AS_ASKED);
            if (this == THROW) {
                throw new PlannedFailure();
            }
        }
    }

    /** The exception that a handler throws when it is asked to. */
    static final class PlannedFailure extends RuntimeException {
        PlannedFailure() {
            super(null, null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
        }
    }

    /** If the cut falls after a space, the decoded remark differs from the written one. Replicas must agree even then. */
    record Remark(String text) {
        static final int CHARACTERS_MAX = 280;

        Remark {
            text = Ascii.truncate(text.strip(), CHARACTERS_MAX, "");
        }
    }

    record InvoiceId(String supplier, int number) {}

    record Debt(String supplier, String bank) {
        boolean concerns(String party) {
            return supplier.equals(party) || bank.equals(party);
        }
    }

    /** The key of a unique index, which some invoices lack. */
    record Reference(Optional<String> text) {}

    /** @param isCostly whether indexing it takes all the work that a backfill gets in one clock reading */
    record Invoice(
            Debt debt,
            String reference,
            long amount,
            Remark remark,
            boolean isCostly,
            @Since(2) String currency) {
        static final int COSTLY_NUMBER = 7;
        static final long UNMIGRATABLE_AMOUNT = -1;

        static Invoice blank(InvoiceId id, String bank) {
            return new Invoice(new Debt(id.supplier(), bank), bank + id.number(), 0, new Remark(""), false, "EUR");
        }

        Reference uniqueKey() {
            return new Reference(Optional.of(reference).filter(text -> !text.endsWith("3")));
        }

        Invoice annotated(String text) {
            return new Invoice(debt, reference, amount + 1, new Remark(text), isCostly, currency);
        }

        /** The migration of version 2. */
        Invoice inCents() {
            (amount == UNMIGRATABLE_AMOUNT ? Ending.THROW : Ending.SUCCEED).happen();
            return new Invoice(debt, reference, 100 * amount, remark, isCostly, "cents of an old " + currency);
        }

        /** The migration of version 3, which changes the keys of an index. */
        Invoice afterMerger() {
            return new Invoice(
                    new Debt(debt.supplier(), debt.bank().replace("bolt", "acme")),
                    reference,
                    amount + 1,
                    remark,
                    isCostly,
                    currency);
        }
    }

    /** Writes consecutive invoices of the caller's party, and answers how many were not refused. */
    record Offer(
            Book book,
            int first,
            int count,
            String bank,
            String reference,
            long amount,
            String remark,
            boolean skipsRefused,
            Ending ending)
            implements Command<Integer> {
        int writeAll(String party, BiConsumer<InvoiceId, Invoice> put) {
            int written = 0;
            for (int number = first; number < first + count; number++) {
                try {
                    put.accept(
                            new InvoiceId(party, number),
                            new Invoice(
                                    new Debt(party, bank),
                                    reference + number,
                                    amount,
                                    new Remark(remark),
                                    number == Invoice.COSTLY_NUMBER,
                                    "EUR"));
                    written++;
                } catch (RefusedException e) {
                    if (!skipsRefused) {
                        throw e;
                    }
                }
            }
            return written;
        }
    }

    /** Changes or creates an invoice of any party, so an entry can pass to another account. It answers the new amount. */
    record Annotate(Book book, InvoiceId id, String remark) implements Command<Long> {}

    record Withdraw(Book book, int number) implements Command<Optional<Invoice>> {}

    /** Only the supplier and the bank may read an invoice. */
    record Show(Book book, InvoiceId id) implements Query<Invoice> {}

    enum Access {
        BY_NUMBER,
        BY_BANK,
        OF_ONE_BANK
    }

    enum Side {
        FROM,
        AFTER,
        BEFORE,
        UP_TO
    }

    /** A bound on the bank for {@link Access#BY_BANK}, and otherwise on the number. */
    record Bound(Side side, int number, String bank) {}

    /** Some invoices of the caller's party. */
    record Selection(Book book, Access access, String bank, List<Bound> bounds, boolean isReversed) {}

    record Browse(Selection selection, int limit) implements Query<Excerpt> {}

    record Excerpt(List<InvoiceId> ids, List<Invoice> invoices, int size, boolean isEmpty, Optional<InvoiceId> last) {}

    /** Removes a selection, and answers the size of its book. */
    record Purge(Selection selection, Ending ending) implements Command<Integer> {}

    /**
     * A timer that writes a draft.
     *
     * @param untilMicros from this agreed time on it succeeds, in spite of its ending. A run that is scheduled after it is the last
     * @param isCostly two costly timers take all the work of one clock reading
     * @param isTemporary whether a temporary refusal takes the place of its ending
     */
    record Reminder(
            int number, Ending ending, long untilMicros, boolean isCostly, boolean repeats, boolean isTemporary) {
        Reminder repetition() {
            return new Reminder(number + 1, ending, untilMicros, isCostly, false, isTemporary);
        }

        void end(long nowMicros) {
            RefusedException.unless(nowMicros >= untilMicros || !isTemporary, Reason.NOT_YET);
            (nowMicros < untilMicros ? ending : Ending.SUCCEED).happen();
        }
    }

    enum Timing {
        AFTER,
        AT,
        PERIODIC,
        DAILY
    }

    record Remind(long delayMicros, Timing timing, Reminder reminder) implements Command<TimerId> {}

    record Dismiss(TimerId timer) implements Command<Answer.Done> {}

    /** The value of a lease. */
    record Desk(
            List<String> labels,

            @Renamed(from = "stock", since = 2) @Widened(from = int.class, since = 2)
            Map<String, Long> supplies) {}

    /** Opens a lease, or else replaces its value and uses it. It answers the owner. */
    record Occupy(int number, Desk desk) implements Command<ClientId> {}

    record Vacate(int number) implements Command<Optional<Desk>> {}

    /** The governed command. It sets the motto, and answers its caller. */
    record Decree(String motto, Ending ending) implements Command<ClientId> {}

    /** Calls {@link Stamp} in the other service, and answers a new id. A guard refuses the party cedar. */
    record Settle(Stamp stamp, boolean catchesRefusal, Ending ending) implements Command<Long> {}

    /** Only a service may send it. */
    record Stamp(String text, Ending ending) implements Command<Answer.Done> {}

    record ListStamps() implements Query<StampList> {}

    record StampList(List<String> texts, long changesHeard) {}

    /** Counts work that takes no real time, and answers so many characters. */
    record Compute(long steps, int characters) implements Query<String> {}

    /** Each version has a handler of its own. */
    record Summarize() implements Query<Overview> {}

    record Overview(
            int handler, int version, String motto, long settled, List<Integer> sizes, List<Boolean> readyIndexes) {}

    /** It is new in version 2, and tries to write. */
    record Meddle() implements Query<Boolean> {}

    /** Its subject is a party, which alone may read it. The other service refuses it if its remark is {@link #VOID}. */
    record InvoiceChanged(int number, String remark) {
        static final String VOID = "void";
    }

    /** It has no subject. From version 3 on, only parties may read it. */
    record Bulletin(String text) {}

    /** It is new in version 2. */
    record Settled(long id) {}
}
