package org.kingcobra.bft.internal.execution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.EnvelopeCheck;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.ServiceCell;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.status.Breaker;

/** The scope of each next breaker. The test rules as a group does: it replays all batches with the breaker of the failed run. */
class BreakerEscalationTest {
    private static final Identity REPLICA = Identities.wellKnown("replica");
    private static final Identity GATEWAY = Identities.wellKnown("gateway");
    private static final Identity BOB = Identities.wellKnown("bob");
    private static final Genesis GENESIS = new Genesis(Digest.ZERO.bytes(), List.of(REPLICA.id()));
    private static final long SECOND = 1_000_000;

    record Register(String mail) implements Command<Answer.Done> {}

    record Subscribe(String plan) implements Command<Answer.Done> {}

    record Bill(String plan) {}

    record Billed(String plan) {}

    private static final class Shop {
        final ServiceCell<Integer> bills;

        Shop(Definition service) {
            bills = service.cell("bills", Integer.class, 0);
            service.event(Billed.class);
            service.action(Register.class, (register, call) -> overflowIf(register.mail(), "bad"));
            service.action(Subscribe.class, (subscribe, call) -> call.at(Instant.EPOCH, new Bill(subscribe.plan())));
            service.timer(Bill.class, (bill, call) -> {
                overflowIf(bill.plan(), "bad");
                bills.update(count -> count + 1);
                call.advanced().broadcast(new Billed(bill.plan()));
            });
            service.on(Billed.class, (billed, call) -> overflowIf(billed.plan(), "unheard"));
        }

        private static void overflowIf(String text, String prefix) {
            if (text.startsWith(prefix)) {
                throw new StackOverflowError();
            }
        }
    }

    private final List<DecidedBatch> log = new ArrayList<>();
    private BatchExecutor executor = replay();
    private int votes;

    private BatchExecutor replay() {
        BatchExecutor fresh = new BatchExecutor(
                GENESIS,
                new EnvelopeCheck(GENESIS.groupId(), Ed25519.fastest()),
                List.of(Services.mount("shop", Shop::new)));
        log.forEach(fresh::apply);
        return fresh;
    }

    private Reply run(Identity sender, RequestedOperation operation) {
        long sequence = log.size() + 1L;
        ByteString envelope =
                new EnvelopeSigner(GENESIS.groupId(), sender).sign(sequence, sequence, List.of(operation));
        List<Breaker> opening = new ArrayList<>();
        for (; votes < 20; votes++) {
            DecidedBatch batch = new DecidedBatch(sequence, List.of(envelope), List.of(Digest.of(envelope)), opening);
            List<Reply> replies = new ArrayList<>();
            try {
                executor.apply(batch, (id, request, reply) -> replies.add(reply));
                log.add(batch);
                return replies.getFirst();
            } catch (HandlerOverflowError overflow) {
                opening.add(overflow.run());
                executor = replay();
            }
        }
        throw new AssertionError("the votes do not end: " + opening);
    }

    private Reply send(Identity sender, Object request) {
        return run(sender, new RequestedOperation(NamedRequest.TAG, NamedRequest.payloadOf(request)));
    }

    private void passTimeTo(long seconds) {
        run(REPLICA, new RequestedOperation(CoreRequests.TAG, CoreCommands.clockReading(seconds * SECOND)));
    }

    private void assertRefused(Identity sender, String mail) {
        assertTrue(send(sender, new Register(mail)).is(CoreStatus.CIRCUIT_BREAKER_OPEN), mail);
    }

    @Test
    void theFirstBreakerCoversOnlyThatRequestAndItsRepeats() {
        assertRefused(GATEWAY, "bad");
        assertRefused(GATEWAY, "bad");

        assertTrue(send(GATEWAY, new Register("ann")).isDone());
        assertEquals(1, votes);
    }

    @Test
    void aClientsSecondBreakerCoversThatClientAndTheThirdCoversEverybody() {
        assertRefused(GATEWAY, "bad 1");
        assertRefused(GATEWAY, "bad 2");
        assertRefused(GATEWAY, "ann");
        assertTrue(send(BOB, new Register("bob")).isDone());

        assertRefused(BOB, "bad 3");

        assertRefused(Identities.wellKnown("carol"), "carol");
        assertTrue(send(BOB, new Subscribe("basic")).isDone());
        assertEquals(3, votes);
    }

    @Test
    void aBreakerOfAnotherClientOrHandlerWidensNothing() {
        send(BOB, new Subscribe("bad"));
        passTimeTo(1);
        assertRefused(GATEWAY, "bad");
        assertRefused(BOB, "bad");

        assertTrue(send(GATEWAY, new Register("ann")).isDone());
        assertTrue(send(BOB, new Register("bob")).isDone());
    }

    @Test
    void aTimerThatFailsForAllCustomersCostsThreeVotes() {
        IntStream.range(0, 8).forEach(number -> send(Identities.wellKnown("customer " + number), new Subscribe("bad")));

        passTimeTo(1);
        passTimeTo(10);

        assertEquals(3, votes);
        assertTrue(executor.state().breakers().stream()
                .anyMatch(each -> each.client().isEmpty()));
    }

    @Test
    void theRetriesOfOneTimerOrItsListenerCostNoFurtherVoteAndOtherTimersRun() {
        List.of("bad", "unheard", "basic").forEach(plan -> send(GATEWAY, new Subscribe(plan)));

        passTimeTo(1);
        passTimeTo(10);

        assertEquals(2, votes);
        assertEquals(1, executor.state().service(Shop.class).bills.get());
    }
}
