package org.kingcobra.bft.internal.execution;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.request.UntypedClient.untyped;
import static org.kingcobra.bft.testing.ServiceHarness.identity;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Governance;
import org.kingcobra.bft.IndeterminateOutcomeException;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.NotSentException;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.Receipt;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.admin.ClientRequests.ReplaceKey;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.events.EventFollower;
import org.kingcobra.bft.idempotency.RequestIds;
import org.kingcobra.bft.internal.node.client.ClientIdPoll;
import org.kingcobra.bft.internal.pool.EnvelopeWork;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.EnvelopeCheck;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.request.UserRequest;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.bft.model.OperationId;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.bft.testing.UnreliableNetwork;
import org.kingcobra.bft.verify.OfflineVerifier;
import org.kingcobra.bft.verify.ProofFile;
import org.kingcobra.bft.verify.Proven;

/** The portal is a client of acme, and its users Ada and Ben are clients of bolt. */
class PortalTest {
    record Count(long steps) implements Command<Long> {}

    record MyCount() implements Query<Long> {}

    record Counted(long count) {}

    private static final int IDS_MAX = 256;

    static final Count COUNT = new Count(0);
    static final Identity PORTAL = identity("portal");
    static final Identity ADA = identity("ada");
    static final Identity BEN = identity("ben");
    static final Identity NEXT = identity("next");

    static final Mount COUNTS = Services.mount("counts", service -> {
        ServiceMap<ClientId, Long> counts = service.map("counts", ClientId.class, Long.class);
        service.event(
                Counted.class,
                (subject, reader) -> subject.equals(reader.client().toHex()));
        service.retainEvents(1_000, 1 << 20);
        service.command(Count.class, (count, call) -> {
            service.spend(count.steps());
            long next = counts.get(call.client()).orElse(0L) + 1;
            counts.put(call.client(), next);
            call.publish(call.client().toHex(), new Counted(next));
            return next;
        });
        service.query(
                MyCount.class, (query, reader) -> counts.get(reader.client()).orElse(0L));
        return counts;
    });

    /** A signer that does something before each signature. */
    record Remote(Identity key, Runnable before) implements Identity {
        @Override
        public ClientId id() {
            return key.id();
        }

        @Override
        public ByteString sign(ByteString message) {
            before.run();
            return key.sign(message);
        }
    }

    private final ServiceHarness group = ServiceHarness.ofParties(List.of("acme", "bolt", "cedar"), 2, COUNTS);
    private final BatchExecutor executor = group.unwrap(BatchExecutor.class);
    private final Client portal = group.client(PORTAL);
    private final Client ada = portal.as(ADA);
    private final UserRequest.Signer signer = new UserRequest.Signer(portal.groupId(), PORTAL.id(), ADA, 0);

    PortalTest() {
        party("acme").permit(PORTAL);
        List.of(ADA, BEN).forEach(party("bolt")::permit);
    }

    private GroupAuthority party(String name) {
        return new GroupAuthority(group.client(name));
    }

    private ByteString signed(long id, Count command) {
        return signer.command(id, RequestedOperation.of(command));
    }

    private ByteString signedNow(Identity user, long id) {
        return new UserRequest.Signer(
                        portal.groupId(), PORTAL.id(), user, executor.state().agreedTimeMicros())
                .command(id, RequestedOperation.of(COUNT));
    }

    /** The user's commands with the ids from 2 on, which fill its entry. */
    private void fillIdsOf(Identity user) {
        List<ByteString> all = LongStream.range(2, 2 + IDS_MAX)
                .mapToObj(id -> signedNow(user, id))
                .toList();
        for (List<ByteString> some : Lists.partition(all, IDS_MAX / 2)) {
            assertEquals(Set.of("DONE"), Set.copyOf(deliver(some.toArray(ByteString[]::new))));
        }
    }

    /** The bytes of the executor's own state that are charged to clients. */
    private static long chargedBytes(BatchExecutor executor) {
        return requireNonNull(executor.state().storage().usage().get(CoreState.NAME))
                .bytes();
    }

