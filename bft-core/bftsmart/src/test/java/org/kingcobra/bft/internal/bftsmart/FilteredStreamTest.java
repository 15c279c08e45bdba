package org.kingcobra.bft.internal.bftsmart;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class FilteredStreamTest {
    @Test
    void theOutputOfAnApplicationKeepsItsOrderAndItsCharset() {
        assertArrayEquals(printed(UnaryOperator.identity()), printed(FilteredStream::new));
    }

    private static byte[] printed(UnaryOperator<PrintStream> filter) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream out = filter.apply(new PrintStream(bytes, false, StandardCharsets.ISO_8859_1));
        out.print(1.5);
        out.println("é");
        out.println('é');
        out.println(new char[] {'é'});
        out.print(List.of("é"));
        out.println(7L);
        out.printf(Locale.ROOT, "é %s %d%n", "é", 3)
                .append('é')
                .append("été", 1, 3)
                .println();
        out.writeBytes(new byte[] {-1});
        return bytes.toByteArray();
    }
}
