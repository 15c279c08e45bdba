package org.kingcobra.bft.internal.storage.log;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import com.google.common.collect.Maps;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import com.google.common.primitives.Ints;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Quarantines files that a replica can no longer trust, such as a damaged log, instead of deleting them.
 *
 * <p>Each incident gets a subfolder {@code quarantine/N} with a note that states the reason. The subfolder is named
 * {@code N.moving} until all files have been moved, so the next start can finish a move that a crash interrupted.
 */
public final class QuarantineFolder {
    /** The name within a replica's folder. */
    public static final String NAME = "quarantine";

    /**
     * The number of subfolders that stay although a checkpoint covers them. The checkpoint may be of a fork from old copies of
     * folders, and damaged files cannot show that. They may then be the only ones with the true batches.
     */
    static final int COVERED_KEPT = 2;

    private static final Logger LOG = LoggerFactory.getLogger(QuarantineFolder.class);
    private static final String MOVING = ".moving";
    private static final String NOTE = "why.txt";
    private static final String UNTIL =
            "These files stay until two newer ones are quarantined, and the replica has a stable checkpoint of batch ";
    private static final Pattern COVERED_AT = Pattern.compile("(?m)^" + UNTIL + "(\\d{1,18}) or later\\.$");

    private final Path replica;
    private final Path path;

    /** The last batch of each subfolder that a checkpoint can replace. Only the thread that writes uses it after the start. */
    private final TreeMap<Path, Long> replaceable =
            new TreeMap<>(Comparator.comparingLong(QuarantineFolder::number).thenComparing(Path::compareTo));

    /** Finishes a move that a crash has interrupted. The replica's folder must be locked. */
    QuarantineFolder(Path replica) throws IOException {
        this.replica = replica;
        this.path = replica.resolve(NAME);
        for (Path folder : in(replica)) {
            if (folder.toString().endsWith(MOVING)) {
                finish(folder);
            } else {
                readNote(folder);
            }
        }
    }

    /** The subfolders of a replica's folder that hold such files, by name. */
    public static List<Path> in(Path replica) throws IOException {
        if (!Files.isDirectory(replica.resolve(NAME))) {
            return List.of();
        }
        try (Stream<Path> folders = Files.list(replica.resolve(NAME))) {
            return folders.filter(Files::isDirectory).sorted().toList();
        }
    }

    /** The replica's folder that such a subfolder lies in; any other folder is its own. */
    public static Path replicaOf(Path folder) {
        Path above = folder.toAbsolutePath().normalize().getParent();
        return above != null && above.endsWith(NAME) ? requireNonNull(above.getParent()) : folder;
    }

    /** A subfolder that the operator has renamed counts as 0. */
    private static long number(Path folder) {
        return requireNonNullElse(Ints.tryParse(folder.getFileName().toString()), 0);
    }

    /** Creates the next subfolder with its note. No file has moved yet, but from now on all will. */
    Path begin(String reason, long lastSequence) throws IOException {
        long number =
                1 + in(replica).stream().mapToLong(QuarantineFolder::number).reduce(0, Math::max);
        Path folder = path.resolve(number + MOVING);
        ReplicaFolder.create(folder);
        String end = lastSequence == Long.MAX_VALUE
                ? "No checkpoint of this replica replaces these files, so they stay until you delete them."
                : UNTIL + lastSequence + " or later.";
        Files.writeString(
                folder.resolve(NOTE),
                "The replica has quarantined these files, because " + reason + ".\n" + end
                        + "\n'kingcobra recover' reads them, if you specify this folder or the replica's.\n",
                StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.SYNC);
        return folder;
    }

    /** Moves every file of the replica but its lock and its ring of votes. */
    void finish(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(replica)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (!file.endsWith(ReplicaFolder.LOCK)
                        && !VoteRing.holds(file.getFileName().toString())) {
                    Files.move(file, folder.resolve(file.getFileName()), StandardCopyOption.ATOMIC_MOVE);
                }
            }
        }
        ReplicaFolder.syncNames(folder);
        ReplicaFolder.syncNames(replica);
        Path whole = path.resolve(folder.getFileName().toString().replace(MOVING, ""));
        Files.move(folder, whole, StandardCopyOption.ATOMIC_MOVE);
        ReplicaFolder.syncNames(path);
        readNote(whole);
    }

    /** A subfolder whose note is lost or was edited stays. */
    private void readNote(Path folder) throws IOException {
        if (Files.exists(folder.resolve(NOTE))) {
            Matcher found = COVERED_AT.matcher(Files.readString(folder.resolve(NOTE), StandardCharsets.ISO_8859_1));
            if (found.find()) {
                replaceable.put(folder, Long.parseLong(found.group(1)));
            }
        }
    }

    /** Deletes the subfolders that the state after this batch covers, but for the newest {@link #COVERED_KEPT}. */
    void discard(long sequence) throws IOException {
        List<Path> covered = List.copyOf(
                Maps.filterValues(replaceable, last -> last <= sequence).keySet());
        for (Path folder : covered.subList(0, Math.max(0, covered.size() - COVERED_KEPT))) {
            replaceable.remove(folder);
            if (Files.exists(
                    folder.resolve(NOTE))) { // Otherwise the operator has removed the folder, or wants to keep it.
                MoreFiles.deleteRecursively(folder, RecursiveDeleteOption.ALLOW_INSECURE);
                LOG.info(
                        "deleted {}: the checkpoint of batch {} covers it, and newer files are quarantined",
                        folder,
                        sequence);
            }
        }
    }
}
