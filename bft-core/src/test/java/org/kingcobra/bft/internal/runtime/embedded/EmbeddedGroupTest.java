package org.kingcobra.bft.internal.runtime.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.execution.untyped.UntypedClient.untyped;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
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
