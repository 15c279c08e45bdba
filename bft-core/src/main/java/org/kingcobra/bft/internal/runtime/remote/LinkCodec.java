package org.kingcobra.bft.internal.runtime.remote;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.kingcobra.bft.internal.bytes.BoundedProtoParser;
import org.kingcobra.bft.internal.message.LeaderHint;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.message.ReadMark;
import org.kingcobra.bft.internal.message.ReadResponse;
import org.kingcobra.bft.internal.node.client.ClientEffect;
import org.kingcobra.bft.internal.node.client.ReplicaNotice;
import org.kingcobra.bft.internal.node.replica.SplitDetector;
import org.kingcobra.bft.internal.request.SpentEnvelope;
import org.kingcobra.bft.internal.runtime.net.Connection;
import org.kingcobra.bft.internal.storage.Release;
import org.kingcobra.bft.internal.util.wire.FrameKind;
import org.kingcobra.bft.internal.util.wire.Lane;
import org.kingcobra.bft.internal.util.wire.LinkBusy;
import org.kingcobra.bft.internal.util.wire.LinkCatchUp;
import org.kingcobra.bft.internal.util.wire.LinkChainHead;
import org.kingcobra.bft.internal.util.wire.LinkHello;
import org.kingcobra.bft.internal.util.wire.LinkLeader;
import org.kingcobra.bft.internal.util.wire.LinkMark;
import org.kingcobra.bft.internal.util.wire.LinkRead;
import org.kingcobra.bft.internal.util.wire.LinkReadReply;
import org.kingcobra.bft.internal.util.wire.LinkReport;
import org.kingcobra.bft.internal.util.wire.LinkService;
import org.kingcobra.bft.internal.util.wire.LinkSpent;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.ClientInstance;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.model.Usage;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.status.BreakerStatus;
import org.kingcobra.bft.status.CatchUpProgress;
import org.kingcobra.bft.status.ReplicaMetrics.Health;
import org.kingcobra.bft.status.ServiceStatus;

/** The payloads of link.proto. A decoder throws {@link InvalidProtocolBufferException} for any bytes that are malformed. */
public final class LinkCodec {
    /**
     * The version of the links of clients and monitors. It never rises, because clients of all releases are served. Send a new
     * field only if the other side's hello names a release that knows it.
     */
    private static final int CLIENT_FORMAT = 2;

    /** The largest result, with room for its status and mark. */
    private static final int READ_REPLY_BYTES_MAX = Limits.RESULT_BYTES_MAX + (16 << 10);

    private LinkCodec() {}

    static LinkHello.Builder hello(ConfigurationChain chain, Lane lane) {
        return hello(lane).setConfiguration(chain.newest().number());
    }

    /** The fields by which the two sides of a link decide whether they understand each other. */
    public static LinkHello.Builder hello(Lane lane) {
        boolean isOfReplicas = lane == Lane.ORDER_LANE || lane == Lane.BULK_LANE;
        return LinkHello.newBuilder()
                .setFormat(isOfReplicas ? MessageCodec.FORMAT_VERSION : CLIENT_FORMAT)
                .setRelease(Release.NUMBER);
    }

    /** The release of the other side of a link. */
    static int release(Connection link) {
        return Math.max(Release.FIRST, link.hello().getRelease());
    }

    static ByteString encode(long number) {
        return ByteString.copyFrom(Longs.toByteArray(number));
    }

    static LinkMark encode(ReadMark mark) {
        return LinkMark.newBuilder()
                .setMembership(mark.membership())
                .setAccepted(mark.accepted())
                .setExecuted(mark.executed())
                .build();
    }

    static ByteString encode(ReplicaNotice.ReadReply read) {
        LinkReadReply.Builder encoded = LinkReadReply.newBuilder()
                .setNumber(read.number())
                .setMark(encode(read.answer().mark()));
        if (read.answer().isFinal()) {
            read.answer().result().ifPresentOrElse(encoded::setResult, () -> encoded.setDeclined(true));
        }
        return encoded.build().toByteString();
    }

