package org.kingcobra.workload.ledger;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.Multimaps;
import com.google.common.math.LongMath;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.kingcobra.bft.NamedRequest;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.HopReader;
import org.kingcobra.mac.LedgerQueries.CoinCondition;
import org.kingcobra.mac.LedgerQueries.CoinState;
import org.kingcobra.mac.LedgerQueries.HoldingsOf;
import org.kingcobra.mac.LedgerStatus;
import org.kingcobra.mac.Spend;
import org.kingcobra.mac.Supply;
import org.kingcobra.mac.ledger.HopKind;
import org.kingcobra.workload.consortium.ModelJournal;
import org.kingcobra.workload.consortium.SingleExecutorGroup;

/**
 * The expected coins and hops. The ledger may choose the coins for an amount, and may make change. So this model follows those
 * hops, and checks each.
 */
final class ModelCoins {
    static final int LOOKED_BACK_MAX = 1_024;

    private static final int NEWCOMER_MOVES = 8;
    private static final int SPARES_MAX = 32;
    private static final int ROLL_COINS = 32;
    private static final long REAPER_MICROS = 10_000_000;

    /** @param previous the coin's hop before this one, or 0 */
    record Movement(
            int number, long serial, int position, HopKind kind, long sequence, ClientId receiver, int previous) {}

    /** @param moves in the period of its newest hop */
    record Piece(long value, Movement newest, CoinCondition condition, int moves) {
        long serial() {
            return newest.serial();
        }

        ClientId holder() {
            return newest.receiver();
        }

        boolean isAlive() {
            return condition == CoinCondition.FREE || condition == CoinCondition.IN_ESCROW;
        }

        CoinState state() {
            return new CoinState(Optional.of(holder()).filter(any -> isAlive()), newest.position(), value, condition);
        }
    }

    final ModelJournal journal = new ModelJournal();
    final LedgerSetup setup;

    /** The group setting. */
    long supplyCap;

    final SingleExecutorGroup group;
    final KeyHolders keys;
    final Map<Long, Piece> pieces = new LinkedHashMap<>();
    final List<Movement> hops = new ArrayList<>();
    final List<ClientId> participants = new ArrayList<>();

    /** The events that clients and services must get. */
    final List<Object> events = new ArrayList<>();

    /** The account that has brought each participant. */
    private final List<String> sponsors = new ArrayList<>();

    /** The coins that wait to be issued as change again, by value. */
    private final Map<Long, List<Long>> spares = new TreeMap<>();

    /** The coins that have ended for good, by roll. */
    private final Map<Long, Integer> ended = new TreeMap<>();

    private final List<HopReader.CoinMove> trueHops = new ArrayList<>();
    private final HopReader reader;

    /** The rolls and coins before the current step. */
    private long rollsBefore;

    private int coinsBefore;

    /** Compaction ends spare coins without a hop. So the model only bounds the rolls of a table that has been crowded. */
    private boolean knowsSpares = true;

    private long periodEndsMicros;
    private int hopsBeforePeriod;
    private long nextReapMicros;

    ModelCoins(LedgerSetup setup, SingleExecutorGroup group) {
        this.setup = setup;
        supplyCap = setup.configuration().supplyCap();
        this.group = group;
        keys = new KeyHolders(group);
        reader = new HopReader(query -> group.state().read(NamedRequest.TAG, query));
    }

    long nowMicros() {
        return group.state().agreedTimeMicros();
    }

    long periodEndsMicros() {
        return periodEndsMicros;
    }

    Piece piece(long serial) {
        return requireNonNull(pieces.get(serial));
    }

    long value(Collection<Long> serials) {
        return serials.stream().mapToLong(serial -> piece(serial).value()).sum();
    }

    long sum(Predicate<Piece> which) {
        return pieces.values().stream().filter(which).mapToLong(Piece::value).sum();
    }

    List<Piece> free(ClientId holder) {
        return pieces.values().stream()
                .filter(coin ->
                        coin.condition() == CoinCondition.FREE && coin.holder().equals(holder))
                .toList();
    }

    long balance(ClientId holder) {
        return free(holder).stream().mapToLong(Piece::value).sum();
    }

    long stake(ClientId holder) {
        return sum(coin -> coin.isAlive() && coin.holder().equals(holder));
    }

    long movable(ClientId holder, ClientId receiver) {
        return free(holder).stream()
                .filter(coin -> mayMove(coin, receiver))
                .mapToLong(Piece::value)
                .sum();
    }

    private int moves(Piece coin) {
        return coin.newest().number() > hopsBeforePeriod ? coin.moves() : 0;
    }

