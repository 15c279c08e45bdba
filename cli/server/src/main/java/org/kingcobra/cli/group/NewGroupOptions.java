package org.kingcobra.cli.group;

import static com.google.common.base.Preconditions.checkArgument;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.model.Address;
import org.kingcobra.bft.model.GroupSize;
import picocli.CommandLine.Option;

/** The options for a new group's output folder and its replicas' addresses. */
final class NewGroupOptions {
    private static final int DEFAULT_REPLICAS = 4;
    private static final int DEFAULT_PORT = 7_400;

    @Option(
            names = "--dir",
            required = true,
            paramLabel = "FOLDER",
            description = "the output folder; existing files are never overwritten")
    Path folder;

    @Option(
            names = "--replicas",
            paramLabel = "N",
            description = "the number of replicas; 3f+1 replicas tolerate f faulty ones (default: one for each host, or"
                    + " 4)")
    private Optional<Integer> replicas = Optional.empty();

    @Option(
            names = "--hosts",
            split = ",",
            paramLabel = "HOST[:PORT]",
            description = "the address of each replica (default: localhost, with consecutive ports)")
    private List<String> hosts = new ArrayList<>();

    @Option(
            names = "--port",
            paramLabel = "PORT",
            description = "the port for hosts that do not specify one, or the first port on localhost (default: 7400)")
    private Optional<Integer> port = Optional.empty();

    @Option(
            names = "--heap-mb",
            paramLabel = "N",
            description = "the Java heap size of the smallest replica, in MiB; the group's first limits are"
                    + " derived from it (default: 2048; a recovery keeps the old limits)")
    private Optional<Integer> heapMegabytes = Optional.empty();

    @Option(
            names = "--envelope-kb",
            paramLabel = "N",
            description = "with --heap-mb: the maximum size of a client's signed message (envelope), in KiB; lower it"
                    + " for low-bandwidth networks (default: 512 for each GiB of heap, up to 4096)")
    private Optional<Integer> envelopeKibibytes = Optional.empty();

    /** Whether an option gives the number of replicas or their addresses. */
    boolean namesReplicas() {
        return replicas.isPresent() || !hosts.isEmpty() || port.isPresent();
    }

    List<Address> addresses() {
        return addresses(0);
    }

    /** The addresses of the replicas, followed by those of the standbys. */
    List<Address> addresses(int standbys) {
        checkArgument(
                standbys >= 0 && standbys < GroupSize.MAX_REPLICAS,
                "expected 0 to %s standbys, got %s",
                GroupSize.MAX_REPLICAS - 1,
                standbys);
        int first = port.orElse(DEFAULT_PORT);
        if (hosts.isEmpty()) {
            return IntStream.range(0, new GroupSize(replicas.orElse(DEFAULT_REPLICAS)).n() + standbys)
                    .mapToObj(id -> new Address("localhost", first + id))
                    .toList();
        }
        int expected = replicas.orElse(Math.max(1, hosts.size() - standbys)) + standbys;
        checkArgument(expected == hosts.size(), "expected %s hosts, got %s", expected, hosts.size());
        return hosts.stream()
                .map(host -> Address.parse(host.contains(":") && !host.endsWith("]") ? host : host + ":" + first))
                .toList();
    }

    /** Empty if no heap was named. */
    Optional<GroupConfig.Rules> rules() {
        checkArgument(
                envelopeKibibytes.isEmpty() || heapMegabytes.isPresent(),
                "--envelope-kb needs --heap-mb, such as --heap-mb 2048");
        return heapMegabytes
                .map(megabytes -> GroupConfig.Rules.forHeap((long) megabytes << 20))
                .map(rules -> envelopeKibibytes
                        .map(size -> rules.withEnvelopeBytesMax((long) size << 10))
                        .orElse(rules));
    }
}
