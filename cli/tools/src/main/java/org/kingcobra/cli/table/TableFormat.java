package org.kingcobra.cli.table;

import java.io.IOException;
import java.util.List;
import java.util.Set;

/** The part of a {@link Table} that depends on the file's format. */
interface TableFormat {
    /** Receives rows until it returns false. */
    interface Visitor {
        boolean row(TableRow row) throws IOException;
    }

    List<String> header();

    default long headerLine() {
        return 1;
    }

    /** Whether the column holds what people or programs have written, and not typed values. */
    default boolean isText(int column) {
        return true;
    }

    /** Reads the rows from the first. Only these columns need to have their cells. */
    void scan(Set<Integer> columns, Visitor visitor) throws IOException;

    /** How far the current scan has come, from 0 to 100. */
    int percentRead() throws IOException;
}
