package org.kingcobra.workload;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.fusion.Interval;
import org.kingcobra.fusion.service.FusionConfig;
import org.kingcobra.fusion.service.FusionRequests.CreateChannel;
import org.kingcobra.fusion.service.FusionRequests.DeleteChannel;
import org.kingcobra.fusion.service.FusionRequests.GetChannel;
import org.kingcobra.fusion.service.FusionRequests.GetEvidence;
import org.kingcobra.fusion.service.FusionRequests.GetLatest;
import org.kingcobra.fusion.service.FusionRequests.GetRound;
import org.kingcobra.fusion.service.FusionRequests.SubmitReadings;
import org.kingcobra.fusion.service.Reading;
import org.kingcobra.sim.internal.session.Actor;
import org.kingcobra.sim.internal.session.Size;
import org.kingcobra.sim.random.RandomStream;

/**
 * A simulated sensor. It signs a true or a false reading in each round, and sometimes queries the result. The first
 * sensor owns the channel, and is also the bridge of {@link BridgedSensors} and of the {@link ChannelOwnerService},
 * whose channel it tries to delete.
 */
final class SensorActor implements Actor {
    private static final int OWNER = 0;
    private static final int ONE_IN_ASKS = 8;
    /** The largest error of a false reading. Some false readings overlap the honest ones, and some do not. */
    private static final int ERROR_MAX = 2 * Measurand.WIDTH_MAX;

    private final int me;
    private final List<ClientId> all;
    private final Size size;
    private final RandomStream random;
    private final FusionConfig config;
    private final boolean isFaulty;
    /** A handler for each unanswered operation. Answers arrive in the order of sending. */
    private final ArrayDeque<Consumer<Reply>> readers = new ArrayDeque<>();

    private int asked;
    private boolean isOpen;
    private boolean waits;
    private long round = 1;
    private long bridged;
    private long forDepot;

    SensorActor(int me, List<ClientId> all, Size size, RandomStream random, FusionConfig config, boolean isFaulty) {
        this.me = me;
        this.all = all;
        this.size = size;
        this.random = random;
        this.config = config;
        this.isFaulty = isFaulty;
    }

    @Override
    public List<RequestedOperation> next() {
        List<RequestedOperation> envelope = new ArrayList<>();
        if (waits || isDone()) {
            return envelope;
        }
        if (me == OWNER && asked == 0) {
            ask(envelope, new CreateChannel(config.channel(), config.rules()));
            ask(envelope, new CreateChannel(BridgedSensors.CHANNEL, BridgedSensors.rules(config.owner())));
            ask(envelope, new ChannelOwnerService.OpenDepot());
            isOpen = true;
        }
        if (!isOpen) {
            waits = true;
            ask(envelope, RequestedOperation.of(new GetChannel(config.channel())), reply -> {
                waits = false;
                isOpen = reply.isDone();
            });
            return envelope;
        }
        if (me == OWNER && random.below(2) == 0) {
            ask(envelope, BridgedSensors.values(bridged++));
        } else if (me == OWNER) {
            ask(envelope, ChannelOwnerService.values(forDepot++));
            if (forDepot % ONE_IN_ASKS == 1) {
                ask(envelope, new DeleteChannel(ChannelOwnerService.CHANNEL));
            }
        }
        int count = 1 + random.below(size.together());
        while (envelope.size() < count && !isDone()) {
            ask(envelope, random.below(ONE_IN_ASKS) == 0 ? inquiry() : new SubmitReadings(config, readings()));
        }
        return envelope;
    }

    private void ask(List<RequestedOperation> envelope, Request<?> request) {
        ask(envelope, RequestedOperation.of(request), reply -> {});
    }

    private void ask(List<RequestedOperation> envelope, RequestedOperation operation, Consumer<Reply> reader) {
        envelope.add(operation);
        readers.add(reader);
        asked++;
    }

    @Override
    public void answered(List<Reply> replies) {
        replies.forEach(reply -> readers.remove().accept(reply));
    }

    @Override
    public boolean isDone() {
        return asked >= size.operations();
    }

    private Request<?> inquiry() {
        long earlier = 1L + random.below((int) round);
        if (me == OWNER && random.below(2) == 0) {
            return new GetLatest(config.channel(), 2, Optional.of(earlier));
        }
        return random.below(2) == 0
                ? new GetRound(config.channel(), earlier)
                : new GetEvidence(config.channel(), random.pick(all));
    }

    /** Sends a reading for one of the next two rounds. */
    private List<Reading> readings() {
        List<Reading> readings = new ArrayList<>();
        for (int rounds = 1 + random.below(2); rounds > 0; rounds--) {
            Interval read = Measurand.read(me, round);
            readings.add(new Reading(round, read.lo(), read.hi()));
            if (isFaulty) {
                falsify(readings);
            }
            round++;
        }
        return readings;
    }

    /** Sends a false reading instead of the last one, or in addition to it. */
    private void falsify(List<Reading> readings) {
        Reading honest = readings.getLast();
        long off = random.below(2 * ERROR_MAX) - (long) ERROR_MAX;
        Reading moved = new Reading(round, honest.lo() + off, honest.hi() + off);
        switch (random.below(8)) {
            case 0 -> {} // sometimes a faulty sensor sends the true value
            case 1 -> readings.add(moved);
            case 2 -> replaceLast(readings, new Reading(round, honest.lo(), honest.lo() + Measurand.WIDTH_MAX + 1));
            case 3 -> replaceLast(readings, new Reading(round, honest.hi() + 1, honest.lo()));
            default -> replaceLast(readings, moved);
        }
    }

    private static void replaceLast(List<Reading> readings, Reading other) {
        readings.set(readings.size() - 1, other);
    }
}
