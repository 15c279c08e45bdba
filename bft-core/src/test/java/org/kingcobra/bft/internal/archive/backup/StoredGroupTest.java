package org.kingcobra.bft.internal.archive.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.MoreFiles;
import com.google.protobuf.ByteString;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.GroupStartException;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.admin.Backups;
import org.kingcobra.bft.authority.AuthorityCommands;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.contract.Chronicle;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.CoreCommands;
import org.kingcobra.bft.internal.execution.DecidedBatch;
import org.kingcobra.bft.internal.execution.ExecutorOptions;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.EnvelopeCheck;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.wire.OrderMessage;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.testing.ChildJvm;
import org.kingcobra.testing.Programs;

/** A backup's record of its group is unsigned, so the order of the sources must not decide whose record counts. */
class StoredGroupTest {
    private static final Identity REPLICA = Identities.wellKnown("replica");
    private static final Identity FORGER = Identities.wellKnown("forger");
    private static final Identity SUCCESSOR = Identities.wellKnown("successor");
    private static final Identity OWNER = Identities.wellKnown("owner");
    private static final GroupRecord GROUP = groupOf(REPLICA);
    private static final Digest HISTORY = GROUP.genesis().groupId();
    private static final int LARGE_BATCHES = 128;
    private static final int DECISION_KIND = 2;
    private static final int SHORT_INTERVAL = 32;
    private static final int OTHER_JAVA = Runtime.version().feature() == 25 ? 27 : 25;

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
        GroupRecord real = handedTo(SUCCESSOR);
        Path honest = backup("honest", real, REPLICA, 3);
        Path forged = backup("forged", handedTo(FORGER), FORGER, 0);