    private int movesAfter(Piece coin, ClientId receiver) {
        return moves(coin) + (participants.contains(receiver) ? 1 : NEWCOMER_MOVES);
    }

    boolean mayMove(Piece coin, ClientId receiver) {
        return movesAfter(coin, receiver) <= setup.budget().coinMoves();
    }

    /** The hop that has brought a coin to a position. */
    Movement hopAt(long serial, int position) {
        Movement hop = piece(serial).newest();
        while (hop.position() > position) {
            hop = hops.get(hop.previous() - 1);
        }
        return hop;
    }

    /** The hop by which the coin of a spend has left the signed position, if it has. */
    Optional<Movement> hopAfter(Spend spend) {
        return Optional.ofNullable(pieces.get(spend.coin().serial()))
                .filter(coin -> coin.newest().position() > spend.hop())
                .map(coin -> hopAt(coin.serial(), spend.hop() + 1));
    }

    Spend spendNow(long serial, ClientId receiver) {
        return new Spend(
                new CoinId(serial),
                pieces.containsKey(serial) ? piece(serial).newest().position() : 0,
                receiver);
    }

    LedgerStatus judge(ClientId signer, Spend spend) {
        Piece coin = pieces.get(spend.coin().serial());
        if (coin == null) {
            return LedgerStatus.COIN_UNKNOWN;
        } else if (spend.hop() > coin.newest().position()) {
            return LedgerStatus.HOP_NOT_REACHED;
        } else if (coin.newest().position() - spend.hop() > LOOKED_BACK_MAX) {
            return LedgerStatus.HOP_TOO_LONG_AGO;
        } else if (!hopAt(coin.serial(), spend.hop()).receiver().equals(signer)) {
            return LedgerStatus.NOT_THE_OWNER;
        }
        return hopAfter(spend)
                .map(next -> isNamed(next.kind()) && next.receiver().equals(spend.receiver())
                        ? LedgerStatus.ALREADY_TRANSFERRED
                        : LedgerStatus.HOP_GONE_BY)
                .orElseGet(() -> switch (coin.condition()) {
                    case FREE ->
                        mayMove(coin, spend.receiver()) ? LedgerStatus.DONE : LedgerStatus.COIN_MOVED_TOO_OFTEN;
                    case IN_ESCROW -> LedgerStatus.COIN_IN_ESCROW;
                    case RETIRED, REAPED, EXCHANGED -> LedgerStatus.COIN_RETIRED;
                });
    }

    static boolean isNamed(HopKind kind) {
        return kind == HopKind.TRANSFERRED || kind == HopKind.RELEASED;
    }

    /** The last sixteenth of the participants is kept for the mint. */
    boolean hasRoomFor(ClientId receiver, LedgerStep step) {
        long capacity = setup.heapBytes() / 6 / 512;
        long limit = step.client().equals(setup.configuration().mint()) ? capacity : capacity - capacity / 16;
        String account = keys.accountOf(step.client());
        return participants.contains(receiver)
                || (!keys.accountOf(receiver).equals(KeyHolders.NO_PARTY)
                        && !receiver.equals(ClientId.AUTHORITY)
                        && participants.size() < capacity)
                || participants.size() < (keys.partyCount() == 0 ? limit : limit / 2)
                || (participants.size() < limit
                        && keys.isWithinShare(account, Collections.frequency(sponsors, account) + 1L, limit));
    }

    /** The rolls in the heap once there are more coins. */
    long rollsWith(int more) {
        return rollsBefore + rollOf(pieces.size() + (long) more) - rollOf(coinsBefore);
    }

    private static long rollOf(long serial) {
        return Math.floorDiv(serial - 1, ROLL_COINS);
    }

    static long rolls(Collection<Long> serials) {
        return serials.stream().map(ModelCoins::rollOf).distinct().count();
    }

    /** The most rolls, less some sixteenths of the table. */
    long rollsMax(int reserves) {
        long capacity = setup.heapBytes() / 8 / 640;
        return capacity - capacity / 16 * reserves;
    }

    boolean mayLackChange() {
        return rollsWith(2 * ROLL_COINS) > rollsMax(0);
    }

    /** Time compacts a table that is more than half full. */
    boolean isCrowded() {
        return rollsWith(ROLL_COINS) > rollsMax(8);
    }

    /** Each request by amount compacts such a table. */
    boolean isNearlyFull() {
        return rollsWith(ROLL_COINS) > rollsMax(3);
    }

