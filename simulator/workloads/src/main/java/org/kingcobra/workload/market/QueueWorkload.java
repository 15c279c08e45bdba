package org.kingcobra.workload.market;

import com.google.common.collect.ImmutableList;
import org.kingcobra.bft.Client;
import org.kingcobra.sim.internal.session.Session;
import org.kingcobra.sim.internal.session.Setting;
import org.kingcobra.sim.internal.session.Size;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.workload.market.Participant.Role;

/** Staff and customers that share a work queue and a topic, whose owner grants and revokes the rights to them. They also work on a service's jobs, and repeat payments under old request ids. */
public final class QueueWorkload extends ActivityWorkload {
    /** The owner and a customer. */
    private static final int CLIENTS_MIN = 2;

    private static final int LONG_STRETCH = 12;

    public QueueWorkload() {
        this(new ActivityCounts());
    }

    QueueWorkload(ActivityCounts tally) {
        super(tally);
    }

    @Override
    public String name() {
        return "queues";
    }

    @Override
    public boolean hasCustomers() {
        return true;
    }

    /** The answer to a request id expires only after more than sixty clock readings. */
    @Override
    public int stretch() {
        return LONG_STRETCH;
    }

    @Override
    public Size sizeFor(Size load) {
        return new Size(
                load.clients() == 0 ? 0 : Math.max(CLIENTS_MIN, load.clients()), load.operations(), load.together());
    }

    @Override
    public Session begin(Setting setting) {
        return new MarketSession(setting, tally, QueueWorkload::activities);
    }

    private static ImmutableList<Activity> activities(Role role, Client client, RandomStream random) {
        QueueActivity basics = new QueueActivity(role, client, random);
        WorkerActivity working = new WorkerActivity(role, client, random, basics);
        OwnerActivity managing = new OwnerActivity(role, client, random);
        TaskActivity tasks = new TaskActivity(role, client, random, basics);
        return ImmutableList.of(
                basics,
                basics,
                basics,
                working,
                working,
                tasks,
                tasks,
                new SubscriberActivity(role, client, random),
                new RetryActivity(role, client, random),
                managing,
                role.isFounder() ? managing : working);
    }
}
