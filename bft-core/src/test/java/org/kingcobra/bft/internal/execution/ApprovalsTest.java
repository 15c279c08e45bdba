package org.kingcobra.bft.internal.execution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.CoreStatus.APPROVAL_RECORDED;
import static org.kingcobra.bft.CoreStatus.CONFIGURATION_CHANGED;
import static org.kingcobra.bft.CoreStatus.DONE;
import static org.kingcobra.bft.CoreStatus.NOT_THE_AUTHORITY;
import static org.kingcobra.bft.CoreStatus.RECONFIGURATION_REFUSED;
import static org.kingcobra.bft.internal.execution.GovernedExecutor.AUTHORITY;
import static org.kingcobra.bft.internal.execution.GovernedExecutor.GENESIS;
import static org.kingcobra.bft.internal.execution.GovernedExecutor.KEYS;
import static org.kingcobra.bft.internal.execution.GovernedExecutor.expect;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.authority.AuthorityCommands;
import org.kingcobra.bft.authority.AuthorityCommands.Command;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.execution.governance.Approvals;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.membership.Authority;
import org.kingcobra.bft.membership.ClientPolicy;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.bft.testing.ServiceHarness;

class ApprovalsTest {
    private static final Identity ANN = ServiceHarness.identity("ann");
    private static final Identity BEN = ServiceHarness.identity("ben");
    private static final Identity CAT = ServiceHarness.identity("cat");
    private static final ClientId OUTSIDER = ServiceHarness.identity("stranger").id();
    private static final Authority TWO_OF_THREE = new Authority(List.of(ANN.id(), BEN.id(), CAT.id()), 2);
    private static final Command CLOSE = AuthorityCommands.serve(ClientPolicy.LISTED);
    private static final Command OPEN = AuthorityCommands.serve(ClientPolicy.OPEN);

    private final GovernedExecutor group = new GovernedExecutor();

    @BeforeEach
    void handOver() {
        group.change(AuthorityCommands.transferTo(TWO_OF_THREE));
    }

    @Test
    void aCommandTakesEffectWhenTwoDifferentKeysHaveSentIt() throws MalformedStateException {
        expect(APPROVAL_RECORDED, group.order(ANN, CLOSE));
        expect(APPROVAL_RECORDED, group.order(ANN, CLOSE));
        expect(APPROVAL_RECORDED, group.order(BEN, OPEN));
        assertTrue(group.executor.state().permits(OUTSIDER));
        group.transferState();
        expect(DONE, group.order(CAT, CLOSE));
        assertFalse(group.executor.state().permits(OUTSIDER));
        assertTrue(group.executor.state().permits(BEN.id()));
    }

    @Test
    void theFormerKeyIsAnOrdinaryClientThatCanBeRevoked() {
        expect(APPROVAL_RECORDED, group.order(ANN, CLOSE));
        expect(NOT_THE_AUTHORITY, group.order(AUTHORITY, CLOSE));
        expect(DONE, group.order(BEN, CLOSE));
        assertTrue(group.executor.state().permits(AUTHORITY.id()));
        expect(
                APPROVAL_RECORDED,
                group.order(ANN, GovernedExecutor.revoke(AUTHORITY).withId("x")));
        expect(DONE, group.order(BEN, GovernedExecutor.revoke(AUTHORITY).withId("x")));
        assertFalse(group.executor.state().permits(AUTHORITY.id()));
    }

    @Test
    void aWithheldApprovalGetsTheOutcomeInALaterConfiguration() {
        Command move = AuthorityCommands.move(0, "a:1");
        expect(APPROVAL_RECORDED, group.order(ANN, move));
        ByteString withheld =
                group.envelope(BEN, CoreRequests.TAG, move.approving(1).in(1));
        Reply first = group.order(CAT, move);
        group.endorseAll();
        assertEquals(new Reply(/* effective= */ false, DONE.code(), first.result()), group.order(withheld));
    }

    @Test
    void anExecutedIdSurvivesARecovery() throws MalformedStateException {
        expect(APPROVAL_RECORDED, group.order(ANN, CLOSE.withId("x")));
        expect(DONE, group.order(BEN, CLOSE.withId("x")));
        GovernedExecutor next = new GovernedExecutor();
        next.recoverFrom(group);
        assertEquals(
                new Reply(/* effective= */ false, DONE.code(), ByteString.EMPTY),
                next.order(AUTHORITY, CLOSE.withId("x")));
        expect(CoreStatus.PROPOSAL_REFUSED, next.order(AUTHORITY, OPEN.withId("x")));
    }

