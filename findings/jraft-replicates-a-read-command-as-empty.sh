#!/usr/bin/env bash
# SOFAJRaft 1.4.1: Iterator.getData() returns the buffer of the log entry itself, not a view of it.
# If the leader's state machine reads it with getInt(), a follower that is sent the entry afterwards gets an empty command.
# Nothing reports an error, and the replicas diverge. The entry stays in memory until onApply returns, so a slow command opens the gap.
# Why it matters: a service must never get bytes that the log still uses. Read getData().duplicate(), as bench/peers does.
source "$(dirname "$0")/common.bash"
libraries com.alipay.sofa:jraft-core:1.4.1
cat >"$folder/Shown.java" <<'JAVA'
import com.alipay.sofa.jraft.*;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.*;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.rpc.RaftRpcServerFactory;
import com.alipay.sofa.jraft.rpc.impl.BoltRpcServer;
import java.nio.ByteBuffer;
import java.nio.file.*;
import java.util.List;
import java.util.concurrent.*;
import java.util.function.UnaryOperator;

class Shown {
    static Path folder;

    public static void main(String[] arguments) throws Exception {
        folder = Path.of(arguments[0]);
        int status = 1;
        try {
            show("getData().duplicate()", ByteBuffer::duplicate, 28900);
            show("getData()", data -> data, 28910);
            status = 0;
        } catch (Exception e) {
            e.printStackTrace();
        }
        Runtime.getRuntime().halt(status);
    }

    static void show(String name, UnaryOperator<ByteBuffer> view, int port) throws Exception {
        var peers = List.of(new PeerId("127.0.0.1", port), new PeerId("127.0.0.1", port + 1), new PeerId("127.0.0.1", port + 2));
        var seen = new LinkedBlockingQueue<String>();
        var isFinished = new CompletableFuture<Void>();
        StateMachine machine = new StateMachineAdapter() {
            public void onApply(Iterator entries) {
                for (; entries.hasNext(); entries.next()) {
                    ByteBuffer data = view.apply(entries.getData());
                    seen.add(data.hasRemaining() ? "" + data.getInt() : "an empty command");
                    isFinished.join();
                }
            }
        };
        var early = List.of(start(peers, 0, machine), start(peers, 1, machine));
        for (int i = 0; i < 1200 && early.stream().noneMatch(Node::isLeader); i++) Thread.sleep(100);
        early.stream().filter(Node::isLeader).findAny().orElseThrow().apply(new Task(ByteBuffer.allocate(4).putInt(0, 42), null));
        String first = seen.poll(2, TimeUnit.MINUTES) + " and " + seen.poll(2, TimeUnit.MINUTES);
        start(peers, 2, machine);
        System.out.println("= " + name + ": two replicas apply " + first + ", the late one " + seen.poll(2, TimeUnit.MINUTES));
        isFinished.complete(null);
    }

    static Node start(List<PeerId> peers, int index, StateMachine machine) throws Exception {
        PeerId peer = peers.get(index);
        Path own = Files.createDirectories(folder.resolve("node" + peer.getPort()));
        var options = new NodeOptions();
        options.setInitialConf(new Configuration(peers));
        options.setFsm(machine);
        options.setLogUri(own + "/log");
        options.setRaftMetaUri(own + "/meta");
        options.setElectionTimeoutMs(5000);
        var server = new BoltRpcServer(new com.alipay.remoting.rpc.RpcServer(peer.getIp(), peer.getPort(), true));
        RaftRpcServerFactory.addRaftRequestProcessors(server);
        return new RaftGroupService("group" + peers.get(0).getPort(), peer, options, server).start();
    }
}
JAVA
expect 'getData().duplicate(): two replicas apply 42 and 42, the late one 42
getData(): two replicas apply 42 and 42, the late one an empty command' \
    "$(java -Djava.io.tmpdir="$folder" -Dlogging.path="$folder" -cp "$libraries" "$folder/Shown.java" "$folder" 2>"$folder/log" | sed -n 's/^= //p')"
