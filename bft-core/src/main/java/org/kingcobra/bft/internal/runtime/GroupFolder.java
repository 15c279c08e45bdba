package org.kingcobra.bft.internal.runtime;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.kingcobra.bft.GroupStartException;
import org.kingcobra.bft.crypto.KeyFiles;
import org.kingcobra.bft.crypto.KeyFiles.KeyFileException;
import org.kingcobra.bft.internal.log.FileStorage;
import org.kingcobra.bft.internal.log.FirstBoot;
import org.kingcobra.bft.internal.log.Storage;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;

/**
 * What makes a group the same again when it is started from its folder: {@code genesis} holds the nonce and the replicas' public keys,
 * {@code replica-N.p12} the private ones, and {@code replica-N} is each replica's own.
 *
 * <p>{@code genesis} is written last. So where it is missing no replica was ever started, and the folder is set up anew.
 */
record GroupFolder(Path path, Genesis genesis, List<Identity> identities) {
    private static final String GENESIS = "genesis";
    private static final String INTERVAL = "checkpoint-interval";

    /** The files are protected by who may read them: whoever starts the group must be able to without being asked. */
    private static final char[] PASSWORD = "kingcobra".toCharArray();

    GroupFolder {
        identities = List.copyOf(identities);
    }

    static Path replica(Path group, int seat) {
        return group.resolve("replica-" + seat);
    }

    private static Path key(Path group, int seat) {
        return group.resolve("replica-" + seat + ".p12");
    }

    /**
     * The group that lives in the folder.
     *
     * @param ifNew what it is to be if the folder holds none
     * @throws GroupStartException if the folder cannot be read or written, or holds a group of another size
     */
    static GroupFolder open(Path folder, Genesis ifNew, List<Identity> identitiesIfNew, int intervalIfNew) {
        try (FileStorage files = FileStorage.open(folder)) {
            if (!files.files().contains(GENESIS)) {
                setUp(folder, files, ifNew, identitiesIfNew, intervalIfNew);
            }
            Genesis genesis = decode(folder, files.read(GENESIS));
            if (!genesis.size().equals(ifNew.size())) {
                throw new GroupStartException(
                        "expected a group of " + ifNew.size().n() + " replicas in " + folder + ", found " + genesis);
            }
            return new GroupFolder(folder, genesis, keys(folder, genesis));
        } catch (IOException | KeyFileException e) {
            throw new GroupStartException(String.valueOf(e.getMessage()), e);
        }
    }

    /** The interval that the group's logs were written with, whatever heap it has now. */
    static int checkpointInterval(Path folder) {
        Path file = folder.resolve(INTERVAL);
        String expected = "expected a checkpoint interval in " + file + ": restore the file, or choose another folder";
        try {
            String text = Files.readString(file);
            return IntStream.rangeClosed(1, SmartEngine.CHECKPOINT_INTERVAL_MAX)
                    .filter(interval -> text.equals(intervalText(interval)))
                    .findAny()
                    .orElseThrow(() -> new GroupStartException(expected));
        } catch (IOException e) {
            throw new GroupStartException(expected, e);
        }
    }

    /** Written twice, so that damage shows. */
    private static String intervalText(int interval) {
        return (interval + "\n").repeat(2);
    }

    private static List<Identity> keys(Path folder, Genesis genesis) throws KeyFileException {
        List<Identity> identities = new ArrayList<>();
        for (int seat = 0; seat < genesis.size().n(); seat++) {
            Identity identity = KeyFiles.read(key(folder, seat), PASSWORD);
            if (!identity.id().equals(genesis.replicas().get(seat))) {
                throw new GroupStartException(
                        "expected the key of " + genesis.replicas().get(seat) + " in " + key(folder, seat)
                                + ", found that of " + identity.id());
            }
            identities.add(identity);
        }
        return identities;
    }

    private static void setUp(Path folder, FileStorage files, Genesis genesis, List<Identity> identities, int interval)
            throws IOException, KeyFileException {
        for (int seat = 0; seat < identities.size(); seat++) {
            Path key = key(folder, seat);
            Path replica = replica(folder, seat);
            if (hasLog(replica)) {
                throw new GroupStartException("expected the file " + GENESIS + " beside " + replica
                        + ", which was in use: restore it, or choose another folder");
            }
            Files.deleteIfExists(key); // of a set-up that did not end
            KeyFiles.write(key, identities.get(seat), PASSWORD);
            try (FileChannel written = FileChannel.open(key, StandardOpenOption.WRITE)) {
                written.force(true);
            }
            try (FileStorage own = FileStorage.open(replica)) {
                own.files().forEach(own::delete);
                write(folder, own, () -> FirstBoot.init(own));
            }
        }
        files.delete(INTERVAL);
        write(folder, files, () -> files.append(INTERVAL, ByteString.copyFromUtf8(intervalText(interval))));
        write(folder, files, () -> files.append(GENESIS, encode(genesis)));
    }

    private static boolean hasLog(Path replica) throws IOException {
        if (!Files.isDirectory(replica)) {
            return false;
        }
        try (Stream<Path> files = Files.list(replica)) {
            return files.anyMatch(file -> file.getFileName().toString().startsWith("log-"));
        }
    }

    /** Returns when it is on disk. */
    private static void write(Path folder, FileStorage files, java.util.function.Supplier<Storage.Outcome> write)
            throws IOException {
        CompletableFuture<Boolean> synced = new CompletableFuture<>();
        Storage.Outcome outcome = write.get();
        files.sync(() -> synced.complete(true), synced::completeExceptionally);
        try {
            synced.join();
        } catch (CompletionException e) {
            throw new IOException("expected to write to " + folder + ": " + e.getCause(), e);
        }
        if (outcome != Storage.Outcome.WRITTEN) {
            throw new IOException("expected room for a group in " + folder + ": " + outcome);
        }
    }

    /** A line each for the nonce, the replicas, and the group's id, by which a whole file is told from part of one. */
    private static ByteString encode(Genesis genesis) {
        StringBuilder lines = new StringBuilder(hex(genesis.nonce()));
        genesis.replicas().forEach(replica -> lines.append(hex(replica.key())));
        return ByteString.copyFromUtf8(
                lines.append(hex(genesis.groupId().bytes())).toString());
    }

    private static String hex(ByteString bytes) {
        return HexFormat.of().formatHex(bytes.toByteArray()) + "\n";
    }

    private static Genesis decode(Path folder, ByteString content) {
        List<String> lines = content.toStringUtf8().lines().toList();
        try {
            List<ByteString> values = lines.stream()
                    .map(line -> ByteString.copyFrom(HexFormat.of().parseHex(line)))
                    .toList();
            Genesis genesis = new Genesis(
                    values.get(0),
                    values.subList(1, values.size() - 1).stream()
                            .map(org.kingcobra.bft.model.ClientId::new)
                            .toList());
            if (genesis.groupId().bytes().equals(values.get(values.size() - 1))) {
                return genesis;
            }
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            // the same as a genesis of which part is missing
        }
        throw new GroupStartException("expected the genesis of a group in " + folder.resolve(GENESIS)
                + ", found something else: restore the file, or choose another folder");
    }
}
