package org.kingcobra.protection;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.DatabaseStateMachine;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.determinism.CheckedMounts;
import org.kingcobra.bft.internal.execution.untyped.CheckedFactory;

/** Which values of a database machine the replicas compare. */
class DatabaseArgumentsTest {
    static final class Shop implements DatabaseStateMachine {
        private final String table;
        private final String fee;

        Shop(Context context, Path feeFile, String firstRow, int cacheBytes) throws IOException {
            table = context.folder().resolve("table").toString();
            fee = Files.readString(feeFile);
            Files.writeString(Path.of(table), firstRow);
            Files.write(context.folder().resolve("cache"), new byte[cacheBytes]);
        }

        @Override
        public Reply apply(Ordered command) {
            return Reply.done(fee);
        }

        @Override
        public Snapshot snapshot() {
            return (_, out) -> Files.copy(Path.of(table), out);
        }

        @Override
        public void restore(int part, InputStream in) throws IOException {
            Files.write(Path.of(table), ByteString.readFrom(in).toByteArray());
        }

        @Override
        public void close() {}
    }

    private final Path folder;

    DatabaseArgumentsTest(@TempDir Path folder) {
        this.folder = folder;
    }

    private Map<String, Long> argumentsOf(String fee, String firstRow, int cacheBytes) throws IOException {
        Path file = Files.writeString(Files.createTempFile(folder, "fee", ""), fee);
        Mount mount = Mount.of(Shop.class, context -> new Shop(context, file, firstRow, cacheBytes));
        return CheckedFactory.of(CheckedMounts.beforeStart(List.of(mount), /* isAlone= */ true)
                        .getFirst())
                .orElseThrow()
                .arguments();
    }

    private Set<String> differences(String fee, String firstRow, int cacheBytes) throws IOException {
        return Maps.difference(argumentsOf("3", "tea", 1), argumentsOf(fee, firstRow, cacheBytes))
                .entriesDiffering()
                .keySet();
    }

    @Test
    void aFieldThatTheConstructorReadsFromAFileCounts() throws IOException {
        assertEquals(Set.of("Shop.fee"), differences("2", "tea", 1));
    }

    @Test
    void aValueThatGoesOnlyToTheDatabaseCounts() throws IOException {
        assertEquals(Set.of("the snapshot of a new instance"), differences("3", "milk", 1));
    }

    @Test
    void foldersAndTheSizeOfACacheMayDiffer() throws IOException {
        assertEquals(Set.of(), differences("3", "tea", 2));
    }
}
