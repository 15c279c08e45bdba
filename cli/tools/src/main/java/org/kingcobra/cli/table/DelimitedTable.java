package org.kingcobra.cli.table;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.kingcobra.cli.UsageException;
import org.kingcobra.cli.table.TableHeader.Origin;
import org.kingcobra.cli.table.TextRecords.Fields;

/** A table of separated text. Memory does not grow with its rows. */
final class DelimitedTable implements TableFormat {
    private static final int SAMPLE_CHARACTERS_MAX = 1 << 18;

    /** Two cells that may be one number, cut at a comma that should have been quoted. */
    private static final Pattern CUT_NUMBER = Pattern.compile("\\d,\\d");

    private final SourceFile source;
    private final List<String> start = new ArrayList<>();
    private final boolean isSampleWhole;
    private final TextLayout layout;

    /** Whether most rows begin like a comment, so that such a line is a row. */
    private final boolean areRowsMarked;

    private final List<TableRow> sample = new ArrayList<>();

    DelimitedTable(SourceFile source, TableOptions options) throws IOException, UsageException {
        this.source = source;
        TableLines lines = new TableLines(source.text());
        int characters = 0;
        Optional<String> next = lines.next();
        while (start.size() < Table.SAMPLE_ROWS && characters < SAMPLE_CHARACTERS_MAX && next.isPresent()) {
            start.add(next.get());
            characters += next.get().length();
            next = lines.next();
        }
        isSampleWhole = next.isEmpty();
        layout = TextLayout.of(start, options);
        List<String> names = layout.header().names();
        int marked = 0;
        for (Fields fields : TextLayout.records(start, layout.separator())) {
            if (fields.line() > layout.linesAbove()
                    && isWhole(fields, names.size())
                    && !isHeader(fields, Set.copyOf(names))) {
                sample.add(new TableRow(fields.line(), fields.cells(), Optional.empty()));
                marked += fields.isMarked() ? 1 : 0;
            }
        }
        areRowsMarked = 2 * marked > sample.size();
    }

    TextLayout layout() {
        return layout;
    }

    /** The comments at the start of the file. */
    List<String> comments() {
        return start.stream()
                .takeWhile(line -> line.startsWith("#") || line.startsWith("%"))
                .toList();
    }

    @Override
    public TableHeader header() {
        return layout.header();
    }

    @Override
    public List<TableRow> sample() {
        return sample;
    }

    @Override
    public boolean isSampleWhole() {
        return isSampleWhole;
    }

    @Override
    public boolean isReadable(int column) {
        return true;
    }

    @Override
    public void scan(Set<Integer> columns, Visitor visitor) throws UsageException, IOException {
        TextRecords records = new TextRecords(new TableLines(source.text()), layout.separator());
        List<String> names = header().names();
        Set<String> needed = Set.copyOf(columns.stream().map(names::get).toList());
        // concatenated files may have their columns in different positions
        int width = names.size();
        List<Integer> places = List.of();
        boolean hasBegun = false;
        for (Optional<Fields> next = records.next(); next.isPresent(); next = records.next()) {
            Fields fields = next.get();
            // the lines above the header may be a table of the same things
            hasBegun |= fields.line() > layout.linesAbove()
                    || (fields.line() < layout.headerLine() && isHeader(fields, needed));
            if (!hasBegun || saysNothing(fields, width)) {
                continue;
            }
            if (isHeader(fields, needed)) {
                List<String> others =
                        TableHeader.of(fields.cells(), Origin.NAMED).names();
                width = others.size();
                places = names.stream().map(others::indexOf).toList();
                visitor.header();
            } else if (!visitor.row(row(fields, width, places))) {
                return;
            }
        }
    }

    private boolean saysNothing(Fields fields, int width) {
        List<String> cells = fields.cells();
        if (TextRecords.isComment(fields.text())) {
            return fields.width() != width || layout.separator() == TextRecords.BLANK;
        }
        return fields.isMarked()
                ? 2 * fields.width() <= width
                : cells.size() != 1 && cells.stream().allMatch(String::isEmpty);
    }

    private boolean isHeader(Fields fields, Set<String> needed) {
        if (header().origin() == Origin.NUMBERED) {
            return false;
        }
        for (String cell : fields.cells()) {
            if (!cell.isEmpty() && needed.contains(cell)) {
                return TableHeader.of(fields.cells(), Origin.NAMED).names().containsAll(needed);
            }
        }
        return false;
    }

    private TableRow row(Fields fields, int width, List<Integer> places) {
        List<String> cells = places.isEmpty()
                ? fields.cells()
                : places.stream()
                        .map(position -> position < 0 || position >= fields.width()
                                ? ""
                                : fields.cells().get(position))
                        .toList();
        if (fields.isMarked() && !areRowsMarked) {
            return new TableRow(
                    fields.line(),
                    List.of(),
                    Optional.of(
                            "expected a row or a comment, got a line that may be both: quote its first cell, or delete it"));
        }
        if (isWhole(fields, width)) {
            return new TableRow(fields.line(), cells, Optional.empty());
        }
        String defect = fields.isCsv()
                ? "expected " + width + " cells, got " + fields.width()
                : "expected quotes in pairs, in a line of less than 1 MiB";
        return new TableRow(fields.line(), cells, Optional.of(defect));
    }

    /** Some programs end rows with trailing separators. */
    private boolean isWhole(Fields fields, int width) {
        if (!fields.isCsv() || fields.width() <= width) {
            return fields.isCsv() && fields.width() == width;
        }
        boolean isPadded = IntStream.range(width, fields.width())
                .allMatch(column -> fields.cells().get(column).isEmpty());
        boolean hasExpectedWidth = sample.isEmpty() || sample.get(0).cells().size() == fields.width();
        return isPadded
                && (hasExpectedWidth
                        || layout.separator() != ','
                        || !CUT_NUMBER.matcher(String.join(",", fields.cells())).find());
    }

    @Override
    public int percentRead() throws IOException {
        return source.percentRead();
    }

    @Override
    public String description() {
        String separator = switch (layout.separator()) {
            case '\t' -> ", tabs";
            case TextRecords.BLANK -> ", blanks";
            case ',' -> "";
            default -> ", separator " + layout.separator();
        };
        return separator
                + (header().origin() == Origin.NUMBERED ? ", no header" : "")
                + (layout.linesAbove() > 1 ? ", rows after line " + layout.linesAbove() : "");
    }
}
