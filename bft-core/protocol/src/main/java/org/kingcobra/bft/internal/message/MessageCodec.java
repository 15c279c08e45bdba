package org.kingcobra.bft.internal.message;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.internal.bytes.BoundedProtoParser;
import org.kingcobra.bft.internal.wire.BodyProto;
import org.kingcobra.bft.internal.wire.CertificateProto;
import org.kingcobra.bft.internal.wire.DecidedProto;
import org.kingcobra.bft.internal.wire.EchoProto;
import org.kingcobra.bft.internal.wire.EquivocationProto;
import org.kingcobra.bft.internal.wire.EvidenceProto;
import org.kingcobra.bft.internal.wire.FetchBatchProto;
import org.kingcobra.bft.internal.wire.ForgedEnvelopeProto;
import org.kingcobra.bft.internal.wire.FoundBatchProto;
import org.kingcobra.bft.internal.wire.HiddenLockProto;
import org.kingcobra.bft.internal.wire.OrderMessage;
import org.kingcobra.bft.internal.wire.ProposeDigestsProto;
import org.kingcobra.bft.internal.wire.ProposeProto;
import org.kingcobra.bft.internal.wire.StatusProto;
import org.kingcobra.bft.internal.wire.StopDataBodyProto;
import org.kingcobra.bft.internal.wire.SuspectProto;
import org.kingcobra.bft.model.Digest;

/**
 * Encodes and decodes messages, certificates and evidence. Decoding never throws: malformed bytes give an empty result.
 */
public final class MessageCodec {
    /** The version of the links between replicas. They switch releases together, so it may rise with any release. */
    public static final int FORMAT_VERSION = 3;

    private static final int URGENT_BYTES_MAX = 32 << 10;
    private static final List<MessageBodyId.Kind> BODY_KINDS = List.of(MessageBodyId.Kind.values());

    private MessageCodec() {}

    public static ByteString encode(Message message) {
        return toProto(message).toByteString();
    }

    private static OrderMessage toProto(Message message) {
        OrderMessage.Builder encoded = OrderMessage.newBuilder();
        switch (message) {
            case Message.Propose(var vote, var batch) ->
                encoded.setPropose(ProposeProto.newBuilder()
                        .setVote(ProtoConverters.encode(vote, batch.digest()))
                        .setBatch(ProtoConverters.encode(batch)));
            case Message.ProposeDigests(var vote, var envelopes) ->
                encoded.setProposeDigests(ProposeDigestsProto.newBuilder()
                        .setVote(ProtoConverters.encode(vote, Batch.digestOf(envelopes)))
                        .addAllEnvelopes(Lists.transform(envelopes, Digest::bytes)));
            case Message.VoteMessage(var vote) -> encoded.setCast(ProtoConverters.encode(vote));
            case Message.Stop(var vote) -> encoded.setStop(ProtoConverters.encode(vote));
            case Message.StopData(var data) -> encoded.setStopData(ProtoConverters.encode(data));
            case Message.Sync sync -> encoded.setSync(ProtoConverters.encode(sync));
            case Message.Checkpoint(var vote) -> encoded.setCheckpoint(ProtoConverters.encode(vote));
            case Message.Ping(var executed) -> encoded.setPing(executed);
            case Message.Pong _ -> encoded.setPong(true);
            case Message.Suspect(var membership, var regency) ->
                encoded.setSuspect(
                        SuspectProto.newBuilder().setMembership(membership).setRegency(regency));
            case Message.Probe(var sentMicros) -> encoded.setProbe(sentMicros);
            case Message.Echo(var sentMicros, var syncMicros) ->
                encoded.setEcho(EchoProto.newBuilder().setSentMicros(sentMicros).setSyncMicros(syncMicros));
            case Message.Have(var body, var bytes) ->
                encoded.setHave(bodyProto(body).setSize(bytes));
            case Message.Want(var body) -> encoded.setWant(bodyProto(body));
            case Message.Status status -> encoded.setStatus(statusProto(status));
            case Message.Forward(var envelope) -> encoded.setForward(envelope);
            case Message.FetchBatch(var sequence, var digest) ->
                encoded.setFetchBatch(
                        FetchBatchProto.newBuilder().setSequence(sequence).setDigest(digest.bytes()));
            case Message.FoundBatch(var sequence, var batch) ->
                encoded.setFoundBatch(
                        FoundBatchProto.newBuilder().setSequence(sequence).setBatch(ProtoConverters.encode(batch)));
            case Message.Decided decided -> encoded.setDecided(decidedProto(decided));
            case Message.StableCheckpoint(var certificate) ->
                encoded.setStableCheckpoint(ProtoConverters.encode(certificate));
        }
        return encoded.build();
    }

