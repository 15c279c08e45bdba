package org.kingcobra.bft.internal.runtime;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Splitter;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.kingcobra.bft.GroupStartException;
import org.kingcobra.bft.HostStatus;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.engine.DecidedBatch;
import org.kingcobra.bft.internal.execution.EnvelopeCheck;
import org.kingcobra.bft.internal.execution.HostRules;
import org.kingcobra.bft.internal.execution.ReplicaHost;
import org.kingcobra.bft.internal.execution.UnfitServicesException;
import org.kingcobra.bft.internal.log.ReadOnlyStorage;
import org.kingcobra.bft.internal.log.Recovered;
import org.kingcobra.bft.internal.log.ReplicaLog;
import org.kingcobra.bft.internal.order.Batch;
import org.kingcobra.bft.internal.order.LogRecord;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.state.MalformedStateException;
import org.kingcobra.bft.state.StateImage;

/**
 * Reads the state in a group's folder without a write, a lock or a private key. It uses the intact replica with the most
 * decided batches. Checksums are verified. Certificates are not, because the folder holds the keys that sign them.
 */
public final class StoredGroup {
    private static final String SERVICES = "services";

    /** A service of the group. */
    public record StoredService(int tag, String name, ByteString configuration) {}

    /** A replica's newest snapshot, and the decided batches after it. */
    private record History(Optional<StateImage> snapshot, List<DecidedBatch> batches, long sequence) {}

    private final Genesis genesis;
    private final HostRules rules;
    private final List<StoredService> services;
    private final List<Path> replicas;
    private final History history;

    /** Reads the files; an {@link IOException} says what is missing or damaged. */
    public StoredGroup(Path folder) throws IOException {
        try {
            genesis = GroupFolder.readGenesis(folder);
            rules = GroupFolder.rules(folder, Optional.empty());
        } catch (GroupStartException e) {
            throw new IOException(e.getMessage(), e);
        }
        services = readServices(folder.resolve(SERVICES));
        replicas = IntStream.range(0, genesis.size().n())
                .mapToObj(seat -> GroupFolder.replica(folder, seat))
                .toList();
        List<String> problems = new ArrayList<>();
        Optional<History> longest = Optional.empty();
        for (int seat = 0; seat < genesis.size().n(); seat++) {
            try {
                History found = history(replicas.get(seat), ReplicaDisk.owner(genesis, seat));
                longest =
                        longest.filter(best -> best.sequence >= found.sequence).or(() -> Optional.of(found));
            } catch (IOException | UncheckedIOException e) {
                problems.add("replica " + seat + ": " + e.getMessage());
            }
        }
        history = longest.orElseThrow(() ->
                new IOException("expected an intact replica; close the group, or restore its folder " + problems));
    }

    private static List<StoredService> describe(List<Mount> mounts) {
        return mounts.stream()
                .sorted(Comparator.comparingInt(Mount::tag))
                .map(mount -> new StoredService(mount.tag(), mount.name(), mount.configuration()))
                .toList();
    }

    private static String text(List<StoredService> services) {
        String lines = services.stream()
                .map(service -> service.tag + " " + service.name + " "
                        + HexFormat.of().formatHex(service.configuration.toByteArray()) + "\n")
                .collect(Collectors.joining());
        return lines + "digest " + Digest.of(ByteString.copyFromUtf8(lines)) + "\n";
    }

    static void recordServices(Path folder, List<Mount> mounts) throws IOException {
        Path file = folder.resolve(SERVICES);
        byte[] content = text(describe(mounts)).getBytes(StandardCharsets.UTF_8);
        if (!Files.exists(file) || !Arrays.equals(content, Files.readAllBytes(file))) {
            Files.write(file, content);
        }
    }

    private static List<StoredService> readServices(Path file) throws IOException {
        try {
            String text = Files.readString(file);
            List<StoredService> services = text.lines()
                    .map(Splitter.on(' ')::splitToList)
                    .filter(words -> words.size() == 3)
                    .map(words -> new StoredService(
                            Integer.parseInt(words.get(0)), words.get(1), ByteString.fromHex(words.get(2))))
                    .toList();
            checkArgument(text.equals(text(services)), "its digest differs");
            return services;
        } catch (IOException | IllegalArgumentException e) {
            throw new IOException("expected an intact file " + file + ": start the group once, which writes it", e);
        }
    }

