package org.kingcobra.bft.internal.runtime;

import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.internal.message.Evidence;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.node.replica.ClockSchedule.StateTime;
import org.kingcobra.bft.internal.node.replica.ReplicaListener;
import org.kingcobra.bft.internal.storage.transfer.DownloadProgress;
import org.kingcobra.bft.model.Digest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns the reports of a replica's node into log lines and metrics. */
record ReplicaReports(ReplicaMonitor monitor, PeerFaultLog peerLog, ProtocolLog protocolLog)
        implements ReplicaListener {
    static final String BREAKER_PAGE = "docs/how-to/handle-an-incident.md";
    private static final Logger LOG = LoggerFactory.getLogger(RunningReplica.class);

    @Override
    public void reached(long sequence, Digest state) {
        protocolLog.reached(sequence, state);
    }

    @Override
    public void stable(long sequence) {
        monitor.stable(sequence);
        protocolLog.stable(sequence);
    }

    @Override
    public void lacksBatch(long sequence) {
        protocolLog.lacksBatch(sequence);
    }

    @Override
    public void installing(DownloadProgress download) {
        monitor.installing(download);
    }

    @Override
    public void restored(GroupState state) {
        monitor.restored(state.sequence());
        monitor.reached(StateTime.of(state));
    }

    @Override
    public void diverged(long sequence) {
        monitor.diverged(sequence);
    }

    @Override
    public void report(Evidence evidence, Membership known) {
        peerLog.report(evidence, known);
    }

    @Override
    public void suspect(int replica, String reason) {
        peerLog.suspect(replica, reason);
    }

    @Override
    public void aborted(@Nullable String reason, @Nullable Throwable cause) {
        LOG.warn("replica {} undoes a batch, because {}. See {}", monitor.replica(), reason, BREAKER_PAGE, cause);
    }

    @Override
    public void warn(String text) {
        LOG.warn("replica {} {}", monitor.replica(), text);
    }

    @Override
    public void damaged(String text) {
        monitor.damaged(text);
    }
}
