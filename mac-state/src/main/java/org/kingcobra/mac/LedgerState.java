package org.kingcobra.mac;

import com.google.common.math.LongMath;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.bft.state.Journal;
import org.kingcobra.bft.state.ReplicatedCell;
import org.kingcobra.bft.state.StateSpace;
import org.kingcobra.bft.state.WorkMeter;
import org.kingcobra.bft.verify.OfflineVerifier;
import org.kingcobra.mac.internal.ledger.Coins;
import org.kingcobra.mac.internal.ledger.HopHistory;
import org.kingcobra.mac.internal.ledger.Participants;
import org.kingcobra.mac.internal.ledger.ReceivedCoinRanges;
import org.kingcobra.mac.internal.ledger.TableQuota;
import org.kingcobra.mac.internal.ledger.TransferRun;
import org.kingcobra.mac.ledger.Hop;
import org.kingcobra.mac.ledger.HopKind;

/** The state that the ledger's rules read and write. */
final class LedgerState {
    /**
     * The first move to a new participant counts as this many moves, because a participant takes as much memory as that
     * many hops.
     */
    static final int NEWCOMER_MOVES = 8;

    /** A coin at this position has one move left, by which a payment by amount hands it in for a new one. */
    static final int WORN_POSITION = Hop.POSITION_MAX - 1;

    static final String NO_ROOM_FOR_COINS = LedgerReason.NO_ROOM_FOR_COINS.with();

    static final String NO_ROOM_FOR_KEYS = LedgerReason.NO_ROOM_FOR_KEYS.with();

    /** A nearly full table keeps one such part for the commands that matter most. */
    private static final int RESERVE_PARTS = 16;

    final LedgerConfiguration configuration;
    final Coins coins;
    final ReceivedCoinRanges arrivals;
    final HopHistory hops;
    final Participants participants;
    final ConservationCheck books;
    final WorkMeter work;
    private final long[] denominations;
    private final Journal journal;
    /** Agreed time at which the period ends in which moves are counted. */
    private final ReplicatedCell<Long> periodEnds;
    /** The first hop of this period: a coin whose newest hop is older has not moved in it. */
    private final ReplicatedCell<Long> periodHop;

    /** The group's id never changes. It is read from the first command that needs it. */
    private Optional<Digest> group = Optional.empty();

    /** Each request sets it before it reads it, so it need not be replicated. */
    private long hopsBeforeRequest;

    LedgerState(LedgerConfiguration configuration, Definition service) {
        StateSpace state = service.space();
        this.configuration = configuration;
        denominations = configuration.values();
        journal = state.journal();
        state.cell("configuration", LedgerConfiguration.CODEC, configuration);
        coins = new Coins(service);
        arrivals = new ReceivedCoinRanges(coins, service);
        hops = new HopHistory(state);
        participants = new Participants(state);
        books = new ConservationCheck(service, participants, configuration.supplyCap());
        work = state.work();
        periodEnds = state.cell("period.ends", Codec.LONG, 0L);
        periodHop = state.cell("period.hop", Codec.LONG, 1L);
    }

    /** Begins a request of a client or a service, or one refund at a deadline. */
    void beginRequest() {
        hopsBeforeRequest = hops.size();
    }

    /** The hops that the current request has written. */
    long hopsOfRequest() {
        return hops.size() - hopsBeforeRequest;
    }

    /** Begins the next period if this one is over. */
    void onTime(long nowMicros) {
        if (nowMicros >= periodEnds.get()) {
            long length = configuration.budget().periodMicros();
            periodEnds.set(LongMath.saturatedAdd(nowMicros - nowMicros % length, length));
            periodHop.set(hops.size() + 1);
        }
    }

    /** The agreed time at which the period ends, or 0 before the group has agreed on a time. */
    long periodEndsMicros() {
        return periodEnds.get();
    }

    /** Whether a coin with this newest hop may move in this period. */
    boolean mayMove(long newest, boolean toNewcomer) {
        return movesSoFar(newest) + (toNewcomer ? NEWCOMER_MOVES : 1)
                <= configuration.budget().coinMoves();
    }

    /** How many coins at the start of a run may move in this period, to participants that have a number. */
    int mayMove(TransferRun run, int count) {
        long firstHop = periodHop.get();
        int movesMax = configuration.budget().coinMoves();
        for (int i = 0; i < count; i++) {
            if (Coins.movesSince(run.newest(i), firstHop) >= movesMax) {
                return i;
            }
        }
        return count;
    }

    /** How often a coin with this newest hop has moved in this period. */
    int movesSoFar(long newest) {
        return Coins.movesSince(newest, periodHop.get());
    }

    boolean exists(long serial) {
        return serial >= 1 && serial <= coins.count();
    }

    /** The holder, or empty if the coin is retired. */
    Optional<ClientId> owner(long serial) {
        return coins.isRetired(serial) ? Optional.empty() : Optional.of(participants.id(coins.holder(serial)));
    }

    /** The value of a participant's coins, including those in escrow; 0 for the number 0. */
    long stake(int participant) {
        return participant == 0 ? 0 : participants.balance(participant) + participants.escrowed(participant);
    }

