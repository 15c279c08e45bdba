package org.kingcobra.mac;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.mac.ledger.Coins;
import org.kingcobra.mac.wire.BalanceQuery;
import org.kingcobra.mac.wire.BalanceReply;
import org.kingcobra.mac.wire.HolderQuery;
import org.kingcobra.mac.wire.HolderReply;
import org.kingcobra.mac.wire.HoldingsQuery;
import org.kingcobra.mac.wire.HoldingsReply;
import org.kingcobra.mac.wire.LedgerCommand;
import org.kingcobra.mac.wire.SupplyReply;
import org.kingcobra.mac.wire.TrailQuery;

/** Ordered questions: their answers are as binding as any reply. They change nothing. */
final class LedgerQueries {
    /** Coins or participants that one question may name. */
    static final int ASKED_MAX = 8_192;
    /** Coins that one question about holdings passes at most: some 6 ms. */
    static final int PASSED_MAX = 1 << 22;

    /** To find a participant by their key. */
    private static final int PARTICIPANT_STEPS = 96;
    /** To look a coin and its holder up. */
    private static final int COIN_STEPS = 48;
    /** To look up a coin whose holder is known. */
    private static final int HELD_COIN_STEPS = 8;
    /** Coins that are passed in one step. */
    static final int PASSED_PER_STEP = 32;
    /** To digest the smallest state and answer with the roots of its collections. */
    private static final int OPENING_STEPS = 16_384;
    /** To digest an open escrow's place in the state; a coin's and a participant's take one step. */
    private static final int ESCROW_STEPS = 6;
    /** A hop and its receiver with their proofs. */
    private static final int PROVED_HOP_STEPS = 1_024;

    private final LedgerState state;
    private final Escrows escrows;
    private final StateRootProofs rootProofs;

    LedgerQueries(LedgerState state, Escrows escrows, StateRootProofs rootProofs) {
        this.state = state;
        this.escrows = escrows;
        this.rootProofs = rootProofs;
    }

    Reply answer(Framed framed, Ordered question) throws InvalidProtocolBufferException {
        ByteString body = framed.body();
        return switch (framed.field()) {
            case LedgerCommand.BALANCES_FIELD_NUMBER -> balances(BalanceQuery.parseFrom(body));
            case LedgerCommand.HOLDERS_FIELD_NUMBER -> holders(HolderQuery.parseFrom(body));
            case LedgerCommand.HOLDINGS_FIELD_NUMBER -> holdings(HoldingsQuery.parseFrom(body));
            case LedgerCommand.SUPPLY_FIELD_NUMBER -> supply();
            case LedgerCommand.TRAIL_FIELD_NUMBER -> trail(TrailQuery.parseFrom(body));
            case LedgerCommand.TRAIL_PROOF_FIELD_NUMBER ->
                trailProof(TrailQuery.parseFrom(body), question.agreedTimeMicros());
            default -> Reply.malformed("expected a command of the ledger, got field " + framed.field());
        };
    }

    private Reply balances(BalanceQuery query) {
        if (query.getParticipantsCount() > ASKED_MAX) {
            return Reply.malformed("expected at most " + ASKED_MAX + " participants");
        }
        state.work.spend((long) PARTICIPANT_STEPS * query.getParticipantsCount());
        BalanceReply.Builder reply = BalanceReply.newBuilder();
        for (ByteString key : query.getParticipantsList()) {
            int number = state.participants.number(new ClientId(key));
            reply.addBalances(number == 0 ? 0 : state.participants.balance(number));
            reply.addNumbers(number);
        }
        return Reply.done(reply.build().toByteString());
    }

    private Reply holders(HolderQuery query) {
        if (query.getCoinsCount() > ASKED_MAX) {
            return Reply.malformed("expected at most " + ASKED_MAX + " coins");
        }
        state.work.spend((long) COIN_STEPS * query.getCoinsCount());
        HolderReply.Builder reply = HolderReply.newBuilder();
        Map<Integer, Integer> places = new TreeMap<>();
        for (long coin : query.getCoinsList()) {
            if (!state.exists(coin)) {
                return Reply.refused(LedgerStatus.COIN_UNKNOWN, "coin " + coin);
            }
            addHolder((int) coin, reply, places);
        }
        return Reply.done(reply.build().toByteString());
    }

    private void addHolder(int coin, HolderReply.Builder reply, Map<Integer, Integer> places) {
        CoinCondition condition = condition(coin);
        int place = 0;
        if (condition.isHeldBySomebody()) {
            int holder = state.coins.holder(coin);
            place = places.computeIfAbsent(holder, number -> {
                reply.addHolderTable(state.participants.id(number).key());
                return reply.getHolderTableCount();
            });
        }
        reply.addHolders(place)
                .addHops(state.position(coin))
                .addDenominations(state.value(coin))
                .addConditions(condition.code());
    }

    private CoinCondition condition(int coin) {
        if (state.coins.isRetired(coin)) {
            return state.coins.isReaped(coin) ? CoinCondition.REAPED : CoinCondition.RETIRED;
        }
        return state.coins.isEscrowed(coin) ? CoinCondition.IN_ESCROW : CoinCondition.FREE;
    }

