package org.kingcobra.bft.internal.runtime.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.request.UntypedClient.untyped;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Durability;
import org.kingcobra.bft.EngineGuarantees.Promise;
import org.kingcobra.bft.GroupClosedException;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.IndeterminateOutcomeException;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.StateMachine;
import org.kingcobra.bft.internal.contract.Counter;
import org.kingcobra.bft.internal.contract.FaultyAnswers;
import org.kingcobra.bft.internal.execution.untyped.Mounts;
import org.kingcobra.bft.internal.runtime.Links;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.model.Limits;

class EmbeddedGroupTest {
    @Test
    void theDefaultEngineDeclinesNoPromiseAndSaysWhereTheStateLives() {
        try (ReplicaGroup group = Replicas.embedded(4, Counter::new)) {
            assertEquals(List.of(Promise.values()), group.guarantees().promises());
            assertEquals(Durability.MEMORY, group.guarantees().durability());
        }
    }

    @Test
    void manyOperationsInFlightExecuteOnceEach() {
        try (ReplicaGroup group = Replicas.embedded(1, Mount.of(Counter::new));
                Client client = group.client(Identities.generate())) {
            List<CompletableFuture<Reply>> replies = new ArrayList<>();
            for (int i = 0; i < 10_000; i++) {
                replies.add(untyped(client).submit(Mount.STATE_MACHINE_TAG, ByteString.copyFromUtf8("1")));
            }
            replies.forEach(CompletableFuture::join);
            assertEquals("10000", client.execute("0").text());
        }
    }

    @Test
    void aMalformedCommandIsRefusedAndSaysWhatWasExpected() {
        try (ReplicaGroup group = Replicas.embedded(1, Mount.of(Counter::new));
                Client client = group.client(Identities.generate())) {
            Reply reply = client.execute("one");
            assertTrue(reply.is(CoreStatus.MALFORMED_COMMAND));
            assertEquals("expected a number", reply.text());
        }
    }

    @Test
    void aClosedClientSaysSo() {
        try (ReplicaGroup group = Replicas.embedded(1, Mount.of(Counter::new))) {
            Client client = group.client(Identities.generate());
            client.close();
            assertThrows(GroupClosedException.class, () -> client.execute("1"));
        }
    }

    @Test
    void aServiceThatThrowsRefusesTheCommandAndTheGroupGoesOn() {
        try (ReplicaGroup group = Replicas.embedded(1, Mount.of(Counter::new));
                Client client = group.client(Identities.generate())) {
            client.execute(Long.toString(Long.MAX_VALUE));
            assertTrue(client.execute("1").is(CoreStatus.SERVICE_FAILED));
            assertEquals(Long.toString(Long.MAX_VALUE), client.execute("0").text());
        }
    }

    /** The group refuses an announcement that a later operation of its replica has overtaken. */
    @Test
    void aGroupStartsWithItsServicesAlthoughAClockReadingOvertakesTheirAnnouncement() {
        AtomicLong seconds = new AtomicLong(); // A clock that jumps is reported in each period.
        GroupOptions options = GroupOptions.DEFAULT
                .withClock(() -> Instant.ofEpochSecond(seconds.addAndGet(10)))
                .withClockPeriod(Duration.ofMillis(1));
        Mount mount = Mounts.of(1, LateAnnouncements.SERVICE, space -> (command, context) -> Reply.DONE);
        try (ReplicaGroup group = GroupLauncher.embedded(1, options, LateAnnouncements::new, mount);
                Client client = group.client(Identities.generate())) {
            assertEquals(Reply.DONE, untyped(client).execute(1, ByteString.EMPTY));
        }
    }

    /**
     * Holds back the announcements of the launcher and of the replica itself, until a later clock reading is answered.
     * If none comes, a retransmission ends the wait.
     */
    private static final class LateAnnouncements implements Links {
        private static final String SERVICE = "announced-late";

        private final Links direct;
        private final Set<ByteString> held = new LinkedHashSet<>();
        private boolean isReleased;

        LateAnnouncements(Links direct) {
            this.direct = direct;
        }

        @Override
        public void send(int from, int to, Topic topic, ByteString message) {
            direct.send(from, to, topic, message);
        }

        @Override
        public synchronized void request(int to, ByteString envelope) {
            if (isReleased || !envelope.toStringUtf8().contains(SERVICE)) {
                direct.request(to, envelope);
            } else if (!held.add(envelope)) {
                release();
            }
        }

        @Override
        public void answer(int from, SignedReply reply, Consumer<SignedReply> client) {
            releaseIfBothAreHeld();
            client.accept(reply);
        }

        private synchronized void releaseIfBothAreHeld() {
            if (held.size() == 2) {
                release();
            }
        }

        private void release() {
            isReleased = true;
            held.forEach(envelope -> direct.request(0, envelope));
            held.clear();
        }
    }

    /** Neither its answer comes nor does the clock return. */
    @Test
    void aClockThatBlocksHoldsUpNoTimeout() {
        AtomicBoolean stuck = new AtomicBoolean();
        CountDownLatch end = new CountDownLatch(1);
        GroupOptions options = GroupOptions.DEFAULT
                .withClock(() -> Instant.EPOCH.plus(stuck.get() ? awaitForever(end) : 1, ChronoUnit.MICROS))
                .withClockPeriod(Duration.ofMillis(1))
                .withClient(ClientOptions.DEFAULT
                        .withRetryInterval(Duration.ofMillis(10))
                        .withTimeout(Duration.ofMillis(100)));
        var silent = FaultyAnswers.links((replica, leaf) -> stuck.get() ? ByteString.EMPTY : leaf);
        try (ReplicaGroup group = GroupLauncher.embedded(1, options, silent, Mount.of(Counter::new));
                Client client = group.client(Identities.generate())) {
            stuck.set(true);
            assertThrows(IndeterminateOutcomeException.class, () -> client.execute("1"));
            end.countDown();
        }
    }

    private static long awaitForever(CountDownLatch end) {
        Uninterruptibles.awaitUninterruptibly(end);
        return 1;
    }

    /** The command cannot be undone. A client that was told that it had no effect would send it again. */
    @Test
    void aStateMachinesEffectStandsAlthoughItsAnswerIsTooLarge() {
        StateMachine talkative = new Counter() {
            @Override
            public Reply apply(Ordered command) {
                Reply reply = super.apply(command);
                return reply.text().equals("1") ? Reply.done("1".repeat(Limits.RESULT_BYTES_MAX + 1)) : reply;
            }
        };
        try (ReplicaGroup group = Replicas.embedded(1, Mount.of(() -> talkative));
                Client client = group.client(Identities.generate())) {
            Reply untold = client.execute("1");
            assertTrue(untold.is(CoreStatus.RESULT_TOO_LARGE) && untold.effective());
            assertEquals("2", client.execute("1").text());
        }
    }
}
