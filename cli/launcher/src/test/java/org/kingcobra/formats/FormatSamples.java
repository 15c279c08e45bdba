package org.kingcobra.formats;

import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.execution.BatchReplies;
import org.kingcobra.bft.internal.execution.DecidedBatch;
import org.kingcobra.bft.internal.execution.breaker.Ruling;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Evidence;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.MessageBodyId;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.StopDataBody;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.internal.request.EnvelopeCheck;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.request.SignedReplies;
import org.kingcobra.bft.internal.storage.log.LogMode;
import org.kingcobra.bft.internal.storage.log.RecoveryResult;
import org.kingcobra.bft.internal.storage.log.ReplicaLog;
import org.kingcobra.bft.internal.storage.log.ReplicaLog.LogSettings;
import org.kingcobra.bft.internal.storage.state.Page;
import org.kingcobra.bft.internal.storage.state.StateImage;
import org.kingcobra.bft.internal.storage.transfer.Manifest;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.status.Breaker;
import org.kingcobra.cli.StandardServices;
import org.kingcobra.cli.UsageException;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.testing.TestStorage;

/** One fixed value of everything that replicas send or store. */
final class FormatSamples {
    static final List<Identity> REPLICAS = IntStream.range(0, 4)
            .mapToObj(replicaId -> Identities.wellKnown("replica " + replicaId))
            .toList();
    static final Identity CLIENT = Identities.wellKnown("client");
    static final Genesis GENESIS =
            new Genesis(Digest.ZERO.bytes(), REPLICAS.stream().map(Identity::id).toList(), Optional.of(CLIENT.id()));
    static final ByteString TEXT = ByteString.copyFromUtf8("sample");
    static final LogSettings LOG = new LogSettings(TEXT, 0x0123_4567_89ab_cdefL, LogSettings.SEGMENT_BYTES);
    static final ByteString ENVELOPE =
            envelope(NamedRequest.TAG, NamedRequest.payloadOf(new Mint(5, 3, CLIENT.id())), 1);
    static final Slot SLOT = new Slot(0, 1, 2);

    private static final Membership MEMBERSHIP =
            new Membership(GENESIS.groupId(), 0, GENESIS.replicas(), Ed25519.fastest());
    private static final Batch BATCH = Batch.of(List.of(ENVELOPE));
    private static final Certificate DECISION = certificate(SignedKind.ACCEPT);
    private static final Certificate CHECKPOINT = certificate(SignedKind.CHECKPOINT);

    private FormatSamples() {}

    static ByteString envelope(int service, ByteString payload, long operation) {
        return new EnvelopeSigner(GENESIS.groupId(), CLIENT)
                .sign(operation, operation, List.of(new RequestedOperation(service, payload)));
    }

    private static Vote vote(int replicaId, SignedKind kind, Digest digest) {
        return MEMBERSHIP.sign(replicaId, REPLICAS.get(replicaId), kind, SLOT, digest);
    }

    private static Vote vote(SignedKind kind) {
        return vote(1, kind, BATCH.digest());
    }

    private static Certificate certificate(SignedKind kind) {
        return Certificate.of(IntStream.range(0, REPLICAS.size())
                .mapToObj(replicaId -> vote(replicaId, kind, BATCH.digest()))
                .toList());
    }

    static ByteString stopData() {
        return MessageCodec.encode(
                new StopDataBody(Optional.of(CHECKPOINT), List.of(DECISION), List.of(certificate(SignedKind.WRITE))));
    }

    static List<Message> messages() {
        Message.Propose propose = new Message.Propose(vote(SignedKind.PROPOSE), BATCH);
        var data = signedStopData();
        return List.of(
                propose,
                propose.inlineUpTo(0),
                new Message.VoteMessage(vote(SignedKind.WRITE)),
                new Message.Stop(vote(SignedKind.STOP)),
                new Message.StopData(data),
                new Message.Sync(vote(1, SignedKind.SYNC, Message.Sync.digest(List.of(data))), List.of(data)),
                new Message.Checkpoint(vote(SignedKind.CHECKPOINT)),
                new Message.Status(1, 2, true, 3, 5, 4, 6, 3, true),
                new Message.Forward(ENVELOPE),
                new Message.FetchBatch(2, BATCH.digest()),
                new Message.FoundBatch(2, BATCH),
                new Message.Decided(DECISION, BATCH),
                new Message.StableCheckpoint(CHECKPOINT),
                new Message.Ping(2),
                new Message.Pong(),
                new Message.Probe(7),
                new Message.Echo(7, 9),
                new Message.Have(MessageBodyId.decisions(2, 3), 100),
                new Message.Want(new MessageBodyId(MessageBodyId.Kind.FOUND_BATCH, 2, BATCH.digest())),
                new Message.Suspect(1, 2));
    }