    private List<String> deliver(ByteString... requests) {
        return Lists.transform(group.executeTogether(PORTAL, UserRequest.TAG, List.of(requests)), Reply::statusName);
    }

    private Proven.Answered proven(Receipt<?> receipt) {
        return (Proven.Answered)
                ProofFile.verify(receipt.file(), executor.state().configurations())
                        .toOptional()
                        .orElseThrow();
    }

    private static void assertNotPermitted(Client user) {
        for (Request<Long> request : List.of(COUNT, new MyCount())) {
            assertTrue(assertThrows(RefusedException.class, () -> user.call(request))
                    .is(CoreStatus.CLIENT_NOT_PERMITTED));
        }
    }

    @Test
    void servicesAndRequestIdsSeeEachUser() {
        assertEquals(1, RequestIds.call(ada, "first", COUNT));
        assertEquals(1, RequestIds.call(group.client(ADA), "first", COUNT));
        assertEquals(2, ada.submit(COUNT).join().orThrow());
        assertEquals(1, RequestIds.call(portal.as(BEN), "first", COUNT));
        assertEquals(2, ada.call(new MyCount()));
        assertEquals(0, portal.call(new MyCount()));
    }

    @Test
    void aCommandRunsOnceHoweverOftenThePortalSendsIt() {
        ByteString first = signed(1, COUNT);
        assertEquals(List.of("DONE", "DONE", "DEADLINE_EXCEEDED"), deliver(signed(2, COUNT), first, first));
        group.restartReplica();
        assertEquals(List.of("DEADLINE_EXCEEDED"), deliver(first));
        ada.call(ReplaceKey.signedBy(NEXT, portal.groupId(), ADA.id()));
        assertEquals(List.of("CLIENT_NOT_PERMITTED"), deliver(first));
        assertEquals(3, portal.as(NEXT).call(COUNT));
    }

    @Test
    void aRefusedCommandCannotBeTriedAgainLater() {
        ByteString endless = signed(1, new Count(EnvelopeWork.CLIENT_STEPS_MAX));
        assertEquals(List.of("TOO_MUCH_WORK"), deliver(endless));
        assertEquals(List.of("DEADLINE_EXCEEDED"), deliver(endless));
    }

    @Test
    void aSignatureIsValidForItsWholePeriodWhateverOtherUsersSend() {
        ByteString slow = signed(1, COUNT);
        group.runTo(Limits.ENVELOPE_LIFETIME_MICROS);
        fillIdsOf(BEN);
        assertEquals(List.of("DONE", "DONE"), deliver(signedNow(BEN, Long.MAX_VALUE), slow));
        assertEquals(List.of("DEADLINE_EXCEEDED"), deliver(slow));
    }

    @Test
    void aBusyUserDisplacesOnlyItsOldestIdWhichStaysSpent() {
        ByteString first = signed(1, COUNT);
        deliver(first);
        fillIdsOf(ADA);
        long full = chargedBytes(executor);
        assertEquals(List.of("DEADLINE_EXCEEDED"), deliver(first));
        assertEquals(2 + IDS_MAX, ada.call(COUNT));
        assertEquals(full, chargedBytes(executor));
        group.runTo(Limits.ENVELOPE_LIFETIME_MICROS);
        assertEquals(List.of("DEADLINE_EXCEEDED"), deliver(first));
    }

    @Test
    void idsAreChargedUntilTheirDeadlines() {
        long before = chargedBytes(executor);
        deliver(signed(1, COUNT), signed(2, COUNT), signed(3, COUNT));
        group.runTo(5);
        ByteString later = signedNow(ADA, 4);
        deliver(later);
        long most = chargedBytes(executor);
        group.runTo(Limits.ENVELOPE_LIFETIME_MICROS + 5);
        assertTrue(before < chargedBytes(executor) && chargedBytes(executor) < most);
        assertEquals(List.of("DEADLINE_EXCEEDED"), deliver(later));
        group.runTo(Limits.ENVELOPE_LIFETIME_MICROS + 6);
        assertEquals(before, chargedBytes(executor));
    }

