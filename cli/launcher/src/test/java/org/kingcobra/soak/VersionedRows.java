package org.kingcobra.soak;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.ServiceMap;

/** A table whose rows count their overwrites, so that a client can tell a lost or repeated write. */
public final class VersionedRows {
    static final int ROW_BYTES = 1024;

    public record Row(int version, ByteString data) {}

    /** The replicas generate these rows, which is much cheaper than to order them. */
    public record Fill(int from, int count) implements Command<Integer> {}

    /** {@code data} has {@link #ROW_BYTES} for each key. */
    public record Overwrite(List<Integer> keys, ByteString data) implements Command<Marks> {}

    public record Read(List<Integer> keys) implements Query<Marks> {}

    public record Count() implements Query<Long> {}

    /** For each key, the row's version in the upper half, and a hash of its data in the lower half. */
    public record Marks(List<Long> all) {}

    private final ServiceMap<Integer, Row> rows;

    public VersionedRows(Definition service) {
        service.capacity(1L << 40);
        rows = service.map("rows", Integer.class, Row.class);
        service.command(Fill.class, (fill, call) -> fill(fill));
        service.command(Overwrite.class, (overwrite, call) -> overwrite(overwrite));
        service.query(Read.class, read -> marksOf(read.keys()));
        service.query(Count.class, count -> (long) rows.size());
    }

    private int fill(Fill fill) {
        byte[] data = new byte[ROW_BYTES];
        for (int i = 0; i < data.length; i++) {
            data[i] = (byte) (fill.from() + i * i);
        }
        Row row = new Row(0, ByteString.copyFrom(data));
        for (int i = 0; i < fill.count(); i++) {
            rows.put(fill.from() + i, row);
        }
        return fill.count();
    }

    private Marks overwrite(Overwrite overwrite) {
        List<Long> marks = new ArrayList<>();
        for (int key : overwrite.keys()) {
            int start = marks.size() * ROW_BYTES;
            Row row = new Row(
                    rows.get(key).orElseThrow().version() + 1, overwrite.data().substring(start, start + ROW_BYTES));
            rows.put(key, row);
            marks.add(mark(row));
        }
        return new Marks(marks);
    }

    private Marks marksOf(List<Integer> keys) {
        return new Marks(keys.stream()
                .map(key -> rows.get(key).map(VersionedRows::mark).orElse(-1L))
                .toList());
    }

    private static long mark(Row row) {
        return (long) row.version() << Integer.SIZE
                | Integer.toUnsignedLong(Arrays.hashCode(row.data().toByteArray()));
    }
}
