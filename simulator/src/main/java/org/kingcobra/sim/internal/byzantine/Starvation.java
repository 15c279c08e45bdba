package org.kingcobra.sim.internal.byzantine;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.MessageBodyId;
import org.kingcobra.bft.internal.message.Slot;

/**
 * Starves the f correct replicas that lead after a faulty one, so that they lose their turns. All replicas with this
 * behavior act together. They withhold batches from the victims, and offer them decisions that they never send.
 */
final class Starvation implements Misbehavior {
    private static final int CLAIMED_DECISIONS = 500;
    private static final int CLAIMED_BYTES = 1 << 20;

    private final BehaviorContext context;
    private final Set<Integer> starvers;

    /** How many tenths of a faulty leader's term pass before it withholds. A late start leaves less time to catch up. */
    private final int calmTenths;

    /** Whether a victim gets one old proposal for each STATUS, so that its peers see progress and repeat nothing. */
    private final boolean trickles;

    /** Whether it casts no vote for a correct leader, whose quorum then needs the victims. */
    private final boolean abstains;

    private final TreeMap<Integer, ArrayDeque<Message>> withheld = new TreeMap<>();
    private final TreeMap<Integer, Long> executed = new TreeMap<>();
    private Slot regency = new Slot(0, 0, 0);
    private boolean isWithholding;

    Starvation(BehaviorContext context) {
        this.context = context;
        this.starvers = context.environment.plan().starvers;
        starvers.add(context.replicaId());
        calmTenths = context.random.pick(List.of(0, 0, 6, 8, 9));
        trickles = context.onceIn(3);
        abstains = context.onceIn(2);
        beginTurn();
    }

    private void beginTurn() {
        Slot begun = regency;
        withheld.clear();
        isWithholding = !starvers.contains(leader(0));
        context.environment.after(
                context.environment.settings().termMicros() * calmTenths / 10,
                () -> isWithholding |= regency.equals(begun));
    }

    private void follow(Message message) {
        if (message instanceof Message.Sync sync
                && sync.slot().membership() == context.environment.membership().id()
                && !sync.slot().equals(regency)) {
            regency = sync.slot();
            beginTurn();
        }
    }

    private int leader(long regenciesLater) {
        return context.environment.membership().leader(Math.max(0, regency.regency() + regenciesLater));
    }

    /** The f correct successors of the latest faulty leader, until their turns are over. */
    private List<Integer> victims() {
        Membership membership = context.environment.membership();
        int f = membership.size().f();
        int last = 0;
        while (last >= -f && !starvers.contains(leader(last))) {
            last--;
        }
        List<Integer> victims = new ArrayList<>();
        for (int later = 1; isWithholding && last >= -f && later <= 2 * f && victims.size() < f; later++) {
            if (!starvers.contains(leader(last + later))) {
                victims.add(leader(last + later));
            }
        }
        return victims;
    }

    @Override
    public List<Message> instead(int to, Message honest) {
        follow(honest);
        boolean bringsBatch = honest instanceof Message.Propose
                || honest instanceof Message.Decided
                || honest instanceof Message.FoundBatch
                || honest instanceof Message.Have;
        if (bringsBatch && victims().contains(to)) {
            if (trickles && honest instanceof Message.Propose) {
                withheld.computeIfAbsent(to, _ -> new ArrayDeque<>()).add(honest);
            }
            return List.of();
        }
        boolean isForCorrectLeader = honest instanceof Message.VoteMessage && !starvers.contains(leader(0));
        return abstains && isForCorrectLeader ? List.of() : List.of(honest);
    }

    @Override
    public void heard(int from, Message message) {
        follow(message);
        if (message instanceof Message.Status status) {
            executed.put(from, status.executed());
            ArrayDeque<Message> late = withheld.getOrDefault(from, new ArrayDeque<>());
            if (!late.isEmpty()) {
                context.environment.send(from, late.remove());
            }
        }
    }

    @Override
    public void takeInitiative() {
        for (int victim : victims()) {
            long first = executed.getOrDefault(victim, 0L) + 1;
            context.environment.send(
                    victim, new Message.Have(MessageBodyId.decisions(first, first + CLAIMED_DECISIONS), CLAIMED_BYTES));
        }
    }
}
