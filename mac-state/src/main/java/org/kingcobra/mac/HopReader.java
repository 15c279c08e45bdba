package org.kingcobra.mac;

import static com.google.common.base.Preconditions.checkState;

import com.google.common.collect.Interner;
import com.google.common.collect.Interners;
import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.mac.ledger.Hop;
import org.kingcobra.mac.ledger.HopKind;
import org.kingcobra.mac.wire.HopsQuery;
import org.kingcobra.mac.wire.HopsReply;
import org.kingcobra.mac.wire.LedgerRead;

/**
 * All hops that a ledger had when the reader was made, oldest first. The reader holds one page of hops, and each coin's
 * holder and value. So its memory does not grow with the hops, and replicas read their archives in order.
 *
 * <p>It blocks while it fetches a page. If that throws, nothing is skipped, and the call may be repeated. For one thread.
 */
public final class HopReader implements Iterator<CoinMove> {
    /** Hops in one answer. */
    public static final int PAGE_HOPS_MAX = 8_192;

    /** To read one hop from the archive, and to find its receiver's key. */
    private static final int HOP_STEPS = 96;

    /** To read the archive's blocks at both ends of a page. */
    private static final int PAGE_STEPS = 1_024;

    private static final List<HopKind> KINDS = List.of(HopKind.values());

    private final Function<ByteString, Reply> read;
    private final long total;
    private final ClientId mint;
    private final Interner<ClientId> keys = Interners.newStrongInterner();
    private final List<ClientId> holders = new ArrayList<>();
    private final ArrayDeque<CoinMove> page = new ArrayDeque<>();
    private long[] values = {};
    private long fetched;

    /**
     * Reads by a function that answers as {@link Ledger#read} does. {@link MacClient#hops} reads from a running group.
     *
     * @throws IllegalStateException if the query is refused
     */
    public HopReader(Function<ByteString, Reply> read) {
        this.read = read;
        HopsReply head = ask(0);
        total = head.getTotal();
        mint = new ClientId(head.getMint());
    }

    /** The number of hops that this reader yields. */
    public long total() {
        return total;
    }

    @Override
    public boolean hasNext() {
        return fetched < total || !page.isEmpty();
    }

    @Override
    public CoinMove next() {
        if (page.isEmpty() && fetched < total) {
            decode(ask((int) Math.min(PAGE_HOPS_MAX, total - fetched)));
        }
        return page.remove();
    }

    /** The encoded read of so many hops after a hop number. */
    public static ByteString query(long after, int count) {
        return LedgerRead.newBuilder()
                .setHops(HopsQuery.newBuilder().setAfter(after).setCount(count))
                .build()
                .toByteString();
    }

    private HopsReply ask(int count) {
        Reply reply = read.apply(query(fetched, count));
        checkState(reply.isDone(), "expected the hops after %s, got %s", fetched, reply);
        try {
            return HopsReply.parseFrom(reply.result());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("expected a page of hops: use the group's version of the library", e);
        }
    }

    private void decode(HopsReply reply) {
        List<ClientId> receivers = reply.getReceiverTableList().stream()
                .map(ClientId::new)
                .map(keys::intern)
                .toList();
        Iterator<Long> issued = reply.getValuesList().iterator();
        for (int i = 0; i < reply.getCoinsCount(); i++) {
            int serial = reply.getCoins(i);
            HopKind kind = KINDS.get(reply.getKinds(i));
            ClientId payee = receivers.get(reply.getReceivers(i));
            if (reply.getPositions(i) == 0) {
                holders.add(kind == HopKind.CHANGED ? payee : mint);
                checkState(serial == holders.size(), "expected the issue of coin %s, got %s", holders.size(), serial);
                values = Longs.ensureCapacity(values, serial, serial / 2);
                values[serial - 1] = issued.next();
            }
            ClientId payer = holders.set(serial - 1, payee);
            page.add(new CoinMove(
                    ++fetched,
                    reply.getSequences(i),
                    new CoinId(serial),
                    reply.getPositions(i),
                    kind,
                    payer,
                    payee,
                    values[serial - 1]));
        }
    }

    /** The replica's side: answers any bytes. */
    static Reply answer(LedgerState state, ByteString bytes) {
        state.work.spend(bytes.size());
        LedgerRead read;
        try {
            read = LedgerRead.parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            return Reply.malformed("expected a query for hops");
        }
        long after = read.getHops().getAfter();
        int count = read.getHops().getCount();
        if (!read.hasHops() || count < 0 || count > PAGE_HOPS_MAX || after < 0 || after > state.hops.size() - count) {
            return Reply.malformed("expected a query for at most " + PAGE_HOPS_MAX + " existing hops");
        }
        state.work.spend(PAGE_STEPS + (long) HOP_STEPS * count);
        HopsReply.Builder reply = HopsReply.newBuilder();
        if (count == 0) {
            reply.setTotal(state.hops.size()).setMint(state.configuration.mint().key());
        }
        Map<Integer, Integer> places = new TreeMap<>();
        for (int i = 1; i <= count; i++) {
            Hop hop = state.hops.hop(after + i);
            int place = places.computeIfAbsent(
                    hop.receiver(),
                    number ->
                            reply.addReceiverTable(state.participants.id(number).key())
                                            .getReceiverTableCount()
                                    - 1);
            reply.addCoins((int) hop.serial())
                    .addPositions(hop.position())
                    .addKinds(KINDS.indexOf(hop.kind()))
                    .addSequences(hop.sequence())
                    .addReceivers(place);
            if (hop.position() == 0) {
                reply.addValues(state.value((int) hop.serial()));
            }
        }
        return Reply.done(reply.build().toByteString());
    }
}
