package org.kingcobra.workload.market;

import com.google.protobuf.ByteString;
import java.util.List;
import org.kingcobra.arbiter.ArbiterClient;
import org.kingcobra.arbiter.ArbiterProgram;
import org.kingcobra.arbiter.CaseId;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.sim.kernel.RandomStream;
import org.kingcobra.workload.market.Participant.Activity;
import org.kingcobra.workload.market.Participant.Place;

/** Arbiters who do what a case asks of them next: when they hear of it, and now and then in case they have not. */
final class Judging implements Activity {
    private static final int ONE_IN_LOOKS = 3;

    private final Place place;
    private final RandomStream random;
    private final ArbiterClient client;
    private final ArbiterProgram program;

    Judging(Place place, Client client, RandomStream random) {
        this.place = place;
        this.random = random;
        this.client = new ArbiterClient(client);
        ByteString secret = Digest.of(place.id().key()).bytes();
        this.program = new ArbiterProgram(place.id(), secret, ArbiterProgram.Strategy.HONEST);
        this.client.serve(program, place::expect);
    }

    @Override
    public void go() {
        if (place.isFounder()) {
            place.all()
                    .forEach(arbiter -> place.once(
                            "arbiter " + arbiter, () -> client.enrol(arbiter).thenApply(Reply::isDone)));
        }
        if (random.below(ONE_IN_LOOKS) == 0) {
            place.expect(client.openCases(new CaseId(1)).thenAccept(this::judge));
        }
    }

    private void judge(List<CaseId> open) {
        if (!open.isEmpty()) {
            place.expect(client.step(program, random.pick(open)));
        }
    }
}