    private static History history(Path replica, ByteString owner) throws IOException {
        Recovered found = ReplicaLog.inspect(new ReadOnlyStorage(replica), owner);
        long sequence = found.snapshot().map(Recovered.Snapshot::sequence).orElse(0L);
        if (!found.damage().isComplete() || sequence < found.cut().sequence()) {
            throw new IOException(found.damage().isComplete() ? "its snapshot is lost" : found.reason());
        }
        Map<Digest, Batch> contents = new TreeMap<>();
        Map<Long, Batch> decisions = new TreeMap<>();
        for (LogRecord entry : found.records()) {
            if (entry instanceof LogRecord.Wrote wrote) {
                contents.put(wrote.batch().digest(), wrote.batch());
            } else if (entry instanceof LogRecord.Decided decided) {
                decided.batch()
                        .or(() -> Optional.ofNullable(
                                contents.get(decided.decision().digest())))
                        .ifPresent(batch -> decisions.put(decided.decision().sequence(), batch));
            }
        }
        List<DecidedBatch> batches = new ArrayList<>();
        for (Batch next = decisions.get(sequence + 1); next != null; next = decisions.get(sequence + 1)) {
            batches.add(new DecidedBatch(++sequence, next.envelopes(), next.digests()));
        }
        return new History(found.snapshot().map(Recovered.Snapshot::state), batches, sequence);
    }

    public Genesis genesis() {
        return genesis;
    }

    /** By ascending tag. */
    public List<StoredService> services() {
        return services;
    }

    /** The last decided batch in the files. */
    public long sequence() {
        return history.sequence;
    }

    /**
     * The state after the last decided batch, if all services are given. Otherwise it is the state at the newest
     * checkpoint, because a missing service might have changed the others since.
     *
     * @throws MalformedStateException if a mount is not one of the group's, or the snapshot does not fit it
     */
    public ReplicaHost restore(List<Mount> mounts) throws MalformedStateException {
        List<StoredService> given = describe(mounts);
        if (!services.containsAll(given)) {
            throw new MalformedStateException("expected the tags, names and configurations of the group's services");
        }
        List<Mount> all = new ArrayList<>(mounts);
        services.stream()
                .filter(service -> !given.contains(service))
                .map(this::placeholder)
                .forEach(all::add);
        EnvelopeCheck check = new EnvelopeCheck(genesis.groupId(), Ed25519.fastest());
        ReplicaHost host = history.snapshot.isEmpty() && !given.equals(services)
                ? new ReplicaHost(genesis, check, all, rules) // The services are shown as they begin.
                : ReplicaHost.upgradable(genesis, check, all, rules, Ed25519.fastest());
        host.archive().keepIn(ReadOnlyStorage.archiveOf(replicas, host.archive()::isFile));
        try {
            if (history.snapshot.isPresent()) {
                host.restore(history.snapshot.get());
            }
            if (given.equals(services)) {
                history.batches.forEach(host::apply);
            }
        } catch (UnfitServicesException e) {
            throw new MalformedStateException(String.valueOf(e.getMessage()), e);
        }
        return host;
    }

    /** Takes a service's part of the snapshot and drops it. */
    private Mount placeholder(StoredService service) {
        String prefix = service.name + "/";
        return new Mount(
                        service.tag,
                        service.name,
                        space -> {
                            history.snapshot.stream()
                                    .flatMap(image -> image.byCollection().keySet().stream())
                                    .filter(name -> name.startsWith(prefix))
                                    .forEach(name -> space.whole(
                                            name.substring(prefix.length()), () -> ByteString.EMPTY, dropped -> {}));
                            return (command, context) -> Reply.refused(HostStatus.UNKNOWN_SERVICE);
                        },
                        service.configuration)
                .withVersions(Mount.FIRST_VERSION, Integer.MAX_VALUE);
    }
}
