package org.kingcobra.formats;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.GroupStartException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.execution.IncompatibleServicesException;
import org.kingcobra.bft.internal.message.LogRecordCodec;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.node.client.EnvelopeAnswer;
import org.kingcobra.bft.internal.node.client.ReplicaNotice;
import org.kingcobra.bft.internal.request.EnvelopeCheck;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.ReadResults;
import org.kingcobra.bft.internal.runtime.net.Packet;
import org.kingcobra.bft.internal.runtime.net.TlsCredential;
import org.kingcobra.bft.internal.runtime.remote.LinkCodec;
import org.kingcobra.bft.internal.storage.log.ReplicaLog;
import org.kingcobra.bft.internal.storage.state.Page;
import org.kingcobra.bft.internal.storage.state.StateImage;
import org.kingcobra.bft.internal.storage.transfer.TransferCodec;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Address;
import org.kingcobra.bft.model.ClientInstance;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.bft.model.SignatureCheck;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.time.EventNetText;
import org.kingcobra.bft.verify.OfflineVerifier;
import org.kingcobra.cli.CommandRun;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.cli.client.FuzzedGateway;
import org.kingcobra.codec.BothPaths;
import org.kingcobra.codec.Bulk;
import org.kingcobra.fusion.service.ClosedRound;
import org.kingcobra.fusion.service.ContractEvidence;
import org.kingcobra.fusion.service.EquivocationProof;
import org.kingcobra.fusion.service.SignedReading;
import org.kingcobra.mac.CoinText;
import org.kingcobra.mac.DoubleSpend;
import org.kingcobra.mac.HyperLedgerText;
import org.kingcobra.mac.JointTransaction;
import org.kingcobra.mac.PaymentSlip;
import org.kingcobra.mac.Trail;
import org.kingcobra.market.LegacyImport;
import org.kingcobra.market.LegacyImport.LegacyMessage;
import org.kingcobra.market.MessageHeader;
import org.kingcobra.market.MessageId;
import org.kingcobra.sim.scenario.Scenario;
import org.kingcobra.testing.TestStorage;

/** Our decoders. Each must return for any bytes, or throw only its documented exceptions. */
public enum FuzzTarget {
    MESSAGE,
    TRANSFER,
    LOG_RECORD,
    /** A frame with a valid checksum in place of each file's first, and bytes after each file's end. */
    LOG_FILES,
    /** One byte selects the summary or a page, and the rest replaces it. */
    STATE,
    /** One byte selects the kind of a frame to a client, and the rest is its payload. */
    LINK,
    ENVELOPE,
    REPLY,
    EVIDENCE,
    CONFIGURATIONS,
    /** One byte selects a service, or with 255 the typed ones, and the rest is its command and its query. */
    COMMAND,
    /** The documents that holders of coins and sensors exchange outside the group. */
    DOCUMENT,
    TEXT,
    /** The bytes of a connection after its handshake. */
    FRAMES,
    CERTIFICATE,
    GROUP_FILE,
    /** A line to a gateway. All lines of a run meet one embedded group. */
    LINE,
    /** One byte selects {@code flow} or {@code fuse}, and the rest is its input file. */
    TABLE,
    /** A request with records, cases, lists and a generated message, at two versions. */
    RECORD;

    /** Names the one target of a fuzzing run. Without it, the first byte of an input selects the target. */
    static final String PROPERTY = "kingcobra.fuzz.target";

    private static final SignatureCheck ANY_SIGNATURE = (key, digest, signature) -> true;
    private static final OfflineVerifier VERIFIER = new OfflineVerifier(FormatSamples.GENESIS, ANY_SIGNATURE);
    private static final TestStorage FOLDER = FormatSamples.folder();
    private static final StateImage IMAGE = FormatSamples.state();

    /** Jazzer calls this first, so that the timeout of an input does not include the loading of classes. */
    public static void fuzzerInitialize() {
        var _ = MESSAGE.decode(ByteString.EMPTY);
    }

    /** Jazzer calls this last. */
    public static void fuzzerTearDown() {
        FuzzedGateway.close();
    }

    /** Jazzer's entry point. */
    public static void fuzzerTestOneInput(byte[] input) {
        ByteString bytes = ByteString.copyFrom(input);
        FuzzTarget target = Optional.ofNullable(System.getProperty(PROPERTY))
                .map(FuzzTarget::valueOf)
                .orElse(values()[selector(bytes) % values().length]);
        target.decode(rest(bytes));
    }

    private static int selector(ByteString bytes) {
        return bytes.isEmpty() ? 0 : Byte.toUnsignedInt(bytes.byteAt(0));
    }

    private static ByteString rest(ByteString bytes) {
        return bytes.substring(Math.min(1, bytes.size()));
    }

