package org.kingcobra.mac;

import static org.kingcobra.bft.model.Invariants.check;

import java.util.ArrayList;
import java.util.List;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.mac.ledger.Coins;
import org.kingcobra.mac.ledger.Hop;
import org.kingcobra.mac.ledger.HopHistory;
import org.kingcobra.mac.ledger.HopHistory.Stamp;
import org.kingcobra.mac.ledger.HopKind;

/**
 * Takes an amount from a participant. Large coins go first; if none fits what is left, the ledger breaks one into change: the coin is
 * retired, and smaller ones of the same value are issued to its holder, whose trails lead back to it.
 */
final class Fines {
    /** Coins that one fine moves, and that a broken coin becomes. */
    static final int COINS_MAX = 4_096;

    private final LedgerState state;
    private final Reaper reaper;

    Fines(LedgerState state, Reaper reaper) {
        this.state = state;
        this.reaper = reaper;
    }

    /** Returns the value that went over: the amount, if the offender has it in free coins and the denominations allow it. */
    long fine(ClientId offenderId, ClientId beneficiaryId, long amountMax, Ordered cause) {
        int offender = state.participants.number(offenderId);
        if (offender == 0 || !state.hasRoom(2 * COINS_MAX, beneficiaryId)) {
            return 0;
        }
        Stamp stamp = new Stamp(cause.sequence(), cause.index());
        List<Integer> coins = collect(offender, Math.min(amountMax, state.participants.balance(offender)), stamp);
        if (coins.isEmpty()) {
            return 0;
        }
        int beneficiary = state.participants.register(beneficiaryId);
        long value = 0;
        for (int i = 0; i < coins.size(); i++) {
            state.move(coins.get(i), beneficiary, stamp, i, HopKind.TAKEN);
            value += state.value(coins.get(i));
        }
        state.books.debit(offender, value);
        state.books.credit(beneficiary, value);
        return value;
    }

    private List<Integer> collect(int offender, long amount, Stamp stamp) {
        List<List<Integer>> free = freeCoins(offender);
        List<Integer> chosen = new ArrayList<>();
        long left = amount;
        int smallestLeft = 0;
        for (int denomination = free.size() - 1; denomination >= 0; denomination--) {
            List<Integer> coins = free.get(denomination);
            long value = state.configuration.denominations().get(denomination);
            int taken = (int) Math.min(Math.min(coins.size(), COINS_MAX - chosen.size()), left / value);
            chosen.addAll(coins.subList(0, taken));
            left -= taken * value;
            smallestLeft = taken < coins.size() ? coins.get(taken) : smallestLeft;
        }
        if (left > 0 && smallestLeft != 0 && state.value(smallestLeft) > left) {
            chosen.addAll(breakOff(smallestLeft, left, stamp));
        }
        return chosen;
    }

    /** By denomination, lowest serial number first, so many of each as one fine can move. */
    private List<List<Integer>> freeCoins(int holder) {
        List<List<Integer>> free = new ArrayList<>();
        state.configuration.denominations().forEach(value -> free.add(new ArrayList<>()));
        int end = state.coins.count() + 1;
        for (int coin = state.coins.find(holder, 1, end); coin < end; coin = state.coins.find(holder, coin + 1, end)) {
            List<Integer> equals = free.get(state.coins.denomination(coin));
            if (equals.size() < COINS_MAX && state.coins.isFree(coin) && state.position(coin) < Hop.POSITION_MAX) {
                equals.add(coin);
            }
        }
        return free;
    }

    /** Breaks a coin; returns coins worth the part, or as much less as the denominations allow. */
    private List<Integer> breakOff(int coin, long part, Stamp stamp) {
        long value = state.value(coin);
        List<Integer> off = denominations(part);
        long offValue = off.stream().mapToLong(this::valueOf).sum();
        List<Integer> rest = denominations(value - offValue);
        boolean isWhole = offValue + rest.stream().mapToLong(this::valueOf).sum() == value;
        boolean hasRoom = state.coins.count() <= Coins.COINS_MAX - off.size() - rest.size()
                && state.books.supply().minted() <= Long.MAX_VALUE - value;
        if (off.isEmpty() || !isWhole || !hasRoom) {
            return List.of();
        }
        int holder = state.coins.holder(coin);
        reaper.retire(coin);
        state.books.retire(value);
        state.books.mint(value);
        List<Integer> pieces = new ArrayList<>(off);
        pieces.addAll(rest);
        int first = state.coins.count() + 1;
        HopHistory.Link link = new HopHistory.Link(Coins.hop(state.coins.newest(coin)), 0, HopKind.CHANGED);
        for (int i = 0; i < pieces.size(); i++) {
            long hop = state.hops.append(first + i, holder, stamp, i, link);
            int serial = state.coins.mint(pieces.get(i), holder, hop);
            check(serial == first + i, "piece %s of coin %s is coin %s", i, coin, serial);
        }
        return java.util.stream.IntStream.range(first, first + off.size())
                .boxed()
                .toList();
    }

    /** The fewest coins that large denominations first make up: worth less than the amount where nothing small enough is left. */
    private List<Integer> denominations(long amount) {
        List<Integer> coins = new ArrayList<>();
        long left = amount;
        for (int denomination = state.configuration.denominations().size() - 1; denomination >= 0; denomination--) {
            for (; valueOf(denomination) <= left && coins.size() < COINS_MAX; left -= valueOf(denomination)) {
                coins.add(denomination);
            }
        }
        return coins;
    }

    private long valueOf(int denomination) {
        return state.configuration.denominations().get(denomination);
    }
}
