package org.kingcobra.bench.ycsb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.kingcobra.bench.load.internal.LoadFailedException;
import site.ycsb.ByteIterator;
import site.ycsb.DB;
import site.ycsb.StringByteIterator;

/** YCSB's workloads on the peer's store, without a group. A window of no length runs one operation on each thread. */
class YcsbDriverTest {
    private final RaftBinding.Store store = new RaftBinding.Store();

    private static YcsbDriver driver(UnaryOperator<byte[]> client) {
        Properties properties = new Properties();
        properties.putAll(
                Map.of("threadcount", "4", "recordcount", "10", "operationcount", "10", "dataintegrity", "true"));
        return new YcsbDriver(new RaftBinding(client), properties);
    }

    @Test
    void eachTableIsLoadedOnceWithExactlyItsRecords() {
        YcsbDriver driver = driver(store);
        assertEquals(4, driver.insert(YcsbWorkload.A, 0).operations());
        assertEquals(6, driver.insert(YcsbWorkload.A, Long.MAX_VALUE).operations());
        assertEquals(0, driver.insert(YcsbWorkload.F, Long.MAX_VALUE).operations());
        assertEquals(10, driver.insert(YcsbWorkload.E, Long.MAX_VALUE).operations());
        assertEquals(4, driver.run(YcsbWorkload.F, 0).operations());
    }

    @Test
    void aFailedOperationLeavesNoResult() {
        var failure =
                assertThrows(LoadFailedException.class, () -> driver(store).run(YcsbWorkload.A, 0));
        assertTrue(failure.toString().contains("is missing"), failure::toString);
    }

    @Test
    void aCorruptReadLeavesNoResult() {
        driver(store).insert(YcsbWorkload.C, Long.MAX_VALUE);
        YcsbDriver corrupted = driver(request -> {
            byte[] answer = store.apply(request);
            answer[answer.length - 1]++;
            return answer;
        });
        var failure = assertThrows(LoadFailedException.class, () -> corrupted.run(YcsbWorkload.C, 0));
        assertTrue(failure.toString().contains("4 reads failed YCSB's data integrity check"), failure::toString);
    }

    @Test
    void thePeersUpdateKeepsTheOtherFields() {
        DB peer = new RaftBinding(store);
        peer.insert("t", "k", StringByteIterator.getByteIteratorMap(Map.of("x", "1", "y", "2", "z", "3")));
        peer.update("t", "k", StringByteIterator.getByteIteratorMap(Map.of("y", "new")));
        Map<String, ByteIterator> found = new HashMap<>();
        peer.read("t", "k", Set.of("x", "y"), found);
        assertEquals(Map.of("x", "1", "y", "new"), StringByteIterator.getStringMap(found));
    }
}
