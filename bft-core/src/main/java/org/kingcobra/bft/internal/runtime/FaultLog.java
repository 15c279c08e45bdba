package org.kingcobra.bft.internal.runtime;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.MultimapBuilder;
import com.google.protobuf.ByteString;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.kingcobra.bft.internal.request.SignedReplies;
import org.kingcobra.bft.internal.request.SignedReplies.Verified;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.membership.ReplicaKey;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Decoded;
import org.kingcobra.bft.status.ReplicaFault;
import org.kingcobra.bft.status.ReplicaFault.Kind;
import org.kingcobra.bft.verify.OfflineVerifier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The faults that a client has found. It keeps only the first few of each kind and replica, because one is enough to
 * act on.
 */
final class FaultLog {
    private static final Logger LOG = LoggerFactory.getLogger(FaultLog.class);
    static final int FAULTS_OF_A_KIND_MAX = 100;

    private static final long OVERLOAD_LOG_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final ClientId client;
    private final GroupAccess group;
    private final Consumer<ReplicaFault> accuser;
    private final ListMultimap<FaultKey, ReplicaFault> faults = MultimapBuilder.treeKeys(
                    Comparator.comparingInt(FaultKey::replica)
                            .thenComparing(FaultKey::key)
                            .thenComparing(FaultKey::kind))
            .arrayListValues()
            .build();
    private long bytes;
    private final AtomicLong suspicions = new AtomicLong();
    private final AtomicLong unsigned = new AtomicLong();

    /** Each replica's last valid signature. All replies of a batch carry the same one, so it is checked once. */
    private final Map<ClientId, ValidSignature> lastValid = new ConcurrentHashMap<>();

    private record ValidSignature(ByteString message, ByteString signature) {}

    private long overloadLoggedNanos = System.nanoTime() - OVERLOAD_LOG_NANOS;

    /** @param accuser gets each fault, outside this object's lock */
    FaultLog(ClientId client, GroupAccess group, Consumer<ReplicaFault> accuser) {
        this.accuser = accuser;
        this.client = client;
        this.group = group;
    }

    private record FaultKey(int replica, ClientId key, Kind kind) {
        FaultKey(ReplicaKey accused, Kind kind) {
            this(accused.replicaId(), accused.key(), kind);
        }
    }

    void add(ReplicaFault fault) {
        suspicions.addAndGet(fault.isProof() ? 0 : 1);
        keep(fault);
        accuser.accept(fault);
    }

    private synchronized void keep(ReplicaFault fault) {
        long size = fault.evidence().size();
        for (ByteString other : fault.contradictedBy()) {
            size += other.size();
        }
        int known = count(fault.accused(), fault.kind());
        if (known == 0 && !fault.isProof() && !mayAnswerEarlierIncarnation(fault)) {
            LOG.warn(
                    "{} suspects {} of a wrong answer ({}), without proof. Check that replica",
                    client,
                    fault.accused(),
                    fault.kind());
        }
        if (known == 0 || (known < FAULTS_OF_A_KIND_MAX && bytes + size <= group.pastBytesMax())) {
            faults.put(new FaultKey(fault.accused(), fault.kind()), fault);
            bytes += size;
        }
    }

    /** A replica's own client keeps its instance across restarts, so a replay of the log answers commands that it has not sent. */
    boolean mayAnswerEarlierIncarnation(ReplicaFault fault) {
        return fault.kind() == Kind.ANSWERED_SOMETHING_ELSE
                && group.configurations().lastWith(client).isPresent();
    }

    private synchronized int count(ReplicaKey replica, Kind kind) {
        return faults.get(new FaultKey(replica, kind)).size();
    }

    synchronized List<ReplicaFault> list() {
        return List.copyOf(faults.values());
    }

    /** Blames a replica for an answer that it should not have sent. Without its signature, that is a suspicion. */
    void judge(int replica, SignedReply reply) {
        group.configurations().lastHolder(replica).ifPresent(sender -> judge(sender, reply));
    }

    private void judge(ReplicaKey sender, SignedReply reply) {
        int replica = sender.replicaId();
        if (count(sender, Kind.SIGNED_NONSENSE)
                        + count(sender, Kind.ANSWERED_SOMETHING_ELSE)
                        + count(sender, Kind.UNSIGNED_ANSWER)
                >= FAULTS_OF_A_KIND_MAX) {
            suspicions.incrementAndGet();
            return; // Its further replies cost no signature check.
        }
        boolean isNonsense = SignedReplies.signerOfNonsense(
                        reply, group.genesis().groupId(), group.configurations().newest(), this::isSigned)
                .filter(signer -> signer == replica)
                .isPresent();
        boolean isSigned = isNonsense
                || verify(reply)
                        .toOptional()
                        .filter(signed -> signed.replica() == replica)
                        .isPresent();
        if (isSigned) {
            Kind kind = isNonsense ? Kind.SIGNED_NONSENSE : Kind.ANSWERED_SOMETHING_ELSE;
            add(new ReplicaFault(kind, sender, reply.toByteString()));
        } else if (!isOfEarlierKey(replica, reply)) {
            add(new ReplicaFault(Kind.UNSIGNED_ANSWER, sender, ByteString.EMPTY));
        }
    }

    /** The last answers of a replaced key may arrive under a replica id that another key holds by now. */
    private boolean isOfEarlierKey(int replica, SignedReply reply) {
        ConfigurationChain chain = group.configurations();
        return chain.newest().number() > 0
                && new OfflineVerifier(chain, this::isSigned)
                        .reply(reply.toByteString())
                        .filter(signed -> signed.replica() == replica)
                        .isPresent();
    }

    /** Checks an answer against the replicas' keys. One that fails proves nothing: anybody could have made it. */
    Decoded<Verified> verify(SignedReply reply) {
        Decoded<Verified> checked = SignedReplies.verify(
                reply, group.genesis().groupId(), group.configurations().newest(), this::isSigned);
        if (checked instanceof Decoded.Invalid<Verified> invalid && unsigned.incrementAndGet() == 1) {
            LOG.warn(
                    "{} drops answers that no replica has signed. The reason for the first one: {}",
                    client,
                    invalid.reason());
        }
        return checked;
    }

    private boolean isSigned(ClientId replica, ByteString message, ByteString signature) {
        ValidSignature claimed = new ValidSignature(message, signature);
        if (claimed.equals(lastValid.get(replica))) {
            return true;
        }
        boolean isValid = group.signatures().verify(replica, message, signature);
        if (isValid) {
            lastValid.put(replica, claimed);
        }
        return isValid;
    }

    /** Logs at once, and then at most every ten seconds. */
    void overloaded(String reasons) {
        warnOfOverload("slows down and resends what was refused (" + reasons + ")");
    }

    void shed() {
        warnOfOverload("fails the calls that cannot finish in time: call less often, or make the handlers cheaper");
    }

    private synchronized void warnOfOverload(String consequence) {
        long now = System.nanoTime();
        if (now - overloadLoggedNanos >= OVERLOAD_LOG_NANOS) {
            overloadLoggedNanos = now;
            LOG.warn("the group is overloaded, so {} {}", client, consequence);
        }
    }

    /** The number of wrong answers without proof, including those that it has not kept. */
    long suspicions() {
        return suspicions.get();
    }

    /** The number of answers that were dropped because no replica had signed them. */
    long unsigned() {
        return unsigned.get();
    }

    void close() {
        if (unsigned() > 1) {
            LOG.warn("{} has dropped {} answers that no replica has signed", client, unsigned());
        }
    }
}
