package org.kingcobra.bft.internal.runtime.remote;

import com.google.common.io.MoreFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.kingcobra.bft.internal.node.replica.RollCall;
import org.kingcobra.bft.model.GroupSize;

/**
 * The inputs and messages of a replica's wait for absent voters: the time of its start, and the operator's declarations.
 * {@link RollCall} decides.
 *
 * <p>A waiting replica keeps an empty file {@code boots/awaits-N} for each absent voter. The operator's command renames it to
 * {@code boots/lost-N}, and the replica answers by deleting that. So only somebody who may write to the folder can declare a
 * voter lost, and only for the present wait.
 *
 * <p>This class is not thread-safe.
 */
public final class LostVoters {
    private static final String AWAITS = "awaits-";
    private static final String LOST = "lost-";
    private static final Duration POLL = Duration.ofMillis(50);

    private final int replicaId;
    private final Path data;
    private final Path boots;
    private final Map<Integer, LocalDate> dated;
    private final InstantSource clock;
    private final LongSupplier nanos;
    private final long beganNanos;
    private final Consumer<String> log;
    private final Set<Integer> declared = new TreeSet<>();
    private List<Integer> awaited = List.of();

    /** @param dated the declarations among the replica's options */
    LostVoters(
            int replicaId,
            Path data,
            Map<Integer, LocalDate> dated,
            InstantSource clock,
            LongSupplier nanos,
            Consumer<String> log) {
        this.replicaId = replicaId;
        this.data = data;
        this.boots = data.resolve(BootFile.FOLDER);
        this.dated = dated;
        this.clock = clock;
        this.nanos = nanos;
        this.beganNanos = nanos.getAsLong();
        this.log = log;
    }

    /**
     * When the replica started, by the clock as it is set now. So a corrected clock counts, and the replay of a long log does not
     * make a folder stale.
     */
    Instant began() {
        return clock.instant().minusNanos(nanos.getAsLong() - beganNanos);
    }

    private LocalDate today() {
        return LocalDate.ofInstant(began(), ZoneOffset.UTC);
    }

    boolean isLost(int voter) {
        return declared.contains(voter) || (dated.containsKey(voter) && isCurrent(dated.get(voter)));
    }

    /** A day's tolerance covers every time zone. */
    private boolean isCurrent(LocalDate date) {
        return Math.abs(ChronoUnit.DAYS.between(date, today())) <= 1;
    }

    /** Deletes the files of an earlier process, and reports each dated declaration that has no effect. */
    void begin(List<Integer> voters) throws IOException {
        for (Path file : MoreFiles.listFiles(boots)) {
            String name = file.getFileName().toString();
            if (name.startsWith(AWAITS) || name.startsWith(LOST)) {
                Files.delete(file);
            }
        }
        List<Integer> others =
                voters.stream().filter(voter -> voter != replicaId).toList();
        dated.forEach((voter, date) -> {
            String start = "replica " + replicaId + " has the declaration --lost-voter " + voter + "=" + date;
            if (!others.contains(voter)) {
                log.accept(
                        start + ", which has no effect, because the other voters are " + others + ". Correct the id");
            } else if (!isCurrent(date)) {
                log.accept(start + ", which has no effect, because today is " + today()
                        + ". A declaration counts only within a day of its date: remove it");
            }
        });
    }

    /** Takes the declarations that the operator has made since the last call. */
    void poll() {
        for (int voter : awaited) {
            if (boots.resolve(LOST + voter).toFile().delete()) {
                declared.add(voter);
                log.accept("replica " + replicaId + " no longer waits for voter " + voter
                        + ", which an operator has declared lost");
            }
        }
    }

    /**
     * Shows for whom the replica waits now.
     *
     * @param folderMicros the agreed time in its state; 0 if it has none
     */
    void await(List<Integer> voters, long folderMicros) {
        if (voters.equals(awaited)) {
            return;
        }
        String times = folderMicros == 0
                ? "its folder holds no agreed time yet"
                : "its folder is of " + Instant.ofEpochSecond(folderMicros / 1_000_000)
                        + ", and by its clock it started at " + began().truncatedTo(ChronoUnit.SECONDS);
        if (voters.isEmpty()) {
            log.accept("replica " + replicaId + " has ended its wait for absent voters: " + times);
        } else if (!awaited.containsAll(voters)) {
            log.accept("replica " + replicaId + " waits for the voters " + voters + ", which may hold later commands: "
                    + times
                    + ". A folder that is empty, or more than " + RollCall.FOLDER_AGE_MAX.toMinutes()
                    + " minutes from the clock, needs all voters. Start them, or correct the clock. If one is lost for good,"
                    + " and this folder is neither a copy nor the wrong volume, run 'kingcobra lost-voter "
                    + voters.getFirst() + " --data " + data.toAbsolutePath() + "' on this host");
        }
        show(voters);
    }

    private void show(List<Integer> voters) {
        try {
            for (int voter : awaited) {
                if (!voters.contains(voter)) {
                    Files.deleteIfExists(boots.resolve(AWAITS + voter));
                }
            }
            for (int voter : voters) {
                if (!awaited.contains(voter)) {
                    Files.write(boots.resolve(AWAITS + voter), new byte[0]);
                }
            }
        } catch (IOException e) {
            log.accept("replica " + replicaId + " cannot take the command 'kingcobra lost-voter': " + e
                    + ". Repair its disk, and restart it");
        }
        awaited = voters;
    }

    /** The replica stops. */
    void close() {
        show(List.of());
    }

    /** The voters for which the replica in this folder waits, or waited when it was killed. */
    public static List<Integer> awaitedIn(Path data) throws IOException {
        Path boots = data.resolve(BootFile.FOLDER);
        List<Path> files = Files.notExists(boots) ? List.of() : MoreFiles.listFiles(boots);
        return IntStream.range(0, GroupSize.MAX_REPLICAS)
                .filter(voter -> files.contains(boots.resolve(AWAITS + voter)))
                .boxed()
                .toList();
    }

    /**
     * Declares a voter lost to the replica that runs on this folder.
     *
     * @return whether the replica has taken the declaration in time. Otherwise it is withdrawn
     */
    public static boolean declare(Path data, int voter, Duration timeout) throws IOException, InterruptedException {
        Path awaits = data.resolve(BootFile.FOLDER).resolve(AWAITS + voter);
        Path lost = awaits.resolveSibling(LOST + voter);
        Files.move(awaits, lost);
        for (long left = timeout.dividedBy(POLL); left > 0 && Files.exists(lost); left--) {
            Thread.sleep(POLL);
        }
        try {
            Files.move(lost, awaits);
            return false;
        } catch (NoSuchFileException taken) {
            return true;
        }
    }
}
