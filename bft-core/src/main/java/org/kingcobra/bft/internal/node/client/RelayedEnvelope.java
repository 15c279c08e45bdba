package org.kingcobra.bft.internal.node.client;

import com.google.protobuf.ByteString;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.kingcobra.bft.internal.request.Envelope;
import org.kingcobra.bft.internal.util.wire.LinkRelayOffer;
import org.kingcobra.bft.internal.util.wire.LinkRelayReply;
import org.kingcobra.bft.internal.util.wire.LinkRelayReply.Verdict;
import org.kingcobra.bft.model.Digest;

/**
 * The relaying of one envelope that another key has signed. It proceeds in rounds, and each begins with an offer to all
 * voters. The envelope leaves only after a quorum has found it open. So a quorum awaits its answer before any batch can
 * hold it, and an unauthorized or already executed envelope costs no replica a signature check. This class is not
 * thread-safe.
 */
public final class RelayedEnvelope {
    private final Envelope envelope;
    private final ReplicaKeys io;
    private final ReceiptCollector<Digest> collector;
    private final Map<Integer, Verdict> verdicts = new TreeMap<>();
    private final Map<Integer, ByteString> accounts = new TreeMap<>();
    private final Set<Integer> servedInRound = new TreeSet<>();
    private Optional<List<ByteString>> receipt = Optional.empty();
    private boolean isAdmitted;

    public RelayedEnvelope(Envelope envelope, ReplicaKeys io) {
        this.envelope = envelope;
        this.io = io;
        this.collector = new ReceiptCollector<>(envelope.bytes(), envelope.digest(), io);
    }

    /** Begins a round, and returns the offer for all voters. */
    public LinkRelayOffer beginRound() {
        verdicts.keySet().removeAll(servedInRound);
        servedInRound.clear();
        return LinkRelayOffer.newBuilder()
                .setDigest(envelope.digest().bytes())
                .setClient(envelope.client().key())
                .setInstance(envelope.sender().id())
                .setOperation(envelope.firstOperation())
                .build();
    }

    /** Takes any reply of a replica. */
    public void receive(int replica, LinkRelayReply reply) {
        if (!reply.hasAnswer()) {
            verdicts.put(replica, reply.getVerdict());
            accounts.put(replica, reply.getAccount());
            isAdmitted |= isOfQuorum(Verdict.OPEN);
        } else if (receipt.isEmpty()) {
            receipt = EnvelopeAnswer.parse(reply.getAnswer().getLeaf())
                    .flatMap(answer -> collector.add(replica, reply.getAnswer(), answer))
                    .map(effect -> ((ClientEffect.Attested<Digest>) effect).parts());
        }
    }

    private List<Integer> votersWith(Verdict verdict) {
        return io.configuration().voters().stream()
                .filter(voter -> verdicts.get(voter) == verdict)
                .toList();
    }

    private boolean isOfQuorum(Verdict verdict) {
        return votersWith(verdict).size() >= io.configuration().size().quorum();
    }

    /** The replicas to which the envelope goes now. Each gets it once in a round at most. */
    public List<Integer> takeReceivers() {
        return isAdmitted
                ? votersWith(Verdict.OPEN).stream().filter(servedInRound::add).toList()
                : List.of();
    }

    /** The signer's account, once the envelope has receivers. Correct replicas are the majority of the quorum that names it. */
    public ByteString account() {
        List<ByteString> named =
                votersWith(Verdict.OPEN).stream().map(accounts::get).toList();
        return Collections.max(named, Comparator.comparingInt(account -> Collections.frequency(named, account)));
    }

    /** A quorum's reason against the envelope. After the envelope has left, its own execution may be the cause. */
    public Optional<Verdict> refusal() {
        return Stream.of(Verdict.NOT_PERMITTED, Verdict.NUMBER_SPENT, Verdict.NUMBER_TOO_HIGH)
                .filter(this::isOfQuorum)
                .findFirst();
    }

    /** The parts of the receipt's file, once a quorum has signed one answer. */
    public Optional<List<ByteString>> receipt() {
        return receipt;
    }
}
