package org.kingcobra.workload.market;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.fusion.service.FusionRequests.ShowReading;
import org.kingcobra.fusion.service.FusionRequests.SubmitReadings;
import org.kingcobra.fusion.service.FusionStatus;
import org.kingcobra.fusion.service.Reading;
import org.kingcobra.fusion.service.SignedReading;
import org.kingcobra.mac.PaymentSlip;
import org.kingcobra.mac.Spend;

/**
 * Finds in the ordered commands the clients that promised one coin to two receivers, or signed a reading to a receiver
 * that differs from the one in the order. A cheat is proven once the victim has brought the signed slip or reading in
 * time.
 */
final class FraudModel {
    /**
     * A client that must be convicted.
     *
     * @param about describes the fraud in reports
     */
    record Proven(ClientId cheat, String about) {}

    private record RoundOf(ClientId sensor, Digest rules, long round) {}

    private record Paid(ClientId receiver, long atMicros) {}

    /** Each redeemed slip and transferred coin, by coin and hop. */
    private final Map<String, Paid> paid = new HashMap<>(); // never iterated

    private final Map<RoundOf, Reading> ordered = new HashMap<>(); // never iterated
    private final List<Proven> proven = new ArrayList<>();
    private final long retentionMicros;

    /** @param retention the ledger keeps a payment for this long, and cannot prove a double spend without it */
    FraudModel(Duration retention) {
        this.retentionMicros = TimeUnit.MICROSECONDS.convert(retention);
    }

    /** The frauds that were proven since the last call. */
    List<Proven> takeProven() {
        List<Proven> taken = List.copyOf(proven);
        proven.clear();
        return taken;
    }

    /** A receiver has brought a slip before its deadline. */
    void redeemed(PaymentSlip slip, boolean isPaid, long nowMicros) {
        String coin = coinAndHop(slip.spend());
        Paid other = paid.get(coin);
        if (isPaid) {
            transferred(slip.spend(), nowMicros);
        } else if (other != null
                && !other.receiver().equals(slip.receiver())
                && nowMicros - other.atMicros() < retentionMicros) {
            proven.add(new Proven(slip.signer().asId(), coin));
        }
    }

    void transferred(Spend spend, long nowMicros) {
        paid.put(coinAndHop(spend), new Paid(spend.receiver(), nowMicros));
    }

    private static String coinAndHop(Spend spend) {
        return spend.coin() + " at hop " + spend.hop();
    }

    void answered(ByteString payload, ClientId signer, Reply reply) {
        NamedRequest.decode(payload, SubmitReadings.class)
                .ifPresent(submission -> NamedRequest.answer(submission, reply)
                        .value()
                        .ifPresent(statuses -> submitted(submission, signer, statuses)));
        NamedRequest.decode(payload, ShowReading.class).ifPresent(show -> shown(show.told(), signer, reply));
    }

    private void submitted(SubmitReadings submission, ClientId sensor, List<FusionStatus> statuses) {
        for (int i = 0; i < statuses.size(); i++) {
            if (statuses.get(i) == FusionStatus.ACCEPTED) {
                Reading reading = submission.readings().get(i);
                ordered.put(new RoundOf(sensor, submission.rules(), reading.round()), reading);
            }
        }
    }

    /** There is nothing to compare if the channel's rules have changed, or it no longer keeps the round. */
    private void shown(SignedReading told, ClientId receiver, Reply reply) {
        ClientId sensor = told.signer().asId();
        Optional<Reading> sent = Optional.ofNullable(
                ordered.get(new RoundOf(sensor, told.rules(), told.reading().round())));
        boolean isComparable =
                !reply.is(FusionStatus.SIGNED_UNDER_OTHER_RULES) && !reply.is(FusionStatus.NOTHING_TO_COMPARE);
        if (isComparable
                && receiver.equals(told.receiver())
                && sent.filter(said -> !said.equals(told.reading())).isPresent()) {
            proven.add(new Proven(sensor, "readings in channel " + told.channel()));
        }
    }
}
