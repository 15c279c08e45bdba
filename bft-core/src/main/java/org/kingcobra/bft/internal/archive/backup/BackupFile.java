package org.kingcobra.bft.internal.archive.backup;

import static com.google.common.base.Preconditions.checkArgument;
import static java.util.Objects.requireNonNull;

import com.google.common.collect.ImmutableList;
import com.google.common.hash.Hashing;
import com.google.common.io.ByteSource;
import com.google.common.io.MoreFiles;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.kingcobra.bft.admin.Backups;
import org.kingcobra.bft.internal.bytes.BoundedProtoParser;
import org.kingcobra.bft.internal.execution.breaker.Ruling;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.storage.log.RecoveryResult;
import org.kingcobra.bft.internal.storage.state.Page;
import org.kingcobra.bft.internal.storage.state.StateImage;
import org.kingcobra.bft.internal.util.wire.HeadProto;
import org.kingcobra.bft.internal.wire.CertificateProto;
import org.kingcobra.bft.internal.wire.OrderMessage;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.bft.schema.RecordCodec;

/**
 * The file of a backup: a line of text, entries, and the SHA-256 of all that. An entry is its kind (1 byte), its length (4
 * bytes, big-endian) and its payload. The hash finds damage. Certificates, which the reader's caller verifies, find forgery.
 */
public final class BackupFile {
    private static final byte[] MAGIC = "KingCobra backup 2\n".getBytes(StandardCharsets.US_ASCII);

    private static final int BUFFER_BYTES = 1 << 20;
    private static final int FRAMING_BYTES = 1 + Integer.BYTES;

    // These bound the memory that one forged entry can take. A reader keeps the header, so its limit is lower.
    private static final int ENTRY_BYTES_MAX = 64 << 20;
    private static final int SINGLE_ENTRY_BYTES_MAX = 4 << 20;
    private static final int FIELDS_MAX = 1 << 18;

    /** A header keeps only the last heads. Each covers all answers before it. */
    private static final int HEADS_MAX = 1 << 12;

    /** A {@link Header}. It comes first. */
    private static final byte HEADER = 1;

    /** A DECIDED message. They follow each other from the checkpoint on. */
    private static final byte DECISION = 2;

    /** The checkpoint's certificate. A young group has none. */
    private static final byte CHECKPOINT = 3;

    private static final byte SUMMARY = 4;
    private static final byte PAGE = 5;

    /** A signed ruling on a circuit breaker in one of the decisions. */
    private static final byte RULING = 6;

    /**
     * The first entry, in the encoding of {@link RecordCodec}.
     *
     * @param group an encoded {@link GroupRecord}
     * @param heads as in {@link Contents}
     */
    public record Header(ByteString group, Digest historyId, List<HeadProto> heads) {}

    /**
     * The input of a replay.
     *
     * @param snapshot empty for the genesis
     * @param heads the chain heads and the checksums of writes that replicas had after some batches. Nothing certifies them
     */
    public record Contents(
            Optional<RecoveryResult.Snapshot> snapshot,
            List<Message.Decided> decisions,
            List<HeadProto> heads,
            List<Ruling.Signed> rulings) {
        /** Contents without circuit breakers. */
        public Contents(
                Optional<RecoveryResult.Snapshot> snapshot, List<Message.Decided> decisions, List<HeadProto> heads) {
            this(snapshot, decisions, heads, List.of());
        }
    }

    private final Path path;
    private final FileChannel channel;

    /** Where the entries end, and the checksum begins. */
    private final long end;

    private BackupFile(Path path, FileChannel channel) throws IOException {
        this.path = path;
        this.channel = channel;
        this.end = channel.size() - Digest.BYTES;
    }

