package org.kingcobra.bft.internal.execution.governance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.request.UntypedClient.untyped;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Governance.MoreApprovalsNeededException;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.admin.Proposal;
import org.kingcobra.bft.authority.AuthorityCommands;
import org.kingcobra.bft.idempotency.IdempotencyService;
import org.kingcobra.bft.idempotency.RequestIds;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.wire.AuthorityCommandProto;
import org.kingcobra.bft.internal.wire.ReconfigureProto;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;

class NamedProposalsTest {
    record Mint(long amount) implements Command<Long> {}

    record Supply() implements Query<Long> {}

    private enum Reason {
        NEGATIVE
    }

    private static final List<String> NAMES = List.of("a", "b", "c", "d", "e", "f", "g");
    private static final Mint TEN = new Mint(10);
    private static final Mount BANK = Services.mount("bank", service -> {
        ServiceMap<String, Long> supply = service.map("supply", String.class, Long.class);
        service.governed().command(Mint.class, (mint, call) -> {
            long next = supply.get("").orElse(0L) + mint.amount();
            call.require(next >= 0, Reason.NEGATIVE);
            supply.put("", next);
            return next;
        });
        service.query(Supply.class, query -> supply.get("").orElse(0L));
        return supply;
    });

    private ServiceHarness group = group(4, 3);

    private static ServiceHarness group(int parties, int threshold) {
        return ServiceHarness.ofParties(NAMES.subList(0, parties), threshold, BANK, IdempotencyService.mount());
    }

    private GroupAuthority as(String party) {
        return new GroupAuthority(group.client(party));
    }

    private long send(String party, String id, Mint mint) {
        return RequestIds.call(group.client(party), id, mint);
    }

    private long supply() {
        return group.client("a").call(new Supply());
    }

    private static long pending(Executable call) {
        return assertThrows(MoreApprovalsNeededException.class, call).proposal();
    }

    private static void assertRefused(Enum<?> reason, Executable call) {
        RefusedException refusal = assertThrows(RefusedException.class, call);
        assertTrue(refusal.is(reason), refusal::toString);
    }

    private void decide(Consumer<GroupAuthority> decision) {
        List.of("a", "b").forEach(party -> pending(() -> decision.accept(as(party))));
        decision.accept(as("c"));
    }

    @ParameterizedTest
    @CsvSource({"3,2", "4,3", "7,4", "7,5"})
    void sixAgreedMintsRunSixTimes(int parties, int threshold) {
        group = group(parties, threshold);
        for (int day = 1; day <= 6; day++) {
            String id = "mint-" + day;
            NAMES.subList(0, threshold - 1).forEach(party -> pending(() -> send(party, id, TEN)));
            for (String party :
                    NAMES.subList(0, parties).stream().skip(threshold - 1L).toList()) {
                assertEquals(10L * day, send(party, id, TEN));
            }
            assertEquals(10L * day, send("a", id, TEN));
            assertEquals(List.of(), as("a").proposals());
        }
        assertEquals(60, supply());
    }

    @Test
    void equalCommandsWithoutAnIdAreSeparateProposals() {
        assertEquals(
                List.of(1L, 2L, 3L, 4L),
                NAMES.stream()
                        .limit(4)
                        .map(party -> pending(() -> as(party).call(TEN)))
                        .toList());
    }

    @Test
    void aRefusedProposalKeepsNoSpareApprovalsBesideItsRepetition() {
        Mint burn = new Mint(-4);
        pending(() -> as("a").call(burn));
        Proposal first = as("b").proposals().get(0);
        pending(() -> as("b").approve(first));
        assertRefused(Reason.NEGATIVE, () -> as("c").approve(first));
        decide(party -> party.withId("mint").call(TEN));

        RefusedException again = assertThrows(RefusedException.class, () -> as("a").call(burn));
        assertTrue(String.valueOf(again.getMessage()).contains("as proposal 1"), again::toString);
        pending(() -> as("c").call(burn));
        Proposal second = as("c").proposals().get(1);
        assertRefused(CoreStatus.PROPOSAL_REFUSED, () -> as("b").approve(second));

        List.of("a", "b").forEach(party -> as(party).retract());
        pending(() -> as("a").approve(second));
        as("b").approve(second);
        assertRefused(CoreStatus.PROPOSAL_REFUSED, () -> as("d").approve(first));
        assertEquals(6, supply());
    }

    @Test
    void aKeyRenewsItsApprovalAndRepeatsACommandUnderAnIdOrAfterItsRun() {
        pending(() -> as("a").call(TEN));
        Proposal first = as("a").proposals().get(0);
        List.of("a", "b").forEach(party -> pending(() -> as(party).approve(first)));
        decide(party -> party.withId("another").call(TEN));
        as("c").approve(first);
        pending(() -> as("a").call(TEN));
        assertEquals(20, supply());
    }

