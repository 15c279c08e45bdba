package org.kingcobra.bench.peer;

import bftsmart.communication.client.ReplyListener;
import bftsmart.reconfiguration.util.HostsConfig;
import bftsmart.reconfiguration.views.MemoryBasedViewStorage;
import bftsmart.tom.AsynchServiceProxy;
import bftsmart.tom.RequestContext;
import bftsmart.tom.ServiceReplica;
import bftsmart.tom.core.messages.TOMMessage;
import bftsmart.tom.core.messages.TOMMessageType;
import bftsmart.tom.server.defaultservices.DefaultReplier;
import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.kingcobra.bench.load.internal.LoadFailedException;
import org.kingcobra.bft.internal.bftsmart.NoStateTransfer;
import org.kingcobra.bft.internal.bftsmart.QuietOutput;

/**
 * Four replicas of the bare artifact in this process, without any KingCobra code: no guard, and no checks
 * before execution. The artifact cannot end all its threads, so the group runs until its JVM ends.
 */
public final class BareGroup {
    static final int REPLICAS = 4;

    /** The first id of the artifact's own clients. */
    private static final int FIRST_BUNDLED_CLIENT = 100_000;

    private static final int INVOKE_SECONDS_MAX = 30;
    private static final long POLL_MILLIS = 10;
    private static final int POLLS_MAX = 3_000;

    private final PeerThreads threads = new PeerThreads();
    private final HostsConfig hosts = freePorts();
    private final PeerSettings settings;
    private int bundledClients;

    private BareGroup(boolean areClientsSigned) {
        settings = new PeerSettings(hosts, areClientsSigned);
    }

    /** Starts the replicas, each with a service that maps a command to its answer. Returns when they can order. */
    public static BareGroup start(Supplier<UnaryOperator<byte[]>> services) {
        return start(services, /* areClientsSigned= */ false);
    }

    /** With signed clients, each request carries an RSA signature, which each replica verifies. */
    public static BareGroup start(Supplier<UnaryOperator<byte[]>> services, boolean areClientsSigned) {
        QuietOutput.install();
        BareGroup group = new BareGroup(areClientsSigned);
        group.bringUp(services);
        return group;
    }

    private static HostsConfig freePorts() {
        // The artifact listens for clients on the given port, and for replicas on the next.
        List<Integer> ports = LoopbackPorts.free(2 * REPLICAS);
        HostsConfig hosts = new HostsConfig();
        for (int replica = 0; replica < REPLICAS; replica++) {
            hosts.add(replica, LoopbackPorts.HOST, ports.get(2 * replica));
        }
        return hosts;
    }

    /** The replicas start in turn, because each dials the earlier ones and waits long if they do not listen yet. */
    private void bringUp(Supplier<UnaryOperator<byte[]>> services) {
        List<FutureTask<ServiceReplica>> starting = new ArrayList<>();
        for (int replica = 0; replica < REPLICAS; replica++) {
            int id = replica;
            starting.add(threads.start("replica-" + id, () -> {
                BareReplica bare = new BareReplica(services.get());
                // A replica that falls behind stays behind, as with the artifact's own state transfer switched off.
                NoStateTransfer recovery = new NoStateTransfer(layer -> {}, reason -> {});
                return new ServiceReplica(
                        settings.of(id), new MemoryBasedViewStorage(), bare, recovery, null, new DefaultReplier());
            }));
            awaitListener(hosts.getPort(id));
        }
        for (int poll = 0; poll < POLLS_MAX && !starting.stream().allMatch(FutureTask::isDone); poll++) {
            threads.wakeSleepingReceivers();
            pause();
        }
        starting.forEach(replica -> PeerThreads.await("start its replicas", replica));
    }

    private static void awaitListener(int port) {
        for (int poll = 0; poll < POLLS_MAX; poll++) {
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                if (socket.isConnected()) {
                    return;
                }
            } catch (IOException e) {
                pause(); // not yet
            }
        }
        throw new LoadFailedException("a replica of the bare artifact does not listen");
    }

    private static void pause() {
        try {
            Thread.sleep(POLL_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new LoadFailedException("interrupted while the bare artifact starts", e);
        }
    }

    /** Connects one of the artifact's own clients. It waits for each answer, which is null after a timeout. */
    public UnaryOperator<byte[]> connect() {
        return newProxy()::invokeOrdered;
    }

    /** Connects a client for many threads. The blocking call would admit one at a time, so it uses the asynchronous one. */
    public UnaryOperator<byte[]> connectShared() {
        AsynchServiceProxy proxy = newProxy();
        return command -> {
            Votes votes = new Votes();
            int request;
            synchronized (proxy) { // The replicas drop a request that overtakes another of its client.
                request = proxy.invokeAsynchRequest(command, votes, TOMMessageType.ORDERED_REQUEST);
            }
            byte[] answer =
                    votes.agreed.orTimeout(INVOKE_SECONDS_MAX, TimeUnit.SECONDS).join();
            proxy.cleanAsynchRequest(request);
            return answer;
        };
    }

    /** Waits for f+1 equal replies. */
    private static final class Votes implements ReplyListener {
        private final CompletableFuture<byte[]> agreed = new CompletableFuture<>();
        private final Multiset<ByteBuffer> replies = ConcurrentHashMultiset.create();

        @Override
        public void reset() {
            replies.clear();
        }

        @Override
        public void replyReceived(RequestContext context, TOMMessage reply) {
            if (replies.add(ByteBuffer.wrap(reply.getContent()), 1) == (REPLICAS - 1) / 3) {
                agreed.complete(reply.getContent());
            }
        }
    }

    private AsynchServiceProxy newProxy() {
        int id = FIRST_BUNDLED_CLIENT + bundledClients++;
        AsynchServiceProxy proxy = threads.call(
                "connect a client", () -> new AsynchServiceProxy(settings.of(id), new MemoryBasedViewStorage()));
        proxy.setInvokeTimeout(INVOKE_SECONDS_MAX);
        return proxy;
    }
}