    /** Writes the contents as a backup of the restored state's history. */
    public static Backups.Backup write(Path file, GroupRecord group, StoredGroup.Restored state, Contents contents)
            throws IOException {
        try (Writer out = new Writer(file, group, state.historyId(), contents.heads())) {
            long last = contents.decisions().size();
            for (Message.Decided decided : contents.decisions()) {
                out.decision(decided);
            }
            for (Ruling.Signed signed : contents.rulings()) {
                out.ruling(signed);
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
            List<HeadProto> last = heads.subList(Math.max(0, heads.size() - HEADS_MAX), heads.size());
            ByteString header = RecordCodec.of(Header.class).encode(new Header(group.encode(), historyId, last));
            this.file = file.toAbsolutePath();
            this.draft =
                    Files.createTempFile(requireNonNull(this.file.getParent()), file.getFileName() + ".", ".partial");
            draft.toFile().deleteOnExit(); // After SIGINT or SIGTERM, nobody closes this writer.
            this.channel = FileChannel.open(draft, StandardOpenOption.WRITE);
            this.out = new DataOutputStream(new BufferedOutputStream(
                    new DigestOutputStream(Channels.newOutputStream(channel), sha256), BUFFER_BYTES));
            try {
                out.write(MAGIC);
                write(HEADER, header);
            } catch (IOException e) {
                close();
                throw e;
            }
        }

        void decision(Message.Decided decided) throws IOException {
            write(DECISION, MessageCodec.encode(decided));
        }

        void ruling(Ruling.Signed signed) throws IOException {
            write(RULING, signed.encode());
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
            try (channel) {
                Files.deleteIfExists(draft);
            }
        }
    }

    /** Whether a path is a file that begins as a backup does. */
    public static boolean isBackup(Path path) throws IOException {
        return Files.isRegularFile(path)
                && MoreFiles.asByteSource(path).slice(0, MAGIC.length).contentEquals(ByteSource.wrap(MAGIC));
    }

    /** Reads the header of a backup. Its batches and pages stay in the file, because a forger may have added any number. */
    @SuppressWarnings("IllegalCatch") // No forged file may end a recovery from the others.
    static StoredHistory read(Path file) throws IOException {
        FileChannel channel = FileChannel.open(file);
        try {
            return new BackupFile(file, channel).claims();
        } catch (IOException | MalformedStateException | RuntimeException e) {
            channel.close();
            throw new IOException(
                    file + " is damaged, truncated or not a backup of this release: " + e.getMessage(), e);
        }
    }

    private StoredHistory claims() throws IOException, MalformedStateException {
        checkArgument(isBackup(path), "it begins differently");
        byte[] checksum = MoreFiles.asByteSource(path)
                .slice(0, end)
                .hash(Hashing.sha256())
                .asBytes();
        checkArgument(Arrays.equals(checksum, bytes(end, Digest.BYTES)), "its checksum does not match");
        Header header = RecordCodec.of(Header.class).decodeCanonical(first(HEADER), RecordCodec.NEWEST);
        Optional<Certificate> checkpoint = MessageCodec.decodeCertificate(
                BoundedProtoParser.parse(CertificateProto.getDefaultInstance(), first(CHECKPOINT)));
        long last = checkpoint.map(Certificate::sequence).orElse(0L)
                + entries(DECISION).count();
        return new StoredHistory(
                path,
                GroupRecord.decode(header.group()),
                header.historyId(),
                checkpoint.stream().toList(),
                this::state,
                () -> entries(DECISION).flatMap(BackupFile::decision).iterator(),
                () -> entries(RULING)
                        .flatMap(entry -> Ruling.Signed.decode(entry.bytes()).stream())
                        .iterator(),
                header.heads(),
                last,
                last,
                OptionalInt.empty());
    }

    /** Lists the pages only after a first pass has shown that they are those of the checkpoint. */
    private Optional<StateImage> state(Certificate checkpoint) {
        ByteString summary = first(SUMMARY);
        Iterable<Page> pages = () -> entries(PAGE).map(Page::from).iterator();
        return StoredGroup.digestOf(summary, pages).equals(checkpoint.digest())
                ? Optional.of(new StateImage(summary, ImmutableList.copyOf(pages)))
                : Optional.empty();
    }

    private static Stream<StoredHistory.Decision> decision(FilePage entry) {
        Supplier<Message.Decided> again = () -> decided(entry.bytes()).orElseThrow();
        return decided(entry.bytes()).stream()
                .map(found -> new StoredHistory.Decision(
                        found.certificate(), found.batch().digest(), again));
    }

    /** The payload of the first entry of a kind; empty if there is none. */
    private ByteString first(byte kind) {
        return entries(kind).findFirst().map(FilePage::bytes).orElse(ByteString.EMPTY);
    }

    /** Reads one entry at a time. */
    private Stream<FilePage> entries(byte kind) {
        return Stream.iterate((long) MAGIC.length, at -> at < end, at -> at + FRAMING_BYTES + length(at))
                .filter(at -> bytes(at, 1)[0] == kind)
                .map(at -> new FilePage(
                        path,
                        channel,
                        at + FRAMING_BYTES,
                        length(at),
                        Digest.of(bytes(at + FRAMING_BYTES, length(at)))));
    }

    private int length(long entry) {
        ByteBuffer framing = ByteBuffer.wrap(bytes(entry, FRAMING_BYTES));
        byte kind = framing.get();
        int length = framing.getInt();
        int max = kind == DECISION || kind == PAGE ? ENTRY_BYTES_MAX : SINGLE_ENTRY_BYTES_MAX;
        checkArgument(length >= 0 && length <= max && entry + FRAMING_BYTES + length <= end, "a length is wrong");
        return length;
    }

    private byte[] bytes(long position, int length) {
        return new FilePage(path, channel, position, length, Digest.ZERO).unverified(0, length);
    }

    /** Empty unless the bytes are a DECIDED message whose batch is the one that its certificate names. */
    static Optional<Message.Decided> decided(ByteString bytes) {
        try {
            return MessageCodec.decode(BoundedProtoParser.bounded(OrderMessage.getDefaultInstance(), bytes, FIELDS_MAX))
                    .filter(Message.Decided.class::isInstance)
                    .map(Message.Decided.class::cast)
                    .filter(found ->
                            found.certificate().digest().equals(found.batch().digest()));
        } catch (InvalidProtocolBufferException e) {
            return Optional.empty();
        }
    }
}
