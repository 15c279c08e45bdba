package org.kingcobra.peers;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.ReadOnlyOption;
import com.alipay.sofa.jraft.option.RpcOptions;
import com.alipay.sofa.jraft.rpc.RaftRpcServerFactory;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.rpc.impl.BoltRpcServer;
import com.alipay.sofa.jraft.util.Endpoint;
import com.alipay.sofa.jraft.util.RpcFactoryHelper;
import java.io.IOException;
import java.io.Serializable;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** SOFAJRaft over Bolt with its RocksDB log, without TLS, without snapshots, and without a rule against repeated commands. */
public final class JraftGroup implements Supplier<UnaryOperator<byte[]>>, AutoCloseable {
    private static final String HOST = "127.0.0.1";
    private static final int TIMEOUT_MILLIS = 30_000;
    private static final int PAUSE_MILLIS = 50;

    /** The default of 1 s could start elections while another system has its turn. */
    private static final int ELECTION_TIMEOUT_MILLIS = 2_000;

    private final List<RaftGroupService> services = new ArrayList<>();
    private final List<RpcClient> clients = new ArrayList<>();
    private volatile Endpoint leader;

    public JraftGroup(Path folder, List<Integer> ports, boolean isSynced, Supplier<UnaryOperator<byte[]>> machines)
            throws IOException, InterruptedException {
        this(folder, ports, isSynced, machines, request -> false);
    }

    /**
     * The leader answers queries by ReadIndex, which is linearizable without assumptions about clocks. They run beside the
     * commands, so the state machines must be thread-safe.
     */
    public JraftGroup(
            Path folder,
            List<Integer> ports,
            boolean isSynced,
            Supplier<UnaryOperator<byte[]>> machines,
            Predicate<byte[]> isQuery)
            throws IOException, InterruptedException {
        System.setProperty("logging.path", folder.toString()); // Bolt would write to the home folder.
        List<PeerId> peers = ports.stream().map(port -> new PeerId(HOST, port)).toList();
        for (PeerId peer : peers) {
            Path own = Files.createDirectories(folder.resolve("replica" + peer.getPort()));
            NodeOptions options = new NodeOptions();
            options.setInitialConf(new Configuration(peers));
            UnaryOperator<byte[]> machine = machines.get();
            options.setFsm(new Machine(machine));
            options.setLogUri(own.resolve("log").toString());
            options.setRaftMetaUri(own.resolve("meta").toString());
            options.setElectionTimeoutMs(ELECTION_TIMEOUT_MILLIS);
            options.getRaftOptions().setSync(isSynced);
            options.getRaftOptions().setReadOnlyOptions(ReadOnlyOption.ReadOnlySafe);
            RpcServer server = new BoltRpcServer(new com.alipay.remoting.rpc.RpcServer(HOST, peer.getPort(), true));
            RaftRpcServerFactory.addRaftRequestProcessors(server);
            RaftGroupService service = new RaftGroupService("bench", peer, options, server);
            server.registerProcessor(new Processor(service.start(false), machine, isQuery));
            server.init(null);
            services.add(service);
        }
        leader = findLeader();
    }

    private Endpoint findLeader() throws InterruptedException {
        for (int waited = 0; waited < TIMEOUT_MILLIS; waited += PAUSE_MILLIS) {
            Thread.sleep(PAUSE_MILLIS);
            for (RaftGroupService service : services) {
                if (service.getRaftNode().isLeader()) {
                    return service.getServerId().getEndpoint();
                }
            }
        }
        throw new IllegalStateException("expected a leader within " + TIMEOUT_MILLIS + " ms");
    }

    @Override
    public UnaryOperator<byte[]> get() {
        RpcClient client = RpcFactoryHelper.rpcFactory().createRpcClient();
        client.init(new RpcOptions());
        clients.add(client);
        return command -> {
            try {
                return send(client, new Request(command));
            } catch (RemotingException e) {
                throw new IllegalStateException(e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException(e);
            }
        };
    }

    private byte[] send(RpcClient client, Request request) throws RemotingException, InterruptedException {
        Object answer = null;
        for (int waited = 0; waited < TIMEOUT_MILLIS; waited += PAUSE_MILLIS) {
            answer = client.invokeSync(leader, request, TIMEOUT_MILLIS);
            if (answer instanceof byte[] bytes) {
                return bytes;
            }
            leader = findLeader();
        }
        throw new IllegalStateException("the group refused a command: " + answer);
    }

    @Override
    public void close() throws InterruptedException {
        clients.forEach(RpcClient::shutdown);
        services.forEach(RaftGroupService::shutdown);
        for (RaftGroupService service : services) {
            service.join();
        }
    }

    private static final class Request implements Serializable {
        private static final long serialVersionUID = 1;

        private final byte[] command;

        Request(byte[] command) {
            this.command = command;
        }
    }

    private record Processor(Node node, UnaryOperator<byte[]> machine, Predicate<byte[]> isQuery)
            implements RpcProcessor<Request> {
        @Override
        public void handleRequest(RpcContext context, Request request) {
            if (isQuery.test(request.command)) {
                node.readIndex(new byte[0], new ReadIndexClosure() {
                    @Override
                    public void run(Status status, long index, byte[] unused) {
                        context.sendResponse(status.isOk() ? machine.apply(request.command) : status.toString());
                    }
                });
            } else {
                node.apply(new Task(ByteBuffer.wrap(request.command), new Pending(context)));
            }
        }

        @Override
        public String interest() {
            return Request.class.getName();
        }
    }

    /** The library calls {@link #run} when a command fails; the state machine answers all others. */
    private record Pending(RpcContext context) implements Closure {
        @Override
        public void run(Status failure) {
            context.sendResponse(failure.toString());
        }
    }

    private static final class Machine extends StateMachineAdapter {
        private final UnaryOperator<byte[]> service;

        Machine(UnaryOperator<byte[]> service) {
            this.service = service;
        }

        @Override
        public void onApply(Iterator entries) {
            for (; entries.hasNext(); entries.next()) {
                byte[] command = new byte[entries.getData().remaining()];
                entries.getData().duplicate().get(command);
                byte[] answer = service.apply(command);
                if (entries.done() instanceof Pending pending) {
                    pending.context().sendResponse(answer);
                }
            }
        }
    }
}
