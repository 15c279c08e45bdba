#!/usr/bin/env bash
# Apache Ratis 3.3.0: by default each commit appends a log entry of its own, so a single write costs two entries and two syncs on a replica.
# setLogMetadataEnabled(false) halves both. The option unsafe-flush saves no sync: the answer just does not wait for it.
# Why it matters: a comparison with the default would flatter us, so bench/peers turns these entries off.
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
    public static void main(String[] arguments) throws Exception {
        Thread.currentThread().setUncaughtExceptionHandler((thread, e) -> { System.out.println(e); Runtime.getRuntime().halt(1); });
        show("default", true, false, new File(arguments[0]), 28930);
        show("without log metadata", false, false, new File(arguments[0]), 28931);
        show("and with unsafe-flush", false, true, new File(arguments[0]), 28932);
        Runtime.getRuntime().halt(0);
    }

    static void show(String name, boolean hasMetadata, boolean isUnsafe, File folder, int port) throws Exception {
        RaftProperties properties = new RaftProperties();
        RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, hasMetadata);
        RaftServerConfigKeys.Log.setUnsafeFlushEnabled(properties, isUnsafe);
        RaftServer server = start(group(port), properties, new File(folder, "log" + port), port, new BaseStateMachine());
        var log = server.getDivision(group(port).getGroupId()).getRaftLog();
        RaftClient client = RaftClient.newBuilder().setProperties(new RaftProperties()).setRaftGroup(group(port)).build();
        client.io().send(Message.valueOf("first"));
        Thread.sleep(1000);
        long before = log.getNextIndex();
        var events = folder.toPath().resolve(port + ".jfr");
        try (var recording = new jdk.jfr.Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold();
            recording.start();
            for (int i = 0; i < 10; i++) {
                client.io().send(Message.valueOf("write"));
                Thread.sleep(300);
            }
            recording.dump(events);
        }
        long syncs = jdk.jfr.consumer.RecordingFile.readAllEvents(events).stream()
                .filter(event -> event.getString("path").contains("log_inprogress")).count();
        System.out.printf("%s: entries a write %d, syncs a write %d%n", name, Math.round((log.getNextIndex() - before) / 10.0), Math.round(syncs / 10.0));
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
expect 'default: entries a write 2, syncs a write 2
without log metadata: entries a write 1, syncs a write 1
and with unsafe-flush: entries a write 1, syncs a write 1' "$(java -cp "$libraries" "$folder/Shown.java" "$folder" 2>"$folder/log")"
