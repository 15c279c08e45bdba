package org.kingcobra.mac;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.state.SpaceRoots;
import org.kingcobra.mac.LedgerCommands.ProveTrail;
import org.kingcobra.mac.LedgerQueries.Balance;
import org.kingcobra.mac.LedgerQueries.BalancesOf;
import org.kingcobra.mac.LedgerQueries.CoinCondition;
import org.kingcobra.mac.LedgerQueries.CoinState;
import org.kingcobra.mac.LedgerQueries.HeldCoin;
import org.kingcobra.mac.LedgerQueries.HoldersOf;
import org.kingcobra.mac.LedgerQueries.HoldingsOf;
import org.kingcobra.mac.LedgerQueries.HoldingsPage;
import org.kingcobra.mac.LedgerQueries.HopPage;
import org.kingcobra.mac.LedgerQueries.HopRow;
import org.kingcobra.mac.LedgerQueries.HopsAfter;
import org.kingcobra.mac.LedgerQueries.TrailOf;
import org.kingcobra.mac.LedgerService.HopPath;
import org.kingcobra.mac.internal.ledger.Coins;
import org.kingcobra.mac.ledger.Hop;

/** Answers the queries about coins, balances and trails. */
final class QueryHandler {
    /** The most coins that one query for holdings scans, which takes about 6 ms. */
    static final int PASSED_MAX = 1 << 22;

    /** The cost of finding a participant by its key. */
    private static final int PARTICIPANT_STEPS = 96;
    /** The cost of looking up a coin and its holder. */
    private static final int COIN_STEPS = 48;
    /** The cost of looking up a coin whose holder is known. */
    private static final int HELD_COIN_STEPS = 8;
    /**
     * A query for holdings skips reaped coins after this many. */
    private static final int STRIDE_COINS = 256;
    /** The coins that a query scans per step. */
    private static final int QUERIED_PER_STEP = 10;
    /** The cost of hashing the smallest state and returning the roots of its collections. */
    private static final int OPENING_STEPS = 16_384;
    /** The cost of hashing one open escrow. A coin or a participant costs one step. */
    private static final int ESCROW_STEPS = 6;
    /** The cost of proving one hop and its receiver. */
    private static final int PROVED_HOP_STEPS = 1_024;

    /** The cost of reading one hop from the tile store, and of finding its receiver's key. */
    private static final int HOP_STEPS = 96;
    /** The cost of reading the tile store's blocks at both ends of a page. */
    private static final int PAGE_STEPS = 1_024;

    private final LedgerState state;
    private final Escrows escrows;
    private final PaymentBook book;
    private final StateRootProofs rootProofs;

    QueryHandler(LedgerState state, Escrows escrows, PaymentBook book, StateRootProofs rootProofs) {
        this.state = state;
        this.escrows = escrows;
        this.book = book;
        this.rootProofs = rootProofs;
    }

    List<Balance> balances(BalancesOf query) {
        state.work.spend((long) PARTICIPANT_STEPS * query.participants().size());
        return query.participants().stream()
                .map(state.participants::number)
                .map(number -> new Balance(number == 0 ? 0 : state.participants.balance(number), number))
                .toList();
    }

    List<CoinState> holders(HoldersOf query) {
        state.work.spend((long) COIN_STEPS * query.coins().size());
        return query.coins().stream().map(this::stateOf).toList();
    }

    private CoinState stateOf(CoinId id) {
        if (!state.exists(id.serial())) {
            throw new RefusedException(LedgerStatus.COIN_UNKNOWN, LedgerReason.COIN.with(id.serial()));
        }
        long coin = id.serial();
        return new CoinState(state.owner(coin), state.position(coin), state.value(coin), condition(coin));
    }

    private CoinCondition condition(long coin) {
        if (state.coins.isExchanged(coin)) {
            return CoinCondition.EXCHANGED;
        } else if (state.coins.isRetired(coin)) {
            return state.coins.isReaped(coin) ? CoinCondition.REAPED : CoinCondition.RETIRED;
        }
        return state.coins.isEscrowed(coin) ? CoinCondition.IN_ESCROW : CoinCondition.FREE;
    }

    /**
     * Scans a bounded range of coins from a serial number upwards. So transfers need not maintain an index by holder.
     */
    HoldingsPage holdings(HoldingsOf query) {
        int holder = state.participants.number(query.holder());
        List<HeldCoin> held = new ArrayList<>();
        long end = holder == 0 ? 0 : state.coins.count() + 1;
        long next = Math.max(1, query.fromSerial());
        state.work.spend(PARTICIPANT_STEPS);
        for (int passed = 0; next < end && passed < PASSED_MAX; passed += STRIDE_COINS) {
            long from = state.coins.skipReaped(next);
            next = Math.min(end, from + STRIDE_COINS);
            int found = state.coins.scan(
                    holder,
                    from,
                    next,
                    coin -> held.add(new HeldCoin(new CoinId(coin), state.position(coin), state.value(coin))));
            state.work.spend(STRIDE_COINS / QUERIED_PER_STEP + (long) HELD_COIN_STEPS * found);
            if (held.size() > LedgerQueries.ASKED_MAX) {
                return new HoldingsPage(
                        held.subList(0, LedgerQueries.ASKED_MAX),
                        held.get(LedgerQueries.ASKED_MAX).id().serial());
            }
        }
        return new HoldingsPage(held, next < end ? next : 0);
    }

