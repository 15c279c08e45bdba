package org.kingcobra.mac;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.mac.Cast.valid;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.time.EventNetText.Refusal;

class HyperLedgerTextTest {
    /** Four transactions in the legacy format. */
    static final String NOTES = """
            commodity1:buy:#ff1f984d-ab18-4e69-9a3b-85ddd3c2cce7:1000000000000 - buyer1,seller1 - (buyer1,seller1)#
            commodity2:buy:#ff1f984d-ab18-4e79-1a3b-85ddd3c6cde7:2000000000000 - buyer2,seller2 - (buyer2,seller2)#
            commodity3:sell:#ff2f984d-ab18-5e79-1a3b-85ddd4c1cde7:3000000000000 - buyer3,seller3 - (buyer3,seller3)#
            commodity4:sell:#ff2f994d-ab18-5e79-5a3b-85ddd4c3cde7:9000000000000 - buyer4,seller4 - (buyer4,seller4)#
            """;

    private static String line(long denomination, String parties) {
        return "tea:buy:#ff20a894-a2c4-4002-ac39-93d053ea3020:" + denomination + " - " + parties + " - (" + parties
                + ")#\n";
    }

    private static List<Integer> refusedLines(HyperLedgerText read) {
        return read.refused().stream().map(Refusal::line).toList();
    }

    @Test
    void theNotesLedgerIsReadAndWrittenByteForByte() {
        HyperLedgerText read = HyperLedgerText.parse(NOTES);
        assertEquals(4, read.entries().size());
        assertEquals(15_000_000_000_000L, read.turnover().longValueExact());
        assertEquals(NOTES, HyperLedgerText.format(read.entries()));
        String edges = "(buyer1,seller1)\n(buyer2,seller2)\n(buyer3,seller3)\n(buyer4,seller4)\n";
        assertEquals(edges, HyperLedgerText.formatEdges(read.entries()));
        assertEquals(
                read.entries().stream().map(HyperLedgerText.Entry::edge).toList(),
                HyperLedgerText.parseEdges(edges).accepted());
        assertEquals(
                read,
                HyperLedgerText.parse(
                        "\uFEFF" + NOTES.replace("\n", " \r\n\r\n").replace(",", ", ")));
    }

    @Test
    void strictModeFlagsIdsTwoToFour() {
        assertEquals(List.of(2, 3, 4), refusedLines(HyperLedgerText.parseStrictly(NOTES)));
        for (String id : List.of(
                "ff20a894-a2c4-4002-ac39-93d053ea3020",
                "ff203eb8-2fb4-44e6-8e65-b9989c31b140",
                "ff14ed50-3c1d-4418-9328-c331f34d2819")) {
            assertTrue(valid(CoinText.parse(id + ":1")).isStandardUuid(), id);
        }
    }

    @Test
    void aCoinThatOneOwnerSpendsThreeTimesMovesOnce() {
        String text = line(100, "a,b") + line(100, "a,b") + line(100, "a,c") + line(101, "b,c") + line(100, "b,c");
        assertEquals(List.of(2, 3, 4), refusedLines(HyperLedgerText.parse(text)));
    }

    @Test
    void malformedLinesAreRefusedByNumberAndTheRestIsRead() {
        String good = line(1, "a,b");
        String text = "x\n" + good.replace("buy", "lend") + good.replace("(a,b)", "(b,a)") + line(0, "a,b")
                + line(1, "a,b,c") + line(1, "a\u001b,b") + good;
        HyperLedgerText read = HyperLedgerText.parse(text);
        assertEquals(List.of(1, 2, 3, 4, 5, 6), refusedLines(read));
        assertEquals(good, HyperLedgerText.format(read.entries()));
    }
}