    /** Returns whether a decoder has accepted the bytes. */
    boolean decode(ByteString bytes) {
        return switch (this) {
            case MESSAGE ->
                any(
                        roundTrip(bytes, MessageCodec::decode, (Message message) -> MessageCodec.encode(message)),
                        MessageCodec.decodeStopData(bytes));
            case TRANSFER -> any(roundTrip(bytes, TransferCodec::decode, TransferCodec::encode));
            case LOG_RECORD -> any(roundTrip(bytes, LogRecordCodec::decode, LogRecordCodec::encode));
            case LOG_FILES -> logFiles(bytes);
            case STATE -> state(selector(bytes), rest(bytes));
            case ENVELOPE ->
                any(
                        new EnvelopeCheck(FormatSamples.GENESIS.groupId(), ANY_SIGNATURE)
                                .check(bytes)
                                .toOptional(),
                        ReplicaNotice.Busy.of(bytes, ""));
            case REPLY ->
                any(
                        VERIFIER.reply(bytes),
                        VERIFIER.signer(bytes),
                        EnvelopeAnswer.parse(bytes),
                        ReadResults.decode(bytes));
            case EVIDENCE -> any(VERIFIER.convicted(bytes));
            case CONFIGURATIONS ->
                ConfigurationChain.of(FormatSamples.GENESIS)
                                .extendedBy(bytes, ANY_SIGNATURE)
                                .newest()
                                .number()
                        > 0;
            case COMMAND -> command(selector(bytes) == 0xFF ? NamedRequest.TAG : selector(bytes) % 10, rest(bytes));
            case LINK -> link(selector(bytes) % 3, rest(bytes));
            case DOCUMENT -> document(bytes);
            case TEXT -> text(bytes);
            case RECORD -> any(record(bytes, 1), record(bytes, 2));
            case FRAMES -> frames(bytes);
            case CERTIFICATE -> certificate(bytes);
            case GROUP_FILE -> inFile(bytes, FuzzTarget::groupFile);
            case LINE -> FuzzedGateway.accepts(bytes);
            case TABLE -> inFile(rest(bytes), file -> table(selector(bytes) % 2 == 0, file));
        };
    }

    private static boolean any(Optional<?>... results) {
        return Stream.of(results).anyMatch(Optional::isPresent);
    }

    private static <T> Optional<T> roundTrip(
            ByteString bytes, Function<ByteString, Optional<T>> decoder, Function<T, ByteString> encoder) {
        Optional<T> value = decoder.apply(bytes);
        assertEquals(value, value.map(encoder).flatMap(decoder));
        return value;
    }

    private static Optional<?> record(ByteString bytes, int version) {
        RecordCodec<Bulk> codec = RecordCodec.of(Bulk.class);
        new BothPaths<>(codec).readAlike(bytes, version);
        Optional<Bulk> value = BothPaths.accepted(codec, bytes, version);
        assertEquals(bytes, value.map(codec::encode).orElse(bytes));
        return value;
    }

    private static boolean logFiles(ByteString bytes) {
        boolean isComplete = false;
        for (Map.Entry<String, ByteString> file : FOLDER.files.entrySet()) {
            for (ByteString content :
                    List.of(reframed(file.getValue(), bytes), file.getValue().concat(bytes))) {
                TestStorage storage = new TestStorage();
                storage.files.putAll(FOLDER.files);
                storage.files.put(file.getKey(), content);
                try {
                    isComplete |= ReplicaLog.open(storage, FormatSamples.LOG)
                            .recovered()
                            .damage()
                            .isComplete();
                } catch (GroupStartException e) {
                    assertTrue(e.toString().contains("format version"));
                }
            }
        }
        return isComplete;
    }

    /** The file's first frame with another payload (docs/internals/formats.md). */
    private static ByteString reframed(ByteString file, ByteString payload) {
        ByteBuffer header = ByteBuffer.wrap(file.substring(0, 29).toByteArray()).putInt(9, payload.size());
        CRC32C checksum = new CRC32C();
        checksum.update(new byte[Long.BYTES]);
        checksum.update(header.slice(Long.BYTES, 17));
        checksum.update(payload.asReadOnlyByteBuffer());
        return ByteString.copyFrom(header.putInt(25, (int) checksum.getValue())).concat(payload);
    }

    private static boolean state(int page, ByteString bytes) {
        List<Page> pages = new ArrayList<>(IMAGE.pages());
        if (page < pages.size()) {
            pages.set(page, Page.of(bytes));
        }
        try {
            FormatSamples.executor().restore(new StateImage(page < pages.size() ? IMAGE.summary() : bytes, pages));
            return true;
        } catch (MalformedStateException | IncompatibleServicesException e) {
            return false;
        }
    }

