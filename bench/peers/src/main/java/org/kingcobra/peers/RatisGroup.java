package org.kingcobra.peers;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.client.RaftClientConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.retry.RetryPolicies;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.TimeDuration;

/** Apache Ratis over gRPC, without TLS and without snapshots. Each setting that differs from the default favors it. */
public final class RatisGroup implements Supplier<UnaryOperator<byte[]>>, AutoCloseable {
    private static final String HOST = "127.0.0.1";
    private static final int ATTEMPTS_MAX = 600;

    private final RaftGroup group;
    private final List<Closeable> servers = new ArrayList<>();
    private final List<Closeable> clients = new ArrayList<>();

    public RatisGroup(Path folder, List<Integer> ports, boolean isSynced, Supplier<UnaryOperator<byte[]>> machines)
            throws IOException {
        List<RaftPeer> peers = ports.stream()
                .map(port -> RaftPeer.newBuilder()
                        .setId("replica" + port)
                        .setAddress(HOST + ":" + port)
                        .build())
                .toList();
        group = RaftGroup.valueOf(RaftGroupId.randomId(), peers);
        for (int i = 0; i < ports.size(); i++) {
            RaftServer server = RaftServer.newBuilder()
                    .setGroup(group)
                    .setServerId(peers.get(i).getId())
                    .setProperties(properties(folder.resolve("replica" + i), ports.get(i), isSynced))
                    .setStateMachine(new Machine(machines.get()))
                    .setOption(RaftStorage.StartupOption.FORMAT)
                    .build();
            servers.add(server);
            server.start();
        }
    }

    private static RaftProperties properties(Path folder, int port, boolean isSynced) {
        RaftProperties properties = new RaftProperties();
        GrpcConfigKeys.Server.setHost(properties, HOST);
        GrpcConfigKeys.Server.setPort(properties, port);
        RaftServerConfigKeys.setStorageDir(properties, List.of(folder.toFile()));
        RaftServerConfigKeys.Log.setUnsafeFlushEnabled(properties, !isSynced);
        // By default each commit adds a log entry of its own, which doubles the syncs.
        RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
        // By default the leader pauses between two appends.
        RaftServerConfigKeys.Log.Appender.setWaitTimeMin(properties, TimeDuration.ZERO);
        // The default of 150 ms would start elections while another system has its turn.
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, millis(2_000));
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, millis(3_000));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(properties, millis(300));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, millis(600));
        return properties;
    }

    private static TimeDuration millis(int millis) {
        return TimeDuration.valueOf(millis, TimeUnit.MILLISECONDS);
    }

    @Override
    public UnaryOperator<byte[]> get() {
        RaftProperties properties = new RaftProperties();
        // After the default of 3 s, the retries of 64 clients would keep a cold group overloaded.
        RaftClientConfigKeys.Rpc.setRequestTimeout(properties, millis(30_000));
        RaftClient client = RaftClient.newBuilder()
                .setProperties(properties)
                .setRaftGroup(group)
                .setRetryPolicy(RetryPolicies.retryUpToMaximumCountWithFixedSleep(ATTEMPTS_MAX, millis(50)))
                .build();
        clients.add(client);
        return command -> {
            try {
                RaftClientReply reply = client.io().send(Message.valueOf(ByteString.copyFrom(command)));
                if (!reply.isSuccess()) {
                    throw reply.getException();
                }
                return reply.getMessage().getContent().toByteArray();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        };
    }

    @Override
    public void close() {
        closeTogether(clients);
        closeTogether(servers);
    }

    /** Each one waits for its own threads. */
    private static void closeTogether(List<Closeable> all) {
        CompletableFuture.allOf(all.stream()
                        .map(each -> CompletableFuture.runAsync(() -> close(each), task -> new Thread(task).start()))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
    }

    private static void close(Closeable closeable) {
        try {
            closeable.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static final class Machine extends BaseStateMachine {
        private final UnaryOperator<byte[]> service;

        Machine(UnaryOperator<byte[]> service) {
            this.service = service;
        }

        @Override
        public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
            LogEntryProto entry = transaction.getLogEntry();
            byte[] answer = service.apply(entry.getStateMachineLogEntry().getLogData().toByteArray());
            updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
            return CompletableFuture.completedFuture(Message.valueOf(ByteString.copyFrom(answer)));
        }
    }
}
