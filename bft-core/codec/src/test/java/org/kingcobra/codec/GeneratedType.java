package org.kingcobra.codec;

import static java.util.Objects.requireNonNull;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.kingcobra.bft.schema.ApiSchema;
import org.kingcobra.bft.schema.ProtoFile;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.testing.ShareOfTries;

/**
 * A generated record type in two releases. One batch of them is compiled for each run of the tests.
 *
 * @param message the output of {@code protoc} for the newer release, in one printed file for the whole batch
 */
public record GeneratedType(String source, Class<?> older, Class<?> newer, Descriptor message) {
    private static final String SEED_PROPERTY = "kingcobra.types.seed";
    private static final long SEED = Long.getLong(SEED_PROPERTY, new Random().nextLong());
    private static final int TYPES = 150;
    private static final String REPLAY = "replay with -D" + SEED_PROPERTY + "=" + SEED;
    private static final Map<Integer, List<GeneratedType>> BATCHES = new ConcurrentHashMap<>();

    /** The whole batch. */
    public static List<GeneratedType> all() {
        return BATCHES.computeIfAbsent(ShareOfTries.of(TYPES), GeneratedType::draw);
    }

    public RecordCodec<Object> codec() {
        return codecOf(newer);
    }

    public RecordCodec<Object> olderCodec() {
        return codecOf(older);
    }

    @SuppressWarnings("unchecked") // The tests pass values of this class only.
    private static RecordCodec<Object> codecOf(Class<?> type) {
        return RecordCodec.of((Class<Object>) type);
    }

    /** Whether the family has sets or maps, which a request may hold in any order. */
    public boolean hasTables() {
        return source.contains("Set<") || source.contains("Map<");
    }

    /** A value of the newer release. */
    public Object value(Random random) {
        return new ValueDrawer(random).draw(newer);
    }

    /** An encoded value of the older release. */
    public ByteString olderBytes(Random random) {
        return olderCodec().encode(new ValueDrawer(random).draw(older));
    }

    /** A schema with each class as an event. */
    public static ApiSchema schemaOf(List<Class<?>> classes, int version) {
        ApiSchema.Builder schema = new ApiSchema.Builder();
        classes.forEach(
                type -> schema.add("drawn", ApiSchema.Kind.EVENT, version, RecordCodec.of(type), Optional.empty()));
        return schema.build();
    }

    @Override
    public String toString() {
        return REPLAY + "\n" + source.substring(source.indexOf("public class"));
    }

    @SuppressWarnings("IllegalCatch") // Any failure needs the seed.
    private static List<GeneratedType> draw(int count) {
        try {
            Path folder = Files.createTempDirectory("kingcobra-types");
            try {
                return draw(folder, count);
            } finally {
                MoreFiles.deleteRecursively(folder, RecursiveDeleteOption.ALLOW_INSECURE);
            }
        } catch (IOException | ClassNotFoundException | RuntimeException | AssertionError e) {
            throw new AssertionError(REPLAY + ": " + e, e);
        }
    }

    private static List<GeneratedType> draw(Path folder, int count) throws IOException, ClassNotFoundException {
        Random random = new Random(SEED);
        Map<String, String> sources = new TreeMap<>();
        for (int i = 0; i < count; i++) {
            TypeDrawer drawer = new TypeDrawer(random, i);
            sources.put(family(1, i), drawer.source(1));
            sources.put(family(2, i), drawer.source(2));
        }
        List<Class<?>> older = new ArrayList<>();
        List<Class<?>> newer = new ArrayList<>();
        URL[] urls = {SourceCompiler.compile(folder, sources).toUri().toURL()};
        try (URLClassLoader loader = new URLClassLoader(urls, GeneratedType.class.getClassLoader())) {
            for (int i = 0; i < count; i++) {
                older.add(withNest(loader.loadClass(family(1, i) + "$Root" + i)));
                newer.add(withNest(loader.loadClass(family(2, i) + "$Root" + i)));
            }
        }
        FileDescriptor file = Protoc.parse(folder, ProtoFile.print(schemaOf(newer, 2), "drawn"));
        return IntStream.range(0, count)
                .mapToObj(i -> new GeneratedType(
                        requireNonNull(sources.get(family(2, i))),
                        older.get(i),
                        newer.get(i),
                        file.findMessageTypeByName("Root" + i)))
                .toList();
    }

    /** Loads the whole family while its files exist. */
    private static Class<?> withNest(Class<?> root) {
        var _ = root.getNestMembers();
        return root;
    }

    private static String family(int release, int number) {
        return "drawn.release" + release + ".Family" + number;
    }
}