    /** The value of existing coins. */
    long value(List<Long> serials) {
        long sum = 0;
        for (long serial : serials) {
            sum += value(serial);
        }
        return sum;
    }

    long value(long serial) {
        return denominations[coins.denomination(serial)];
    }

    long value(TransferRun run, int i) {
        return denominations[run.denomination(i)];
    }

    /** How often the coin has moved. */
    int position(long serial) {
        return coins.position(serial);
    }

    /** Whether the logs can take the hops of this many coins, and the receiver if it is new. */
    boolean hasCapacity(int coins, ClientId receiver) {
        return hops.remaining() >= coins && (participants.number(receiver) != 0 || admitsNewcomer(receiver));
    }

    /**
     * The last places are kept for the mint, so that payments to made-up keys cannot keep all new customers out. The key of a party
     * may take any place, because the quota of permits bounds their number.
     */
    boolean admitsNewcomer(ClientId key) {
        TableQuota places = participants.places();
        if (!journal.storage().accounts().of(key).equals(key)) {
            return places.taken() < places.capacity();
        }
        boolean isMint = work.payer()
                .filter(payer -> payer.client().equals(configuration.mint()))
                .isPresent();
        return places.admits(1, places.capacity() - (isMint ? 0 : places.capacity() / RESERVE_PARTS));
    }

    /** The mint stops first, so that the existing money can still be broken into change. */
    boolean admitsMint(int count) {
        return hasNumbers(count, count) && leavesFree(count, 2);
    }

    /** A merge takes places before it frees any. So compaction may exceed the table by one part, or a full table would stay full. */
    boolean admitsExchange(int old, int pieces, boolean isCompaction) {
        return hasNumbers(pieces, old + pieces) && leavesFree(pieces, isCompaction ? -1 : 0);
    }

    /** Whether more than half of the table of coins is taken. */
    boolean isCrowded() {
        return !leavesFree(0, RESERVE_PARTS / 2);
    }

    /** Whether the table of coins is close to stopping the mint. */
    boolean isNearlyFull() {
        return !leavesFree(0, 3);
    }

    /** Whether the table of coins is close to stopping all change. */
    boolean isInLastReserve() {
        return !leavesFree(0, 1);
    }

    boolean hasParties() {
        return journal.storage().accounts().partyCount() > 0;
    }

    private boolean leavesFree(int newCoins, int parts) {
        TableQuota places = coins.places();
        return places.taken() + coins.placesFor(newCoins)
                <= places.capacity() - places.capacity() / RESERVE_PARTS * parts;
    }

    private boolean hasNumbers(int newCoins, int newHops) {
        return newCoins <= Coins.SERIAL_MAX - coins.count() && newHops <= hops.remaining();
    }

    /** Moves a coin to a new holder, and adds one hop to its trail. The caller updates the balances, and lists a coin that its holder has not named. */
    void move(long serial, int receiver, HopHistory.Stamp stamp, int element, HopKind kind) {
        long newest = coins.newest(serial);
        HopHistory.Link link = new HopHistory.Link(Coins.hop(newest), position(serial) + 1, kind);
        coins.move(serial, receiver, hops.append(serial, receiver, stamp, element, link), movesSoFar(newest) + 1);
        if (kind.isNamedByHolder()) {
            arrivals.add(receiver, serial, 1, element);
        }
    }

    /** As {@link #move} for the first {@code count} transfers of a run. */
    void moveAll(TransferRun run, int count, HopHistory.Stamp stamp, int firstElement) {
        coins.moveAll(run, count, hops.appendAll(run, count, stamp, firstElement), periodHop.get());
        for (int i = 0; i < count; i++) {
            arrivals.add(run.receiver(i), run.serial(i), 1, firstElement + i);
        }
    }

    /** Counts the extra moves of a coin that has just gone to a new participant. */
    void countNewcomer(long serial) {
        coins.addMoves(serial, NEWCOMER_MOVES - 1);
    }

    /** The id of the group that this ledger belongs to, as the signer of a command named it. */
    Digest group(Ordered command) {
        if (group.isEmpty()) {
            group = Optional.of(OfflineVerifier.groupOf(command));
        }
        return group.orElseThrow();
    }

    /** Refuses a direct payment to a key that could not spend it. Escrows and payouts settle debts, so they arrive anyway. */
    static void requireInUse(ClientId receiver, Invocation call) {
        call.require(
                !call.context().isRevoked(receiver),
                LedgerStatus.RECEIVER_REVOKED,
                LedgerReason.RECEIVER_KEY_OUTDATED.with());
    }

    static HopHistory.Stamp stamp(Invocation call) {
        return new HopHistory.Stamp(call.ordered().sequence(), call.ordered().index());
    }

    LedgerRoots roots() {
        return new LedgerRoots(hops.root(), participants.root());
    }

    int mark() {
        return journal.mark();
    }

    /** Undoes all changes since the mark. */
    void undoTo(int mark) {
        journal.undoTo(mark);
        books.undone();
    }
}
