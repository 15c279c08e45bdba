package org.kingcobra.workload.consortium;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Lists;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToIntBiFunction;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.workload.consortium.FactoringApi.Access;
import org.kingcobra.workload.consortium.FactoringApi.Book;
import org.kingcobra.workload.consortium.FactoringApi.Invoice;
import org.kingcobra.workload.consortium.FactoringApi.InvoiceId;
import org.kingcobra.workload.consortium.FactoringApi.Reason;
import org.kingcobra.workload.consortium.FactoringApi.Selection;
import org.kingcobra.workload.consortium.FactoringApi.Side;

/** The model of one map with its indexes, its migrations and its backfill. It keeps no index, and searches all entries instead. */
final class ModelIndexedMap {
    private static final Comparator<InvoiceId> ORDER =
            Comparator.comparing(InvoiceId::supplier).thenComparingInt(InvoiceId::number);
    private static final RecordCodec<Invoice> CODEC = RecordCodec.of(Invoice.class);
    private static final InvoiceId LOWEST = new InvoiceId("", Integer.MIN_VALUE);

    /** @param version the one that has written it. Only the indexes of that version have it */
    private record Entry(Invoice invoice, int version) {}

    /**
     * The place at which the backfill towards a version continues.
     *
     * @param next empty once the pass has ended
     * @param failed the entries that it has left out
     */
    private record Pass(int target, Optional<InvoiceId> next, List<InvoiceId> failed) {
        static Pass towards(int version) {
            return new Pass(version, Optional.of(LOWEST), List.of());
        }
    }

    private final Book book;
    private final ModelJournal journal;
    private final ModelStorage storage;
    private final NavigableMap<InvoiceId, Entry> entries = new TreeMap<>(ORDER);
    private final ModelJournal.Cell<Integer> reached;
    private final ModelJournal.Cell<Pass> pass;

    ModelIndexedMap(Book book, ModelJournal journal, ModelStorage storage) {
        this.book = book;
        this.journal = journal;
        this.storage = storage;
        this.reached = journal.cell(book.since);
        this.pass = journal.cell(Pass.towards(1));
    }

    List<InvoiceId> ids() {
        return List.copyOf(entries.keySet());
    }

    /** The value that readers see, after all active migrations. */
    Optional<Invoice> get(InvoiceId id, int version) {
        return Optional.ofNullable(entries.get(id)).map(entry -> {
            Invoice invoice = entry.invoice();
            for (int next = entry.version() + 1; next <= version && book == Book.INVOICES; next++) {
                invoice = next == 2 ? invoice.inCents() : invoice.afterMerger();
            }
            return invoice;
        });
    }

    private boolean hasReached(int version) {
        return reached.get() >= version || entries.isEmpty();
    }

    boolean isBackfilling(int version) {
        return !hasReached(version) && passTo(version).next().isPresent();
    }

    boolean isByDebtReady(int version) {
        return version >= book.byDebtSince && hasReached(book == Book.INVOICES && version == 3 ? 3 : book.byDebtSince);
    }

    void put(InvoiceId id, Invoice invoice, ModelCall call) {
        Optional<Entry> old = Optional.ofNullable(entries.get(id));
        requireShort(id);

        if (isUnique(invoice, call.version())) {
            Predicate<Entry> hasReference = entry -> entry.invoice().reference().equals(invoice.reference());
            if (old.filter(hasReference).isEmpty()) {
                RefusedException.unless(hasReached(book.byReferenceSince), CoreStatus.INDEX_NOT_READY);
                RefusedException.unless(entries.values().stream().noneMatch(hasReference), Reason.TAKEN);
            }
        }
        storage.write(List.of(book, id), chargeFor(id, invoice, call.version()), call);
        store(id, invoice, call.version());
    }

    private boolean isUnique(Invoice invoice, int version) {
        return version >= book.byReferenceSince
                && (book != Book.CREDITS || version < 3)
                && invoice.uniqueKey().text().isPresent();
    }

    private static void requireShort(Object key) {
        RefusedException.unless(ModelStorage.keyBytes(key) <= ServiceMap.KEY_BYTES_MAX, CoreStatus.KEY_TOO_LONG);
    }

