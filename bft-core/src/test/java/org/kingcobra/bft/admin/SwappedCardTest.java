package org.kingcobra.bft.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.request.UntypedClient.untyped;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Governance.MoreApprovalsNeededException;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.authority.AuthorityCommands;
import org.kingcobra.bft.authority.AuthorityCommands.Command;
import org.kingcobra.bft.membership.Authority;
import org.kingcobra.bft.model.Address;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;

/** The party delta tries to get acme's key, with a card in acme's name. Three of four parties govern. */
class SwappedCardTest {
    private static final String[] RIVALS = {"delta", "bolt", "cedar"};

    private final ServiceHarness group = ServiceHarness.ofParties(List.of("acme", "bolt", "cedar", "delta"), 3);
    private final PartyCard card = card("acme", "new key");

    private static PartyCard card(String party, String key) {
        return PartyCard.sign(
                party,
                ServiceHarness.identity(key),
                ServiceHarness.identity("new replica"),
                Address.parse("new.example:7400"),
                Instant.EPOCH);
    }

    private static ClientId key(String name) {
        return ServiceHarness.identity(name).id();
    }

    private static String hex(ClientId key) {
        return HexFormat.of().formatHex(key.key().toByteArray());
    }

    private GroupAuthority as(String party) {
        return new GroupAuthority(group.client(party));
    }

    private Authority authority() {
        return as("bolt").configuration().authority().orElseThrow();
    }

    private Authority withNewKeysOf(String... parties) {
        Map<String, ClientId> keys = new TreeMap<>(authority().keysByParty());
        List.of(parties).forEach(party -> keys.put(party, key("new key of " + party)));
        return Authority.ofParties(keys, 3);
    }

    private void assertWaits(Consumer<GroupAuthority> change, String... parties) {
        List.of(parties)
                .forEach(party -> assertThrows(MoreApprovalsNeededException.class, () -> change.accept(as(party))));
    }

    private static void assertRefused(Class<? extends Exception> type, String reason, Executable call) {
        String message = assertThrows(type, call).toString();
        assertTrue(message.contains(reason), message);
    }

    private Reply send(String party, Command command) {
        return untyped(group.client(party)).execute(AuthorityCommands.TAG, command.in(0));
    }

    private ByteString proof(Identity key) {
        return GroupAuthority.proveKey(group.client("acme").groupId(), key);
    }

    @Test
    void aCardOfAnotherPartyThanTheNamedOneIsNotSigned() {
        for (Executable approval : List.<Executable>of(
                () -> as("bolt").renew("delta", card),
                () -> as("bolt").replaceLostKey("delta", card),
                () -> as("bolt").admit("echo", card("former", "new key"), OptionalInt.empty()))) {
            assertRefused(IllegalArgumentException.class, "the card names the party", approval);
        }
        assertEquals(List.of(), as("bolt").proposals());
    }

    @Test
    void aNewPartyKeyIsNotApprovedByItsProposalsNumber() {
        assertWaits(delta -> delta.renew("acme", card), "delta");
        assertWaits(delta -> delta.replaceLostKey("acme", card), "delta");
        assertWaits(delta -> delta.admit("echo", card("echo", "new key"), OptionalInt.empty()), "delta");
        assertWaits(
                delta -> delta.transferTo(withNewKeysOf("acme"), proof(ServiceHarness.identity("new key of acme"))),
                "delta");
        List<Proposal> open = as("bolt").proposals();

        assertEquals(4, open.size());
        open.forEach(proposal -> assertRefused(
                IllegalArgumentException.class, "not approved", () -> as("bolt").approve(proposal)));
        assertEquals(open, as("bolt").proposals());
    }