    @Test
    void aUserWithoutFreeStorageIsStillServed() {
        ada.call(COUNT);
        executor.state().storage().limitTo(0);
        assertTrue(assertThrows(RefusedException.class, () -> portal.as(BEN).call(COUNT))
                .is(CoreStatus.STORAGE_QUOTA_EXHAUSTED));
        for (int count = 2; count < 10; count++) {
            assertEquals(count, ada.call(COUNT));
        }
    }

    @Test
    void aRecoveredGroupRefusesOldSignaturesAndFreesTheirIds() throws MalformedStateException {
        ServiceHarness lost = ServiceHarness.withOnly(COUNTS);
        BatchExecutor old = lost.unwrap(BatchExecutor.class);
        RequestedOperation carrier = new RequestedOperation(
                UserRequest.TAG,
                new UserRequest.Signer(old.state().configurations().groupId(), PORTAL.id(), ADA, 0)
                        .command(1, RequestedOperation.of(COUNT)));
        assertTrue(untyped(lost.client(PORTAL))
                .execute(carrier.service(), carrier.payload())
                .isDone());

        Identity replica = identity("successor");
        Genesis genesis = new Genesis(ServiceHarness.genesis().nonce(), List.of(replica.id()));
        BatchExecutor next = new BatchExecutor(
                genesis,
                new EnvelopeCheck(genesis.groupId(), Ed25519.fastest()),
                List.of(COUNTS),
                ExecutorOptions.preset(old.state().rules()).build());
        next.restore(old.handOver(genesis, old.state().rules(), old.state().sequence() + 1, 0));
        assertTrue(chargedBytes(next) > 0);
        assertEquals(UserAdmission.invalid(), order(next, PORTAL, carrier));
        ByteString reading = CoreCommands.clockReading(Limits.ENVELOPE_LIFETIME_MICROS + 1);
        order(next, replica, new RequestedOperation(CoreRequests.TAG, reading));
        assertEquals(0, chargedBytes(next));
    }

    private static Reply order(BatchExecutor executor, Identity sender, RequestedOperation operation) {
        long number = Limits.operationMax(executor.state().sequence() + 1);
        ByteString envelope = new EnvelopeSigner(
                        executor.state().configurations().groupId(), sender)
                .sign(number, number, List.of(operation));
        List<Reply> replies = new ArrayList<>();
        executor.apply(
                new DecidedBatch(executor.state().sequence() + 1, List.of(envelope)),
                (id, asked, reply) -> replies.add(reply));
        return replies.get(0);
    }

    @Test
    void aRestoredCopyOfTheHarnessRepeatsNoId() {
        ada.call(COUNT);
        Client asked = group.restoredCopy().client(PORTAL).as(declining(1, new AtomicInteger()));
        assertEquals(2, asked.call(COUNT));
    }

    /** Ada approves this many requests. Then her signer throws a checked exception, as one in Kotlin may. */
    private static Identity declining(int approvals, AtomicInteger prompts) {
        return new Remote(ADA, () -> {
            if (prompts.incrementAndGet() > approvals) {
                PortalTest.<RuntimeException>raise(new IOException("the user has declined"));
            }
        });
    }

    @SuppressWarnings("unchecked") // The cast hides the checked exception from the compiler.
    private static <T extends Throwable> void raise(Throwable failure) throws T {
        throw (T) failure;
    }

    @Test
    void aUserWhoDeclinesIsAskedOnce() {
        AtomicInteger prompts = new AtomicInteger();
        Client user = portal.as(declining(0, prompts));
        assertEquals(
                "the signer has failed: the user has declined: nothing was sent",
                assertThrows(NotSentException.class, () -> RequestIds.call(user, "first", COUNT))
                        .getMessage());
        assertEquals(1, prompts.get());
    }

    @Test
    void aDeferredCommandKeepsItsId() {
        Count costly = new Count(EnvelopeWork.CLIENT_STEPS_MAX * 2 / 3);
        assertEquals(List.of("DONE", "AHEAD"), deliver(signed(1, costly), signed(2, costly)));
        assertEquals(List.of("DONE"), deliver(signed(2, costly)));
    }