    /** Writes an entry as the constructor and the backfill do, which are never refused. */
    void store(InvoiceId id, Invoice invoice, int version) {
        if (entries.isEmpty()) {
            reached.set(Math.max(reached.get(), version));
        }
        restartIfRepaired(id);
        storage.resize(List.of(book, id), chargeFor(id, invoice, version));
        journal.put(entries, id, new Entry(CODEC.readBack(CODEC.encode(invoice, version)), version));
    }

    private int chargeFor(InvoiceId id, Invoice invoice, int version) {
        int idBytes = ModelStorage.keyBytes(id);
        ToIntBiFunction<Integer, Object> posting =
                (since, key) -> version < since ? 0 : ModelStorage.chargeFor(idBytes + indexKeyBytes(key));
        return ModelStorage.chargeFor(idBytes + CODEC.encode(invoice, version).size())
                + posting.applyAsInt(2, invoice.isCostly())
                + posting.applyAsInt(book.byDebtSince, invoice.debt())
                + (isUnique(invoice, version) ? posting.applyAsInt(book.byReferenceSince, invoice.uniqueKey()) : 0);
    }

    private static int indexKeyBytes(Object key) {
        int bytes = ModelStorage.keyBytes(key);
        return bytes > ServiceMap.KEY_BYTES_MAX ? ServiceMap.KEY_BYTES_MAX + Digest.BYTES : bytes;
    }

    void remove(InvoiceId id) {
        restartIfRepaired(id);
        storage.free(List.of(book, id));
        journal.remove(entries, id);
    }

    private void restartIfRepaired(InvoiceId id) {
        if (pass.get().failed().contains(id)) {
            pass.set(Pass.towards(pass.get().target()));
        }
    }

    List<InvoiceId> select(Selection selection, ModelCall call) {
        Access access = selection.access();
        Function<InvoiceId, String> bank =
                id -> requireNonNull(entries.get(id)).invoice().debt().bank();
        List<InvoiceId> found = entries.keySet().stream()
                .filter(id -> id.supplier().equals(call.party()))
                .filter(id -> access != Access.OF_ONE_BANK || bank.apply(id).equals(selection.bank()))
                .filter(id -> selection.bounds().stream()
                        .allMatch(bound -> isWithin(
                                bound.side(),
                                access == Access.BY_BANK
                                        ? bank.apply(id).compareTo(bound.bank())
                                        : Integer.compare(id.number(), bound.number()))))
                .sorted(access == Access.BY_BANK ? Comparator.comparing(bank).thenComparing(ORDER) : ORDER)
                .toList();
        if (access != Access.BY_NUMBER) {
            RefusedException.unless(book.byDebtSince <= call.version(), Reason.NOT_YOURS);
            RefusedException.unless(isByDebtReady(call.version()), CoreStatus.INDEX_NOT_READY);
            found.forEach(id -> get(id, call.version())); // An index tries each pending migration.
        }
        return selection.isReversed() ? Lists.reverse(found) : found;
    }

    private static boolean isWithin(Side side, int comparison) {
        return switch (side) {
            case FROM -> comparison >= 0;
            case AFTER -> comparison > 0;
            case BEFORE -> comparison < 0;
            case UP_TO -> comparison <= 0;
        };
    }

    private Pass passTo(int version) {
        return pass.get().target() == version ? pass.get() : Pass.towards(version);
    }

    /** Rewrites old entries up to a costly one, and passes over those that fail. Returns whether work is left for the next book. */
    boolean backfill(int version) {
        if (!isBackfilling(version)) {
            return true;
        }

        boolean hasWork = true;
        Pass start = passTo(version);
        List<InvoiceId> failed = new ArrayList<>(start.failed());
        for (InvoiceId id :
                List.copyOf(entries.tailMap(start.next().orElseThrow()).keySet())) {
            if (!hasWork) {
                pass.set(new Pass(version, Optional.of(id), failed));
                return false;
            } else if (requireNonNull(entries.get(id)).version() < version) {
                try {
                    Invoice migrated = get(id, version).orElseThrow();
                    store(id, migrated, version);
                    hasWork = !migrated.isCostly();
                } catch (FactoringApi.PlannedFailure e) {
                    failed.add(id);
                }
            }
        }
        pass.set(new Pass(version, Optional.empty(), failed));
        if (failed.isEmpty()) {
            reached.set(version);
        }
        return hasWork;
    }
}
