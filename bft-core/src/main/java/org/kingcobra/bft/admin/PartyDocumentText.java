package org.kingcobra.bft.admin;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import org.kingcobra.bft.internal.text.ByteOrderMark;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;

/** The text form of a card or a consent: a title, and then one line for each field. It survives being pasted into a mail. */
record PartyDocumentText(String title, List<String> fields) {
    private static final int BYTES_MAX = 4 << 10;

    String print(List<?> values) {
        StringBuilder text = new StringBuilder(title + "\n");
        for (int i = 0; i < values.size(); i++) {
            Object value = values.get(i) instanceof ClientId id ? id.key() : values.get(i);
            text.append(fields.get(i))
                    .append(": ")
                    .append(value instanceof ByteString bytes ? HexFormat.of().formatHex(bytes.toByteArray()) : value)
                    .append('\n');
        }
        return text.toString();
    }

    /** The digest that a signature of these first fields covers. */
    Digest digest(List<?> values) {
        return Digest.of(ByteString.copyFromUtf8(print(values)));
    }

    /** Refuses any text besides the note's own, because a reader of the file could mistake that text for the signed values. */
    <T> T read(Path file, Function<Iterator<String>, T> parser, Function<T, String> printer) throws IOException {
        try (InputStream input = Files.newInputStream(file)) {
            byte[] bytes = input.readNBytes(BYTES_MAX + 1);
            checkArgument(bytes.length <= BYTES_MAX, "the file has surplus text: expected at most %s bytes", BYTES_MAX);
            List<String> lines = linesOf(new String(bytes, StandardCharsets.UTF_8));
            checkArgument(
                    lines.size() == fields.size() + 1 && lines.getFirst().equals(title),
                    "expected the line '%s', then %s fields, and no other text",
                    title,
                    fields.size());
            List<String> values = new ArrayList<>();
            for (String field : fields) {
                String line = lines.get(values.size() + 1);
                checkArgument(line.startsWith(field + ": "), "expected the field '%s'", field);
                values.add(line.substring(field.length() + 2));
            }
            T note = parser.apply(values.iterator());
            checkArgument(
                    lines.equals(linesOf(printer.apply(note))),
                    "a field was altered: it is not written as it was signed");
            return note;
        } catch (IllegalArgumentException | java.time.DateTimeException e) {
            throw new IOException(
                    file + ": " + SafeText.line(String.valueOf(e.getMessage())) + ". Ask its party for a new copy", e);
        }
    }

    /** Mail programs and editors may add a byte order mark, blank lines, and white space around a line. */
    private static List<String> linesOf(String text) {
        return ByteOrderMark.strip(text)
                .lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty())
                .toList();
    }

    static ClientId key(String hex) {
        return new ClientId(ByteString.fromHex(hex));
    }
}