    static List<TransferMessage> transfers() {
        return List.of(
                new TransferMessage.AskCheckpoint(),
                new TransferMessage.NewestCheckpoint(Optional.of(CHECKPOINT)),
                new TransferMessage.AskManifest(2),
                new TransferMessage.FoundManifest(2, new Manifest(TEXT, 1, List.of(BATCH.digest()))),
                new TransferMessage.AskChunk(2, 3),
                new TransferMessage.FoundChunk(2, 3, TEXT),
                new TransferMessage.Gone(2),
                new TransferMessage.AskLinks(1),
                new TransferMessage.FoundLinks(configurations()),
                new TransferMessage.SignedRuling(ruling()),
                new TransferMessage.BatchFinished(2, 1, /* isCheckpointed= */ true));
    }

    private static ByteString ruling() {
        Breaker breaker = new Breaker(2, "service", "Handler", Optional.of(CLIENT.id()));
        return new Ruling(GENESIS.groupId(), 0, 2, 0, Optional.of(breaker))
                .signedBy(REPLICAS.get(1))
                .encode();
    }

    static List<LogRecord> records() {
        return List.of(
                new LogRecord.Wrote(vote(SignedKind.WRITE), BATCH),
                new LogRecord.Accepted(vote(SignedKind.ACCEPT), certificate(SignedKind.WRITE)),
                new LogRecord.Stopped(vote(SignedKind.STOP)),
                new LogRecord.Led(SLOT.at(0)),
                new LogRecord.Entered(SLOT.at(0)),
                new LogRecord.Executed(SLOT.sequence(), Digest.ZERO, BATCH.digest(), 640, List.of(-7L, 9L)),
                new LogRecord.Decided(DECISION, BATCH),
                new LogRecord.Entered(new Message.Sync(vote(SignedKind.SYNC), List.of(signedStopData()))));
    }

    private static Message.SignedStopData signedStopData() {
        return new Message.SignedStopData(vote(1, SignedKind.STOP_DATA, Digest.of(stopData())), stopData());
    }

    static List<Evidence> evidence() {
        return List.of(
                new Evidence.Equivocation(vote(SignedKind.WRITE), vote(1, SignedKind.WRITE, Digest.ZERO)),
                new Evidence.ForgedEnvelope(vote(SignedKind.PROPOSE), BATCH, 0),
                new Evidence.HiddenLock(vote(SignedKind.ACCEPT), signedStopData()));
    }

    static ByteString configurations() {
        ConfigurationChain chain = ConfigurationChain.of(GENESIS);
        Configuration next = chain.newest().with(4, new Configuration.Member(CLIENT.id(), "host:1", false));
        ConfigurationChain.ChainLink link = ConfigurationChain.ChainLink.unsigned(next);
        for (int replicaId = 0; replicaId < REPLICAS.size(); replicaId++) {
            link = link.endorsedBy(replicaId, REPLICAS.get(replicaId).sign(chain.statement(next)));
        }
        return chain.trusting(List.of(link)).linksAfter(0);
    }

    /** A log with every kind of record, and a snapshot. */
    static TestStorage folder() {
        TestStorage storage = new TestStorage();
        ReplicaLog log = ReplicaLog.open(storage, LOG).log();
        log.beginIncarnation(Digest.of(TEXT).bytes(), LogMode.DURABLE);
        records().forEach(log::append);
        log.append(new LogRecord.Decided(DECISION, Optional.empty()));
        log.checkpoint(new RecoveryResult.Snapshot(CHECKPOINT, new StateImage(TEXT, List.of(Page.of(ENVELOPE)))));
        log.synced(log.beginSync());
        return storage;
    }

    /** All standard services, with {@link #CLIENT} in every role. It checks no envelope's signature. */
    static BatchExecutor executor() {
        try {
            Map<String, String> settings =
                    StandardServices.settings(Maps.toMap(StandardServices.CLIENTS, name -> CLIENT.id()));
            return new BatchExecutor(
                    GENESIS,
                    new EnvelopeCheck(GENESIS.groupId(), (key, digest, signature) -> true),
                    StandardServices.mounts(settings));
        } catch (UsageException e) {
            throw new AssertionError(e);
        }
    }

    static BatchOutcome execute(BatchExecutor executor, ByteString envelope) {
        return executor.apply(DecidedBatch.wrapping(executor.state().sequence() + 1, List.of(envelope.toByteArray())));
    }

    static StateImage state() {
        BatchExecutor executor = executor();
        execute(executor, ENVELOPE);
        return executor.snapshot().copy();
    }

    static SignedReply reply() {
        BatchOutcome execution = execute(executor(), ENVELOPE);
        ByteString attestation = BatchReplies.attestation(GENESIS, 1, execution);
        return BatchReplies.reply(execution, 0, attestation, SignedReplies.sign(REPLICAS.get(1), attestation));
    }
}