    @Test
    void aSignatureIsValidOnlyForItsPortalGroupAndTime() {
        ByteString command = signed(1, COUNT);
        ByteString query = signer.query(RequestedOperation.of(new MyCount()));
        assertTrue(untyped(portal).read(UserRequest.TAG, query).isDone());
        for (Client other :
                List.of(group.client(BEN), ServiceHarness.with(COUNTS).client(PORTAL))) {
            assertEquals(UserAdmission.invalid(), untyped(other).execute(UserRequest.TAG, command));
            assertEquals(UserAdmission.invalid(), untyped(other).read(UserRequest.TAG, query));
        }
        assertEquals(List.of(), group.order(command));
        assertEquals(UserAdmission.invalid(), untyped(portal).read(UserRequest.TAG, command));
        assertFalse(untyped(portal)
                .execute(UserRequest.TAG, signer.query(RequestedOperation.of(COUNT)))
                .isDone());
        ByteString postdated = new UserRequest.Signer(portal.groupId(), PORTAL.id(), ADA, 1)
                .query(RequestedOperation.of(new MyCount()));
        assertTrue(untyped(portal).read(UserRequest.TAG, postdated).is(CoreStatus.DEADLINE_TOO_DISTANT));

        group.runTo(UserRequest.QUERY_LIFETIME_MICROS + 1);
        assertTrue(untyped(portal).read(UserRequest.TAG, query).is(CoreStatus.DEADLINE_EXCEEDED));
        assertEquals(List.of("DEADLINE_EXCEEDED"), deliver(query));
        group.runTo(Limits.ENVELOPE_LIFETIME_MICROS + 1);
        assertEquals(List.of("DEADLINE_EXCEEDED"), deliver(command));
        assertEquals(0, ada.call(new MyCount()));
    }

    @Test
    void onlyTheCurrentKeyOfAPermittedUserIsServed() {
        Client next = portal.as(NEXT);
        assertNotPermitted(next);
        ada.call(COUNT);
        ada.call(ReplaceKey.signedBy(NEXT, portal.groupId(), ADA.id()));
        assertNotPermitted(ada);
        assertEquals(List.of(ADA.id(), NEXT.id(), 2L), List.of(next.id(), next.key(), next.call(COUNT)));
        party("bolt").revoke(ADA.id());
        assertNotPermitted(next);
        assertNotPermitted(portal.as(identity("replica 0")));
    }

    @Test
    void aSuspendedPartyIsNeitherUserNorPortal() {
        assertThrows(
                Governance.MoreApprovalsNeededException.class,
                () -> party("acme").suspend("bolt"));
        party("cedar").suspend("bolt");
        assertNotPermitted(ada);
        assertNotPermitted(portal.as(identity("bolt")));
        assertNotPermitted(group.client("bolt").as(PORTAL));
    }

    @Test
    void thePortalPaysForWorkAndForForgeries() {
        ByteString valid = signed(1, COUNT);
        RequestedOperation forged = new RequestedOperation(
                UserRequest.TAG, valid.substring(0, valid.size() - 8).concat(ByteString.copyFrom(new byte[8])));
        long cost = UserAdmission.stepsToVerify(forged);
        assertEquals(UserAdmission.invalid(), executor.state().read(PORTAL.id(), forged.service(), forged.payload()));
        assertEquals(cost, executor.state().readSteps());

        ByteString envelope = new EnvelopeSigner(portal.groupId(), PORTAL)
                .sign(1, 1, List.of(forged, new RequestedOperation(UserRequest.TAG, valid)));
        List<ClientId> callers = new ArrayList<>();
        BatchOutcome batch = executor.apply(
                DecidedBatch.wrapping(executor.state().sequence() + 1, List.of(envelope.toByteArray())),
                (id, operation, reply) -> callers.add(id.client()));
        assertEquals(executor.state().turnOf(PORTAL.id()), batch.work().get(0).account());
        assertTrue(batch.work().get(0).steps() > 2 * cost);
        assertEquals(List.of(PORTAL.id(), ADA.id()), callers);
        OfflineVerifier verifier = new OfflineVerifier(executor.state().configurations(), Ed25519.fastest());
        for (int i = 0; i < 2; i++) {
            assertEquals(
                    callers.get(i),
                    verifier.command(new Ordered.Origin(envelope, i))
                            .orElseThrow()
                            .operation()
                            .client());
        }
    }

