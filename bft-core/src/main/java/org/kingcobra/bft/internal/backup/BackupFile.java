package org.kingcobra.bft.internal.backup;

import static com.google.common.base.Preconditions.checkArgument;
import static java.util.Objects.requireNonNull;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.Lists;
import com.google.common.collect.MultimapBuilder;
import com.google.protobuf.ByteString;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.DigestInputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.Backups;
import org.kingcobra.bft.internal.log.RecoveryResult;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.wire.BackupHeaderProto;
import org.kingcobra.bft.internal.wire.CertificateProto;
import org.kingcobra.bft.internal.wire.HeadProto;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.state.Page;
import org.kingcobra.bft.state.StateImage;

/**
 * The file of a backup: a line of text, entries, and the SHA-256 of all that. An entry is its kind (1 byte), its length (4
 * bytes, big-endian) and its payload. The hash finds damage. Certificates, which the reader's caller verifies, find forgery.
 */
public final class BackupFile {
    private static final byte[] MAGIC = "KingCobra backup 2\n".getBytes(StandardCharsets.US_ASCII);

    private static final int BUFFER_BYTES = 1 << 20;
    private static final int ENTRY_BYTES_MAX = 64 << 20;

    /** A {@code BackupHeaderProto}. It comes first. */
    private static final byte HEADER = 1;

    /** A DECIDED message. They follow each other from the checkpoint on. */
    private static final byte DECISION = 2;

    /** The checkpoint's certificate. A young group has none. */
    private static final byte CHECKPOINT = 3;

    private static final byte SUMMARY = 4;
    private static final byte PAGE = 5;

    /**
     * The input of a replay.
     *
     * @param snapshot empty for the genesis
     * @param heads the chain heads and the checksums of writes that replicas had after some batches. Nothing certifies them
     */
    public record Contents(
            Optional<RecoveryResult.Snapshot> snapshot, List<Message.Decided> decisions, List<HeadProto> heads) {}

    private BackupFile() {}

    /** Writes the contents as a backup of the restored state's history. */
    public static Backups.Backup write(Path file, GroupRecord group, StoredGroup.Restored state, Contents contents)
            throws IOException {
        try (Writer out = new Writer(file, group, state.historyId(), contents.heads())) {
            long last = contents.decisions().size();
            for (Message.Decided decided : contents.decisions()) {
                out.decision(decided);
            }
            if (contents.snapshot().isPresent()) {
                RecoveryResult.Snapshot snapshot = contents.snapshot().get();
                last += snapshot.sequence();
                out.checkpoint(snapshot.checkpoint(), snapshot.state().summary());
                for (Page page : snapshot.state().pages()) {
                    out.page(page.bytes());
                }
            }
            return new Backups.Backup(group.genesis().groupId(), state.historyId(), last, out.finish());
        }
    }

    /** Writes under another name first, so that the file is either whole or absent. Only its owner may read it. */
    static final class Writer implements Closeable {
        private final Path file;
        private final Path draft;
        private final FileChannel channel;
        private final MessageDigest sha256 = Digest.newSha256();
        private final DataOutputStream out;

        Writer(Path file, GroupRecord group, Digest historyId, List<HeadProto> heads) throws IOException {
            if (Files.exists(file)) {
                throw new IOException(file + " exists, and a backup never overwrites a file: choose another name");
            }
            this.file = file.toAbsolutePath();
            this.draft =
                    Files.createTempFile(requireNonNull(this.file.getParent()), file.getFileName() + ".", ".partial");
            this.channel = FileChannel.open(draft, StandardOpenOption.WRITE);
            this.out = new DataOutputStream(new BufferedOutputStream(
                    new DigestOutputStream(Channels.newOutputStream(channel), sha256), BUFFER_BYTES));
            out.write(MAGIC);
            write(
                    HEADER,
                    BackupHeaderProto.newBuilder()
                            .setGroup(group.encode())
                            .setHistory(historyId.bytes())
                            .addAllHeads(heads)
                            .build()
                            .toByteString());
        }

        void decision(Message.Decided decided) throws IOException {
            write(DECISION, MessageCodec.encode(decided));
        }

        void checkpoint(Certificate certificate, ByteString summary) throws IOException {
            write(CHECKPOINT, MessageCodec.encode(certificate).toByteString());
            write(SUMMARY, summary);
        }

