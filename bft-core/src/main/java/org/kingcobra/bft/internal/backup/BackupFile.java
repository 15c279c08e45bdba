package org.kingcobra.bft.internal.backup;

import static com.google.common.base.Preconditions.checkArgument;
import static java.util.Objects.requireNonNull;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.MultimapBuilder;
import com.google.common.collect.Range;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.kingcobra.bft.internal.log.Recovered;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.wire.BackupHeaderProto;
import org.kingcobra.bft.internal.wire.CertificateProto;
import org.kingcobra.bft.internal.wire.HeadProto;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.FormatVersion;
import org.kingcobra.bft.state.Page;
import org.kingcobra.bft.state.StateImage;

/**
 * The file of a backup: a line of text, entries, and the SHA-256 of all that. An entry is its kind (1 byte), its length (4
 * bytes, big-endian) and its payload. The hash finds damage. Certificates, which the reader's caller verifies, find forgery.
 */
public final class BackupFile {
    private static final byte[] MAGIC = "KingCobra backup 2\n".getBytes(StandardCharsets.US_ASCII);

    /** The name without the version. */
    private static final int NAME_BYTES = MAGIC.length - 2;

    private static final int BUFFER_BYTES = 1 << 20;

    /** A {@code BackupHeaderProto}. It comes first. */
    private static final byte HEADER = 1;

    /** A DECIDED message. They follow each other from the checkpoint on. */
    private static final byte DECISION = 2;

    /** The checkpoint's certificate. A young group has none. */
    private static final byte CHECKPOINT = 3;

    private static final byte SUMMARY = 4;
    private static final byte PAGE = 5;

    /** The root of a tile file, and its content. */
    private static final byte TILE = 6;

    private BackupFile() {}

    /** Writes under another name first, so that the file is either whole or absent. Only its owner may read it. */
    static final class Writer implements Closeable {
        private final Path file;
        private final Path draft;
        private final FileChannel channel;
        private final MessageDigest sha256 = Digest.newSha256();
        private final DataOutputStream out;

        Writer(Path file, GroupRecord group, Digest historyId, List<HeadProto> heads) throws IOException {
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
            write(DECISION, MessageCodec.encode(decided, FormatVersion.V2));
        }

        void checkpoint(Certificate certificate, ByteString summary) throws IOException {
            write(CHECKPOINT, MessageCodec.encode(certificate).toByteString());
            write(SUMMARY, summary);
        }

        void page(ByteString page) throws IOException {
            write(PAGE, page);
        }

