package org.kingcobra.formats;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.Splitter;
import com.google.common.io.MoreFiles;
import com.google.common.io.Resources;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.bytes.BoundedProtoParser;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.execution.determinism.CheckedMounts;
import org.kingcobra.bft.internal.execution.untyped.CheckedFactory;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.util.wire.Attestation;
import org.kingcobra.bft.internal.util.wire.ClientSessionState;
import org.kingcobra.bft.internal.util.wire.CoreCommandProto;
import org.kingcobra.bft.internal.util.wire.Leaf;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.internal.wire.AuthorityCommandProto;
import org.kingcobra.bft.internal.wire.EnvelopeBody;
import org.kingcobra.bft.internal.wire.SignedEnvelope;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.service.Services;
import org.kingcobra.codec.SourceCompiler;

/**
 * A user's platform chooses the versions of some libraries, so the replicas of one group may differ in them. This module has the
 * newest versions. A second class loader runs the same code with the oldest ones, and without the native signature provider.
 */
@Tag("full")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LibraryVersionsTest {
    private static final String REFUSED = "refused";

    /** A user's request may hold a generated message. */
    record Carrier(long id, EnvelopeBody body) implements Command<Long> {}

    private final Path libraries =
            Path.of(Resources.getResource("oldest-libraries").toURI());
    private final URLClassLoader oldest;

    LibraryVersionsTest() throws Exception {
        List<Path> entries = new ArrayList<>(MoreFiles.listFiles(libraries));
        Splitter.on(File.pathSeparator)
                .omitEmptyStrings()
                .splitToStream(System.getProperty("java.class.path"))
                .filter(entry -> !entry.matches(".*(protobuf-java-|guava-|bcprov-|AmazonCorretto)[^/\\\\]*jar"))
                .forEach(entry -> entries.add(Path.of(entry)));
        List<URL> urls = new ArrayList<>();
        for (Path entry : entries) {
            urls.add(entry.toUri().toURL());
        }
        oldest = new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    @AfterAll
    void close() throws IOException {
        oldest.close();
    }

    private Object onOldest(String name) throws ReflectiveOperationException {
        Method method = oldest.loadClass(getClass().getName()).getDeclaredMethod(name);
        method.setAccessible(true);
        return method.invoke(null);
    }

    private void assertAlike(String method, List<String> newest, int acceptedMin) throws ReflectiveOperationException {
        assertIterableEquals(newest, (List<?>) onOldest(method));
        long refused = newest.stream().filter(line -> line.endsWith(REFUSED)).count();
        assertTrue(refused >= acceptedMin && newest.size() - refused >= acceptedMin, refused + " are refused");
    }

    @Test
    void theOldestProtocolBuffersAreThoseThatTheLibraryIsCompiledFor() throws Exception {
        Path jar = libraries.resolve("protobuf-java.jar");
        assertEquals(jar, SourceCompiler.locationOf(oldest.loadClass(ByteString.class.getName())));
        try (JarFile file = new JarFile(jar.toFile())) {
            String version = file.getManifest().getMainAttributes().getValue("Bundle-Version");
            assertTrue(
                    Files.readString(Path.of("../../pom.xml")).contains("<protobuf.oldest.version>" + version + "<"));
        }
    }

    @Test
    @Tag("nightly")
    void validAndDamagedMessagesGetEqualVerdictsAndValues() throws Exception {
        assertAlike("parseMessages", parseMessages(), 5_000);
    }

    private static List<String> parseMessages() throws Exception {
        WireDrawer drawer = new WireDrawer(1);
        List<String> lines = new ArrayList<>();
        for (Message type : List.of(
                SignedEnvelope.getDefaultInstance(),
                EnvelopeBody.getDefaultInstance(),
                CoreCommandProto.getDefaultInstance(),
                AuthorityCommandProto.getDefaultInstance(),
                SignedReply.getDefaultInstance(),
                Attestation.getDefaultInstance(),
                Leaf.getDefaultInstance(),
                ClientSessionState.getDefaultInstance())) {
            for (int i = 0; i < 5_000; i++) {
                ByteString bytes = ByteString.copyFrom(drawer.draw(type.getDescriptorForType()));
                lines.add(verdict(
                        bytes,
                        () -> type.getParserForType()
                                .parseFrom(BoundedProtoParser.bounded(type, bytes))
                                .toByteString()));
                lines.add(verdict(
                        bytes, () -> BoundedProtoParser.parse(type, bytes).toByteString()));
            }
        }
        return lines;
    }

    @Test
    void generatedMessagesInRequestsGetEqualVerdictsAndValues() throws Exception {
        assertAlike("decodeRequests", decodeRequests(), 500);
    }

    private static List<String> decodeRequests() throws Exception {
        WireDrawer drawer = new WireDrawer(2);
        RecordCodec<Carrier> codec = RecordCodec.of(Carrier.class);
        List<String> lines = new ArrayList<>();
        for (int i = 0; i < 5_000; i++) {
            ByteString body = ByteString.copyFrom(drawer.draw(EnvelopeBody.getDescriptor()));
            ByteString bytes =
                    SignedEnvelope.newBuilder().setSignature(body).build().toByteString(); // This is field 2.
            lines.add(verdict(bytes, () -> codec.encode(codec.decodeRequest(bytes, RecordCodec.NEWEST))));
        }
        return lines;
    }

    private static String verdict(ByteString input, Callable<ByteString> decoder) throws Exception {
        String hex = HexFormat.of().formatHex(input.toByteArray()) + " ";
        try {
            return hex + HexFormat.of().formatHex(decoder.call().toByteArray());
        } catch (IOException | MalformedStateException e) {
            return hex + REFUSED;
        }
    }

    /** The chain head covers the answers, so this also finds a library's error message in one. */
    @Test
    void validAndDamagedCommandsGetEqualAnswers() throws Exception {
        assertIterableEquals(executeCommands(), (List<?>) onOldest("executeCommands"));
    }

    private static List<String> executeCommands() {
        WireDrawer drawer = new WireDrawer(3);
        BatchExecutor executor = FormatSamples.executor();
        List<String> lines = new ArrayList<>();
        for (int operation = 1; operation <= 500; operation++) {
            ByteString command = ByteString.copyFrom(drawer.draw(CoreCommandProto.getDescriptor()));
            BatchOutcome batch =
                    FormatSamples.execute(executor, FormatSamples.envelope(CoreRequests.TAG, command, operation));
            assertFalse(batch.leaves().isEmpty(), "expected an answer");
            lines.add(batch.chainHead() + " " + batch.steps() + " " + batch.checksums());
        }
        return lines;
    }

    @Test
    void replicasCompareTheirVersionsOnlyIfTheServiceParsesByItself() throws Exception {
        List<?> old = (List<?>) onOldest("comparedArguments");
        assertEquals(comparedArguments().getFirst(), old.getFirst());
        assertNotEquals(comparedArguments().getLast(), old.getLast());
    }

    private static List<Map<String, Long>> comparedArguments() {
        Mount typed = Services.mount("typed", service -> {
            service.command(Carrier.class, (carrier, _) -> carrier.body().getFloor());
            return service;
        });
        Mount parsing = Services.mount("parsing", service -> {
            service.command(
                    Carrier.class, (carrier, _) -> floorIn(carrier.body().getClient()));
            return service;
        });
        return Stream.of(typed, parsing)
                .map(mount -> CheckedMounts.beforeStart(List.of(mount), /* isAlone= */ true)
                        .getFirst())
                .<Map<String, Long>>map(
                        checked -> CheckedFactory.of(checked).orElseThrow().arguments())
                .toList();
    }

    private static long floorIn(ByteString bytes) {
        try {
            return EnvelopeBody.parseFrom(bytes).getFloor();
        } catch (IOException e) {
            return 0;
        }
    }

    @Test
    void keysAndSignaturesGetEqualVerdicts() throws Exception {
        assertAlike("verifySignatures", verifySignatures(), 50);
    }

    /** One in sixteen random keys has prime order. Seven more are points with a component of small order. */
    private static List<String> verifySignatures() {
        WireDrawer drawer = new WireDrawer(4);
        Random random = new Random(4);
        List<String> lines = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            ClientId key = new ClientId(ByteString.copyFrom(drawer.bytes(ClientId.BYTES)));
            lines.add(key + " " + (Ed25519.fastest().admits(key) ? "" : REFUSED));
            byte[] signature = FormatSamples.CLIENT.sign(key.key()).toByteArray();
            signature[random.nextInt(signature.length)] ^= (byte) (i % 2 << random.nextInt(Byte.SIZE));
            ByteString sent = ByteString.copyFrom(signature);
            boolean isValid = Ed25519.fastest().verify(FormatSamples.CLIENT.id(), key.key(), sent);
            lines.add(HexFormat.of().formatHex(signature) + " " + (isValid ? "" : REFUSED));
        }
        return lines;
    }

    @Test
    @Tag("nightly")
    void theOldestVersionsReproduceTheKeptHistory() throws Exception {
        assertEquals(Files.readAllLines(KeptHistoryTest.KEPT.resolve("steps.txt")), onOldest("replayKeptHistory"));
    }

    static List<String> replayKeptHistory() throws Exception {
        return KeptHistoryTest.replay(new ArrayList<>());
    }
}
