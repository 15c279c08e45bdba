package org.kingcobra.workload.market;

import com.google.common.collect.ImmutableList;
import java.util.Optional;
import org.kingcobra.bft.Client;
import org.kingcobra.sim.internal.session.Session;
import org.kingcobra.sim.internal.session.Setting;
import org.kingcobra.sim.internal.session.Size;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.workload.market.Participant.Role;

/**
 * Members that sell, buy, dispute and judge, with the shipped programs of the court. Among them are a cheating seller,
 * a rival that disputes everything, a corrupt arbiter and, in half of the groups, a double spender.
 */
public final class CourtWorkload extends ActivityWorkload {
    /** Two litigants and a panel of two. An appeal needs eight clients. */
    private static final int CLIENTS_MIN = 4;

    private static final int ONE_IN_CHEATS = 3;

    public CourtWorkload() {
        this(new ActivityCounts());
    }

    CourtWorkload(ActivityCounts tally) {
        super(tally);
    }

    @Override
    public String name() {
        return "court";
    }

    /** A group that is too small gets more clients, which share its operations. */
    @Override
    public Size sizeFor(Size load) {
        if (load.clients() == 0 || load.clients() >= CLIENTS_MIN) {
            return load;
        }
        int operations = load.operations() * load.clients() / CLIENTS_MIN;
        return new Size(CLIENTS_MIN, operations, load.together());
    }

    @Override
    public Session begin(Setting setting) {
        return new MarketSession(setting, tally, CourtWorkload::activities);
    }

    /** A member that has turns to take begins nothing new, so that cases end within a short run. */
    private static ImmutableList<Activity> activities(Role role, Client client, RandomStream random) {
        PaymentActivity paying = new PaymentActivity(role, client, random);
        CourtActivity judging = new CourtActivity(role, client, random);
        TradeActivity trading = new TradeActivity(role, client, random, paying, Optional.of(judging));
        SlipActivity promising = new SlipActivity(role, client, random, paying, /* paysByAmount= */ false);
        return ImmutableList.of(new Activity(role, client, random) {
            @Override
            void go() {
                paying.mintOnce();
                if (judging.isStepping()) {
                    judging.acceptSplit();
                    trading.deliver();
                    return;
                }
                judging.go();
                trading.go();
                if (role.isCheat()
                        ? random.below(ONE_IN_CHEATS) == 0
                        : !role.mail(role.id()).slips().isEmpty()) {
                    promising.go();
                }
            }
        });
    }
}
