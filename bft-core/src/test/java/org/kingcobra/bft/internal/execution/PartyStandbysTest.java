package org.kingcobra.bft.internal.execution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.execution.GovernedExecutor.KEYS;
import static org.kingcobra.bft.internal.execution.GovernedExecutor.WINDOW;
import static org.kingcobra.bft.internal.execution.GovernedExecutor.expect;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import java.lang.management.ManagementFactory;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.authority.AuthorityCommands;
import org.kingcobra.bft.internal.execution.governance.Sanctions;
import org.kingcobra.bft.internal.wire.AuthorityCommandProto;
import org.kingcobra.bft.internal.wire.ReconfigureProto;
import org.kingcobra.bft.membership.Authority;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Charter;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.status.FaultRecord;
import org.kingcobra.bft.testing.ServiceHarness;

/** Seven parties run the voters 0 to 6. Party b also runs the standby 7, and party c the standbys 8 and 9. */
class PartyStandbysTest {
    private static final List<String> OPERATORS = List.of("a", "b", "c", "d", "e", "f", "g", "b", "c", "c");
    private static final List<ClientId> IDS = Lists.transform(KEYS, Identity::id);

    private final GovernedExecutor group = new GovernedExecutor(genesis());

    private static Genesis genesis() {
        Authority parties = Authority.ofParties(
                Maps.toMap(OPERATORS, name -> ServiceHarness.identity(name).id()), 5);
        return new Genesis(Digest.ZERO.bytes(), IDS.subList(0, 7), parties.keys(), 5)
                .withStandbys(IDS.subList(7, 10))
                .withCharter(new Charter(parties.parties(), OPERATORS, new TreeMap<>(), Optional.empty()));
    }

    private void sanction(int... replicas) {
        ByteString keys =
                Sanctions.encode(IntStream.of(replicas).mapToObj(IDS::get).toList());
        KEYS.subList(0, 7)
                .forEach(voter ->
                        group.order(voter, CoreCommands.confirmConvicted(keys)).orThrow());
        group.idle(WINDOW + 1);
    }

    private Reply takeOver(int standby) {
        Reply reply = group.order(
                KEYS.get(standby), CoreCommands.takeOver(group.executor.state().sequence()));
        group.endorseAll();
        return reply;
    }

    private Reply order(String party, AuthorityCommands.Command command) {
        return group.order(ServiceHarness.identity(party), command);
    }

    private void refuses(AuthorityCommands.Command command, String reason) {
        Reply reply = order("a", command);
        expect(CoreStatus.RECONFIGURATION_REFUSED, reply);
        assertTrue(reply.explanation().contains(reason), reply::text);
    }

    private AuthorityCommands.Command changeParties(
            Consumer<Map<String, ClientId>> edit, AuthorityCommands.Command... replicas) {
        Authority present = group.executor.state().configuration().authority().orElseThrow();
        Map<String, ClientId> keys = new TreeMap<>(present.keysByParty());
        edit.accept(keys);
        return AuthorityCommands.changeParties(present, Authority.ofParties(keys, 5), List.of(replicas));
    }

    private static ClientId key(String name) {
        return ServiceHarness.identity(name).id();
    }

    @Test
    void aConfigurationNeedsAVoter() {
        var refusal = assertThrows(IllegalArgumentException.class, () -> Configuration.first(List.of()));
        assertTrue(refusal.toString().contains("no voter"), refusal::toString);
    }

    @Test
    void noChangeGivesAPartyASecondVote() {
        AuthorityCommands.Command learner = AuthorityCommands.add(10, key("new"), "");
        refuses(learner.runBy("a"), "a would get a second vote");
        refuses(AuthorityCommands.addSuccessor(10, 1, key("new"), "").runBy("a"), "run by b");
        refuses(AuthorityCommands.addSuccessor(10, 7, key("new"), "").runBy("b"), "no vote to hand over");
        refuses(
                changeParties(
                        keys -> keys.put("h", key("h")),
                        learner.runBy("h"),
                        AuthorityCommands.add(11, key("second"), "").runBy("h")),
                "h would get a second vote");
    }

    @Test
    void noGenesisGivesAPartyASecondVote() {
        Genesis doubled = genesis()
                .withCharter(new Charter(
                        genesis().charter().parties(), Lists.reverse(OPERATORS), new TreeMap<>(), Optional.empty()));
        assertThrows(IllegalArgumentException.class, () -> ConfigurationChain.of(doubled));
    }

    @Test
    void eachReplicaBelongsToACurrentParty() {
        refuses(AuthorityCommands.add(10, key("new"), ""), "no current party");
        refuses(AuthorityCommands.addStandby(10, key("new"), ""), "no current party");
        refuses(changeParties(keys -> keys.remove("g")), "replica 6 would belong to no");
        refuses(
                changeParties(keys -> keys.remove("b"), AuthorityCommands.remove(1, true)),
                "replica 7 would belong to no");
    }