    @Test
    void eachNewKeyNeedsItsOwnProofForThisGroup() {
        Authority next = withNewKeysOf("acme", "bolt");
        ByteString ofAcme = proof(ServiceHarness.identity("new key of acme"));
        Identity bolt = ServiceHarness.identity("new key of bolt");
        for (ByteString wrong : List.of(ByteString.EMPTY, ofAcme, GroupAuthority.proveKey(Digest.ZERO, bolt))) {
            String refusal = assertThrows(
                            IllegalArgumentException.class, () -> as("acme").transferTo(next, ofAcme, wrong))
                    .toString();
            assertTrue(refusal.contains("holds the new key " + bolt.id().abbreviated()), refusal);
        }
        assertWaits(party -> party.transferTo(next, proof(bolt), ofAcme), "acme");
    }

    @Test
    void aPlannedRotationWaitsForTheOldKey() {
        assertWaits(party -> party.renew("acme", card), RIVALS);
        assertWaits(
                party -> party.transferTo(withNewKeysOf("acme"), proof(ServiceHarness.identity("new key of acme"))),
                RIVALS);

        as("bolt").proposals().forEach(each -> assertEquals(List.of("acme"), each.missingParties(authority())));
        assertEquals("acme", authority().parties().get(key("acme")));
    }

    @Test
    void aSilentPartyDoesNotBlockAPlannedRotation() {
        assertWaits(party -> party.renew("acme", card), "acme", "bolt");
        as("cedar").renew("acme", card);

        assertEquals("acme", authority().parties().get(card.key()));
    }

    @Test
    void theCardOfAnEarlierRotationIsRefusedAsOld() {
        assertWaits(party -> party.renew("acme", card), "acme", "bolt");
        as("cedar").renew("acme", card);

        assertRefused(RefusedException.class, "an old card", () -> as("bolt").renew("acme", card));
    }

    @Test
    void aLostKeyIsReplacedWithoutItsApprovalAndWithoutThoseOfAPlannedRotation() {
        assertWaits(party -> party.withId("rotation").renew("acme", card), RIVALS);
        assertWaits(party -> party.withId("rotation").replaceLostKey("acme", card), "delta", "bolt");
        assertEquals(
                List.of(3, 2),
                Lists.transform(as("bolt").proposals(), each -> each.approvals().size()));

        as("cedar").withId("rotation").replaceLostKey("acme", card);

        assertEquals("acme", authority().parties().get(card.key()));
    }

    @Test
    void aLostKeyExcusesOnlyItsPartyAndOnlyIfItIsReplaced() {
        assertRefused(
                RefusedException.class,
                "does not replace it",
                () -> as("delta").replaceLostKey("acme", card("acme", "acme")));
        for (Command command : List.of(
                AuthorityCommands.addStandby(1, key("standby"), "a:1")
                        .runBy("acme")
                        .replacingLostKeyOf("acme"),
                AuthorityCommands.changeParties(authority(), withNewKeysOf("acme", "delta"), List.of())
                        .replacingLostKeyOf("delta"))) {
            List.of(RIVALS).forEach(party -> assertTrue(send(party, command).is(CoreStatus.APPROVAL_RECORDED)));
        }
    }

    @Test
    void aReviewerSeesThePartyBothKeysAndTheAddressBeforeAnythingIsSigned() {
        List<String> seen = new ArrayList<>();
        GroupAuthority bolt = as("bolt").reviewedBy(command -> {
            seen.add(command.toString());
            throw new UnsupportedOperationException("declined");
        });

        assertThrows(UnsupportedOperationException.class, () -> bolt.withId("x").renew("acme", card));
        assertThrows(UnsupportedOperationException.class, () -> bolt.replaceLostKey("acme", card));

        String keys = "give acme the new key " + hex(card.key()) + " instead of " + hex(key("acme"));
        String replica = "; replace replica 0 by replica 1 with the key " + hex(card.replicaKey())
                + " at new.example:7400, run by acme";
        assertEquals(
                List.of(keys + replica, keys + ", which is LOST OR STOLEN, so acme need not approve" + replica), seen);
        assertEquals(List.of(), as("bolt").proposals());
    }
}
