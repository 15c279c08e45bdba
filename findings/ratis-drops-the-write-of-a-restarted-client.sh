#!/usr/bin/env bash
# Apache Ratis 3.3.0: a client that restarts with its old ClientId is told that its write succeeded, and the write is never applied.
# Call ids start again in each process, and the retry cache matches the two ids without looking at the message.
# Why it matters: a lasting client identity needs operation numbers that last too. With Ratis, take a random ClientId at each start.
source "$(dirname "$0")/common.bash"
libraries org.apache.ratis:ratis-{server,grpc,metrics-default}:3.3.0
cat >"$folder/Shown.java" <<'JAVA'
import java.io.File;
import java.util.*;
import java.util.concurrent.*;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.*;
import org.apache.ratis.server.*;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.*;
import org.apache.ratis.statemachine.impl.BaseStateMachine;

class Shown {
    static final int PORT = 28920;

    public static void main(String[] arguments) throws Exception {
        Thread.currentThread().setUncaughtExceptionHandler((thread, e) -> { System.out.println(e); Runtime.getRuntime().halt(1); });
        if (arguments[0].equals("write")) {
            RaftClient client = RaftClient.newBuilder().setProperties(new RaftProperties()).setRaftGroup(group(PORT))
                    .setClientId(ClientId.valueOf(new UUID(7, 7))).build();
            RaftClientReply reply = client.io().send(Message.valueOf(arguments[1]));
            System.out.println("write " + arguments[1] + ": success " + reply.isSuccess() + ", " + reply.getMessage().getContent().toStringUtf8());
            Runtime.getRuntime().halt(0);
        }
        List<String> applied = new CopyOnWriteArrayList<>();
        start(group(PORT), new RaftProperties(), new File(arguments[0], "storage"), PORT, new BaseStateMachine() {
            public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
                String value = transaction.getLogEntry().getStateMachineLogEntry().getLogData().toStringUtf8();
                applied.add(value);
                updateLastAppliedTermIndex(transaction.getLogEntry().getTerm(), transaction.getLogEntry().getIndex());
                return CompletableFuture.completedFuture(Message.valueOf("stored " + value));
            }
        });
        for (String value : List.of("A", "B")) {
            new ProcessBuilder("java", "-cp", System.getProperty("java.class.path"), "Shown", "write", value).inheritIO().start().waitFor();
        }
        System.out.println("applied: " + applied);
        Runtime.getRuntime().halt(0);
    }

    static RaftServer start(RaftGroup group, RaftProperties properties, File folder, int port, StateMachine machine) throws Exception {
        GrpcConfigKeys.Server.setHost(properties, "127.0.0.1");
        GrpcConfigKeys.Server.setPort(properties, port);
        RaftServerConfigKeys.setStorageDir(properties, List.of(folder));
        RaftServer server = RaftServer.newBuilder().setGroup(group).setServerId(RaftPeerId.valueOf("only")).setProperties(properties)
                .setStateMachine(machine).setOption(RaftStorage.StartupOption.FORMAT).build();
        server.start();
        for (int i = 0; i < 1200 && !server.getDivision(group.getGroupId()).getInfo().isLeaderReady(); i++) Thread.sleep(100);
        return server;
    }

    static RaftGroup group(int port) {
        return RaftGroup.valueOf(
                RaftGroupId.valueOf(new UUID(1, port)), RaftPeer.newBuilder().setId("only").setAddress("127.0.0.1:" + port).build());
    }
}
JAVA
javac -cp "$libraries" -d "$folder" "$folder/Shown.java"
expect 'write A: success true, stored A
write B: success true, stored A
applied: [A]' "$(java -cp "$folder:$libraries" Shown "$folder" 2>"$folder/log")"
