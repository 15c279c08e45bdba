package org.kingcobra.bft.internal.runtime.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Lists;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Governance.MoreApprovalsNeededException;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.admin.Proposal;
import org.kingcobra.bft.idempotency.IdempotencyService;
import org.kingcobra.bft.idempotency.RequestIds;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.runtime.remote.Registry.Denial;
import org.kingcobra.bft.internal.runtime.remote.Registry.Erase;
import org.kingcobra.bft.internal.runtime.remote.Registry.EraseQuietly;
import org.kingcobra.bft.internal.runtime.remote.Registry.Note;
import org.kingcobra.bft.internal.runtime.remote.Registry.Show;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.testing.ServiceHarness;

class PartyRulesTest {
    private final ServiceHarness group =
            ServiceHarness.ofParties(List.of("a", "b", "c", "d"), 3, Registry.HONEST, IdempotencyService.mount());
    private final Client clerk = group.client("clerk");

    private GroupAuthority party(String name) {
        return new GroupAuthority(group.client(name));
    }

    private static void assertEnds(Enum<?> status, Executable call) {
        String message =
                String.valueOf(assertThrows(RuntimeException.class, call).getMessage());
        assertTrue(message.startsWith(status.name()), message);
    }

    private static void assertWaits(Executable call) {
        assertThrows(MoreApprovalsNeededException.class, call);
    }

    private Proposal proposeErasure() {
        assertWaits(() -> group.client("b").call(new Erase("a")));
        return Lists.reverse(party("c").proposals()).get(0);
    }

    @Test
    void aPartyAloneAdmitsAndRevokesItsOwnClientsOnly() {
        assertEnds(CoreStatus.CLIENT_NOT_PERMITTED, () -> clerk.call(new Note("17")));
        party("a").permit(ServiceHarness.identity("clerk"));
        assertWaits(() -> party("b").revoke(clerk.id()));
        assertEnds(CoreStatus.NOT_THE_AUTHORITY, () -> party("clerk").permit(ServiceHarness.identity("friend")));
        clerk.call(new Note("17"));
        assertEquals("17", group.restoredCopy().client("clerk").call(new Show("a")));

        party("a").revoke(clerk.id());
        for (String taken : List.of("clerk", "a", "replica 0")) {
            assertEnds(CoreStatus.PERMIT_REFUSED, () -> party("b").permit(ServiceHarness.identity(taken)));
        }
        assertEnds(CoreStatus.CLIENT_NOT_PERMITTED, () -> clerk.call(new Show("a")));
    }

    @Test
    void aGovernedCommandRunsOnceAtTheThirdApproval() {
        group.client("a").call(new Note("17"));
        Proposal proposal = proposeErasure();

        List.of("b", "c", "c").forEach(name -> assertWaits(() -> party(name).approve(proposal)));
        assertEquals("17", group.client("a").call(new Show("a")));

        assertEquals(
                ClientId.AUTHORITY,
                NamedRequest.answer(new Erase("a"), party("d").approve(proposal))
                        .orThrow());
        assertTrue(party("a").approve(proposal).isDone());
        assertEquals(2, group.events().size());
        assertEquals(List.of(), party("a").proposals());
    }

    @Test
    void anApprovalCountsForNoOtherNumberOrCommand() {
        Proposal first = proposeErasure();
        party("b").retract();
        assertWaits(() -> group.client("b").call(new Erase("c")));
        var _ = proposeErasure();
        assertEnds(CoreStatus.PROPOSAL_REFUSED, () -> party("c").approve(first));
        assertEnds(
                CoreStatus.PROPOSAL_REFUSED, () -> party("c").approve(new Proposal(2, 0, first.encoded(), List.of())));
    }

    @Test
    void aProposalOutlastsARefusalButNotAWeek() {
        Proposal proposal = proposeErasure();
        assertWaits(() -> party("c").approve(proposal));
        assertEnds(Denial.NOTHING_THERE, () -> party("d").approve(proposal));
        assertEquals(2, party("a").proposals().get(0).approvals().size());
        group.advance(Proposal.APPROVAL_LIFETIME);
        assertEquals(List.of(), party("a").proposals());
        assertEnds(CoreStatus.PROPOSAL_REFUSED, () -> party("d").approve(proposal));
    }

    @Test
    void neitherAClientNorAServiceProposesForAParty() {
        party("a").permit(ServiceHarness.identity("clerk"));
        assertEnds(CoreStatus.NOT_THE_AUTHORITY, () -> clerk.call(new Erase("a")));
        assertEnds(CoreStatus.NOT_THE_AUTHORITY, () -> RequestIds.call(clerk, "id", new Erase("a")));
        assertEnds(CoreStatus.NOT_THE_AUTHORITY, () -> group.client("a").call(new EraseQuietly("a")));
        assertEnds(CoreStatus.NOT_THE_AUTHORITY, () -> party("clerk").proposals());
    }

    @Test
    void allProposalsAreListedAndNoneIsTooLarge() {
        IntStream.range(0, 40)
                .forEach(i -> assertWaits(() -> party("a").proposeRequest(NamedRequest.payloadOf(new Erase("p" + i)))));
        assertEnds(CoreStatus.PROPOSAL_REFUSED, () -> group.client("a").call(new Erase("x".repeat(9_000))));
        assertEquals(40, party("b").proposals().size());
    }

    @Test
    void aPartyNeitherDodgesNorUndoesARevocationByTheOthers() {
        party("a").permit(ServiceHarness.identity("clerk"));
        party("a").revoke(clerk.id());
        List.of("b", "c")
                .forEach(name -> assertWaits(() -> party(name).withId("ban").revoke(clerk.id())));
        party("d").withId("ban").revoke(clerk.id());
        List.of("a", "b")
                .forEach(name -> assertEnds(
                        CoreStatus.PERMIT_REFUSED, () -> party(name).permit(ServiceHarness.identity("clerk"))));
    }
}