    /** Passes all coins from a serial number upwards, so many at a time: no index has to be kept while coins move. */
    private Reply holdings(HoldingsQuery query) {
        int holder = state.participants.number(new ClientId(query.getParticipant()));
        int limit = query.getLimit() < 1 || query.getLimit() > ASKED_MAX ? ASKED_MAX : query.getLimit();
        HoldingsReply.Builder reply = HoldingsReply.newBuilder();
        int all = state.coins.count() + 1;
        int coin = (int) Math.min(all, Math.max(1, query.getFromSerial()));
        int end = holder == 0 ? coin : (int) Math.min(all, (long) coin + PASSED_MAX);
        state.work.spend(PARTICIPANT_STEPS + (end - coin) / PASSED_PER_STEP);
        int next = state.coins.find(holder, coin, end);
        for (; next < end && reply.getCoinsCount() < limit; next = state.coins.find(holder, next + 1, end)) {
            state.work.spend(HELD_COIN_STEPS);
            if (state.coins.isFree(next)) {
                reply.addCoins(next).addHops(state.position(next)).addDenominations(state.value(next));
            }
        }
        boolean more = holder != 0 && next < all;
        return Reply.done(reply.setNextSerial(more ? next : 0).build().toByteString());
    }

    private Reply supply() {
        Supply supply = state.books.supply();
        return Reply.done(SupplyReply.newBuilder()
                .setCap(supply.cap())
                .setMinted(supply.minted())
                .setHeld(supply.held())
                .setEscrowed(supply.escrowed())
                .setRetired(supply.retired())
                .setReaped(supply.reaped())
                .setCoins(state.coins.count())
                .setHops(state.hops.size())
                .build()
                .toByteString());
    }

    private Reply trail(TrailQuery query) {
        return trail(query, trail -> Reply.done(trail.encode()));
    }

    private Reply trailProof(TrailQuery query, long nowMicros) {
        long steps = (long) OPENING_STEPS
                + state.coins.count()
                + state.participants.size()
                + (long) ESCROW_STEPS * escrows.all().size();
        state.work.spend(Math.min(steps, StateRootProofs.STEPS_MAX));
        return trail(
                query,
                trail -> rootProofs
                        .open(nowMicros, steps)
                        .map(opening -> Reply.done(new TrailProof(trail, opening).encode()))
                        .orElse(Reply.refused(LedgerStatus.OPENED_A_MOMENT_AGO)));
    }

    private Reply trail(TrailQuery query, Function<Trail, Reply> answer) {
        if (!state.exists(query.getCoin())) {
            return Reply.refused(LedgerStatus.COIN_UNKNOWN);
        }
        int asked = query.getLimit() < 1 || query.getLimit() > Trail.HOPS_MAX ? Trail.HOPS_MAX : query.getLimit();
        int limit = Math.min(asked, state.position((int) query.getCoin()) + 1);
        state.work.spend((long) limit * PROVED_HOP_STEPS);
        Optional<Trail> found = trail(query.getCoin(), query.getFromHop(), limit);
        // at most 128 hops, so they may be counted afterwards; a proof reads the block and its path
        found.ifPresent(trail -> trail.steps()
                .forEach(step ->
                        state.work.spend(2L * state.hops.archiveSteps(step.hop().index() + 1))));
        return found.map(answer).orElse(Reply.refused(LedgerStatus.COIN_UNKNOWN));
    }

    /** The newest hops, as far as each is the coin's and at the position that leads on from the one before. */
    HopPath path(long serial) {
        if (!state.exists(serial)) {
            return new HopPath(0, List.of());
        }
        long newest = state.coins.newest((int) serial);
        int position = state.position((int) serial);
        int claimed = Math.min(Trail.HOPS_MAX, position + 1);
        List<ClientId> holders = new ArrayList<>();
        long hop = Coins.hop(newest);
        for (int i = 0; i < claimed && hop != 0; i++) {
            if (state.hops.serial(hop) != serial || state.hops.position(hop) != position - i) {
                break;
            }
            state.work.count(state.hops.archiveSteps(hop));
            holders.add(state.participants.id(state.hops.receiver(hop)));
            hop = state.hops.previous(hop);
        }
        return new HopPath(claimed, holders);
    }

    /** From a hop of the coin's, or from the newest if {@code fromHop} is 0. */
    Optional<Trail> trail(long serial, long fromHop, int limit) {
        if (!state.exists(serial)) {
            return Optional.empty();
        }
        boolean known = fromHop >= 1 && fromHop <= state.hops.size() && state.hops.serial(fromHop) == serial;
        if (fromHop != 0 && !known) {
            return Optional.empty();
        }
        long hop = known ? fromHop : Coins.hop(state.coins.newest((int) serial));
        List<Trail.Step> steps = new ArrayList<>();
        while (hop != 0 && steps.size() < limit) {
            steps.add(new Trail.Step(state.hops.proof(hop), state.participants.proof(state.hops.receiver(hop))));
            hop = state.hops.position(hop) == 0 ? 0 : state.hops.previous(hop); // a coin out of change begins there
        }
        return Optional.of(new Trail(state.roots(), steps, hop));
    }
}
