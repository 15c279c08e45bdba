package org.kingcobra.bft.internal.archive.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.contract.Chronicle;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.MalformedStateException;

/** A backup's record of its group is unsigned, so the order of the sources must not decide whose record counts. */
class StoredGroupTest {
    private static final Identity REPLICA = Identities.wellKnown("replica");
    private static final Identity FORGER = Identities.wellKnown("forger");
    private static final GroupRecord GROUP = groupOf(REPLICA);
    private static final Digest HISTORY = GROUP.genesis().groupId();

    private final Path folder;

    StoredGroupTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @Test
    void anInventedGroupUnderTheSameHistoryIdDisplacesNoBackup() throws Exception {
        Path honest = backup("honest", GROUP, REPLICA, 3);
        Path forged = backup("forged", groupOf(FORGER), FORGER, 1);

        assertEquals(3, recovered(Optional.of(GROUP), forged, honest));
        assertRefused(Optional.empty(), forged, honest);
    }

    @Test
    void forgedRulesReplayNoTrueBatch() throws Exception {
        var rules = GROUP.rules().withEnvelopeBytesMax(64 << 10);
        Path honest = backup("honest", GROUP, REPLICA, 3);
        Path forged = backup("forged", new GroupRecord(GROUP.genesis(), rules), FORGER, 0);

        assertEquals(3, recovered(Optional.of(GROUP), forged, honest));
        assertRefused(Optional.empty(), forged, honest);
    }

    @Test
    void aRetiredKeyCannotOutbidTheChainOfAnotherBackup() throws Exception {
        GroupRecord real = handedTo(Identities.wellKnown("successor"));
        Path honest = backup("honest", real, REPLICA, 3);
        Path forged = backup("forged", handedTo(FORGER), FORGER, 0);

        assertEquals(3, recovered(Optional.of(real), forged, honest));
        assertEquals(3, recovered(Optional.of(GROUP), backup("older", GROUP, REPLICA, 1), honest));
        assertRefused(Optional.of(GROUP), forged, honest);
    }

    private static GroupRecord groupOf(Identity replica) {
        return new GroupRecord(new Genesis(Identities.nonce(), List.of(replica.id())), GroupConfig.Rules.defaults());
    }

    /** The group after its first replica has endorsed a configuration with another key. */
    private static GroupRecord handedTo(Identity next) {
        ConfigurationChain chain = GROUP.chain();
        Configuration changed = chain.newest().with(0, new Configuration.Member(next.id(), "", /* votes= */ true));
        var link = ConfigurationChain.ChainLink.unsigned(changed).endorsedBy(0, REPLICA.sign(chain.statement(changed)));
        return GROUP.with(chain.trusting(List.of(link)), List.of());
    }

    /** A backup of empty batches, which the key has signed in the first configuration. */
    private Path backup(String name, GroupRecord group, Identity key, int batches) throws IOException {
        Membership signers = Membership.first(group.chain(), Ed25519.fastest()).inHistory(HISTORY);
        try (var out = new BackupFile.Writer(folder.resolve(name), group, HISTORY, List.of())) {
            for (long batch = 1; batch <= batches; batch++) {
                var vote = signers.sign(0, key, SignedKind.ACCEPT, signers.slot(0, batch), Batch.EMPTY.digest());
                out.decision(new Message.Decided(Certificate.of(List.of(vote)), Batch.EMPTY));
            }
            out.finish();
        }
        return folder.resolve(name);
    }

    private static long recovered(Optional<GroupRecord> known, Path first, Path second)
            throws IOException, MalformedStateException {
        return new StoredGroup(List.of(first, second), known, Optional.empty())
                .restore(List.of(Chronicle.MOUNT))
                .executor()
                .sequence();
    }

    private static void assertRefused(Optional<GroupRecord> known, Path one, Path other) {
        for (List<Path> both : List.of(List.of(one, other), List.of(other, one))) {
            Exception refusal = assertThrows(IOException.class, () -> recovered(known, both.get(0), both.get(1)));
            assertTrue(
                    String.valueOf(refusal.getMessage()).contains(both.get(0) + " and " + both.get(1)),
                    refusal::toString);
        }
    }
}