    /** Whether an encoded message takes the second connection to its peer, so that votes overtake it. Decisions come in bursts. */
    public static boolean isBulk(ByteString message) {
        return switch (message.isEmpty() ? 0 : WireFormat.getTagFieldNumber(message.byteAt(0))) {
            case OrderMessage.DECIDED_FIELD_NUMBER -> true;
            case OrderMessage.PROPOSE_FIELD_NUMBER,
                    OrderMessage.FOUND_BATCH_FIELD_NUMBER,
                    OrderMessage.FORWARD_FIELD_NUMBER -> message.size() > URGENT_BYTES_MAX;
            default -> false;
        };
    }

    private static BodyProto.Builder bodyProto(MessageBodyId body) {
        return BodyProto.newBuilder()
                .setKind(BODY_KINDS.indexOf(body.kind()))
                .setFirst(body.first())
                .setLast(body.last())
                .setDigest(body.digest().bytes());
    }

    private static MessageBodyId body(BodyProto body) {
        checkArgument(body.getKind() >= 0 && body.getKind() < BODY_KINDS.size(), "expected a known kind of body");
        return new MessageBodyId(
                BODY_KINDS.get(body.getKind()), body.getFirst(), body.getLast(), new Digest(body.getDigest()));
    }

    private static StatusProto.Builder statusProto(Message.Status status) {
        return StatusProto.newBuilder()
                .setMembership(status.membership())
                .setRegency(status.regency())
                .setSynced(status.synced())
                .setStopped(status.stopped())
                .setExecuted(status.executed())
                .setStable(status.stable())
                .setDeferred(status.deferred())
                .setFirstServed(status.firstServed())
                .setFarBehind(status.isFarBehind());
    }

    private static DecidedProto.Builder decidedProto(Message.Decided decided) {
        return DecidedProto.newBuilder()
                .setCertificate(ProtoConverters.encode(
                        decided.certificate(), decided.batch().digest()))
                .setBatch(ProtoConverters.encode(decided.batch()));
    }

    public static Optional<Message> decode(ByteString bytes) {
        try {
            return Optional.of(decode(BoundedProtoParser.parse(OrderMessage.getDefaultInstance(), bytes)));
        } catch (IOException | IllegalArgumentException e) {
            return Optional.empty(); // The caller reports it as malformed.
        }
    }

    private static Message decode(OrderMessage message) {
        return switch (message.getMessageCase()) {
            case PROPOSE -> propose(message.getPropose());
            case PROPOSE_DIGESTS -> proposeDigests(message.getProposeDigests());
            case CAST -> new Message.VoteMessage(ProtoConverters.vote(message.getCast()));
            case STOP -> new Message.Stop(ProtoConverters.vote(message.getStop()));
            case STOP_DATA -> new Message.StopData(ProtoConverters.stopData(message.getStopData()));
            case SYNC -> ProtoConverters.sync(message.getSync());
            case CHECKPOINT -> new Message.Checkpoint(ProtoConverters.vote(message.getCheckpoint()));
            case STATUS -> status(message.getStatus());
            case PING -> new Message.Ping(message.getPing());
            case PROBE -> new Message.Probe(message.getProbe());
            case ECHO ->
                new Message.Echo(
                        message.getEcho().getSentMicros(), message.getEcho().getSyncMicros());
            case HAVE ->
                new Message.Have(body(message.getHave()), message.getHave().getSize());
            case WANT -> new Message.Want(body(message.getWant()));
            case PONG -> new Message.Pong();
            case SUSPECT ->
                new Message.Suspect(
                        message.getSuspect().getMembership(),
                        message.getSuspect().getRegency());
            case FORWARD -> new Message.Forward(message.getForward());
            case FETCH_BATCH ->
                new Message.FetchBatch(
                        message.getFetchBatch().getSequence(),
                        new Digest(message.getFetchBatch().getDigest()));
            case FOUND_BATCH ->
                new Message.FoundBatch(
                        message.getFoundBatch().getSequence(),
                        ProtoConverters.batch(message.getFoundBatch().getBatch()));
            case DECIDED -> decided(message.getDecided());
            case STABLE_CHECKPOINT ->
                new Message.StableCheckpoint(ProtoConverters.certificate(message.getStableCheckpoint()));
            case MESSAGE_NOT_SET -> throw new IllegalArgumentException("expected a message of the ordering protocol");
        };
    }

    private static Message propose(ProposeProto propose) {
        Batch batch = ProtoConverters.batch(propose.getBatch());
        return new Message.Propose(ProtoConverters.vote(propose.getVote(), batch.digest()), batch);
    }

    private static Message proposeDigests(ProposeDigestsProto propose) {
        List<Digest> envelopes =
                propose.getEnvelopesList().stream().map(Digest::new).toList();
        return new Message.ProposeDigests(
                ProtoConverters.vote(propose.getVote(), Batch.digestOf(envelopes)), envelopes);
    }

    private static Message decided(DecidedProto decided) {
        Batch batch = ProtoConverters.batch(decided.getBatch());
        return new Message.Decided(ProtoConverters.certificate(decided.getCertificate(), batch.digest()), batch);
    }

    private static Message status(StatusProto status) {
        return new Message.Status(
                status.getMembership(),
                status.getRegency(),
                status.getSynced(),
                status.getStopped(),
                status.getExecuted(),
                status.getStable(),
                status.getDeferred(),
                status.getFirstServed(),
                status.getFarBehind());
    }