    @Test
    void aSquatterNeitherBlocksNorHijacksAnId() {
        Mint greedy = new Mint(999);
        pending(() -> send("d", "x", greedy));
        decide(party -> party.withId("x").call(TEN));
        assertEquals(List.of(), as("a").proposals());
        assertRefused(CoreStatus.PROPOSAL_REFUSED, () -> send("d", "x", greedy));
        assertRefused(CoreStatus.MALFORMED_COMMAND, () -> as("d").withId("x\ny").call(TEN));
        assertEquals(10, supply());
    }

    @Test
    void aHiddenReplicaGivesASquatterNoVetoOverAnId() {
        AuthorityCommandProto poisoned = AuthorityCommandProto.newBuilder()
                .setId("x")
                .setRequest(NamedRequest.payloadOf(TEN))
                .addReplicas(ReconfigureProto.newBuilder().setParty("d").setKey(ByteString.copyFromUtf8("key")))
                .build();
        pending(() -> untyped(group.client("d"))
                .execute(
                        AuthorityCommands.TAG,
                        AuthorityCommands.Command.decode(poisoned.toByteString())
                                .in(0))
                .orThrow());
        pending(() -> send("a", "x", TEN));
        as("d").retract();
        pending(() -> send("b", "x", TEN));
        assertEquals(10, send("c", "x", TEN));
    }

    @Test
    void numbersIdsAndOtherFramingsReachOneProposal() {
        NamedRequest typed = NamedRequest.decode(NamedRequest.payloadOf(TEN)).orElseThrow();
        pending(() -> as("a").withId("x").proposeRequest(new NamedRequest(typed.name(), typed.body()).encode()));
        Proposal proposal = as("b").proposals().get(0);
        pending(() -> send("b", "x", TEN));
        Reply late =
                new Reply(/* effective= */ false, 0, as("c").approve(proposal).result());
        assertEquals(late, as("d").approve(proposal));
        assertEquals(late, as("d").outcomeOf(proposal.number()));
        assertRefused(CoreStatus.PROPOSAL_REFUSED, () -> as("d").outcomeOf(2));
        assertEquals(10, supply());
    }

    @Test
    void aRefusalLeavesTheIdAndTheOtherApprovalsOpen() {
        Mint burn = new Mint(-4);
        List.of("a", "b").forEach(party -> pending(() -> send(party, "burn", burn)));
        assertRefused(Reason.NEGATIVE, () -> send("d", "burn", burn));
        decide(party -> party.withId("mint").call(TEN));
        assertEquals(6, send("c", "burn", burn));
        assertEquals(6, send("d", "burn", burn));
    }

    @Test
    void anExpiredProposalLeavesItsIdFree() {
        pending(() -> send("d", "x", TEN));
        group.advance(Proposal.APPROVAL_LIFETIME);
        decide(party -> party.withId("x").call(TEN));
        assertEquals(10, supply());
    }

    @Test
    void aNewConfigurationDropsOnlyTheApprovalsOfFormerKeys() {
        List.of("a", "d").forEach(party -> pending(() -> send(party, "x", TEN)));
        Proposal proposal = as("b").proposals().get(0);
        decide(party -> party.expel("d", OptionalInt.of(3), /* mayLowerF= */ true));
        pending(() -> as("b").approve(proposal));
        assertEquals(10, send("c", "x", TEN));
    }

    @Test
    void anErasureDropsTheAnswerButNeverFreesTheId() {
        decide(party -> party.withId("x").call(TEN));
        group.advance(Duration.ofDays(400));
        group = group.restoredCopy();
        assertEquals(10, as("d").withId("x").call(TEN));
        decide(GroupAuthority::erase);
        assertRefused(CoreStatus.PROPOSAL_REFUSED, () -> send("d", "x", TEN));
    }

    @Test
    void aChangeUnderAnIdLeavesNoSpareApproval() {
        decide(party -> party.withId("erase-1").erase());
        as("d").withId("erase-1").erase();
        assertEquals(List.of(), as("a").proposals());
    }

    @Test
    @Tag("full")
    void anIdOutlivesItsOutcome() {
        group = group(1, 1);
        for (int id = 0; id <= Approvals.OUTCOMES_MAX; id++) {
            as("a").withId("mint-" + id).call(TEN);
        }
        group = group.restoredCopy();
        assertRefused(
                CoreStatus.PROPOSAL_REFUSED, () -> as("a").withId("mint-0").call(TEN));
        assertEquals(20, as("a").withId("mint-1").call(TEN));
    }
}