    HopPage hops(HopsAfter query) {
        RefusedException.unless(
                query.after() <= state.hops.size() - query.count(),
                CoreStatus.MALFORMED_COMMAND,
                LedgerReason.NO_SUCH_HOPS.with());
        state.work.spend(PAGE_STEPS + (long) HOP_STEPS * query.count());
        List<HopRow> rows = new ArrayList<>();
        List<ClientId> receivers = new ArrayList<>();
        Map<Integer, Integer> indexes = new TreeMap<>();
        for (int i = 1; i <= query.count(); i++) {
            Hop hop = state.hops.hop(query.after() + i);
            int index = indexes.computeIfAbsent(hop.receiver(), number -> {
                receivers.add(state.participants.id(number));
                return receivers.size() - 1;
            });
            long serial = hop.serial();
            long value = hop.position() == 0 ? state.value(serial) : 0;
            rows.add(new HopRow(serial, hop.position(), hop.kind(), hop.sequence(), index, value));
        }
        return new HopPage(rows, receivers);
    }

    ByteString proveTrail(ProveTrail command, Invocation call) {
        long steps = (long) OPENING_STEPS
                + state.coins.columnCoins()
                + state.participants.size()
                + book.digestSteps()
                + (long) ESCROW_STEPS * escrows.all().size();
        state.work.spend(Math.min(steps, StateRootProofs.STEPS_MAX));
        Trail trail = trail(new TrailOf(command.coin(), command.fromHop()));
        SpaceRoots opening = rootProofs
                .open(call.nowMicros(), steps)
                .orElseThrow(() -> new RefusedException(LedgerStatus.OPENED_A_MOMENT_AGO));
        return new TrailProof(trail, opening).encode();
    }

    Trail trail(TrailOf query) {
        long serial = query.coin().serial();
        RefusedException.unless(state.exists(serial), LedgerStatus.COIN_UNKNOWN);
        int limit = Math.min(Trail.HOPS_MAX, state.position(serial) + 1);
        state.work.spend((long) limit * PROVED_HOP_STEPS);
        Trail trail = trail(serial, query.fromHop(), limit)
                .orElseThrow(() -> new RefusedException(LedgerStatus.COIN_UNKNOWN));
        // A trail has at most 128 hops, so they can be charged afterwards. A proof reads the block and its path.
        trail.steps()
                .forEach(step ->
                        state.work.spend(2L * state.hops.tileSteps(step.hop().index() + 1)));
        return trail;
    }

    /** Follows the newest hops, and stops at one with another coin or an unexpected position. */
    HopPath path(long serial) {
        if (!state.exists(serial)) {
            return new HopPath(0, List.of());
        }
        long newest = state.coins.newest(serial);
        int position = state.position(serial);
        int claimed = Math.min(Trail.HOPS_MAX, position + 1);
        List<ClientId> holders = new ArrayList<>();
        long hop = Coins.hop(newest);
        for (int i = 0; i < claimed && hop != 0; i++) {
            if (state.hops.serial(hop) != serial || state.hops.position(hop) != position - i) {
                break;
            }
            state.work.count(state.hops.tileSteps(hop));
            holders.add(state.participants.id(state.hops.receiver(hop)));
            hop = state.hops.previous(hop);
        }
        return new HopPath(claimed, holders);
    }

    /** Reads a trail from one of the coin's hops, or from the newest if {@code fromHop} is 0. */
    Optional<Trail> trail(long serial, long fromHop, int limit) {
        if (!state.exists(serial)) {
            return Optional.empty();
        }
        boolean known = fromHop >= 1 && fromHop <= state.hops.size() && state.hops.serial(fromHop) == serial;
        if (fromHop != 0 && !known) {
            return Optional.empty();
        }
        long hop = known ? fromHop : Coins.hop(state.coins.newest(serial));
        List<Trail.Step> steps = new ArrayList<>();
        while (hop != 0 && steps.size() < limit) {
            steps.add(new Trail.Step(state.hops.proof(hop), state.participants.proof(state.hops.receiver(hop))));
            hop = state.hops.position(hop) == 0 ? 0 : state.hops.previous(hop); // Change begins at position 0.
        }
        return Optional.of(new Trail(state.roots(), steps, hop));
    }
}
