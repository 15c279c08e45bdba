package org.kingcobra.bft.internal.runtime;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.kingcobra.bft.internal.message.Evidence;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.message.Refusal;
import org.kingcobra.bft.internal.request.EvidenceCheck;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.membership.ReplicaKey;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.status.ReplicaFault;
import org.kingcobra.bft.status.ReplicaMetrics.Conduct;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One replica's record of its peers' misbehavior: proofs, and reasons for refused messages. No peer can flood the log.
 */
public final class PeerFaultLog {
    private static final String REFUSED = "replica {} refused a message of {}: {}";
    private static final String FOREIGN =
            "replica {} is in history {}, but replica {} announces history {}: they exchange no messages. Run 'kingcobra status'";

    private final int replicaId;
    private final ReplicaMonitor monitor;
    private final Logger log;
    private final Map<ClientId, ReplicaFault> proofs = new ConcurrentHashMap<>();
    private final Set<Map.Entry<Integer, Refusal>> warned = ConcurrentHashMap.newKeySet();
    private final Set<Integer> warnedOfHistory = ConcurrentHashMap.newKeySet();

    private volatile ConfigurationChain chain;

    PeerFaultLog(ReplicaMonitor monitor, ConfigurationChain chain) {
        this(monitor, chain, LoggerFactory.getLogger(PeerFaultLog.class));
    }

    PeerFaultLog(ReplicaMonitor monitor, ConfigurationChain chain, Logger log) {
        this.chain = chain;
        this.log = log;
        this.replicaId = monitor.replica();
        this.monitor = monitor;
    }

    void follow(ConfigurationChain newer) {
        chain = newer;
    }

    private String name(int peer) {
        return chain.lastHolder(peer).map(ReplicaKey::name).orElse("replica " + peer);
    }

    /** Warns once for each peer and suspicious reason. */
    public void refused(int peer, Refusal reason) {
        if (reason.isSuspicious()) {
            monitor.note(peer, Conduct.INVALID_MESSAGE);
        }
        if (reason.isSuspicious() && warned.add(Map.entry(peer, reason))) {
            log.warn(REFUSED, replicaId, name(peer), reason);
        } else if (log.isDebugEnabled()) {
            log.debug(REFUSED, replicaId, name(peer), reason);
        }
    }

    /** Warns once for each peer that announces another history. */
    public void foreign(int peer, Digest own, Digest other) {
        if (warnedOfHistory.add(peer)) {
            log.warn(FOREIGN, replicaId, own.abbreviated(), peer, other.abbreviated());
        } else {
            log.debug(FOREIGN, replicaId, own.abbreviated(), peer, other.abbreviated());
        }
    }

    /** Warns once for each peer whose frames are not read for a while. */
    public void paused(int peer) {
        if (warned.add(Map.entry(peer, Refusal.OVER_LIMIT))) {
            log.warn(
                    "replica {} is throttling {}, which sends malformed frames or far more than a"
                            + " correct replica needs: check that replica, and replace it if this persists",
                    replicaId,
                    name(peer));
        }
    }

    /** Two processes hold the peer's key. The transport logs that itself. */
    public void twin(int peer) {
        monitor.note(peer, Conduct.SUSPICION);
    }

    public void suspect(int peer, String why) {
        monitor.note(peer, Conduct.SUSPICION);
        log.warn("replica {} suspects {}: {}", replicaId, name(peer), why);
    }

    /** Keeps the first proof against each key. That against a retired key does not count against the next holder of its id. */
    public void report(Evidence evidence, Membership membership) {
        ReplicaFault fault =
                EvidenceCheck.faultOf(evidence, MessageCodec.encode(evidence, membership), membership.chain());
        if (!fault.accused().isRetired()) {
            monitor.note(fault.replica(), Conduct.PROOF);
        }
        if (proofs.putIfAbsent(fault.accused().key(), fault) == null) {
            log.warn("replica {} has proof that {} is faulty: {}", replicaId, fault.accused(), fault.kind());
        }
    }

    public List<ReplicaFault> proofs() {
        return List.copyOf(proofs.values());
    }
}
