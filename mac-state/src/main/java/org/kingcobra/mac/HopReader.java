package org.kingcobra.mac;

import static com.google.common.base.Preconditions.checkState;

import com.google.common.collect.Interner;
import com.google.common.collect.Interners;
import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import org.kingcobra.bft.NamedRequest;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.mac.LedgerQueries.HopCount;
import org.kingcobra.mac.LedgerQueries.HopPage;
import org.kingcobra.mac.LedgerQueries.HopRow;
import org.kingcobra.mac.LedgerQueries.HopTotal;
import org.kingcobra.mac.LedgerQueries.HopsAfter;
import org.kingcobra.mac.ledger.HopKind;

/**
 * Iterates over the ledger's history of coin transfers (<i>hops</i>), oldest first, up to the time when the reader was
 * created.
 *
 * <p>The reader keeps one page of hops in memory, plus the holder and value of each coin. Its memory therefore does not
 * grow with the number of hops, and the replicas can read their files sequentially.
 *
 * <p>Calls block while a page is fetched. If a fetch throws, no hop is skipped, and the call can be retried. This class
 * is not thread-safe.
 */
public final class HopReader implements Iterator<HopReader.CoinMove> {
    /** The most hops in one answer. */
    public static final int PAGE_HOPS_MAX = 8_192;

    private final Function<ByteString, Reply> read;
    private final ClientId mint;
    private final Interner<ClientId> keys = Interners.newStrongInterner();
    private final List<ClientId> holders = new ArrayList<>();
    private final ArrayDeque<CoinMove> page = new ArrayDeque<>();
    private long[] values = {};
    private long total;
    private long fetched;

    /**
     * Creates a reader from a function that answers queries for {@link NamedRequest#TAG}. For a running group, use
     * {@link MacClient#hops}.
     *
     * @throws IllegalStateException if the query is refused
     */
    public HopReader(Function<ByteString, Reply> read) {
        this.read = read;
        HopTotal head = ask(new HopCount());
        total = head.hops();
        mint = head.mint();
    }

    /** Extends the reader to the hops that the ledger has now. It costs one query. */
    public void extend() {
        total = ask(new HopCount()).hops();
    }

    @Override
    public boolean hasNext() {
        return fetched < total || !page.isEmpty();
    }

    @Override
    public CoinMove next() {
        if (page.isEmpty() && fetched < total) {
            decode(ask(new HopsAfter(fetched, (int) Math.min(PAGE_HOPS_MAX, total - fetched))));
        }
        return page.remove();
    }

    private <R> R ask(Query<R> query) {
        Reply reply = read.apply(NamedRequest.payloadOf(query));
        checkState(reply.isDone(), "expected the hops after %s, got %s", fetched, reply);
        return NamedRequest.answer(query, reply).orThrow();
    }

    private void decode(HopPage reply) {
        List<ClientId> receivers = reply.receivers().stream().map(keys::intern).toList();
        for (HopRow hop : reply.hops()) {
            int serial = Math.toIntExact(hop.serial());
            ClientId payee = receivers.get(hop.receiver());
            if (hop.position() == 0) {
                holders.add(mint);
                checkState(serial == holders.size(), "expected the issue of coin %s, got %s", holders.size(), serial);
                values = Longs.ensureCapacity(values, serial, serial / 2);
                values[serial - 1] = hop.value();
            }
            ClientId before = holders.set(serial - 1, payee);
            ClientId payer = hop.kind() == HopKind.CHANGED ? payee : before;
            page.add(new CoinMove(
                    ++fetched,
                    hop.sequence(),
                    new CoinId(serial),
                    hop.position(),
                    hop.kind(),
                    payer,
                    payee,
                    values[serial - 1]));
        }
    }

    /**
     * One hop with its payer and its value.
     *
     * @param hop its number in the ledger, from 1
     * @param sequence the batch that made it
     * @param position its position in the coin's trail, 0 for the coin's issue
     * @param payer the previous holder; the mint for a minted coin, and the payee for change
     * @param value the coin's denomination
     */
    public record CoinMove(
            long hop,
            long sequence,
            CoinId coin,
            int position,
            HopKind kind,
            ClientId payer,
            ClientId payee,
            long value) {}
}
