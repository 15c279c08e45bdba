package org.kingcobra.cli.group;

import static com.google.common.base.Preconditions.checkArgument;

import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.KeyFolder;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.ReplicaOptions;
import org.kingcobra.bft.ReplicaServer;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.internal.runtime.GroupFolder;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.cli.StandardServices;
import org.kingcobra.cli.Subcommand;
import org.kingcobra.cli.monitor.MonitorServer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "replica",
        description = "Runs one replica of a group, until the process is stopped. Run it on each host, after 'kingcobra"
                + " init' has created group.yaml. On SIGTERM the replica shuts down gracefully: a leader first"
                + " hands over to another replica.")
public final class ReplicaCommand extends Subcommand {
    @Mixin
    private GroupFileOptions group;

    @Mixin
    private ReplicaArguments arguments;

    private int id;
    private volatile boolean isTerminating;

    @Override
    public Integer call() throws InterruptedException {
        GroupConfig config = group.load();
        id = GroupFileOptions.checked(() -> arguments.namedId.orElseGet(() -> idOfKey(config)));
        ReplicaOptions options = GroupFileOptions.checked(() -> options(config));
        if (!arguments.allowsShortPeriods && !hasStartedBefore(config)) {
            StandardServices.checkMinimums(config.services());
        }
        List<Mount> mounts = arguments.services.checkedMounts(config.services(), Optional.of(config.genesis())).stream()
                .map(mount -> mount.withIdenticalBehavior(arguments.identicalCodeIds))
                .toList();
        try (MonitorServer http = arguments.monitor.start(MonitorServer::new)) {
            if (!arguments.idlesAfterLeaving || !isIdReused(config, options)) {
                try (ReplicaServer server = Replicas.join(config, id, options, mounts.toArray(Mount[]::new))) {
                    if (http != null) {
                        http.watch(server.metrics(), arguments.data.orElse(config.keyFolder()));
                        http.watchServices(server, config);
                    }
                    int status = serve(server);
                    if (status != ExitCode.OK || !arguments.idlesAfterLeaving || isTerminating) {
                        return status;
                    }
                }
            }
            if (http != null) {
                http.reportLeft();
            }
            say("has left the group, and idles: uninstall it");
            new CountDownLatch(1).await();
            return ExitCode.OK;
        }
    }

    /** Until then, somebody may have edited the settings in group.yaml. A new volume may hold a folder lost+found. */
    private boolean hasStartedBefore(GroupConfig config) {
        String[] files = arguments
                .data
                .orElseGet(() -> GroupFolder.replica(config.keyFolder(), id))
                .toFile()
                .list();
        return files != null && Stream.of(files).anyMatch(name -> !name.equals("lost+found"));
    }

    /** Whether this replica has left, and a later one has its id. */
    private boolean isIdReused(GroupConfig config, ReplicaOptions options) {
        ClientId own = options.identity().orElseThrow().id();
        var newest = config.chain().newest();
        return config.chain().lastWith(own).isPresent()
                && newest.replicaIdOf(own) < 0
                && newest.key(id).isPresent();
    }

    private int idOfKey(GroupConfig config) {
        String name = arguments.key.orElse(KeyFolder.REPLICA);
        checkArgument(
                config.keys().has(name),
                "there is no %s: specify the replica with --id, or its key with --key",
                config.keyFile(name));
        ClientId own = config.identity(name).id();
        // A replica that has just handed over still serves its peers, and may have to start again.
        int found =
                config.chain().lastWith(own).map(last -> last.replicaIdOf(own)).orElse(-1);
        checkArgument(
                found >= 0,
                "no replica in group.yaml has the key %s: run kingcobra govern refresh, or specify"
                        + " another key with --key",
                config.keyFile(name));
        return found;
    }

    private ReplicaOptions options(GroupConfig config) {
        checkArgument(
                arguments.listen.isPresent() || config.addresses().containsKey(id),
                "unknown --id: expected one of the ids %s, got %s",
                config.addresses().keySet(),
                id);
        return arguments
                .options()
                .withIdentity(config.identity(arguments.key.orElse(config.keys().nameOfReplica(id))));
    }

    private int serve(ReplicaServer server) throws InterruptedException {
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> {
                            isTerminating = true;
                            server.close();
                        },
                        "kingcobra-shutdown"));
        say("listens");
        if (server.awaitReady(ChronoUnit.FOREVER.getDuration())) {
            say("is ready");
        }
        Optional<String> failure = server.awaitStop();
        failure.ifPresent(reason -> warn("replica " + id + " has stopped: " + reason));
        return failure.isPresent() ? ExitCode.GROUP_FAILED : ExitCode.OK;
    }

    private void say(String what) {
        show("replica " + id + " " + what);
    }
}