        void tile(Digest root, ByteString content) throws IOException {
            write(TILE, root.bytes().concat(content));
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

    /** Whether a path is a file that begins as a backup of any version does. */
    public static boolean isBackup(Path path) throws IOException {
        if (!Files.isRegularFile(path)) {
            return false;
        }
        try (InputStream in = Files.newInputStream(path)) {
            return Arrays.equals(in.readNBytes(NAME_BYTES), Arrays.copyOf(MAGIC, NAME_BYTES));
        }
    }

    /** Reads a backup. Its pages and tile files stay in the file. */
    static StoredHistory read(Path file) throws IOException {
        verify(file);
        try (RandomAccessFile in = new RandomAccessFile(file.toFile(), "r")) {
            Reader reader = new Reader(file);
            long end = in.length() - Digest.BYTES;
            in.seek(MAGIC.length);
            while (in.getFilePointer() < end) {
                byte kind = in.readByte();
                int length = in.readInt();
                checkArgument(length >= 0 && length <= end - in.getFilePointer(), "an entry reaches beyond its end");
                reader.entry(kind, length, in);
            }
            return reader.result();
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            throw new IOException(file + " is malformed (" + e.getMessage() + "): use another backup", e);
        }
    }

    private static void verify(Path file) throws IOException {
        MessageDigest sha256 = Digest.newSha256();
        long left = Files.size(file) - Digest.BYTES - MAGIC.length;
        try (InputStream in = Files.newInputStream(file)) {
            byte[] magic = in.readNBytes(MAGIC.length);
            sha256.update(magic);
            byte[] buffer = new byte[BUFFER_BYTES];
            for (int read = 1; left > 0 && read > 0; left -= read) {
                read = in.readNBytes(buffer, 0, (int) Math.min(left, buffer.length));
                sha256.update(buffer, 0, read);
            }
            if (!Arrays.equals(sha256.digest(), in.readNBytes(Digest.BYTES))) {
                throw new IOException(file
                        + " is damaged, truncated or not a backup: its checksum does not match. Use another" + " copy");
            } else if (!Arrays.equals(magic, MAGIC)) {
                throw new IOException(file + " is a backup of another format: read it with the release that wrote it");
            }
        }
    }

    /** Collects the entries of one file. */
    private static final class Reader {
        private final Path file;
        private final FileChannel channel;
        private final List<Message.Decided> decisions = new ArrayList<>();
        private final List<Page> pages = new ArrayList<>();
        private final Map<Digest, Range<Long>> tiles = new TreeMap<>();
        private BackupHeaderProto header = BackupHeaderProto.getDefaultInstance();
        private Optional<Certificate> checkpoint = Optional.empty();
        private ByteString summary = ByteString.EMPTY;

        Reader(Path file) throws IOException {
            this.file = file;
            this.channel = FileChannel.open(file);
        }

        void entry(byte kind, int length, RandomAccessFile in) throws IOException {
            long end = in.getFilePointer() + length;
            ByteString payload = read(in, kind == TILE ? Math.min(length, Digest.BYTES) : length);
            switch (kind) {
                case HEADER -> header = BackupHeaderProto.parseFrom(payload);
                case DECISION ->
                    decisions.add(decided(payload)
                            .orElseThrow(() -> new IllegalArgumentException("a decision is unreadable")));
                case CHECKPOINT ->
                    checkpoint = Optional.of(MessageCodec.decodeCertificate(CertificateProto.parseFrom(payload))
                            .orElseThrow(() -> new IllegalArgumentException("its certificate is unreadable")));
                case SUMMARY -> summary = payload;
                case PAGE ->
                    pages.add(Page.from(new FilePage(file, channel, end - length, length, Digest.of(payload))));
                case TILE -> tiles.put(new Digest(payload), Range.closedOpen(in.getFilePointer(), end));
                default -> throw new IllegalArgumentException("it has an entry of kind " + kind);
            }
            in.seek(end);
        }

        StoredHistory result() {
            ListMultimap<Long, HeadProto> heads =
                    MultimapBuilder.treeKeys().arrayListValues().build();

            header.getHeadsList().forEach(head -> heads.put(head.getSequence(), head));
            StoredHistory.Contents contents = new StoredHistory.Contents(
                    checkpoint.map(certificate -> new Recovered.Snapshot(certificate, new StateImage(summary, pages))),
                    decisions,
                    heads);
            long sequence = checkpoint.map(Certificate::sequence).orElse(0L) + decisions.size();
            return new StoredHistory(
                    file,
                    GroupRecord.decode(header.getGroup()),
                    new Digest(header.getHistory()),
                    new StoredHistory.Extent(
                            checkpoint.map(Certificate::sequence).orElse(0L), sequence, sequence, List.of()),
                    () -> contents,
                    this::tileFile);
        }

        private ByteString tileFile(Digest root) {
            Range<Long> range = tiles.get(root);
            if (range == null) {
                return ByteString.EMPTY;
            }
            try (RandomAccessFile in = new RandomAccessFile(file.toFile(), "r")) {
                in.seek(range.lowerEndpoint());
                return read(in, (int) (range.upperEndpoint() - range.lowerEndpoint()));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private static ByteString read(RandomAccessFile in, int length) throws IOException {
            byte[] bytes = new byte[length];
            in.readFully(bytes);
            return UnsafeByteOperations.unsafeWrap(bytes);
        }
    }

    /** Empty if the bytes are no DECIDED message. */
    static Optional<Message.Decided> decided(ByteString bytes) {
        return MessageCodec.decode(bytes)
                .filter(Message.Decided.class::isInstance)
                .map(Message.Decided.class::cast);
    }
}