    public static ByteString encode(StopDataBody body) {
        StopDataBodyProto.Builder encoded = StopDataBodyProto.newBuilder();
        body.stable().ifPresent(stable -> encoded.setStable(ProtoConverters.encode(stable)));
        body.executed().forEach(decision -> encoded.addExecuted(ProtoConverters.encode(decision)));
        body.undecided().forEach(known -> encoded.addUndecided(ProtoConverters.encode(known)));
        return encoded.build().toByteString();
    }

    public static Optional<StopDataBody> decodeStopData(ByteString bytes) {
        try {
            StopDataBodyProto body = StopDataBodyProto.parseFrom(
                    BoundedProtoParser.bounded(StopDataBodyProto.getDefaultInstance(), bytes));
            List<Certificate> executed = body.getExecutedList().stream()
                    .map(ProtoConverters::certificate)
                    .toList();
            List<Certificate> undecided = body.getUndecidedList().stream()
                    .map(ProtoConverters::certificate)
                    .toList();
            Optional<Certificate> stable =
                    body.hasStable() ? Optional.of(ProtoConverters.certificate(body.getStable())) : Optional.empty();
            StopDataBody decoded = new StopDataBody(stable, executed, undecided);
            return Optional.of(decoded)
                    .filter(known -> encode(known).equals(bytes)); // Unknown fields could hold any data.
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    public static CertificateProto encode(Certificate certificate) {
        return ProtoConverters.encode(certificate);
    }

    public static Optional<Certificate> decodeCertificate(CertificateProto certificate) {
        try {
            return Optional.of(ProtoConverters.certificate(certificate));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** Encodes evidence from a history that has the id of its group. */
    public static ByteString encode(Evidence evidence) {
        return encode(evidence, EvidenceProto.newBuilder());
    }

    /** Encodes evidence from the history of this membership. */
    public static ByteString encode(Evidence evidence, Membership membership) {
        return membership.historyId().equals(membership.group())
                ? encode(evidence)
                : encode(
                        evidence,
                        EvidenceProto.newBuilder()
                                .setHistory(membership.historyId().bytes()));
    }

    /** The history that encoded evidence names; empty if it names none in which votes are evidence. */
    public static Optional<Digest> historyIdOf(ByteString evidence, Digest group) {
        try {
            ByteString historyId = BoundedProtoParser.parse(EvidenceProto.getDefaultInstance(), evidence)
                    .getHistory();
            return Optional.of(historyId.isEmpty() ? group : new Digest(historyId))
                    .filter(named -> !named.equals(Membership.BOOTSTRAP));
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static ByteString encode(Evidence evidence, EvidenceProto.Builder encoded) {
        switch (evidence) {
            case Evidence.Equivocation(var first, var second) ->
                encoded.setEquivocation(EquivocationProto.newBuilder()
                        .setFirst(ProtoConverters.encode(first))
                        .setSecond(ProtoConverters.encode(second)));
            case Evidence.ForgedEnvelope(var proposal, var batch, var index) ->
                encoded.setForgedEnvelope(ForgedEnvelopeProto.newBuilder()
                        .setProposal(ProposeProto.newBuilder()
                                .setVote(ProtoConverters.encode(proposal))
                                .setBatch(ProtoConverters.encode(batch)))
                        .setIndex(index));
            case Evidence.HiddenLock(var accept, var stopData) ->
                encoded.setHiddenLock(HiddenLockProto.newBuilder()
                        .setAccept(ProtoConverters.encode(accept))
                        .setStopData(ProtoConverters.encode(stopData)));
        }
        return encoded.build().toByteString();
    }

    public static Optional<Evidence> decodeEvidence(ByteString bytes) {
        try {
            return decodeEvidence(BoundedProtoParser.parse(EvidenceProto.getDefaultInstance(), bytes));
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static Optional<Evidence> decodeEvidence(EvidenceProto evidence) {
        return switch (evidence.getEvidenceCase()) {
            case EQUIVOCATION ->
                Optional.of(new Evidence.Equivocation(
                        ProtoConverters.vote(evidence.getEquivocation().getFirst()),
                        ProtoConverters.vote(evidence.getEquivocation().getSecond())));
            case FORGED_ENVELOPE ->
                Optional.of(new Evidence.ForgedEnvelope(
                        ProtoConverters.vote(
                                evidence.getForgedEnvelope().getProposal().getVote()),
                        ProtoConverters.batch(
                                evidence.getForgedEnvelope().getProposal().getBatch()),
                        evidence.getForgedEnvelope().getIndex()));
            case HIDDEN_LOCK ->
                Optional.of(new Evidence.HiddenLock(
                        ProtoConverters.vote(evidence.getHiddenLock().getAccept()),
                        ProtoConverters.stopData(evidence.getHiddenLock().getStopData())));
            case EVIDENCE_NOT_SET -> Optional.empty();
        };
    }
}
