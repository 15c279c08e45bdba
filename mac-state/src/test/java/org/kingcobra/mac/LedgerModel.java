package org.kingcobra.mac;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The simplest model of the ledger: a list of holders for every coin, without columns or a log of hops. */
final class LedgerModel {
    enum Condition {
        FREE,
        ESCROWED,
        RETIRED,
        EXCHANGED
    }

    static final class Coin {
        final long value;
        final List<Integer> trail = new ArrayList<>();
        /** The hops at which the ledger or a service took it from its holder. */
        final Set<Integer> paidAt = new TreeSet<>();

        Condition condition = Condition.FREE;
        /** Its moves in this period. */
        int worn;

        Coin(long value, int holder) {
            this.value = value;
            trail.add(holder);
        }

        int moves() {
            return trail.size() - 1;
        }

        int holder() {
            return trail.get(moves());
        }
    }

    record Promise(int payer, int payee, List<Integer> serials, long deadlineMicros) {}

    final List<Coin> coins = new ArrayList<>();
    final TreeMap<EscrowId, Promise> promises = new TreeMap<>();
    /** The clients that have ever held a coin. */
    final Set<Integer> known = new TreeSet<>();

    private final LedgerConfiguration.Budget budget;
    private long periodEndsMicros;

    LedgerModel(LedgerConfiguration.Budget budget) {
        this.budget = budget;
    }

    void issue(long value, int holder) {
        coins.add(new Coin(value, holder));
        known.add(holder);
    }

    void advanceTo(long nowMicros) {
        if (nowMicros >= periodEndsMicros) {
            periodEndsMicros = (nowMicros / budget.periodMicros() + 1) * budget.periodMicros();
            coins.forEach(coin -> coin.worn = 0);
        }
    }

    private int wear(int receiver) {
        return known.contains(receiver) ? 1 : LedgerState.NEWCOMER_MOVES;
    }

    Coin coin(int serial) {
        return coins.get(serial - 1);
    }

    LedgerStatus judge(int signer, int serial, int hop, int receiver) {
        if (serial > coins.size()) {
            return LedgerStatus.COIN_UNKNOWN;
        }
        Coin coin = coin(serial);
        if (hop > coin.moves()) {
            return LedgerStatus.HOP_NOT_REACHED;
        }
        if (coin.trail.get(hop) != signer) {
            return LedgerStatus.NOT_THE_OWNER;
        }
        if (hop < coin.moves()) {
            return coin.trail.get(hop + 1) == receiver && !coin.paidAt.contains(hop)
                    ? LedgerStatus.ALREADY_TRANSFERRED
                    : LedgerStatus.HOP_GONE_BY;
        }
        return switch (coin.condition) {
            case FREE ->
                coin.worn + wear(receiver) <= budget.coinMoves()
                        ? LedgerStatus.DONE
                        : LedgerStatus.COIN_MOVED_TOO_OFTEN;
            case ESCROWED -> LedgerStatus.COIN_IN_ESCROW;
            case RETIRED, EXCHANGED -> LedgerStatus.COIN_RETIRED;
        };
    }

    void move(int serial, int receiver) {
        Coin coin = coin(serial);
        coin.worn += wear(receiver);
        coin.trail.add(receiver);
        known.add(receiver);
    }

    void close(EscrowId id, boolean release) {
        Promise promise = Objects.requireNonNull(promises.remove(id));
        for (int serial : promise.serials) {
            coin(serial).condition = Condition.FREE;
            if (release) {
                move(serial, promise.payee);
            }
        }
    }

    /** The value of the participant's free coins that may still move to this receiver. */
    long movable(int participant, int receiver) {
        return coins.stream()
                .filter(coin -> coin.condition == Condition.FREE && coin.holder() == participant)
                .filter(coin -> coin.worn + wear(receiver) <= budget.coinMoves())
                .mapToLong(coin -> coin.value)
                .sum();
    }

    long balance(int participant) {
        return value(Condition.FREE, participant);
    }

    long value(Condition condition, int participant) {
        return coins.stream()
                .filter(coin -> coin.condition == condition)
                .filter(coin -> participant < 0 || coin.holder() == participant)
                .mapToLong(coin -> coin.value)
                .sum();
    }

    Supply supply(long cap, long reaped) {
        long held = value(Condition.FREE, -1);
        long escrowed = value(Condition.ESCROWED, -1);
        long retired = value(Condition.RETIRED, -1);
        return new Supply(cap, held + escrowed + retired, held, escrowed, retired, reaped);
    }
}