    static ByteString encode(ReplicaNotice.Busy busy) {
        return LinkBusy.newBuilder()
                .setFirstOperation(busy.firstOperation())
                .setReason(busy.reason())
                .build()
                .toByteString();
    }

    static ByteString encode(ReplicaNotice.Spent spent) {
        return LinkSpent.newBuilder()
                .setFirstOperation(spent.envelope().firstOperation())
                .setHasExpired(spent.envelope().hasExpired())
                .build()
                .toByteString();
    }

    static ByteString encode(LeaderHint hint) {
        return LinkLeader.newBuilder()
                .setMembership(hint.membership())
                .setRegency(hint.regency())
                .setLeader(hint.leader())
                .build()
                .toByteString();
    }

    static ByteString encode(ClientEffect.SendRead<?> read) {
        LinkRead.Builder encoded =
                LinkRead.newBuilder().setNumber(read.number()).setMinimum(read.minimum());
        read.query().ifPresent(query -> encoded.setService(query.service()).setQuery(query.payload()));
        return encoded.build().toByteString();
    }

    static ByteString encode(SplitDetector.ChainHead head) {
        return LinkChainHead.newBuilder()
                .setSequence(head.sequence())
                .setChainHead(head.head().bytes())
                .build()
                .toByteString();
    }

    static SplitDetector.ChainHead chainHead(ByteString payload) throws InvalidProtocolBufferException {
        LinkChainHead head = BoundedProtoParser.parse(LinkChainHead.getDefaultInstance(), payload);
        return new SplitDetector.ChainHead(head.getSequence(), new Digest(sized(head.getChainHead(), Digest.BYTES)));
    }

