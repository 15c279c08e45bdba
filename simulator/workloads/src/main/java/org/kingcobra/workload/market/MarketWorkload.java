package org.kingcobra.workload.market;

import com.google.common.collect.ImmutableList;
import java.util.ArrayDeque;
import java.util.Optional;
import org.kingcobra.bft.Client;
import org.kingcobra.sim.internal.session.Session;
import org.kingcobra.sim.internal.session.Setting;
import org.kingcobra.sim.internal.session.Size;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.workload.market.Participant.Role;
import org.kingcobra.workload.market.ReadingActivity.Standing;

/**
 * All services of the library in one group: payments, escrows, requests, queues, topics, sensors and cases. All use the
 * shipped client classes, on several devices that crash now and then. In some groups one cheats. Clocks run faster than the network, so that deadlines pass.
 */
public final class MarketWorkload extends ActivityWorkload {
    /** Two parties and one arbiter. */
    private static final int CLIENTS_LEAST = 3;

    public MarketWorkload() {
        this(new ActivityCounts());
    }

    MarketWorkload(ActivityCounts tally) {
        super(tally);
    }

    @Override
    public String name() {
        return "market";
    }

    @Override
    public int lots() {
        return 2;
    }

    @Override
    public Size sizeFor(Size load) {
        int clients = load.clients() == 0 ? 0 : Math.max(CLIENTS_LEAST, load.clients());
        return new Size(clients, load.operations(), load.together());
    }

    @Override
    public Session begin(Setting setting) {
        return new MarketSession(setting, tally, MarketWorkload::activities);
    }

    /** In half of the groups the goods have a dispute window. In a quarter, payers with open slips also pay by amount. */
    private static ImmutableList<Activity> activities(Role role, Client client, RandomStream random) {
        PaymentActivity paying = new PaymentActivity(role, client, random);
        CourtActivity judging = new CourtActivity(role, client, random);
        boolean isDisputable = (role.group().bytes().byteAt(2) & 1) == 0;
        TradeActivity trading =
                new TradeActivity(role, client, random, paying, isDisputable ? Optional.of(judging) : Optional.empty());
        ArrayDeque<Standing> standing = new ArrayDeque<>();
        return ImmutableList.of(
                paying,
                paying,
                new SlipActivity(
                        role,
                        client,
                        random,
                        paying,
                        /* paysByAmount= */ role.group().bytes().byteAt(5) % 4 == 0),
                trading,
                trading,
                new QueueActivity(role, client, random),
                new SensorActivity(role, client, random, standing),
                new ReadingActivity(role, client, random, standing),
                judging);
    }
}
