package org.kingcobra.sim.live;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.EnumSet;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.ReplicaFault;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.StateMachine;
import org.kingcobra.sim.fault.Behaviour;

/** Each way to misbehave, in a real group under load: the answers stay right, the group goes on, and who can be proved faulty is named. */
class FaultyReplicasIT {
    private static final int ANSWERS = 600;
    /** A slow leader takes almost a second for each round. */
    private static final int SLOW_ANSWERS = Boolean.getBoolean("kingcobra.nightly") ? ANSWERS : 64;

    private static final int IN_FLIGHT = 16;
    private static final GroupOptions PATIENT =
            GroupOptions.DEFAULT.withClient(ClientOptions.DEFAULT.withTimeouts(1_000, 60_000));
    /** A minute, as the machine may be busy; docs/testing.md says what was measured. */
    private static final long SILENCE_MAX_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** What a replica cannot do without signing two things, or something that no client has signed. */
    private static final Set<Behaviour> PROVABLE =
            EnumSet.of(Behaviour.EQUIVOCATOR, Behaviour.FORGER, Behaviour.DOUBLE_VOTER, Behaviour.FALSE_REPLIES);

    /** Counts the commands that it has executed. */
    private static final class Counting implements StateMachine {
        private long count;

        @Override
        public Reply apply(Ordered command) {
            count++;
            return Reply.done(Long.toString(count));
        }

        @Override
        public ByteString snapshot() {
            return ByteString.copyFromUtf8(Long.toString(count));
        }

        @Override
        public void restore(ByteString snapshot) {
            count = Long.parseLong(snapshot.toStringUtf8());
        }
    }

    @ParameterizedTest
    @EnumSource
    void theGroupGoesOnWithRightAnswers(Behaviour behaviour) {
        int faulty = 0; // it leads first
        try (FaultyReplicas replicas = FaultyReplicas.start(4, PATIENT, Mount.of(Counting::new));
                Client client = replicas.group().client(Identities.generate())) {
            replicas.begin(faulty, behaviour);
            long longestNanos = countTo(client, behaviour == Behaviour.SLOW_LEADER ? SLOW_ANSWERS : ANSWERS);
            System.out.printf("%s: longest silence %d ms%n", behaviour, TimeUnit.NANOSECONDS.toMillis(longestNanos));
            assertTrue(longestNanos < SILENCE_MAX_NANOS, longestNanos + " ns");
            for (int more = 0; more < ANSWERS && PROVABLE.contains(behaviour) && !isProved(client); more++) {
                client.execute(Mount.STATE_MACHINE_TAG, ByteString.EMPTY);
            }
            assertTrue(isProved(client) || !PROVABLE.contains(behaviour));
            assertTrue(client.faults().stream().allMatch(fault -> fault.replica() == faulty), "nobody else is blamed");
        }
    }

    private static boolean isProved(Client client) {
        return client.faults().stream().anyMatch(ReplicaFault::isProof);
    }

    /** Returns the longest time without an answer, in ns. */
    private static long countTo(Client client, int answers) {
        Queue<CompletableFuture<Reply>> inFlight = new ArrayDeque<>();
        Set<String> counts = new TreeSet<>();
        long longestNanos = 0;
        long startNanos = System.nanoTime();
        long lastNanos = startNanos;
        for (int asked = 0; counts.size() < answers; ) {
            while (inFlight.size() < IN_FLIGHT && asked < answers) {
                inFlight.add(client.submit(Mount.STATE_MACHINE_TAG, ByteString.EMPTY));
                asked++;
            }
            assertTrue(
                    counts.add(inFlight.remove()
                            .orTimeout(1, TimeUnit.MINUTES)
                            .join()
                            .text()),
                    "each count once, in whatever order a leader chose");
            long now = System.nanoTime();
            longestNanos = Math.max(longestNanos, now - lastNanos);
            assertTrue(now - startNanos < 2 * SILENCE_MAX_NANOS, counts.size() + " answers in two minutes");
            lastNanos = now;
        }
        assertTrue(counts.stream().allMatch(count -> Integer.parseInt(count) <= answers));
        return longestNanos;
    }
}
