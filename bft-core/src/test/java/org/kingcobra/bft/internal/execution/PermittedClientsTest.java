package org.kingcobra.bft.internal.execution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.kingcobra.bft.internal.execution.GovernedExecutor.AUTHORITY;
import static org.kingcobra.bft.internal.execution.GovernedExecutor.CHECK;
import static org.kingcobra.bft.internal.execution.GovernedExecutor.KEYS;
import static org.kingcobra.bft.internal.execution.GovernedExecutor.expect;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.authority.AuthorityCommands;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.execution.envelope.CheckedEnvelopes;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Incarnation;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.Refusal;
import org.kingcobra.bft.internal.order.Event;
import org.kingcobra.bft.internal.order.OrderSettings;
import org.kingcobra.bft.internal.order.OrderingReplica;
import org.kingcobra.bft.internal.order.Validation;
import org.kingcobra.bft.membership.ClientPolicy;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.bft.testing.ServiceHarness;

class PermittedClientsTest {
    private static final Identity ALICE = ServiceHarness.identity("alice");

    private final GovernedExecutor group = new GovernedExecutor();

    private ByteString depositForAlice(Identity sender) {
        return group.envelope(sender, 1, ALICE.id().key());
    }

    @Test
    void theAuthorityKeepsTheListAndARefusalIsFinal() throws MalformedStateException {
        group.order(AUTHORITY, AuthorityCommands.serve(ClientPolicy.LISTED)).orThrow();

        expect(CoreStatus.NOT_THE_AUTHORITY, group.order(KEYS.get(0), GovernedExecutor.permit(ALICE)));
        ByteString early = depositForAlice(ALICE);
        expect(CoreStatus.CLIENT_NOT_PERMITTED, group.order(early));
        group.order(AUTHORITY, GovernedExecutor.permit(ALICE)).orThrow();
        group.transferState();
        expect(CoreStatus.CLIENT_NOT_PERMITTED, group.order(early));
        expect(CoreStatus.DONE, group.order(depositForAlice(ALICE)));
        group.order(AUTHORITY, GovernedExecutor.revoke(ALICE)).orThrow();
        expect(CoreStatus.CLIENT_NOT_PERMITTED, group.order(depositForAlice(ALICE)));
    }

    @Test
    void aReplicaTakesFourEnvelopesOfUnpermittedClientsASecond() {
        group.order(AUTHORITY, AuthorityCommands.serve(ClientPolicy.LISTED)).orThrow();
        OrderingReplica replica = replica(1);
        for (int i = 0; i < 10; i++) {
            replica.submit(depositForAlice(ALICE), i);
        }
        assertEquals(4, replica.pendingEnvelopes());
        replica.submit(depositForAlice(AUTHORITY), 10);
        replica.submit(depositForAlice(ALICE), 1_000_000);
        assertEquals(6, replica.pendingEnvelopes());
    }

    @Test
    void aPeerCannotForwardAnUnpermittedClientPastThePolicy() {
        group.order(AUTHORITY, AuthorityCommands.serve(ClientPolicy.LISTED)).orThrow();
        OrderingReplica leader = replica(0);
        leader.step(new Event.Received(3, new Message.Forward(depositForAlice(ALICE))), 0);
        assertEquals(Optional.of(Refusal.OVER_LIMIT), leader.refusal());
        assertEquals(List.of(), leader.step(new Event.Settled(), 0));
        leader.step(new Event.Received(3, new Message.Forward(depositForAlice(AUTHORITY))), 0);
        assertEquals(Optional.empty(), leader.refusal());
    }

    /** Otherwise it would suspect a correct leader that refuses the FORWARD. */
    @Test
    void aFollowerDropsThePendingEnvelopeOfAClientThatLostItsPermit() {
        OrderingReplica follower = replica(1);
        follower.submit(depositForAlice(ALICE), 0);
        follower.submit(depositForAlice(AUTHORITY), 0);
        group.order(AUTHORITY, AuthorityCommands.serve(ClientPolicy.LISTED)).orThrow();
        follower.step(new Event.Tick(), OrderSettings.DEFAULT.leaderTimeoutMicros() / 2);
        assertEquals(1, follower.pendingEnvelopes());
    }

    @Test
    void thePolicyMakesNoBatchInvalid() {
        group.order(AUTHORITY, AuthorityCommands.serve(ClientPolicy.LISTED)).orThrow();
        assertEquals(
                Validation.Verdict.VALID,
                validation()
                        .judge(
                                Batch.of(List.of(depositForAlice(ALICE))),
                                group.executor.state().sequence() + 1));
    }

    private BatchValidation validation() {
        return new BatchValidation(new CheckedEnvelopes(CHECK), () -> group.executor.state());
    }

    private OrderingReplica replica(int replicaId) {
        return new OrderingReplica(
                new OrderingReplica.Replica(
                        Membership.first(group.executor.state().configurations(), Ed25519.fastest()),
                        replicaId,
                        KEYS.get(replicaId)),
                OrderSettings.DEFAULT,
                validation(),
                Incarnation.first(4));
    }
}
