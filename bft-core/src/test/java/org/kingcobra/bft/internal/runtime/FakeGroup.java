package org.kingcobra.bft.internal.runtime;

import com.google.common.util.concurrent.MoreExecutors;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.node.client.ClientEffect;
import org.kingcobra.bft.internal.node.client.Replies;
import org.kingcobra.bft.internal.request.Envelope;
import org.kingcobra.bft.internal.request.EnvelopeCheck;
import org.kingcobra.bft.internal.runtime.HeapShares.MemoryBudget;
import org.kingcobra.bft.internal.util.wire.LinkRelayOffer;
import org.kingcobra.bft.internal.util.wire.LinkRelayReply;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.model.SignatureCheck;
import org.kingcobra.bft.status.ReplicaFault;

/** Four replicas that a test controls in the calling thread, and a timer that it advances by hand. */
final class FakeGroup implements GroupAccess {
    final List<byte[]> submitted = new ArrayList<>();
    final List<Runnable> timers = new ArrayList<>();
    final List<EventSink> sinks = new ArrayList<>();
    final Semaphore relayedCopies = new Semaphore(0);
    boolean detached;
    long fresh = 1;
    int signatureChecks;
    final List<Integer> resentTo = new ArrayList<>();
    final List<ClientEffect.SendRead<?>> reads = new ArrayList<>();

    /** A connected client: instance 0, which counts from 1. */
    GroupClient client(ClientOptions options, Identity identity, MemoryBudget budget) {
        GroupClient client = new GroupClient(this, options, identity, budget, new GroupClient.Numbering(0, 1));
        client.connected();
        return client;
    }

    /** The envelopes that were handed to the group so far. */
    List<Envelope> envelopes() {
        EnvelopeCheck check = new EnvelopeCheck(genesis().groupId(), Ed25519.fastest());
        return submitted.stream()
                .map(bytes ->
                        check.check(ByteString.copyFrom(bytes)).toOptional().orElseThrow())
                .toList();
    }

    @Override
    public Genesis genesis() {
        return Replies.GENESIS;
    }

    @Override
    public void submitToAll(ByteString envelope) {
        submitted.add(envelope.toByteArray());
    }

    @Override
    public long freshOperation() {
        return fresh;
    }

    @Override
    public long agreedTimeMicros() {
        return 0;
    }

    @Override
    public HeapShares.PayloadLimit payloadLimit() {
        return new HeapShares.PayloadLimit(Limits.ENVELOPE_BYTES_MAX / 2, "a test");
    }

    @Override
    public void submitTo(int replica, ByteString envelope) {
        resentTo.add(replica);
    }

    @Override
    public boolean routesToLeader() {
        return true;
    }

    @Override
    public boolean isLinked(int replica) {
        return true;
    }

    /** No random audit is selected. */
    @Override
    public int draw(int bound) {
        return bound - 1;
    }

    @Override
    public boolean readsUnordered() {
        return true;
    }

    @Override
    public void read(GroupClient client, ClientEffect.SendRead<?> read) {
        reads.add(read);
    }

    @Override
    public void offer(GroupClient relay, int replica, LinkRelayOffer offer) {
        relay.relayed(
                replica,
                LinkRelayReply.newBuilder()
                        .setDigest(offer.getDigest())
                        .setVerdict(LinkRelayReply.Verdict.OPEN)
                        .build());
    }

    @Override
    public void relayTo(int replica, ByteString envelope) {
        relayedCopies.release();
    }

    @Override
    public SignatureCheck signatures() {
        return (signer, digest, signature) -> {
            signatureChecks++;
            return Ed25519.fastest().verify(signer, digest, signature);
        };
    }

    @Override
    public Executor workers() {
        return MoreExecutors.directExecutor();
    }

    @Override
    public Executor callbacks() {
        return MoreExecutors.directExecutor();
    }

    @Override
    public long pastBytesMax() {
        return 1 << 20;
    }

    @Override
    public Executor listeners() {
        return MoreExecutors.directExecutor();
    }

    @Override
    public void later(Runnable task, long delayNanos) {
        timers.add(task);
    }

    @Override
    public void subscribe(String topic, EventSink sink) {
        sinks.add(sink);
    }

    @Override
    public void unsubscribe(String topic, EventSink sink) {
        sinks.remove(sink);
    }

    @Override
    public List<ReplicaFault> reported() {
        return List.of();
    }

    @Override
    public void detach(GroupClient client) {
        detached = true;
    }

    @Override
    public void setTimer() {}
}
