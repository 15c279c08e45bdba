package org.kingcobra.workload.market;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.court.CourtCase;
import org.kingcobra.court.CourtCommands;
import org.kingcobra.court.CourtCommands.Cite;
import org.kingcobra.court.CourtCommands.Join;
import org.kingcobra.court.CourtCommands.RevealVote;
import org.kingcobra.court.CourtCommands.TurnDue;
import org.kingcobra.court.Matter;
import org.kingcobra.court.Panel.Vote;
import org.kingcobra.court.client.Arbiter;
import org.kingcobra.court.client.Litigant;
import org.kingcobra.request.RequestId;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.workload.market.Participant.Activity;
import org.kingcobra.workload.market.Participant.Place;

/**
 * A member of the court. It runs the shipped {@link Arbiter} and {@link Litigant} when it hears that its turn is due, and
 * sometimes in case that event was lost. A corrupt arbiter votes wrongly, and tries to reveal a vote that it has not sealed.
 */
final class CourtActivity implements Activity {
    private static final int ONE_IN_POLLS = 8;
    private static final int ONE_IN_CITATIONS = 16;

    private final Place place;
    private final Client client;
    private final RandomStream random;
    private final Arbiter arbiter;
    private final Litigant litigant;
    private boolean isDue;
    private boolean isStepping;

    CourtActivity(Place place, Client client, RandomStream random) {
        this.place = place;
        this.client = client;
        this.random = random;
        arbiter = new Arbiter(client, place.signer(), this::judge);
        litigant = new Litigant(client, place.signer(), new Litigant.Policy() {
            @Override
            public boolean concedes(CourtCase open) {
                return isPoor(open.matter()) && random.below(3) > 0;
            }
        });
        client.on(TurnDue.class, CourtCommands.subject(place.id()), due -> {
            if (place.isCorruptArbiter()) {
                place.expect(client.submit(new RevealVote(due.caseNumber(), Vote.UPHOLD, Digest.ZERO)));
            }
            takeTurns();
        });
        if (place.hasCrashed()) {
            takeTurns();
        }
    }

    private static boolean isPoor(Matter matter) {
        return !matter.reply().equals(Optional.of(TradeActivity.GOOD));
    }

    private Vote judge(Matter matter) {
        return isPoor(matter) != place.isCorruptArbiter() ? Vote.UPHOLD : Vote.REJECT;
    }

    void dispute(RequestId request) {
        place.expect(litigant.dispute(request));
    }

    /** The roll makes every client a member. Only a cheat also locks a bond, because only a proof takes one. */
    @Override
    public void go() {
        if (place.isCheat()) {
            place.once("bond", () -> client.submit(new Join("cheat")).thenApply(Answer::isDone));
        }
        if (random.below(ONE_IN_POLLS) == 0) {
            takeTurns();
        }
        if (random.below(place.isCheat() ? 4 : ONE_IN_CITATIONS) == 0) {
            place.expect(client.submit(new Cite(place.other(random), 1)));
        }
    }

    boolean isStepping() {
        return isStepping;
    }

    private void takeTurns() {
        isDue = isStepping;
        if (!isStepping) {
            isStepping = true;
            place.expect(
                    CompletableFuture.allOf(arbiter.step(), litigant.step()).whenComplete((none, failure) -> {
                        isStepping = false;
                        if (isDue) {
                            takeTurns();
                        }
                    }));
        }
    }
}
