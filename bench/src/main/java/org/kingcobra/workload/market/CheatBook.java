package org.kingcobra.workload.market;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.fusion.service.FusionAnswer;
import org.kingcobra.fusion.service.FusionStatus;
import org.kingcobra.fusion.wire.FusionCommand;
import org.kingcobra.fusion.wire.SignedReading;
import org.kingcobra.fusion.wire.SubmitReadings;
import org.kingcobra.mac.wire.Slip;

/**
 * Finds in the ordered commands who promised one coin to two receivers, or signed a reading to a receiver that differs from the one in the
 * order. A cheat is proven once the victim has brought the signed slip or reading in time.
 */
final class CheatBook {
    /**
     * Somebody who must be convicted.
     *
     * @param about the subject of the charge
     */
    record Proven(ClientId cheat, String about) {}

    private record Interval(long lo, long hi) {}

    /** To whom a coin went by a slip, by coin and hop. */
    private final Map<String, ClientId> paid = new HashMap<>(); // never iterated

    private final Map<String, Interval> ordered = new HashMap<>(); // never iterated
    private final List<Proven> proven = new ArrayList<>();

    /** What was proven since this was asked last. */
    List<Proven> takeProven() {
        List<Proven> taken = List.copyOf(proven);
        proven.clear();
        return taken;
    }

    /** A receiver has brought a slip before its deadline. */
    void redeemed(Slip slip, ClientId receiver, Reply reply) {
        for (int i = 0; i < slip.getCoinsCount(); i++) {
            String coin = "coin " + slip.getCoins(i) + " at hop " + slip.getHops(i);
            if (reply.isDone()) {
                paid.put(coin, receiver);
            } else if (!paid.getOrDefault(coin, receiver).equals(receiver)) {
                proven.add(new Proven(new ClientId(slip.getPayer()), coin));
            }
        }
    }

    void answered(FusionCommand command, ClientId signer, Reply reply) {
        switch (command.getCommandCase()) {
            case SUBMIT_READINGS ->
                FusionAnswer.statuses(reply)
                        .value()
                        .ifPresent(statuses -> submitted(command.getSubmitReadings(), signer, statuses));
            case SHOW_READING -> shown(command.getShowReading().getReading(), signer, reply);
            default -> {} // tells nobody of a reading
        }
    }

    private void submitted(SubmitReadings submission, ClientId sensor, List<FusionStatus> statuses) {
        for (int i = 0; i < statuses.size(); i++) {
            if (statuses.get(i) == FusionStatus.ACCEPTED) {
                ordered.put(
                        sensor + " " + submission.getRules() + " " + submission.getRound(i),
                        new Interval(submission.getLo(i), submission.getHi(i)));
            }
        }
    }

    /** Where the channel has other rules by now, or keeps the round no longer, there is nothing to compare. */
    private void shown(SignedReading told, ClientId receiver, Reply reply) {
        ClientId sensor = new ClientId(told.getSensor());
        Optional<Interval> sent =
                Optional.ofNullable(ordered.get(sensor + " " + told.getRules() + " " + told.getRound()));
        boolean isComparable =
                !reply.is(FusionStatus.SIGNED_UNDER_OTHER_RULES) && !reply.is(FusionStatus.NOTHING_TO_COMPARE);
        if (isComparable
                && receiver.key().equals(told.getReceiver())
                && sent.filter(said -> !said.equals(new Interval(told.getLo(), told.getHi())))
                        .isPresent()) {
            proven.add(new Proven(sensor, "readings in channel " + told.getChannel()));
        }
    }
}
