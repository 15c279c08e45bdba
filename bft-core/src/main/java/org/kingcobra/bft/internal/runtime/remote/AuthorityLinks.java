package org.kingcobra.bft.internal.runtime.remote;

import com.google.common.collect.Maps;
import java.time.Duration;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.internal.util.wire.BackupRequest;
import org.kingcobra.bft.internal.util.wire.BackupResponse;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Identity;

/** The links on which the authority reaches the replicas while the group cannot order anything. They are those of a backup. */
public final class AuthorityLinks implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final ClientEndpoint endpoint;

    /** Returns when each replica has answered, is known to be out of reach, or has timed out. */
    public AuthorityLinks(GroupConfig config, Identity key) {
        NetworkLauncher.requireNetty();
        endpoint = ClientEndpoint.linkedMonitor(config, key, TIMEOUT);
    }

    /** The configurations of group.yaml, and the later ones that the replicas have proved. */
    public ConfigurationChain chain() {
        return endpoint.configurations();
    }

    /** Sends a request to all replicas. The result has an empty response for each replica that does not answer in time. */
    public SortedMap<Integer, BackupResponse> askAll(BackupRequest.Builder request) {
        Map<Integer, CompletableFuture<BackupResponse>> calls = Maps.toMap(
                chain().newest().members().keySet(),
                replica -> endpoint.askForBackup(replica, request)
                        .completeOnTimeout(
                                BackupResponse.getDefaultInstance(), TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
        return new TreeMap<>(Maps.transformValues(calls, CompletableFuture::join));
    }

    @Override
    public void close() {
        endpoint.close();
    }
}
