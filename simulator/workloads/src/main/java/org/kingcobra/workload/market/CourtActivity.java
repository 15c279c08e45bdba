package org.kingcobra.workload.market;

import com.google.common.collect.ImmutableList;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.court.CourtCase;
import org.kingcobra.court.CourtCommands;
import org.kingcobra.court.CourtCommands.AcceptSplit;
import org.kingcobra.court.CourtCommands.Cite;
import org.kingcobra.court.CourtCommands.Concede;
import org.kingcobra.court.CourtCommands.DecideCase;
import org.kingcobra.court.CourtCommands.Join;
import org.kingcobra.court.CourtCommands.ListCases;
import org.kingcobra.court.CourtCommands.OfferSplit;
import org.kingcobra.court.CourtCommands.RevealVote;
import org.kingcobra.court.CourtCommands.TurnDue;
import org.kingcobra.court.Matter;
import org.kingcobra.court.Panel.Vote;
import org.kingcobra.court.client.Arbiter;
import org.kingcobra.court.client.Litigant;
import org.kingcobra.market.RequestId;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.workload.market.Participant.Role;

/**
 * A member of the court. It runs the shipped {@link Arbiter} and {@link Litigant} when it hears that its turn is due, and
 * sometimes to repeat a turn that has failed. A corrupt arbiter votes wrongly, and tries to reveal a vote that it has not sealed.
 * Members also complain about each other at the {@link DisputingService}. Litigants and the authority end some cases early.
 */
final class CourtActivity extends Activity {
    private static final int ONE_IN_POLLS = 8;
    private static final long BOND = 12;
    private static final int ONE_IN_CITATIONS = 16;
    private static final int ONE_IN_COMPLAINTS = 12;
    private static final int ONE_IN_EARLY_ENDS = 6;
    private static final ImmutableList<Integer> SPLIT_PERCENTS = ImmutableList.of(1, 50, 51, 99);

    private final Arbiter arbiter;
    private final Litigant litigant;
    private boolean isDue;
    private boolean isStepping;

    CourtActivity(Role role, Client client, RandomStream random) {
        super(role, client, random);
        arbiter = new Arbiter(client, role.signer(), this::judge);
        litigant = new Litigant(client, role.signer(), new Litigant.Policy() {
            @Override
            public boolean concedes(CourtCase open) {
                return isPoor(open.matter()) && random.below(3) > 0;
            }
        });
        client.on(TurnDue.class, CourtCommands.subject(role.id()), due -> {
            if (role.isCorruptArbiter()) {
                send(new RevealVote(due.caseNumber(), Vote.UPHOLD, Digest.ZERO));
            }
            takeTurns();
        });
        if (role.hasCrashed()) {
            takeTurns();
        }
    }

    private static boolean isPoor(Matter matter) {
        return !matter.reply().orElse(matter.request()).equals(TradeActivity.GOOD);
    }

    private Vote judge(Matter matter) {
        return isPoor(matter) != role.isCorruptArbiter() ? Vote.UPHOLD : Vote.REJECT;
    }

    void dispute(RequestId request) {
        role.expect(
                random.below(4) == 0 ? client.submit(new CourtCommands.Dispute(request)) : litigant.dispute(request));
    }

    /** The roll makes every client a member, and its bond covers the first warranties. */
    @Override
    void go() {
        acceptSplit();
        once("bond", () -> new Join("member", Optional.of(BOND)));
        if (random.below(ONE_IN_POLLS) == 0) {
            takeTurns();
        }
        if (random.below(role.isCheat() ? 4 : ONE_IN_CITATIONS) == 0) {
            send(new Cite(role.other(random), 1));
        }
        if (random.below(ONE_IN_COMPLAINTS) == 0) {
            ByteString work = random.below(2) == 0 ? TradeActivity.GOOD : ByteString.EMPTY;
            send(new DisputingService.Complain(role.other(random), work));
        }
        if (random.below(role.isFounder() ? 3 : ONE_IN_EARLY_ENDS) == 0) {
            role.expect(client.submit(new ListCases(Optional.empty(), 0))
                    .thenAccept(answer -> answer.value().orElse(List.of()).forEach(this::maybeEnd)));
        }
    }

    /** Two of three cases are left to the arbiters, unless they wait. */
    private void maybeEnd(CourtCase open) {
        long number = open.number();
        if (number % 3 != 1 && open.phase() != CourtCase.Phase.WAITING) {
            return;
        }
        List<ClientId> litigants =
                List.of(open.matter().claimant(), open.matter().accused());
        if (!litigants.contains(role.id())) {
            if (role.isFounder()) {
                send(new DecideCase(number, random.pick(List.of(0, 100, random.pick(SPLIT_PERCENTS))), "too slow"));
            }
        } else if (random.below(4) == 0) {
            send(new Concede(number));
        } else {
            // Both litigants then accept, and the court must refuse the one that has made the offer.
            AcceptSplit accept = new AcceptSplit(number, random.pick(SPLIT_PERCENTS), open.revealedVotes());
            role.expect(client.submit(new OfferSplit(number, accept.claimantPercent(), accept.revealedVotes()))
                    .thenRun(() -> litigants.forEach(
                            litigant -> role.mail(litigant).splits().add(accept))));
        }
    }

    void acceptSplit() {
        Optional.ofNullable(role.mail(role.id()).splits().pollLast()).ifPresent(this::send);
    }

    boolean isStepping() {
        return isStepping;
    }

    private void takeTurns() {
        isDue = isStepping;
        if (!isStepping) {
            isStepping = true;
            role.expect(CompletableFuture.allOf(arbiter.step(), litigant.step()).whenComplete((none, failure) -> {
                isStepping = false;
                if (isDue) {
                    takeTurns();
                }
            }));
        }
    }
}
