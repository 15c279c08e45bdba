package org.kingcobra.bft.internal.archive.history;

import com.google.common.collect.ImmutableSortedMap;
import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Succession;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.execution.CoreCommands;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.storage.state.StateImage;
import org.kingcobra.bft.internal.storage.transfer.Snapshot;
import org.kingcobra.bft.internal.storage.wire.StateSummary;
import org.kingcobra.bft.internal.util.wire.HistoryCheckpointProto;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Address;
import org.kingcobra.bft.model.Charter;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;

/** Batches and certificates of a group whose four keys were all replaced in configuration 1. Nothing executes them. */
final class MadeHistory {
    static final int RETIRED = 0;
    static final int CURRENT = 1;

    /** The group.yaml of the bootstrap, and today's. */
    static final GroupConfig BOOTSTRAPPED = bootstrapped();

    static final GroupConfig TODAY = BOOTSTRAPPED.withChain(BOOTSTRAPPED.chain().trusting(List.of(replacement())));
    static final Digest ID = BOOTSTRAPPED.genesis().groupId();

    private MadeHistory() {}

    private static Identity key(int configuration, int replica) {
        return Identities.wellKnown(configuration + " " + replica);
    }

    private static List<ClientId> keys(int configuration) {
        return IntStream.range(0, 4)
                .mapToObj(replica -> key(configuration, replica).id())
                .toList();
    }

    private static GroupConfig bootstrapped() {
        GroupConfig.Rules rules = GroupConfig.Rules.defaults();
        Genesis genesis = new Genesis(rules.commitIn(Digest.ZERO.bytes()), keys(RETIRED));
        return new GroupConfig(
                genesis,
                ConfigurationChain.of(genesis),
                rules,
                ImmutableSortedMap.of(0, new Address("localhost", 1)),
                new TreeMap<>(),
                Path.of(""));
    }

    /** A group that was recovered from another one. */
    static GroupConfig successor() {
        Identity authority = Identities.wellKnown("authority");
        Genesis lost = new Genesis(BOOTSTRAPPED.genesis().nonce(), keys(RETIRED), Optional.of(authority.id()));
        Succession from =
                new Succession(configOf(lost, Optional.empty()), 2, Digest.ZERO, Digest.ZERO, 0, new TreeMap<>());
        Genesis next = new Genesis(lost.nonce(), keys(CURRENT))
                .withCharter(new Charter(new TreeMap<>(), List.of(), new TreeMap<>(), Optional.of(from.origin())));
        ByteString consent = authority.sign(Succession.statement(next.groupId()));
        return configOf(next, Optional.of(from.with(Map.of(authority.id(), consent))));
    }

    private static GroupConfig configOf(Genesis genesis, Optional<Succession> from) {
        return new GroupConfig(
                genesis,
                ConfigurationChain.of(genesis),
                BOOTSTRAPPED.rules(),
                BOOTSTRAPPED.addresses(),
                new TreeMap<>(),
                Path.of(""),
                Optional.of(genesis.groupId()),
                from);
    }

    private static ConfigurationChain.ChainLink replacement() {
        Configuration next =
                new Configuration(CURRENT, Configuration.first(keys(CURRENT)).members(), Optional.empty());
        SortedMap<Integer, ByteString> signatures = new TreeMap<>();
        IntStream.range(0, 3)
                .forEach(replica -> signatures.put(
                        replica, key(RETIRED, replica).sign(BOOTSTRAPPED.chain().statement(next))));
        return new ConfigurationChain.ChainLink(next, signatures);
    }

    private static Certificate certificate(SignedKind kind, long sequence, Digest digest) {
        return certificate(ID, kind, sequence, digest);
    }

    static Certificate certificate(Digest historyId, SignedKind kind, long sequence, Digest digest) {
        int configuration = sequence <= 10 ? RETIRED : CURRENT;
        Membership signers = Membership.first(TODAY.chain(), Ed25519.fastest())
                .inHistory(historyId)
                .numbered(Membership.idAfter(0, configuration));
        return Certificate.of(IntStream.range(0, 3)
                .mapToObj(replica ->
                        signers.sign(replica, key(configuration, replica), kind, signers.slot(0, sequence), digest))
                .toList());
    }

    /** Thirty decided batches. The retired keys sign the first ten, and batch 5 holds this text. Even batches are clock readings. */
    static BatchRange batches(String fifth) {
        List<BatchRange.Step> steps = new ArrayList<>();
        ChainPoint point = ChainPoint.startOf(BOOTSTRAPPED);
        for (int i = 1; i <= 30; i++) {
            RequestedOperation request = i % 2 == 0
                    ? new RequestedOperation(CoreRequests.TAG, CoreCommands.clockReading(i))
                    : new RequestedOperation(1, ByteString.copyFromUtf8(i == 5 ? fifth : "command " + i));
            Batch batch = Batch.of(
                    List.of(new EnvelopeSigner(ID, Identities.wellKnown("alice")).sign(i, i, List.of(request))));
            point = point.next(batch, Digest.ZERO, 1, List.of());
            steps.add(new BatchRange.Step(
                    batch,
                    Digest.ZERO,
                    1,
                    List.of(),
                    Optional.of(certificate(SignedKind.ACCEPT, i, batch.digest())),
                    point));
        }
        return new BatchRange(ChainPoint.startOf(BOOTSTRAPPED), steps, Optional.empty(), false);
    }

    static HistoryCheckpointProto checkpoint(ChainPoint point) {
        StateImage state = new StateImage(
                StateSummary.newBuilder()
                        .setSequence(point.sequence())
                        .setChainHead(point.head().bytes())
                        .build()
                        .toByteString(),
                List.of());
        Certificate signed = certificate(
                SignedKind.CHECKPOINT,
                point.sequence(),
                Snapshot.manifest(state, List.of()).digest());
        return SignedHead.encode(new Snapshot(signed, state, List.of()), TODAY.chain());
    }

    /** A file as a replica first writes it. */
    static ByteString withDecisions(BatchRange range) {
        return BatchRangeCodec.encode(range);
    }

    /** A compacted file that ends with its own checkpoint. */
    static ByteString withCheckpoint(BatchRange range) {
        return BatchRangeCodec.compact(range).concat(BatchRangeCodec.entry(checkpoint(range.end())));
    }
}