    @Test
    void aNewReplicaNeedsTheApprovalOfItsParty() {
        for (AuthorityCommands.Command command : List.of(
                AuthorityCommands.addStandby(10, key("standby"), "").runBy("g"),
                changeParties(
                        keys -> {},
                        AuthorityCommands.addSuccessor(11, 6, key("new"), "").runBy("g")))) {
            OPERATORS.subList(0, 6).forEach(party -> expect(CoreStatus.APPROVAL_RECORDED, order(party, command)));
            expect(CoreStatus.DONE, order("g", command));
            group.endorseAll();
        }
    }

    @Test
    void aHiddenKeyGivesAPartyNoVetoOverItsRemovalOrSuspension() {
        ReconfigureProto.Builder hidden =
                ReconfigureProto.newBuilder().setParty("b").setKey(key("hidden").key());
        for (AuthorityCommandProto.Builder poisoned : List.of(
                AuthorityCommandProto.newBuilder()
                        .setSuspend("b")
                        .addReplicas(hidden.setKind(ReconfigureProto.Kind.ADD)),
                AuthorityCommandProto.newBuilder()
                        .setReconfigure(
                                hidden.setKind(ReconfigureProto.Kind.REMOVE).setReplica(7)))) {
            AuthorityCommands.Command command =
                    AuthorityCommands.Command.decode(poisoned.build().toByteString());
            OPERATORS.subList(2, 6).forEach(party -> expect(CoreStatus.APPROVAL_RECORDED, order(party, command)));
            expect(CoreStatus.DONE, order("a", command));
        }
    }

    @Test
    void anApprovalDoesNotParseTheOtherProposals() {
        AuthorityCommandProto.Builder padded = AuthorityCommandProto.newBuilder()
                .setResume(true)
                .addAllReplicas(Collections.nCopies(2_690, ReconfigureProto.getDefaultInstance()));
        for (int id = 0; id < 16; id++) {
            expect(
                    CoreStatus.APPROVAL_RECORDED,
                    order(
                            "g",
                            AuthorityCommands.Command.decode(
                                    padded.setId("junk-" + id).build().toByteString())));
        }
        var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        expect(CoreStatus.APPROVAL_RECORDED, order("g", AuthorityCommands.resume()));
        long bytes = threads.getCurrentThreadAllocatedBytes() - before;
        assertTrue(bytes < 1 << 20, bytes + " bytes");
    }

    @Test
    void theOthersReplaceAllKeysOfAPartyThatHasLostItsKey() {
        AuthorityCommands.Command renewal = changeParties(
                        keys -> keys.put("g", key("renewed")),
                        AuthorityCommands.addSuccessor(10, 6, key("new"), "").runBy("g"))
                .replacingLostKeyOf("g");
        OPERATORS.subList(0, 4).forEach(party -> expect(CoreStatus.APPROVAL_RECORDED, order(party, renewal)));
        expect(CoreStatus.DONE, order("e", renewal));
    }

    @Test
    void aStandbyDoesNotReplaceTheVoterOfAnotherParty() {
        sanction(0);
        assertEquals(OptionalInt.empty(), group.executor.state().rankToTakeOver(IDS.get(7)));
        expect(CoreStatus.RECONFIGURATION_REFUSED, takeOver(7));
        group.order(KEYS.get(7), CoreCommands.rejoin(Digest.of(ByteString.EMPTY).bytes()))
                .orThrow();
        group.endorseAll();
        assertEquals(
                List.of(0, 1, 2, 3, 4, 5, 6),
                group.executor.state().configuration().voters());
    }

    @Test
    void aConvictedVoterWithoutAStandbyDoesNotBlockTheNextOne() {
        sanction(0, 2);
        takeOver(8).orThrow();
        expect(CoreStatus.RECONFIGURATION_REFUSED, takeOver(9));
        assertEquals(
                List.of(0, 1, 3, 4, 5, 6, 8),
                group.executor.state().configuration().voters());
    }

    @Test
    void aStandbyWaitsOnlyForThoseOfItsOwnParty() {
        sanction(1, 2);
        assertEquals(
                List.of(OptionalInt.of(0), OptionalInt.of(0), OptionalInt.of(1)),
                Lists.transform(IDS.subList(7, 10), group.executor.state()::rankToTakeOver));
        takeOver(9).orThrow();
        takeOver(7).orThrow();
        assertEquals(
                List.of(0, 3, 4, 5, 6, 7, 9),
                group.executor.state().configuration().voters());
    }

    @Test
    void theAdviceNamesOnlyStandbysThatMayTakeOver() {
        assertTrue(adviceFor(0).contains("no standby of the same party"), adviceFor(0));
        assertTrue(adviceFor(2).contains("standbys [8, 9]"), adviceFor(2));
    }

    private String adviceFor(int convicted) {
        List<FaultRecord.Entry> replicas = Lists.transform(
                group.executor.state().faultRecord().replicas(),
                each -> new FaultRecord.Entry(
                        each.id(),
                        each.key(),
                        each.party(),
                        each.role(),
                        each.id() == convicted,
                        each.id() == convicted,
                        each.availability()));
        return new FaultRecord(replicas, List.of(), 2).advice().orElseThrow();
    }
}