    private static boolean command(int service, ByteString payload) {
        BatchExecutor executor = FormatSamples.executor();
        FormatSamples.execute(executor, FormatSamples.ENVELOPE);
        BatchOutcome execution = FormatSamples.execute(executor, FormatSamples.envelope(service, payload, 2));
        var _ = executor.state().read(service, payload);
        Stream.concat(execution.failures().stream(), executor.takeFailures().stream())
                .forEach(failure -> {
                    throw new AssertionError(failure.service() + " has thrown", failure.thrown());
                });
        return execution.leaves().stream()
                .flatMap(answer -> EnvelopeAnswer.parse(answer.leaf()).stream())
                .flatMap(answer -> answer.replies().stream())
                .anyMatch(Reply::effective);
    }

    private static boolean link(int kind, ByteString payload) {
        try {
            var _ = switch (kind) {
                case 0 -> LinkCodec.readReply(payload);
                case 1 -> LinkCodec.busy(ClientInstance.sole(FormatSamples.CLIENT.id()), payload);
                default -> LinkCodec.report(payload);
            };
            return true;
        } catch (InvalidProtocolBufferException e) {
            return false;
        }
    }

    private static boolean document(ByteString bytes) {
        return any(
                RecordCodec.of(ClosedRound.class).tryDecode(bytes),
                SignedReading.decode(bytes),
                ContractEvidence.decode(bytes),
                EquivocationProof.decode(bytes),
                JointTransaction.decode(bytes).toOptional(),
                DoubleSpend.decode(bytes).toOptional(),
                RecordCodec.of(Trail.class).tryDecode(bytes),
                PaymentSlip.decode(bytes).toOptional(),
                CoinText.fromCurrency(bytes).toOptional(),
                CoinText.fromTypedCurrency(bytes).toOptional());
    }

    private static boolean text(ByteString bytes) {
        String text = bytes.toStringUtf8();
        var _ = List.of(
                LegacyImport.of(bytes),
                EventNetText.parseVertices(text),
                EventNetText.parseEdges(text),
                EventNetText.parseOrder(text),
                HyperLedgerText.parse(text),
                HyperLedgerText.parseStrictly(text),
                HyperLedgerText.parseEdges(text));
        return any(
                LegacyMessage.parse(text),
                MessageHeader.parse(text),
                MessageId.parse(text),
                CoinText.parse(text).toOptional(),
                unlessIllegal(() -> Scenario.parse(text)),
                unlessIllegal(() -> Address.parse(text)));
    }

    /** Encoding the decoded value gives the same bytes. */
    private static boolean frames(ByteString bytes) {
        ByteBuf in = Unpooled.wrappedBuffer(bytes.toByteArray());
        ByteBuf out = Unpooled.buffer();
        try {
            for (var next = Packet.read(in, 300); next.isPresent(); next = Packet.read(in, 300)) {
                next.get().writeHeader(out);
                out.writeBytes(next.get().payload().toByteArray());
            }
        } catch (ProtocolException e) {
            return false;
        }
        assertEquals(bytes.substring(0, in.readerIndex()), ByteString.copyFrom(out.nioBuffer()));
        return out.isReadable();
    }

    /** No change of the bytes makes it a certificate of another identity. */
    private static boolean certificate(ByteString bytes) {
        try {
            X509Certificate certificate =
                    (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(bytes.newInput());
            assertEquals(
                    FormatSamples.CLIENT.id(),
                    TlsCredential.verify(certificate, FormatSamples.GENESIS.groupId(), Instant.EPOCH));
            return true;
        } catch (CertificateException e) {
            return false;
        }
    }

    private static boolean inFile(ByteString bytes, Predicate<Path> reader) {
        try {
            Path file = Files.createTempFile("kingcobra-fuzz", "");
            try {
                return reader.test(Files.write(file, bytes.toByteArray()));
            } finally {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean groupFile(Path file) {
        try {
            var _ = GroupConfig.load(file);
            return true;
        } catch (GroupStartException e) {
            return false;
        }
    }

    /** A bad file is never answered with a stack trace. */
    private static boolean table(boolean isPayments, Path file) {
        CommandRun run = isPayments
                ? CommandRun.of("analyse", "flow", "--input", file.toString())
                : CommandRun.of("analyse", "fuse", "--input", file.toString(), "--local");
        assertTrue(run.status() <= ExitCode.USAGE && !run.err().contains("\tat org.kingcobra"), run::toString);
        return run.status() == ExitCode.OK;
    }

    private static Optional<?> unlessIllegal(Supplier<?> parser) {
        try {
            return Optional.of(parser.get());
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
