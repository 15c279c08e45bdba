package org.kingcobra.sim.internal.group;

import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.sim.check.Observer;
import org.kingcobra.sim.check.SimEvent;
import org.kingcobra.sim.check.SimEvent.CheckpointStable;
import org.kingcobra.sim.check.SimEvent.Executed;
import org.kingcobra.sim.check.SimEvent.Sent;
import org.kingcobra.sim.internal.kernel.SimMessage;
import org.kingcobra.sim.internal.kernel.SimNetwork;

/** Crashes a leader, or a replica that is about to lead, at one step of the protocol, when so many peers were told of it. */
public final class CrashTrigger implements Observer {
    /** What it does. */
    public enum Step {
        PROPOSE,
        WRITE,
        ACCEPT,
        /** Of what it has decided, before a client hears of it. */
        EXECUTION,
        /** Asks for the regency that it will lead. */
        STOP,
        /** The others tell it what they know. */
        STOP_DATA,
        SYNC,
        CHECKPOINT,
        /** Has just cut its log. */
        STABLE;

        /** Whether it is one that only a change of leaders brings about. */
        public boolean isOfLeaderChange() {
            return this == STOP || this == STOP_DATA || this == SYNC;
        }

        /** Whether peers are told. */
        public boolean isSaid() {
            return this != EXECUTION && this != STABLE;
        }
    }

    private final SimGroup group;
    private final int replicaId;
    private final Step step;
    private final int copies;
    private Runnable consequence = () -> {};
    private int leader;
    private int seen;
    private boolean sprung;

    CrashTrigger(SimGroup group, int replicaId, Step step, int copies) {
        this.group = group;
        this.replicaId = replicaId;
        this.step = step;
        this.copies = copies;
    }

    int replicaId() {
        return replicaId;
    }

    void then(Runnable next) {
        consequence = next;
    }

    /** Whether it has happened. */
    public boolean isSprung() {
        return sprung;
    }

    @Override
public void on(SimEvent event) {
if (event instanceof Sent sent) {
onSent(sent);
} else if (event instanceof Executed executed) {
        springIf(step == Step.EXECUTION && executed.replicaId() == replicaId);
    } else if (event instanceof CheckpointStable stable) {
        springIf(step == Step.STABLE && stable.replicaId() == replicaId);
    }
}

private void onSent(Sent event) {
        if (event.message() instanceof SimMessage.Ordering ordering) {
            note(ordering.message());
            if (!sprung && isStep(event.from(), event.to(), ordering.message())) {
                told();
            }
        }
    }

    private void note(Message message) {
        if (message instanceof Message.Propose propose) {
            leader = propose.vote().replica();
        }
    }

    private boolean isStep(int from, int to, Message message) {
        boolean isMine = from == replicaId;
        return switch (step) {
            case PROPOSE -> isMine && message instanceof Message.Propose && leader == replicaId;
            case WRITE -> isMine && leader == replicaId && isVote(message, SignedKind.WRITE);
            case ACCEPT -> isMine && leader == replicaId && isVote(message, SignedKind.ACCEPT);
            case CHECKPOINT -> isMine && leader == replicaId && message instanceof Message.Checkpoint;
            case STOP ->
                isMine
                        && message instanceof Message.Stop stop
                        && leads(stop.vote().slot().regency());
            case STOP_DATA -> to == replicaId && message instanceof Message.StopData;
            case SYNC ->
                isMine
                        && message instanceof Message.Sync sync
                        && leads(sync.slot().regency());
            case EXECUTION, STABLE -> false;
        };
    }

    private static boolean isVote(Message message, SignedKind kind) {
        return message instanceof Message.VoteMessage cast && cast.vote().kind() == kind;
    }

    private boolean leads(long regency) {
        return regency % group.replicaCount() == replicaId;
    }

    /** The message in hand is the last that leaves it, or, where nobody is to hear of it, does not. */
    private void told() {
        seen++;
        if (copies == 0) {
            group.network().tap(replicaId, new Nothing());
            group.after(0, () -> group.network().untap(replicaId));
        }
        if (seen >= copies) {
            spring();
        }
    }

    private void spring() {
        sprung = true;
        group.crash(replicaId);
        consequence.run();
    }

    

    

    private void springIf(boolean isStep) {
        if (isStep && !sprung && leader == replicaId) {
            spring();
        }
    }

    /** Swallows the message in hand. */
    private static final class Nothing implements SimNetwork.Tap<SimMessage> {
        @Override
        public void receive(int from, SimMessage message) {}

        @Override
        public void send(int to, SimMessage message) {}
    }
}
