package org.kingcobra.bft.internal.order;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.bft.internal.message.Admission;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Incarnation;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.pool.EnvelopeWork;
import org.kingcobra.bft.membership.Authority;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.testing.TestKeys;

/** Envelopes that a leader passes over, while it serves others. An envelope's first character names its client. */
class ForwardingTest {
    private static final int TIMEOUT_MILLIS = 1_000;
    private static final OrderSettings SETTINGS =
            OrderSettings.DEFAULT.withWindow(8, 1 << 20).withTimersMicros(1_000L * TIMEOUT_MILLIS, 100_000, 1_000_000);

    private final TestReplica follower = node(2);
    /** When an envelope of client 1 was forwarded. */
    private final List<Long> forwardsMillis = new ArrayList<>();

    private final List<Long> suspicionsMillis = new ArrayList<>();

    private static TestReplica node(int replicaId) {
        return node(replicaId, 32, 1 << 20);
    }

    static TestReplica node(int replicaId, int pendingEnvelopesMax, int batchBytesMax) {
        return new TestReplica(
                replicaId,
                Incarnation.first(4),
                SETTINGS.withPendingEnvelopesMax(pendingEnvelopesMax).withBatchesUpTo(400, batchBytesMax),
                new TestReplica.Trust() {
                    @Override
                    public Applicant admits(ByteString envelope, Digest digest) {
                        return Applicant.of(
                                new ClientId(Digest.of(envelope.substring(0, 1)).bytes()));
                    }
                });
    }

    private static String envelope(int client, int bytes) {
        return client + "x".repeat(bytes - 1);
    }

    private static Admission submit(TestReplica node, String envelope) {
        return node.replica.submit(ByteString.copyFromUtf8(envelope), node.now);
    }

    @ParameterizedTest
    @CsvSource({"false, TAKEN", "true, BUSY"})
    void aLeaderTakesFewRequestsAndNoForwardOfAThrottledKey(boolean isThrottled, Admission.Outcome outcome) {
        TestReplica leader = new TestReplica(0, Incarnation.first(4), SETTINGS, new TestReplica.Trust() {
            @Override
            public Applicant admits(ByteString envelope, Digest digest) {
                return Applicant.of(ClientId.keyless(Digest.ZERO), isThrottled);
            }
        });
        assertEquals(
                isThrottled,
                TestReplica.sent(leader.receive(2, new Message.Forward(ByteString.copyFromUtf8("forwarded"))))
                        .isEmpty());
        for (int i = 0; i < RequestAdmission.THROTTLED_PER_SECOND; i++) {
            assertEquals(Admission.Outcome.TAKEN, submit(leader, "early " + i).outcome());
        }
        assertEquals(outcome, submit(leader, "requested").outcome());
    }

    @Test
    void aFloodOfThrottledKeysLeavesEachSuspendedPartyOneRequest() {
        List<ClientId> keys = IntStream.range(0, 3)
                .mapToObj(client -> TestKeys.named("client " + client).id())
                .toList();
        TestReplica node = new TestReplica(2, Incarnation.first(4), SETTINGS, new TestReplica.Trust() {
            @Override
            public Applicant admits(ByteString envelope, Digest digest) {
                return Applicant.of(keys.get(envelope.byteAt(0) - '0'), /* isThrottled= */ true);
            }
        });
        ConfigurationChain chain = TestReplica.MEMBERSHIP.chain();
        Configuration governed =
                new Configuration(1, chain.newest().members(), Optional.of(new Authority(keys.subList(0, 2), 2)));
        node.replica.learn(chain.trusting(List.of(ConfigurationChain.ChainLink.unsigned(governed))));

        List<Long> taken = IntStream.range(0, 3)
                .mapToObj(client -> IntStream.range(1, 9)
                        .filter(bytes -> submit(node, envelope(client, bytes)).outcome() == Admission.Outcome.TAKEN)
                        .count())
                .toList();

        assertEquals(List.of(RequestAdmission.THROTTLED_PER_SECOND + 1L, 1L, 0L), taken);
    }

    private void watch(List<Effect> effects) {
        for (Effect effect : effects) {
            if (effect instanceof Effect.Send send
                    && send.message() instanceof Message.Forward forward
                    && forward.envelope().byteAt(0) == '1') {
                forwardsMillis.add(follower.now / 1_000);
            } else if (effect instanceof Effect.Send send && send.message() instanceof Message.Have have) {
                watch(follower.receive(send.to(), new Message.Want(have.body())));
            } else if (effect instanceof Effect.Broadcast all && all.message() instanceof Message.Suspect) {
                suspicionsMillis.add(follower.now / 1_000);
            }
        }
    }

    /** The leader answers every PING. */
    private void advanceTo(int millis) {
        follower.now = 1 + 1_000L * millis;
        if (follower.replica.nextWakeMicros() <= follower.now) {
            List<Effect> effects = follower.tickAt(follower.now);
            watch(effects);
            if (TestReplica.sent(effects).contains("Ping >0")) {
                watch(follower.receive(0, new Message.Pong()));
            }
        }
    }

    private void order(Batch batch) {
        long sequence = follower.replica.executed() + 1;
        watch(follower.decides(sequence, batch));
        watch(follower.executes(sequence));
    }