    /** Compares the number of rolls after a step. */
    void compareRolls(long actual, LedgerStep step) {
        knowsSpares &= !isCrowded();
        long most = rollOf(pieces.size()) + 1 - Collections.frequency(ended.values(), ROLL_COINS);
        step.check(actual == most || (actual < most && !knowsSpares), "leaves another number of rolls");
        step.check(actual <= rollsMax(-1), "overfills the table of coins");
        rollsBefore = actual;
        coinsBefore = pieces.size();
    }

    /** The rolls that compaction cannot empty, because they hold a coin in escrow. */
    Set<Long> lockedRolls() {
        return pieces.values().stream()
                .filter(coin -> coin.condition() == CoinCondition.IN_ESCROW)
                .map(coin -> rollOf(coin.serial()))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /**
     * After an advance of time, a few free coins must not pin most rolls of a crowded table.
     *
     * @param lockedRolls those before the advance. Compaction precedes the due refunds, so the next advance empties these
     */
    void checkCompacted(Set<Long> lockedRolls, LedgerStep step) {
        long sparse = Multimaps.index(
                        Iterables.filter(
                                pieces.values(), coin -> coin.isAlive() || coin.condition() == CoinCondition.RETIRED),
                        coin -> rollOf(coin.serial()))
                .asMap()
                .values()
                .stream()
                .filter(roll ->
                        !lockedRolls.contains(rollOf(roll.iterator().next().serial())))
                .filter(roll -> roll.size() <= ROLL_COINS / 4
                        && roll.stream().allMatch(coin -> coin.condition() == CoinCondition.FREE))
                .count();
        step.check(sparse <= rollsMax(8) + 1, "leaves sparse rolls in a crowded table");
    }

    private Movement addHop(long serial, ClientId receiver, HopKind kind, LedgerStep step) {
        if (!participants.contains(receiver)) {
            journal.add(participants, receiver);
            journal.add(sponsors, keys.accountOf(step.client()));
        }
        Optional<Movement> last = Optional.ofNullable(pieces.get(serial)).map(Piece::newest);
        Movement hop = new Movement(
                hops.size() + 1,
                serial,
                last.map(old -> old.position() + 1).orElse(0),
                kind,
                group.state().sequence(),
                receiver,
                last.map(Movement::number).orElse(0));
        journal.add(hops, hop);
        return hop;
    }

    void issue(long value, ClientId receiver, LedgerStep step) {
        long serial = pieces.size() + 1L;
        journal.put(
                pieces,
                serial,
                new Piece(value, addHop(serial, receiver, HopKind.MINTED, step), CoinCondition.FREE, 0));
    }

    void move(long serial, ClientId receiver, HopKind kind, LedgerStep step) {
        Piece coin = piece(serial);
        int moves = Math.min(255, movesAfter(coin, receiver));
        journal.put(
                pieces,
                serial,
                new Piece(coin.value(), addHop(serial, receiver, kind, step), CoinCondition.FREE, moves));
    }

    void set(long serial, CoinCondition condition) {
        Piece coin = piece(serial);
        journal.put(pieces, serial, new Piece(coin.value(), coin.newest(), condition, coin.moves()));
    }

    /** The fewest coins for an amount, largest first. */
    List<Long> split(long amount) {
        List<Long> values = new ArrayList<>();
        long left = amount;
        for (long value : Lists.reverse(setup.configuration().denominations())) {
            values.addAll(Collections.nCopies((int) (left / value), value));
            left %= value;
        }
        return values;
    }

    /** Reads the hops of the newest batch. */
    void readHops() {
        reader.extend();
        reader.forEachRemaining(trueHops::add);
    }

    private boolean isNext(HopKind kind) {
        return hops.size() < trueHops.size() && trueHops.get(hops.size()).kind() == kind;
    }

    private Piece nextCoinOf(ClientId holder, LedgerStep step) {
        Piece coin = piece(trueHops.get(hops.size()).coin().serial());
        step.check(
                coin.condition() == CoinCondition.FREE && coin.holder().equals(holder),
                "takes a coin that is not free with its payer");
        return coin;
    }

    /** Follows the coins that the ledger has chosen for a payment, and returns them as they were before. */
    List<Piece> followPayment(ClientId payer, ClientId payee, HopKind kind, LedgerStep step) {
        List<Piece> paid = new ArrayList<>();
        while (isNext(kind)) {
            Piece coin = nextCoinOf(payer, step);
            paid.add(coin);
            move(coin.serial(), payee, kind, step);
        }
        return paid;
    }

    /** Follows the next exchanges of these holders, or of any in a crowded table. Each keeps the value, and passes on the moves of this period. */
    void followChange(Collection<ClientId> holders, LedgerStep step) {
        knowsSpares &= !isCrowded();
        while (isNext(HopKind.EXCHANGED)
                && (isCrowded() || holders.contains(trueHops.get(hops.size()).payee()))) {
            ClientId holder = trueHops.get(hops.size()).payee();
            long value = 0;
            long weightedMoves = 0;
            while (isNext(HopKind.EXCHANGED)) {
                Piece coin = nextCoinOf(holder, step);
                value += coin.value();
                weightedMoves += coin.value() * moves(coin);
                handIn(coin, step);
            }
            int moves = (int) LongMath.divide(weightedMoves, value, RoundingMode.CEILING);
            while (isNext(HopKind.CHANGED)) {
                long part = trueHops.get(hops.size()).value();
                List<Long> stack = spares.getOrDefault(part, List.of());
                long serial = trueHops.get(hops.size()).coin().serial();
                step.check(
                        stack.contains(serial) || (serial == pieces.size() + 1 && (stack.isEmpty() || !knowsSpares)),
                        "issues the wrong coin as change");
                journal.put(
                        spares,
                        part,
                        stack.stream().filter(spare -> spare != serial).toList());
                journal.put(
                        pieces,
                        serial,
                        new Piece(part, addHop(serial, holder, HopKind.CHANGED, step), CoinCondition.FREE, moves));
                value -= part;
            }
            step.expect("the loss by change", 0L, value);
        }
    }

    private void handIn(Piece coin, LedgerStep step) {
        move(coin.serial(), coin.holder(), HopKind.EXCHANGED, step);
        set(coin.serial(), CoinCondition.EXCHANGED);
        List<Long> stack = spares.getOrDefault(coin.value(), List.of());
        if (stack.size() < SPARES_MAX || !knowsSpares) {
            journal.put(
                    spares,
                    coin.value(),
                    Stream.concat(Stream.of(coin.serial()), stack.stream()).toList());
        } else {
            end(coin);
        }
    }

    private void end(Piece coin) {
        long roll = rollOf(coin.serial());
        journal.put(ended, roll, ended.getOrDefault(roll, 0) + 1);
    }

    /** Follows the free coins of a holder that the ledger has chosen to lock or to retire, and returns them. */
    List<Long> followLocks(ClientId holder, CoinCondition condition) {
        Set<Long> stillFree = group.read(new HoldingsOf(holder, 0)).coins().stream()
                .map(coin -> coin.id().serial())
                .collect(Collectors.toCollection(TreeSet::new));
        List<Long> taken = free(holder).stream()
                .map(Piece::serial)
                .filter(serial -> !stillFree.contains(serial))
                .toList();
        taken.forEach(serial -> set(serial, condition));
        return taken;
    }

    int reap() {
        List<Piece> waiting = pieces.values().stream()
                .filter(coin -> coin.condition() == CoinCondition.RETIRED)
                .toList();
        waiting.forEach(coin -> set(coin.serial(), CoinCondition.REAPED));
        waiting.forEach(this::end);
        return waiting.size();
    }

    void onTime() {
        if (nowMicros() >= periodEndsMicros) {
            periodEndsMicros = (nowMicros() / setup.budget().periodMicros() + 1)
                    * setup.budget().periodMicros();
            hopsBeforePeriod = hops.size();
        }
        if (nowMicros() >= nextReapMicros) {
            nextReapMicros = nowMicros() + REAPER_MICROS;
            reap();
        }
    }

    Supply supply() {
        long held = sum(coin -> coin.condition() == CoinCondition.FREE);
        long escrowed = sum(coin -> coin.condition() == CoinCondition.IN_ESCROW);
        long reaped = sum(coin -> coin.condition() == CoinCondition.REAPED);
        long retired = reaped + sum(coin -> coin.condition() == CoinCondition.RETIRED);
        return new Supply(
                Math.max(supplyCap, held + escrowed), held + escrowed + retired, held, escrowed, retired, reaped);
    }

    void compareHopsAfter(int number, LedgerStep step) {
        step.expect("the number of hops", hops.size(), trueHops.size());
        for (Movement hop : hops.subList(number, hops.size())) {
            ClientId before = hop.previous() == 0
                    ? setup.configuration().mint()
                    : hops.get(hop.previous() - 1).receiver();
            step.expect(
                    "a hop",
                    new HopReader.CoinMove(
                            hop.number(),
                            hop.sequence(),
                            new CoinId(hop.serial()),
                            hop.position(),
                            hop.kind(),
                            hop.kind() == HopKind.CHANGED ? hop.receiver() : before,
                            hop.receiver(),
                            piece(hop.serial()).value()),
                    trueHops.get(hop.number() - 1));
        }
    }
}
