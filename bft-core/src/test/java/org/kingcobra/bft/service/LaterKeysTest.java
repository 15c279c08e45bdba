package org.kingcobra.bft.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.testing.ServiceHarness.identity;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.admin.ClientRequests.ClientOf;
import org.kingcobra.bft.admin.ClientRequests.ReplaceKey;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.events.EventFollower;
import org.kingcobra.bft.idempotency.RequestIds;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientKey;
import org.kingcobra.bft.testing.ServiceHarness;

/** A service without any code for keys answers with what its handlers get. Ada has had the keys "ada", "lost" and "phone". */
class LaterKeysTest {
    sealed interface Guest {}

    record Person(ClientId id) implements Guest {}

    record Family(List<Guest> members) implements Guest {}

    record Guests(
            ClientId host,
            Optional<ClientId> cook,
            List<List<ClientId>> tables,
            Set<ClientId> drivers,
            Map<ClientId, ClientId> partners,
            Guest last) {
        static Guests naming(ClientId id) {
            return new Guests(
                    id,
                    Optional.of(id),
                    List.of(List.of(BEN, id, id)),
                    Set.of(id, BEN),
                    Map.of(id, BEN, BEN, id),
                    new Family(List.of(new Person(id))));
        }
    }

    record Invite(Guests guests) implements Command<Guests> {}

    record Decree(Guests guests) implements Command<Guests> {}

    record Preview(Guests guests) implements Query<Guests> {}

    /** Its handler names the key as an id in a nested call, as one with an old stored id would. */
    record InviteKey(ClientKey key) implements Command<Guests> {}

    record Voucher(Optional<ClientKey> signer, ClientId receiver) implements Query<Voucher> {}

    record Seat(Set<ClientId> ids) implements Query<Integer> {}

    record Count(List<ClientId> ids) implements Query<Integer> {}

    record Marry(ClientId one, ClientId other) implements Query<Boolean> {
        Marry {
            RefusedException.unless(!one.equals(other), Refusal.SAME_PERSON);
        }
    }

    record Invited() {}

    enum Refusal {
        SAME_PERSON
    }

    private static final ClientId ADA = identity("ada").id();
    private static final ClientId LOST = identity("lost").id();
    private static final ClientId PHONE = identity("phone").id();
    private static final ClientId BEN = identity("ben").id();

    private static final Mount DINNERS = Services.mount("dinners", service -> {
        service.event(Invited.class);
        service.command(Invite.class, (invite, call) -> invite.guests());
        service.governed().command(Decree.class, (decree, call) -> decree.guests());
        service.query(Preview.class, Preview::guests);
        service.command(
                InviteKey.class,
                (invite, call) ->
                        call.call(new Preview(Guests.naming(invite.key().asId()))));
        service.query(Voucher.class, voucher -> voucher);
        service.query(Seat.class, seat -> seat.ids().size());
        service.query(Count.class, count -> count.ids().size());
        service.query(Marry.class, marry -> true);
        return service;
    });

    private final ServiceHarness group = ServiceHarness.ofParties(List.of("acme", "bolt", "cedar"), 2, DINNERS);
    private final Client ben = group.client("ben");

    LaterKeysTest() {
        new GroupAuthority(group.client("acme")).permit(identity("ada"));
        new GroupAuthority(group.client("bolt")).permit(identity("ben"));
        group.client("ada").call(ReplaceKey.signedBy(identity("lost"), ben.groupId(), ADA));
        group.client("lost").call(ReplaceKey.signedBy(identity("phone"), ben.groupId(), ADA));
    }

    private void assertRefusalNamesAda(Client sender, Request<?> request) {
        Answer<?> answer = sender.submit(request).join();
        assertTrue(
                answer.is(CoreStatus.MALFORMED_COMMAND) && answer.explanation().contains(ADA.toHex()),
                answer::toString);
    }

    @Test
    void aHandlerGetsTheClientOfEachLaterKeyAtAnyDepth() {
        for (ClientId key : List.of(ADA, LOST, PHONE)) {
            assertEquals(Guests.naming(ADA), ben.call(new Invite(Guests.naming(key))));
            assertEquals(Guests.naming(ADA), ben.call(new Preview(Guests.naming(key))));
        }
    }

    @Test
    void everyWayToAHandlerTranslates() {
        Guests named = Guests.naming(PHONE);
        Client user = ben.as(identity("phone"));
        for (Guests seen : List.of(
                RequestIds.call(ben, "once", new Invite(named)),
                user.call(new Invite(named)),
                user.call(new Preview(named)),
                group.govern(new Decree(named)).orThrow(),
                ben.call(new InviteKey(ClientKey.of(PHONE))))) {
            assertEquals(Guests.naming(ADA), seen);
        }
    }

    @Test
    void aKeyStaysAsItIsAndSoDoesTheRestOfItsRequest() {
        Optional<ClientKey> signer = Optional.of(ClientKey.of(PHONE));
        assertEquals(new Voucher(signer, ADA), ben.call(new Voucher(signer, ADA)));
        assertEquals(ADA, ben.call(new ClientOf(signer.get())));
        assertRefusalNamesAda(ben, new Voucher(signer, PHONE));
        assertRefusalNamesAda(group.client("phone"), ReplaceKey.signedBy(identity("next"), ben.groupId(), PHONE));
    }

    @Test
    void twoKeysOfOneClientNeverCountAsTwoClients() {
        assertRefusalNamesAda(ben, new Seat(Set.of(LOST, PHONE)));
        assertTrue(ben.submit(new Marry(ADA, PHONE)).join().is(Refusal.SAME_PERSON));
    }

    @Test
    void nobodyWaitsForTheEventsOfALaterKey() {
        for (String subject : List.of(PHONE.toHex(), BEN.toHex() + "-" + LOST.toHex())) {
            RefusedException refusal =
                    assertThrows(RefusedException.class, () -> ben.on(Invited.class, subject, event -> {}));
            assertTrue(refusal.toString().contains(ADA.toHex()), refusal::getMessage);
            try (EventFollower<Invited> follower = EventFollower.of(ben, "dinners", subject, Invited.class)) {
                assertThrows(RefusedException.class, () -> follower.poll(Duration.ZERO));
            }
        }
        ben.on(Invited.class, ADA.toHex(), event -> {}).close();
    }

    @Test
    void eachLookupIsChargedWhetherOrNotItsRecordIsCached() {
        ClientId outsider = identity("outsider").id();
        assertEquals(stepsOfCounting(outsider), stepsOfCounting(outsider));
        assertEquals(stepsOfCounting(outsider), stepsOfCounting(BEN));
        assertTrue(stepsOfCounting(outsider) > stepsOfCounting(ClientId.AUTHORITY));
    }

    private long stepsOfCounting(ClientId id) {
        BatchExecutor executor = group.unwrap(BatchExecutor.class);
        executor.state()
                .read(BEN, NamedRequest.TAG, NamedRequest.payloadOf(new Count(Collections.nCopies(10, id))))
                .orThrow();
        return executor.state().readSteps();
    }
}