    /** Client 2 is served every 10 ms, and the victims repeat their requests. */
    private void censor(int millis, String... victims) {
        for (int now = 0; now < millis; now++) {
            advanceTo(now);
            if (now % 200 == 0) {
                List.of(victims).forEach(victim -> watch(follower.submit(victim)));
            }
            if (now % 10 == 5) {
                watch(follower.submit("2 " + now));
            } else if (now % 10 == 7) {
                order(TestReplica.batch("2 " + (now - 2)));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 30_000, 100_000, 900_000})
    void aLeaderThatCensorsAnEnvelopeOfAnySizeIsSuspectedInTime(int bytes) {
        censor(TIMEOUT_MILLIS + 10, envelope(1, bytes));

        assertEquals(List.of((long) TIMEOUT_MILLIS), suspicionsMillis);
        assertEquals(2, forwardsMillis.size(), forwardsMillis::toString);
    }

    @Test
    void onlyTheOldestEnvelopeIsForwarded() {
        censor(TIMEOUT_MILLIS / 2, envelope(3, 30_000), envelope(1, 20_000));
        assertEquals(List.of(), forwardsMillis);
        order(TestReplica.batch(envelope(3, 30_000)));
        advanceTo(TIMEOUT_MILLIS / 2);
        assertEquals(List.of(TIMEOUT_MILLIS / 2L), forwardsMillis);
    }

    @Test
    void aLeaderThatServesTheOldestEnvelopeInTimeIsNeverSuspectedHoweverLongTheOthersWait() {
        IntStream.range(0, 10).forEach(i -> watch(follower.submit("2 " + i)));
        for (int now = 1; now <= 4_500; now++) {
            advanceTo(now);
            if (now % 900 == 0) {
                order(TestReplica.batch("2 " + (now / 900 - 1)));
            }
        }
        assertEquals(List.of(), suspicionsMillis);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyAnExecutedOperationRestartsTheTimerOfAnUnfinishedEnvelope(boolean hasProgressed) {
        Batch batch = TestReplica.batch("1 long");
        ClientId key = new ClientId(Digest.ZERO.bytes());
        EnvelopeWork work = new EnvelopeWork(batch.digests().get(0), key, 6, 1_000, hasProgressed, false);
        watch(follower.submit("1 long"));
        for (int now = 1; now <= TIMEOUT_MILLIS; now++) {
            advanceTo(now);
            if (now % 300 == 0) {
                watch(follower.decides(now / 300, batch));
                watch(follower.handle(new Event.Executed(now / 300, Optional.empty(), List.of(work))));
            }
        }
        assertEquals(hasProgressed ? List.of() : List.of((long) TIMEOUT_MILLIS), suspicionsMillis);
    }

    @Test
    void aRepeatedEnvelopeGetsBusyOnlyWhileOthersAreExecutedAheadOfIt() {
        submit(follower, "1 waits");
        follower.now += 600_000;
        assertEquals(Admission.Outcome.KNOWN, submit(follower, "1 waits").outcome());
        order(TestReplica.batch("2 other"));
        assertEquals(Admission.Outcome.BUSY, submit(follower, "1 waits").outcome());
        assertEquals(1, follower.replica.pendingEnvelopes());
    }

    @Test
    void envelopesThatOnlyTheLeaderGotHideNoSkippedOne() {
        watch(follower.submit("1 cut off"));
        Batch open = Batch.EMPTY;
        for (int now = 0; now < TIMEOUT_MILLIS / 8; now += 5) {
            advanceTo(now);
            watch(follower.submit("2 " + now));
            Batch next = TestReplica.batch("2 " + now, "0 " + now);
            watch(follower.receive(0, TestReplica.propose(0, 1 + now / 5, next)));
            if (!open.isEmpty()) {
                order(open);
            }
            open = next;
        }

        assertEquals(1, forwardsMillis.size());
        assertTrue(forwardsMillis.get(0) >= TIMEOUT_MILLIS / 16, forwardsMillis::toString);
    }

    @ParameterizedTest
    @CsvSource({"200, false", "900000, false", "200, true", "900000, true"})
    void aForwardedEnvelopeBeginsABatchDespiteAFloodOfKeys(int bytes, boolean wasPending) {
        TestReplica leader = node(0);
        ByteString forwarded = ByteString.copyFromUtf8(envelope(1, bytes));
        submit(leader, "2 oldest");
        if (wasPending) {
            submit(leader, forwarded.toStringUtf8());
        }
        leader.replica.step(new Event.Received(2, new Message.Forward(forwarded)), leader.now);
        for (char key = 'A'; key <= 'z'; key++) {
            submit(leader, key + " flood");
        }

        assertEquals(forwarded, written(leader).envelopes().get(0));
    }

    @Test
    void aPeerHasOneSlot() {
        TestReplica leader = node(0);
        for (int i = 0; i < 100; i++) {
            leader.replica.step(
                    new Event.Received(2, new Message.Forward(ByteString.copyFromUtf8("1 " + i))), leader.now);
        }
        assertEquals(TestReplica.batch("1 99"), written(leader));
    }

    @Test
    void aLeaderDropsSpentEnvelopesAndProposesTheNextOnesAtOnce() {
        TestReplica leader = new TestReplica(0, Incarnation.first(4), TestReplica.SETTINGS, new TestReplica.Trust() {
            @Override
            public Batch proposable(Batch all) {
                return all.only(i -> !isSpent(all.envelopes().get(i), Digest.ZERO));
            }
        });
        List.of("spent 1", "spent 2", "spent 3", "open").forEach(envelope -> submit(leader, envelope));
        assertEquals(TestReplica.batch("open"), written(leader));
        assertEquals(1, leader.replica.pendingEnvelopes());
    }

    /** The first batch that the leader logs when its inbox is empty. */
    private static Batch written(TestReplica leader) {
        return leader.replica.step(new Event.Settled(), leader.now).stream()
                .filter(effect -> effect instanceof Effect.Append append && append.entry() instanceof LogRecord.Wrote)
                .map(effect -> ((LogRecord.Wrote) ((Effect.Append) effect).entry()).batch())
                .findFirst()
                .orElseThrow();
    }
}