    static String encode(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    /** A state that only a later release knows counts as one in which the replica does not vote. */
    static Health health(String name) {
        return Stream.of(Health.values())
                .filter(known -> encode(known).equals(name))
                .findFirst()
                .orElse(Health.NOT_VOTING);
    }

    static LinkCatchUp encode(CatchUpProgress progress) {
        return LinkCatchUp.newBuilder()
                .setStage(encode(progress.stage()))
                .setDone(progress.done())
                .setTotal(progress.total())
                .build();
    }

    /** It is also empty for a stage that only a later release knows. */
    static Optional<CatchUpProgress> catchUp(LinkReport report) {
        LinkCatchUp sent = report.getCatchUp();
        return Stream.of(CatchUpProgress.Stage.values())
                .filter(known -> encode(known).equals(sent.getStage()))
                .findFirst()
                .map(stage -> new CatchUpProgress(stage, sent.getDone(), sent.getTotal()));
    }

    static ByteString encode(BreakerStatus status) {
        return RecordCodec.of(BreakerStatus.class).encode(status);
    }

    /** A malformed status counts as none. */
    static BreakerStatus breakers(LinkReport report) {
        return report.getBreakers().isEmpty()
                ? BreakerStatus.NONE
                : RecordCodec.of(BreakerStatus.class)
                        .tryDecode(report.getBreakers())
                        .orElse(BreakerStatus.NONE);
    }

    static long number(ByteString payload) throws InvalidProtocolBufferException {
        return Longs.fromByteArray(sized(payload, Long.BYTES).toByteArray());
    }

    static ReadMark mark(LinkMark mark) {
        return new ReadMark(mark.getMembership(), mark.getAccepted(), mark.getExecuted());
    }

    public static ReplicaNotice readReply(ByteString payload) throws InvalidProtocolBufferException {
        LinkReadReply read =
                BoundedProtoParser.parse(LinkReadReply.getDefaultInstance(), atMost(payload, READ_REPLY_BYTES_MAX));
        return new ReplicaNotice.ReadReply(
                read.getNumber(),
                new ReadResponse(
                        mark(read.getMark()),
                        read.hasResult() ? Optional.of(read.getResult()) : Optional.empty(),
                        read.hasResult() || read.getDeclined()));
    }

    public static ReplicaNotice busy(ClientInstance client, ByteString payload) throws InvalidProtocolBufferException {
        LinkBusy busy = BoundedProtoParser.parse(LinkBusy.getDefaultInstance(), payload);
        return new ReplicaNotice.Busy(client, busy.getFirstOperation(), Connection.printable(busy.getReason()));
    }

    public static ReplicaNotice spent(ClientInstance client, ByteString payload) throws InvalidProtocolBufferException {
        LinkSpent spent = BoundedProtoParser.parse(LinkSpent.getDefaultInstance(), payload);
        return new ReplicaNotice.Spent(new SpentEnvelope(client, spent.getFirstOperation(), spent.getHasExpired()));
    }

    public static ReplicaNotice leader(ByteString payload) throws InvalidProtocolBufferException {
        LinkLeader hint = BoundedProtoParser.parse(LinkLeader.getDefaultInstance(), payload);
        return new ReplicaNotice.Leader(new LeaderHint(hint.getMembership(), hint.getRegency(), hint.getLeader()));
    }

    public static LinkReport report(ByteString payload) throws InvalidProtocolBufferException {
        LinkReport report = BoundedProtoParser.parse(LinkReport.getDefaultInstance(), payload);
        var _ = sized(report.getChainHead(), Digest.BYTES);
        var unusedHistory = sized(report.getHistory(), report.getHistory().isEmpty() ? 0 : Digest.BYTES);
        return report;
    }

    static ByteString sized(ByteString bytes, int size) throws InvalidProtocolBufferException {
        if (bytes.size() != size) {
            throw new InvalidProtocolBufferException("expected " + size + " bytes, got " + bytes.size());
        }
        return bytes;
    }

    static ByteString atMost(ByteString bytes, int size) throws InvalidProtocolBufferException {
        if (bytes.size() > size) {
            throw new InvalidProtocolBufferException("expected at most " + size + " bytes, got " + bytes.size());
        }
        return bytes;
    }

    static InvalidProtocolBufferException unexpected(FrameKind kind) {
        return new InvalidProtocolBufferException("expected no frame of kind " + kind + " on this connection");
    }

    static LinkService encode(ServiceStatus service) {
        return LinkService.newBuilder()
                .setTag(service.tag())
                .setName(service.name())
                .setOldestVersion(service.oldestVersion())
                .setNewestVersion(service.newestVersion())
                .setActiveVersion(service.activeVersion())
                .setSince(service.sinceSequence())
                .addAllAwaitedVoters(service.awaitedVoters())
                .build();
    }

    static ServiceStatus service(LinkService service) {
        return new ServiceStatus(
                service.getTag(),
                service.getName(),
                service.getOldestVersion(),
                service.getNewestVersion(),
                service.getActiveVersion(),
                service.getSince(),
                service.getAwaitedVotersList());
    }

    static SortedMap<String, Usage> storage(LinkReport report) {
        SortedMap<String, Usage> storage = new TreeMap<>();
        report.getStoresList()
                .forEach(store ->
                        storage.put(store.getName(), new Usage(store.getUsedBytes(), store.getCapacityBytes())));
        return storage;
    }

    static SortedMap<Integer, Duration> roundTrips(LinkReport report) {
        SortedMap<Integer, Duration> byPeer = new TreeMap<>();
        report.getRoundTripsList()
                .forEach(each -> byPeer.put(each.getPeer(), Duration.of(each.getMicros(), ChronoUnit.MICROS)));
        return byPeer;
    }

    /** One part of a {@code Split.Trace}. */
    static ByteString ofPrefixes(Map<Long, Long> prefixes) {
        ByteBuffer bytes = ByteBuffer.allocate(2 * Long.BYTES * prefixes.size());
        prefixes.forEach((batch, prefix) -> bytes.putLong(batch).putLong(prefix));
        return ByteString.copyFrom(bytes.array());
    }

    static Map<Long, Long> prefixes(ByteString encoded) {
        Map<Long, Long> prefixes = new TreeMap<>();
        ByteBuffer rest = encoded.asReadOnlyByteBuffer();
        while (rest.remaining() >= 2 * Long.BYTES && prefixes.size() < SplitDetector.HEADS_KEPT) {
            prefixes.put(rest.getLong(), rest.getLong());
        }
        return prefixes;
    }
}