    @Test
    void aReceiptNamesTheUserUnlessItsDeliveryWasRefused() {
        ByteString command = signed(1, COUNT);
        assertEquals(List.of("DONE"), deliver(command));
        assertEquals(
                PORTAL.id(),
                proven(untyped(portal).receipt(UserRequest.TAG, command))
                        .operation()
                        .client());
        for (Request<Long> request : List.of(COUNT, new MyCount())) {
            Proven.Answered proven = proven(ada.receipt(request));
            assertEquals(ADA.id(), proven.operation().client());
            assertEquals(Optional.of("bolt"), proven.party());
            assertEquals(Optional.of(request), proven.request(request.getClass()));
            assertEquals(request instanceof Query, proven.isQuery());
        }
    }

    @Test
    void theUserSignsAnExpiredRequestAgain() {
        AtomicInteger leaps = new AtomicInteger();
        Client slow =
                portal.as(new Remote(ADA, () -> group.advance(Duration.ofHours(leaps.getAndDecrement() > 0 ? 1 : 0))));
        leaps.set(1);
        assertEquals(1, slow.call(COUNT));
        leaps.set(1);
        assertEquals(1, slow.submit(new MyCount()).join().orThrow());
        leaps.set(100);
        assertThrows(NotSentException.class, () -> slow.call(COUNT));
        assertEquals(1, ada.call(new MyCount()));
    }

    @Test
    void aFollowerGetsTheEventsThatItsUserMayRead() throws InterruptedException {
        Client user = group.unreliableNetwork(1).faultRate(0).client(PORTAL).as(ADA);
        try (EventFollower<Counted> own =
                        EventFollower.of(user, "counts", ADA.id().toHex(), Counted.class);
                EventFollower<Counted> other =
                        EventFollower.of(user, "counts", BEN.id().toHex(), Counted.class)) {
            assertEquals(List.of(), own.next().events());
            assertEquals(Optional.empty(), own.poll(Duration.ofSeconds(3)));
            user.call(COUNT);
            assertEquals(new Counted(1), own.next().events().get(0).value());
            assertThrows(RefusedException.class, other::next);
        }
    }

    @Test
    void aRetryAfterALostAnswerRunsNothingTwice() {
        UnreliableNetwork network = group.unreliableNetwork(1).faultRate(0);
        Client user = network.client(PORTAL).as(ADA);
        network.inject(UnreliableNetwork.Fault.LOSE_ANSWER);
        OperationId lost = assertThrows(IndeterminateOutcomeException.class, () -> user.call(COUNT))
                .operation();
        assertEquals(2, user.call(COUNT));
        assertEquals(1, user.retry(lost, COUNT).join().orThrow());
    }

    @Test
    void subscriptionsAndCoreCommandsAreRefused() {
        assertThrows(UnsupportedOperationException.class, () -> ada.on(Counted.class, event -> {}));
        assertThrows(UnsupportedOperationException.class, () -> new GroupAuthority(ada).proposals());
        RequestedOperation recall = new RequestedOperation(CoreRequests.TAG, CoreRequests.recall(1, 1));
        assertEquals(List.of("CLIENT_NOT_PERMITTED"), deliver(signer.command(1, recall)));
    }

    @Test
    void oneFaultyReplicaCannotChangeAClientsId() {
        List<ClientId> replicas =
                Stream.of("a", "b", "c", "d").map(name -> identity(name).id()).toList();
        Configuration four = ConfigurationChain.of(
                        new Genesis(ServiceHarness.genesis().nonce(), replicas))
                .newest();
        ClientIdPoll poll = new ClientIdPoll(NEXT.id());
        List.of(0, 0, 4).forEach(replica -> poll.add(four, replica, BEN.id().key()));
        assertEquals(NEXT.id(), poll.result());
        List.of(1, 2).forEach(replica -> poll.add(four, replica, ADA.id().key()));
        List.of(0, 3).forEach(replica -> poll.add(four, replica, NEXT.id().key()));
        assertEquals(ADA.id(), poll.result());
    }
}
