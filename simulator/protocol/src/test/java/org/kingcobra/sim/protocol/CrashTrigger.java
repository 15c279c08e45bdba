package org.kingcobra.sim.protocol;

import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.sim.internal.event.Observer;
import org.kingcobra.sim.internal.event.SimEvent;
import org.kingcobra.sim.internal.event.SimEvent.CheckpointStable;
import org.kingcobra.sim.internal.event.SimEvent.Executed;
import org.kingcobra.sim.internal.event.SimEvent.Sent;
import org.kingcobra.sim.internal.group.SimGroup;
import org.kingcobra.sim.internal.kernel.SimMessage;
import org.kingcobra.sim.internal.kernel.SimNetwork;

/**
 * Crashes a leader, or the next leader, at one step of the protocol, after a given number of peers have got its
 * message.
 */
public final class CrashTrigger implements Observer {
    /** The step at which the replica crashes. */
    public enum Step {
        PROPOSE,
        WRITE,
        ACCEPT,
        /** It has executed a batch, and has not replied yet. */
        EXECUTION,
        /** Asks for the regency that it will lead. */
        STOP,
        /** It receives the others' STOPDATAs. */
        STOP_DATA,
        SYNC,
        CHECKPOINT,
        /** Has just cut its log. */
        STABLE;

        /** Whether the step happens only in a leader change. */
        public boolean isOfLeaderChange() {
            return this == STOP || this == STOP_DATA || this == SYNC;
        }

        /** Whether the step is a message. */
        public boolean isMessage() {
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
    private boolean hasFired;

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
    public boolean hasFired() {
        return hasFired;
    }

    @Override
    public void on(SimEvent event) {
        switch (event) {
            case Sent sent -> onSent(sent);
            case Executed executed -> fireIf(step == Step.EXECUTION && executed.replicaId() == replicaId);
            case CheckpointStable stable -> fireIf(step == Step.STABLE && stable.replicaId() == replicaId);
            default -> {}
        }
    }

    private void onSent(Sent event) {
        if (event.message() instanceof SimMessage.Ordering ordering) {
            note(ordering.message());
            if (!hasFired && isStep(event.from(), event.to(), ordering.message())) {
                countCopy();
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

    /** Counts one copy of the message. If no peer is to get it, the copy is dropped. */
    private void countCopy() {
        seen++;
        if (copies == 0) {
            group.network().tap(replicaId, new Drop());
            group.after(0, () -> group.network().untap(replicaId));
        }
        if (seen >= copies) {
            fire();
        }
    }

    private void fire() {
        hasFired = true;
        group.machines().crash(replicaId);
        consequence.run();
    }

    private void fireIf(boolean isStep) {
        if (isStep && !hasFired && leader == replicaId) {
            fire();
        }
    }

    /** Drops the current message. */
    private static final class Drop implements SimNetwork.Tap<SimMessage> {
        @Override
        public void receive(int from, SimMessage message) {}

        @Override
        public void send(int to, SimMessage message) {}
    }
}