        assertEquals(3, recovered(Optional.of(real), forged, honest));
        assertEquals(3, recovered(Optional.of(GROUP), backup("older", GROUP, REPLICA, 1), honest));
        assertRefused(Optional.of(GROUP), forged, honest);
    }

    @Test
    void aRetiredKeyCannotForkABatchOfItsSuccessor() throws Exception {
        var genesis = new Genesis(Identities.nonce(), List.of(REPLICA.id()), Optional.of(OWNER.id()));
        var group = new GroupRecord(genesis, GROUP.rules());
        Path honest = folder.resolve("honest");
        long last;
        try (var out = new BackupFile.Writer(honest, group, HISTORY, List.of())) {
            var log = new DecisionLog(group, out);
            log.order(
                    OWNER,
                    AuthorityCommands.addSuccessor(1, 0, SUCCESSOR.id(), "").in(0));
            log.endorse();
            log.order(SUCCESSOR, CoreCommands.rejoin(Identities.nonce()));
            log.endorse();
            last = log.order(SUCCESSOR, CoreCommands.clockReading(1));
            assertEquals(List.of(1), log.executor.state().configuration().voters());
            out.finish();
        }
        Path forged = folder.resolve("forged");
        try (var out = new BackupFile.Writer(forged, group, HISTORY, List.of())) {
            out.decision(decided(Membership.first(group.chain(), Ed25519.fastest()), REPLICA, last, Batch.EMPTY));
            out.finish();
        }

        assertEquals(last, recovered(Optional.of(group), forged, honest));
        assertEquals(last, recovered(Optional.of(group), honest, forged));
    }

    @Test
    void aReplayOnAnotherJavaReleaseNamesTheOneThatItNeeds() throws Exception {
        Path file = backupOnJava(OTHER_JAVA, OTHER_JAVA);

        Exception refusal = assertThrows(
                MalformedStateException.class, () -> new StoredGroup(file).restore(List.of(Chronicle.MOUNT)));

        assertTrue(refusal.toString().endsWith("run this again with Java " + OTHER_JAVA), refusal::toString);
    }

    @Test
    void aReplayEndsWithAWarningAtTheCheckpointThatChangesTheJavaRelease() throws Exception {
        Path file = backupOnJava(Runtime.version().feature(), OTHER_JAVA);

        StoredGroup.Restored state = new StoredGroup(file).restore(List.of(Chronicle.MOUNT));

        assertEquals(SHORT_INTERVAL, state.executor().state().sequence());
        assertEquals(1, state.warnings().size());
        String warning = state.warnings().toString();
        assertTrue(warning.contains("to Java " + OTHER_JAVA + " after batch " + SHORT_INTERVAL), warning);
    }

    @Test
    @Tag("full")
    void aGroupThatIsRecoveredIntoOneJvmKeepsItsJavaRelease() throws Exception {
        GroupOptions options = GroupOptions.in(folder.resolve("embedded"));
        Backups.recover(backupOnJava(Runtime.version().feature(), OTHER_JAVA), 1, options, Chronicle.MOUNT);

        Exception refusal = assertThrows(
                GroupStartException.class,
                () -> Replicas.embedded(1, options, Chronicle.MOUNT).close());

        assertTrue(refusal.toString().contains("start it with Java " + OTHER_JAVA), refusal::toString);
    }

    /** The batches of a group that sets its Java release in batch 2, up to one after its first checkpoint. */
    private Path backupOnJava(int founded, int changed) throws IOException {
        GroupConfig.Rules usual = GROUP.rules();
        var rules = new GroupConfig.Rules(
                usual.window(),
                SHORT_INTERVAL,
                usual.clientsMax(),
                usual.rememberedBytesMax(),
                usual.pageBytes(),
                usual.batchEnvelopesMax(),
                usual.envelopeBytesMax(),
                usual.storedMebibytesMax());
        var group = new GroupRecord(GROUP.genesis(), rules);
        Path file = folder.resolve("backup");
        try (var out = new BackupFile.Writer(file, group, HISTORY, List.of())) {
            var log = new DecisionLog(group, out);
            var options = ExecutorOptions.upgradable(GroupRecord.executionLimits(rules))
                    .onJava(founded, /* isShared= */ false);
            var check = new EnvelopeCheck(group.genesis().groupId(), Ed25519.fastest());
            var founder = new BatchExecutor(group.genesis(), check, List.of(Chronicle.MOUNT), options.build());
            log.order(REPLICA, founder.announcement());
            log.order(REPLICA, CoreCommands.changeSetting("javaRelease", Integer.toString(changed)));
            while (log.executor.state().sequence() <= SHORT_INTERVAL) {
                log.decide(Batch.EMPTY);
            }
            out.finish();
        }
        return file;
    }

    /** A replica omits a decision's digest. A forger can write it, and it is then parsed as a slice of the entry. */
    @Test
    @Tag("nightly")
    void trueBatchesThatAForgerHasEncodedAnewDoNotStayInTheHeap() throws Exception {
        Path forged = folder.resolve("forged");
        Membership signers = Membership.first(GROUP.chain(), Ed25519.fastest());
        Batch batch = Batch.of(List.of(ByteString.copyFrom(new byte[1 << 19])));
        byte[] empty = Files.readAllBytes(backup("empty", GROUP, REPLICA, 0));
        MessageDigest sha256 = Digest.newSha256();
        try (var out = new DataOutputStream(new DigestOutputStream(Files.newOutputStream(forged), sha256))) {
            out.write(empty, 0, empty.length - Digest.BYTES);
            for (long sequence = 1; sequence <= LARGE_BATCHES; sequence++) {
                var entry = OrderMessage.newBuilder()
                        .mergeFrom(MessageCodec.encode(decided(signers, REPLICA, sequence, batch)));
                entry.getDecidedBuilder()
                        .getCertificateBuilder()
                        .setDigest(batch.digest().bytes());
                out.writeByte(DECISION_KIND);
                out.writeInt(entry.build().getSerializedSize());
                entry.build().writeTo(out);
            }
            out.write(sha256.digest());
        }

        Programs.run(0, ChildJvm.quick("-Xmx48m").command(SmallHeap.class, forged));
    }

    @Test
    void aBackupThatFailsLeavesNoFile() throws Exception {
        try (var out = new BackupFile.Writer(folder.resolve("backup"), GROUP, HISTORY, List.of())) {
            out.page(ByteString.copyFromUtf8("a page"));
            assertEquals(1, MoreFiles.listFiles(folder).size());
        }
        assertEquals(List.of(), MoreFiles.listFiles(folder));
    }

    /** SIGINT ends a JVM in the same way, but a build in the background may ignore it. */
    @Test
    @Tag("full")
    void aBackupThatIsTerminatedLeavesNoFile() throws Exception {
        Process child = ChildJvm.quick()
                .command(UnfinishedBackup.class, folder.resolve("backup"))
                .start();
        try {
            assertTrue(child.inputReader().lines().anyMatch("writing"::equals));
            assertEquals(1, MoreFiles.listFiles(folder).size());
            child.toHandle().destroy();
            assertEquals(143, child.waitFor());
        } finally {
            child.destroyForcibly();
        }
        assertEquals(List.of(), MoreFiles.listFiles(folder));
    }

    /** Begins a backup, and waits until its input ends. */
    static final class UnfinishedBackup {
        private UnfinishedBackup() {}

        public static void main(String[] arguments) throws IOException {
            try (var out = new BackupFile.Writer(Path.of(arguments[0]), GROUP, HISTORY, List.of())) {
                System.out.println("writing");
                out.page(ByteString.readFrom(System.in));
            }
        }
    }

    /** Restores a backup in a JVM of its own, whose heap is smaller than the batches. */
    static final class SmallHeap {
        private SmallHeap() {}

        public static void main(String[] arguments) throws IOException, MalformedStateException {
            var restored = new StoredGroup(Path.of(arguments[0])).restore(List.of(Chronicle.MOUNT));
            assertEquals(LARGE_BATCHES, restored.executor().state().sequence());
        }
    }

    /** Executes the batches of a group with one voter, and writes their decisions to a backup. */
    private static final class DecisionLog {
        private final BatchExecutor executor;
        private final Digest groupId;
        private final BackupFile.Writer out;

        DecisionLog(GroupRecord group, BackupFile.Writer out) {
            this.groupId = group.genesis().groupId();
            this.executor = StoredGroup.newExecutor(
                    group, HISTORY, new EnvelopeCheck(groupId, Ed25519.fastest()), List.of(Chronicle.MOUNT));
            this.out = out;
        }

        /** Returns the sequence number of the command's batch. */
        long order(Identity sender, ByteString command) throws IOException {
            long next = executor.state().sequence() + 1;
            var operation = new RequestedOperation(CoreRequests.TAG, command);
            decide(Batch.of(List.of(new EnvelopeSigner(groupId, sender).sign(next, next, List.of(operation)))));
            return next;
        }

        /** Activates the proposed configuration. */
        void endorse() throws IOException {
            idle();
            Configuration next = executor.state().toEndorse(REPLICA.id()).orElseThrow();
            Digest statement = executor.state().configurations().statement(next);
            order(REPLICA, CoreCommands.endorse(REPLICA.sign(statement)));
            idle();
        }

        private void idle() throws IOException {
            for (int i = 0; i < GROUP.rules().window(); i++) {
                decide(Batch.EMPTY);
            }
        }

        private void decide(Batch batch) throws IOException {
            long next = executor.state().sequence() + 1;
            Membership voters = Membership.first(executor.state().configurations(), Ed25519.fastest())
                    .numbered(executor.state().membership().id());
            out.decision(decided(voters, voters.isVoter(0) ? REPLICA : SUCCESSOR, next, batch));
            executor.apply(new DecidedBatch(next, batch.envelopes(), batch.digests()));
        }
    }

    /** The decision of a group with one voter. */
    private static Message.Decided decided(Membership voters, Identity key, long sequence, Batch batch) {
        Membership signers = voters.inHistory(HISTORY);
        var vote = signers.sign(
                signers.voters().get(0), key, SignedKind.ACCEPT, signers.slot(0, sequence), batch.digest());
        return new Message.Decided(Certificate.of(List.of(vote)), batch);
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
        Membership signers = Membership.first(group.chain(), Ed25519.fastest());
        try (var out = new BackupFile.Writer(folder.resolve(name), group, HISTORY, List.of())) {
            for (long batch = 1; batch <= batches; batch++) {
                out.decision(decided(signers, key, batch, Batch.EMPTY));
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
                .state()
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
