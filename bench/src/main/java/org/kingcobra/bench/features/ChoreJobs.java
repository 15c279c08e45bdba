package org.kingcobra.bench.features;

import java.util.function.IntConsumer;
import org.kingcobra.bft.events.EventFollower;
import org.kingcobra.bft.events.EventPosition;

/** The jobs with timers and events. */
final class ChoreJobs {
    /** The timers or events of one command. */
    private static final int PER_COMMAND = 100;

    private static final long POLL_MILLIS = 20;

    private ChoreJobs() {}

    /** Sets timers that are due, and waits until all have run. */
    static Job.Run timers(Site site, Door door, int size) {
        return () -> {
            long goal = door.call(new Chores.AlarmsRung()) + size;
            inCommands(site, size, count -> door.call(new Chores.SetAlarms(count)));
            while (door.call(new Chores.AlarmsRung()) < goal) {
                Thread.sleep(POLL_MILLIS);
            }
        };
    }

    static Job.Run publish(Site site, Door door, int size) {
        return () -> inCommands(site, size, count -> door.call(new Chores.PublishTicks(count)));
    }

    /** Reads events that are stored already. */
    static Job.Run follow(Site site, Door door, int size) throws InterruptedException {
        EventPosition start = publishInJava(site, size);
        return () -> door.follow(start, size);
    }

    /** Publishes events, and waits until the door has them all. */
    static Job.Run project(Site site, Door door, int size) {
        return () -> door.follow(publishInJava(site, size), size);
    }

    /** Returns the position before the new events. */
    private static EventPosition publishInJava(Site site, int size) throws InterruptedException {
        try (EventFollower<Chores.Tick> follower = EventFollower.of(site.caller(), Chores.NAME, Chores.Tick.class)) {
            follower.seekToNewest();
            EventPosition start = follower.next().position();
            inCommands(site, size, count -> site.caller().call(new Chores.PublishTicks(count)));
            return start;
        }
    }

    private static void inCommands(Site site, int size, IntConsumer command) {
        site.inParallel(
                Math.ceilDiv(size, PER_COMMAND),
                number -> command.accept(Math.min(PER_COMMAND, size - number * PER_COMMAND)));
    }
}