    @Test
    void anApprovalCountsOnce() {
        for (Command command : List.of(OPEN, CLOSE, OPEN)) {
            expect(APPROVAL_RECORDED, group.order(BEN, command));
            expect(DONE, group.order(ANN, command));
        }
        expect(APPROVAL_RECORDED, group.order(CAT, CLOSE));
    }

    @Test
    void aSpareApprovalLetsNoSingleKeyUndoALaterCommand() {
        expect(APPROVAL_RECORDED, group.order(ANN, OPEN));
        expect(DONE, group.order(BEN, OPEN));
        expect(APPROVAL_RECORDED, group.order(CAT, OPEN));
        expect(APPROVAL_RECORDED, group.order(ANN, CLOSE));
        expect(DONE, group.order(BEN, CLOSE));

        expect(APPROVAL_RECORDED, group.order(ANN, OPEN));
    }

    @Test
    void aCommandAndItsApprovalsEndWithTheConfigurationThatTheyName() {
        expect(APPROVAL_RECORDED, group.order(ANN, CLOSE));
        ByteString withheld = group.envelope(BEN, CoreRequests.TAG, CLOSE.in(1));
        expect(APPROVAL_RECORDED, group.order(ANN, AuthorityCommands.move(0, "a:1")));
        assertEquals(
                Optional.empty(), group.executor.state().toEndorse(KEYS.get(0).id()));
        expect(DONE, group.order(CAT, AuthorityCommands.move(0, "a:1")));
        group.endorseAll();

        expect(CONFIGURATION_CHANGED, group.order(withheld));
        expect(CONFIGURATION_CHANGED, group.order(BEN, CLOSE.in(3)));
        expect(APPROVAL_RECORDED, group.order(BEN, CLOSE));
        assertEquals(
                Optional.of(TWO_OF_THREE),
                group.executor.state().configuration().authority());
    }

    @Test
    void anApprovalEndsAfterAWeekOrWhenItIsRetracted() {
        expect(APPROVAL_RECORDED, group.order(ANN, CLOSE));
        KEYS.subList(0, 2).forEach(key -> group.order(key, CoreCommands.clockReading(TimeUnit.DAYS.toMicros(7))));
        expect(APPROVAL_RECORDED, group.order(BEN, CLOSE));
        expect(DONE, group.order(BEN, AuthorityCommands.retract()));
        expect(APPROVAL_RECORDED, group.order(CAT, CLOSE));
    }

    @Test
    void theFirstKeyHolderLearnsOfACommandThatDoesNotFit() {
        for (Command invalid : List.of(
                AuthorityCommands.remove(0, false),
                AuthorityCommands.add(4, AUTHORITY.id(), ""),
                AuthorityCommands.add(4, CAT.id(), ""),
                AuthorityCommands.transferTo(Authority.of(KEYS.get(0).id())))) {
            expect(RECONFIGURATION_REFUSED, group.order(ANN, invalid));
        }
    }

    @Test
    void oneKeyFillsOnlyItsOwnShareOfApprovals() {
        for (int i = 0; i <= Approvals.OPEN_PER_KEY_MAX; i++) {

            expect(
                    i < Approvals.OPEN_PER_KEY_MAX ? APPROVAL_RECORDED : CoreStatus.PROPOSAL_REFUSED,
                    group.order(ANN, OPEN.withId("decision-" + i)));
        }
        expect(APPROVAL_RECORDED, group.order(BEN, CLOSE));
        expect(DONE, group.order(ANN, CLOSE));
    }

    @Test
    void theSignedChainProvesKeysAndThreshold() {
        ConfigurationChain root = ConfigurationChain.of(GENESIS);
        assertEquals(Optional.of(Authority.of(AUTHORITY.id())), root.newest().authority());
        Configuration proven = root.extendedBy(
                        group.executor.state().configurations().linksAfter(0), Ed25519.fastest())
                .newest();
        assertEquals(Optional.of(TWO_OF_THREE), proven.authority());
        for (Authority other : List.of(
                new Authority(TWO_OF_THREE.keys(), 1), new Authority(List.of(ANN.id(), BEN.id(), OUTSIDER), 2))) {
            assertNotEquals(
                    root.statement(proven),
                    root.statement(new Configuration(1, root.newest().members(), Optional.of(other))));
        }
    }

    @Test
    void aRepeatedKeyNeverCountsTwice() {
        assertFalse(TWO_OF_THREE.isMetBy(List.of(ANN.id(), ANN.id(), OUTSIDER)));
        assertThrows(IllegalArgumentException.class, () -> new Authority(List.of(ANN.id(), ANN.id()), 2));
        assertThrows(IllegalArgumentException.class, () -> new Authority(List.of(ANN.id()), 2));
        assertThrows(IllegalArgumentException.class, () -> new Authority(List.of(ANN.id()), 0));
    }
}
