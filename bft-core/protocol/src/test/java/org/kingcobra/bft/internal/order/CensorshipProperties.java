package org.kingcobra.bft.internal.order;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;
import org.kingcobra.bft.internal.message.Admission;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Message;

/**
 * A faulty leader never orders one envelope. In each round its accomplices send a follower other envelopes, which the
 * leader orders in time. The follower must suspect the leader in every case.
 */
class CensorshipProperties {
    /** The first round may be older than the censored envelope, and a leader may hold it for almost a timeout. */
    private static final int SUSPECTED_MILLIS = 2_000;

    /** A round of envelopes, which the keys sign in turn. */
    record Burst(int envelopes, int keys, int bytes, boolean isForwarded) {}

    /**
     * @param holds whether the leader orders each round only after the next one was sent
     * @param forwardsVictim whether the leader forwards the censored envelope before each round
     */
    record Attack(int victimBytes, int roundMillis, boolean holds, boolean forwardsVictim, List<Burst> round) {}

    @Provide
    Arbitrary<Attack> attacks() {
        Arbitrary<Integer> bytes = Arbitraries.of(50, 50, 50, 5_000, 12_000, 22_000, 30_000, 40_000, 200_000);
        Arbitrary<Boolean> coin = Arbitraries.of(false, true);
        Arbitrary<Burst> bursts = Combinators.combine(
                        Arbitraries.of(1, 2, 5, 26, 40), Arbitraries.of(1, 2, 5, 40), bytes, coin)
                .as(Burst::new);
        return Combinators.combine(
                        bytes,
                        Arbitraries.of(300, 700, 900),
                        coin,
                        coin,
                        bursts.list().ofMinSize(1).ofMaxSize(3))
                .as(Attack::new);
    }

    @Property(tries = 100)
    @Tag("heavy")
    void theLeaderIsSuspected(@ForAll("attacks") Attack attack) {
        assertSuspectedWithin(SUSPECTED_MILLIS, attack);
    }

    @Example
    void smallEnvelopesOfManyKeysDoNotRestartTheTimer() {
        List<Burst> round = List.of(new Burst(1, 1, 22_000, false), new Burst(5, 5, 50, false));
        assertSuspectedWithin(1_100, new Attack(5_000, 700, false, false, round));
    }

    @Example
    void aBurstThatFillsThePoolDoesNotDisplaceTheOldestEnvelope() {
        assertSuspectedWithin(2_000, new Attack(30_000, 700, false, false, List.of(new Burst(26, 5, 50, false))));
    }

    @Example
    void aLeaderCannotStopAnEnvelopesTimerByForwardingIt() {
        List<Burst> round = List.of(new Burst(1, 1, 50, false), new Burst(2, 2, 200_000, false));
        assertSuspectedWithin(SUSPECTED_MILLIS, new Attack(200_000, 300, true, true, round));
    }

    private static void assertSuspectedWithin(int millis, Attack attack) {
        Run run = new Run(attack);
        for (int now = 0; now < millis && !run.suspects; now += 10) {
            run.advanceTo(now);
        }
        assertTrue(run.suspects, attack::toString);
    }

    private static final class Run {
        /** The follower's pool holds one envelope of each key, and less than the largest rounds. */
        final TestReplica follower = ForwardingTest.node(2, 64, 1 << 25);

        final Attack attack;
        final ByteString victim;
        final List<ByteString> unordered = new ArrayList<>();
        int retryMillis = 50;
        int envelopes;
        boolean suspects;

        Run(Attack attack) {
            this.attack = attack;
            this.victim = envelope('!', "", attack.victimBytes);
        }

        static ByteString envelope(int client, String name, int bytes) {
            return ByteString.copyFromUtf8((char) client + name + "x".repeat(bytes - 1 - name.length()));
        }

        void advanceTo(int millis) {
            follower.now = 1 + 1_000L * millis;
            if (follower.replica.nextWakeMicros() <= follower.now) {
                watch(follower.tickAt(follower.now));
            }
            if (millis % attack.roundMillis == (attack.holds ? 0 : attack.roundMillis - 100)) {
                playRound(millis);
            }
            if (millis >= retryMillis) {
                retryMillis = millis + (submit(victim, millis) == Admission.Outcome.BUSY ? 200 : 2_000);
            }
        }

        void playRound(int millis) {
            List<ByteString> sent = new ArrayList<>();
            if (attack.forwardsVictim) {
                watch(follower.receive(0, new Message.Forward(victim)));
            }
            for (Burst burst : attack.round) {
                for (int i = 0; i < burst.envelopes; i++) {
                    ByteString envelope = envelope('A' + i % burst.keys, Integer.toString(envelopes++), burst.bytes);
                    if (burst.isForwarded) {
                        watch(follower.receive(0, new Message.Forward(envelope)));
                    }
                    if (submit(envelope, millis) != Admission.Outcome.BUSY) {
                        sent.add(envelope);
                    }
                }
            }
            List<ByteString> due = List.copyOf(attack.holds ? unordered : sent);
            unordered.clear();
            unordered.addAll(sent);
            if (!due.isEmpty()) {
                long sequence = follower.replica.executed() + 1;
                watch(follower.decides(sequence, Batch.of(due)));
                watch(follower.executes(sequence));
            }
        }

        Admission.Outcome submit(ByteString envelope, int millis) {
            Admission admission = follower.replica.submit(envelope, follower.now);
            if (admission.displaced().contains(victim)) {
                retryMillis = Math.min(retryMillis, millis + 200);
            }
            watch(follower.replica.step(new Event.Settled(), follower.now));
            return admission.outcome();
        }

        /** The leader answers every PING. */
        void watch(List<Effect> effects) {
            List<String> sent = TestReplica.sent(effects);
            suspects |= sent.contains("Suspect");
            if (sent.contains("Ping >0")) {
                watch(follower.receive(0, new Message.Pong()));
            }
        }
    }
}