        void page(ByteString page) throws IOException {
            write(PAGE, page);
        }

        private void write(byte kind, ByteString payload) throws IOException {
            out.writeByte(kind);
            out.writeInt(payload.size());
            payload.writeTo(out);
        }

        /** Returns the size of the file, when it is on disk under its name. */
        long finish() throws IOException {
            out.flush();
            out.write(sha256.digest());
            out.flush();
            channel.force(true);
            Files.move(draft, file);
            try (FileChannel names = FileChannel.open(requireNonNull(file.getParent()))) {
                names.force(true);
            }
            return channel.size();
        }

        @Override
        public void close() throws IOException {
            channel.close();
            Files.deleteIfExists(draft);
        }
    }

    /** Whether a path is a file that begins as a backup does. */
    public static boolean isBackup(Path path) throws IOException {
        if (!Files.isRegularFile(path)) {
            return false;
        }
        try (InputStream in = Files.newInputStream(path)) {
            return Arrays.equals(in.readNBytes(MAGIC.length), MAGIC);
        }
    }

    /** Reads a backup. Its pages stay in the file. */
    @SuppressWarnings("IllegalCatch") // No forged file may end a recovery from the others.
    static StoredHistory read(Path file) throws IOException {
        MessageDigest sha256 = Digest.newSha256();
        FileChannel channel = FileChannel.open(file);
        ListMultimap<Byte, FilePage> entries =
                MultimapBuilder.treeKeys().arrayListValues().build();
        try (var in = new DataInputStream(
                new DigestInputStream(new BufferedInputStream(Files.newInputStream(file)), sha256))) {
            checkArgument(Arrays.equals(in.readNBytes(MAGIC.length), MAGIC), "it begins differently");
            for (long at = MAGIC.length, end = channel.size() - Digest.BYTES; at < end; ) {
                byte kind = in.readByte();
                int length = in.readInt();
                at += 1L + Integer.BYTES + length;
                checkArgument(length >= 0 && length <= ENTRY_BYTES_MAX && at <= end, "an entry has a wrong length");
                entries.put(kind, new FilePage(file, channel, at - length, length, Digest.of(in.readNBytes(length))));
            }
            checkArgument(Arrays.equals(sha256.digest(), in.readNBytes(Digest.BYTES)), "its checksum does not match");
            return decode(file, entries);
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            entries.clear();
            channel.close();
            throw new IOException(
                    file + " is damaged, truncated, too large for the heap or not a backup of this release: "
                            + e.getMessage(),
                    e);
        }
    }

    private static StoredHistory decode(Path file, ListMultimap<Byte, FilePage> entries) throws IOException {
        BackupHeaderProto header = BackupHeaderProto.parseFrom(only(entries.get(HEADER)));
        Optional<Certificate> checkpoint = entries.containsKey(CHECKPOINT)
                ? MessageCodec.decodeCertificate(CertificateProto.parseFrom(only(entries.get(CHECKPOINT))))
                : Optional.empty();
        List<Page> pages = entries.get(PAGE).stream().map(Page::from).toList();
        // The batches stay in the file until they are executed.
        Contents contents = new Contents(
                checkpoint.map(signed ->
                        new RecoveryResult.Snapshot(signed, new StateImage(only(entries.get(SUMMARY)), pages))),
                Lists.transform(
                        entries.get(DECISION), entry -> decided(entry.bytes()).orElseThrow()),
                header.getHeadsList());
        List<Certificate> decisions = List.copyOf(Lists.transform(contents.decisions(), Message.Decided::certificate));
        long last = checkpoint.map(Certificate::sequence).orElse(0L) + decisions.size();
        return new StoredHistory(
                file,
                GroupRecord.decode(header.getGroup()),
                new Digest(header.getHistory()),
                new StoredHistory.Extent(checkpoint, last, 0, decisions),
                () -> contents);
    }

    private static ByteString only(List<FilePage> entries) {
        checkArgument(entries.size() == 1, "an entry is missing or repeated");
        return entries.get(0).bytes();
    }

    /** Empty if the bytes are no DECIDED message. */
    static Optional<Message.Decided> decided(ByteString bytes) {
        return MessageCodec.decode(bytes)
                .filter(Message.Decided.class::isInstance)
                .map(Message.Decided.class::cast);
    }
}
