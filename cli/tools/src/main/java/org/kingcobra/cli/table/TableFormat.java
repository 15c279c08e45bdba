package org.kingcobra.cli.table;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.kingcobra.cli.UsageException;

/** The part of a {@link Table} that depends on the file's format. */
interface TableFormat {
    /** Receives rows until it returns false. */
    interface Visitor {
        boolean row(TableRow row) throws UsageException, IOException;

        /** The header appears again. */
        default void header() {}
    }

    TableHeader header();

    /** The first well-formed rows. They have every column that can be read. */
    List<TableRow> sample();

    /** Whether the sample holds all rows. */
    boolean isSampleWhole();

    /** Whether cells of this column can be read. */
    boolean isReadable(int column);

    /** Reads the rows from the first. Only these columns need to have their cells. */
    void scan(Set<Integer> columns, Visitor visitor) throws UsageException, IOException;

    /** How far the current scan has come, from 0 to 100. */
    int percentRead() throws IOException;

    /** The special features of the format, each part after a comma. It is empty for plain CSV. */
    String description();
}
