package org.kingcobra.bft.internal.runtime.remote;

import com.google.protobuf.ByteString;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.ReplicaOptions;
import org.kingcobra.bft.internal.archive.history.HistoryUpkeep;
import org.kingcobra.bft.internal.runtime.Inbox;
import org.kingcobra.bft.internal.util.wire.BackupRequest;
import org.kingcobra.bft.internal.util.wire.BackupResponse;
import org.kingcobra.bft.internal.util.wire.HistoryRequestProto;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Usage;

/** Joins a {@link HistoryUpkeep} to its replica. It fetches batches as a backup does, on links that exist only while there is a hole. */
final class HistoryLinks implements HistoryUpkeep.Host {
    private final ReplicaEndpoint endpoint;
    private final ReplicaOptions options;
    private @Nullable ClientEndpoint links;
    private long configuration;

    HistoryLinks(ReplicaEndpoint endpoint, ReplicaOptions options) {
        this.endpoint = endpoint;
        this.options = options;
    }

    @Override
    public ReplicaOptions options() {
        return options;
    }

    @Override
    public long agreedTimeMicros() {
        return endpoint.replica.stateTime().agreedMicros();
    }

    @Override
    public int replicaId() {
        return endpoint.replica.replicaId();
    }

    @Override
    public ConfigurationChain configurations() {
        return endpoint.configurations();
    }

    @Override
    public Future<ByteString> ask(int peer, HistoryRequestProto request) {
        ConfigurationChain chain = endpoint.configurations();
        if (links == null || configuration != chain.newest().number()) {
            hangUp();
            configuration = chain.newest().number();
            links = ClientEndpoint.monitor(
                    endpoint.config.withChain(chain), endpoint.replica.replies().identity());
        }
        return links.askForBackup(peer, BackupRequest.newBuilder().setBatches(request))
                .thenApply(BackupResponse::getBatches);
    }

    @Override
    public void hangUp() {
        if (links != null) {
            links.close();
            links = null;
        }
    }

    @Override
    public void suspect(int peer, String reason) {
        var _ = endpoint.replica.afterInputs(
                Inbox.OWN, node -> endpoint.replica.peerLog().suspect(peer, reason));
    }

    @Override
    public void lacks(long batches) {
        endpoint.replica.monitor().historyLacks(batches);
    }

    @Override
    public void holds(long firstBatch, long bytes, Usage disk) {
        endpoint.replica.monitor().historyHolds(firstBatch, bytes, disk);
    }
}
