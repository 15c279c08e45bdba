package org.kingcobra.cli.flow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.base.Splitter;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.cli.CommandRun;
import org.kingcobra.cli.ExitCode;

/** In the tables of these tests, a slash ends a line. */
class PaymentTableTest {
    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            From;To;Sum/a;b;1.5/a;b;0 | --separator=; --payer-column=from --payee-column=to --amount-column=sum --decimals=2 | payments:1,volume:150,
            payer,payee,amount/a,b,1.000000000000000001              | --decimals=18      | volume:1000000000000000001,
            payer,payee,amount/a,b,1                                 | --decimals=2       | unit:0.01,
            payer,payee,amount,currency/a,b,1,EUR/a,b,2,JPY          | --where=currency=JPY | volume:2,
            payer,payee,amount,currency/a,b,1,EUR/a,b,2,JPY          | --where=currency=* | volume:3,
            payer,payee,amount,Asset/a,b,1,EUR/a,b,2,JPY             | --asset=JPY        | volume:2,
            payer,payee,amount,asset/a,b,1,coin/a,b,2,JPY            | --where=asset=*    | volume:1,
            payer,payee,amount/a,b,-1/a,b,2                          | --where=amount!=-* | volume:2,
            payer,payee,amount/a,b,7/a,,15                           | --where=payee!=    | volume:7,
            payer;payee;amount/a;b;1,500                             | --decimal-point    | volume:1500,
            payer;payee;amount/a;b;1,500                             | --decimal-comma    | volume:150,unit:0.01,
            payer;payee;amount/a;b;1.500                             | --decimals=3       | volume:1500,unit:0.001,
            payer,payee,amount/a,b,7/a,Total,7                       | --where=payee=*    | volume:14,
            payer,payee,amount,time/a,b,1,1767225599.9/a,b,2,2026-01-01 | --from=2026-01-01 | volume:2,
            payer,payee,amount,step/a,b,1,1/a,b,2,20260101           | --time-column=step --from=2 | volume:2,
            """)
    void optionsChooseTheColumnsRowsAndUnit(String table, String options, String expected) throws IOException {
        CommandRun run = flow(table, options);
        assertEquals(ExitCode.OK, run.status(), run::toString);
        FlowCommandTest.assertHas(run, expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            from,to,amount/a,b,1                            | found `from`, `to`, `amount`; specify it with --payer-column
            payer,payee,amount,amount/a,b,1,2               | are named `amount`
            payer,payee,amount/a,b,1/a,b,"1,500"            | --decimal-point or --decimal-comma
            payer;payee;amount/a;b;1.25/a;b;1,25            | :3: the amount "1,25" has another decimal mark than "1.25" in line 2
            payer;payee;amount/a;b;$5/a;b;\u20ac5           | has another currency than the first one
            payer;payee;amount/a;b;$5/a;b;5                 | has another currency than the first one
            payer;payee;amount/a;b;5k                       | expected an amount
            payer;payee;amount/a;b;5 CR                     | expected an amount
            payer;payee;amount/a;b;-(5)                     | expected an amount
            payer;payee;amount/a;b;1,2345.6                 | expected an amount
            payer;payee;amount/a;b;31.01.2026               | expected an amount
            payer,payee,amount/a,b,1,5                      | :2: expected 3 cells, got 4
            Payer;Payee;Amount/a;b;2.000/b;c;400            | 2.000 in line 2 of
            payer:payee:amount/a:b:1                        | give --separator
            Spring,,/from,to,sum/a,b,1                      | found `from`, `to`, `sum`
            a,b,1/payer,payee,amount/a,b,2                  | line 1 has values above the header in line 2
            payer,payee,amount,note/a,b,2,x/a,b,1,5,        | :3: expected 4 cells, got 5
            payer,payee,amount/1Ab,b,1/b,1aB,1              | in line 3 differs from "1Ab"
            payer,payee,amount/a,b,1e19                     | use a larger unit
            payer,payee,amount/a,b,7/Total,,15              | :3: this looks like a row of totals, but the rows above add up to 7
            payer,payee,amount/a,b,7/a,,15                  | leave such rows out with --where 'payee!='
            payer,payee,amount/a,NULL,1                     | expected an id
            payer,payee,amount/a,NA,1                       | expected an id
            payer,payee,amount/None,b,1                     | expected an id
            payer,payee,amount/a,nan,1                      | expected an id
            payer,payee,amount/7,8.0,1                      | expected an id
            payer,payee,amount,Currency/a,b,1,EUR/a,b,1,JPY | --where Currency=VALUE
            payer,payee,amount,asset/a,b,1,EUR/a,b,1,JPY    | `EUR`, `JPY`: choose one with --asset
            payer,payee,amount,status/a,b,1,/a,b,1,failed   | --where status=VALUE
            """)
    void aTableThatWouldNeedAGuessIsRefused(String table, String reason) throws IOException {
        assertRefused(flow(table, ""), reason);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            payer,payee,amount,at/a,b,1,2026-01-01   | --window=60          | specify it with --time-column
            payer,payee,amount,time/a,b,1,7          | --from=2026-01-01    | has no dates
            payer,payee,amount,time/a,b,1,1767225600000     | --window=60 | or Unix seconds
            payer,payee,amount,time/a,b,1,2026-01-01/a,b,1,7 | --window=60 | or Unix seconds
            payer,payee,amount,date/a,b,1,01.02.2026        | --window=60 | ISO 8601
            payer,payee,amount,date/a,b,1,20260201          | --window=60 | ISO 8601
            payer,payee,amount,date/a,b,1,1969-12-31        | --window=60 | from 1970 on
            payer,payee,amount,date/a,b,1,46083      | --window=60          | got "46083"
            payer,payee,amount,payments,asset/a,b,950,1,coin | --decimals=2 | remove --decimals
            number,kind,payer,payee,amount,asset,reference/1,SENT,a,b,950,coin, | --decimals=2 | remove --decimals
            payer,payee,amount,time/a,b,1,2026-01-01 | --from=2026          | give a date
            payer,payee,amount,time/a,b,1,2026-01-01 | --from=1767225600000 | give a date
            payer,payee,amount/a,b,1                 | --payee-column=payer | two roles
            payer,payee,amount/a,b,1.5               | --decimals=0         | raise --decimals
            payer;payee;amount/a;b;1,500             | --decimals=3         | --decimal-comma
            payer,payee,amount/a,b,1                 | --where=payer=c      | no row matches
            payer,payee,amount,way/a,b,1,in/b,a,1,out | --where=way!=Out    | "way!=Out" excludes no row
            payer,payee,amount/a,b,1/Acme, Inc,b,9   | --where=payee=b      | expected 3 cells
            tea:buy:#ff1f984d-ab18-4e69-9a3b-85ddd3c2cce7:10 - b,s - (b,s)# | --where=payer=b --input-is-hyperledger | need a table
            """)
    void anOptionThatDoesNotFitTheInputIsRefused(String table, String option, String reason) throws IOException {
        assertRefused(flow(table, option), reason);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "payer;payee;amount/a;b,c;1/b,c;a;2",
                "payer\tpayee\tamount/a\tb,c\t1/b,c\ta\t2",
                "sep=;/payer;payee;amount;/a;b,c;1;/b,c;a;2",
                ",Payments in 2026,,/,,,/,payer,payee,amount/,a,\"b,c\",1/,,,/,\"b,c\",a,2",
                "Amount:;3 EUR/payer;payee;amount/a;b,c;1;/b,c;a;2;",
                "date;x:y:#;payer;payee;amount/31.01.2026;;a;b,c;1/31.01.2026;;b,c;a;2"
            })
    void anOrdinaryTableGivesTheResultOfTheCleanOne(String table) throws IOException {
        CommandRun run = flow(table, "");
        assertEquals(flow("payer,payee,amount/a,\"b,c\",1/\"b,c\",a,2", "").out(), run.out(), run::toString);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "1,245.50/80.75/-3",
                "1.245,50/80,75/-3,00",
                "1 245,50/80,75/3-",
                "1\u00a0245,50\u00a0\u20ac/80,75\u00a0\u20ac/\u22123\u00a0\u20ac",
                "1\u202f245,5/+80,75/(3)",
                "\u00a31,245.50/\u00a380.75/-\u00a33.00",
                "$ 1,245.50 /$80.75/$ (3.00)",
                "(R$ 3,00)/R$ 1.245,50/R$ 80,75",
                "CHF 1'245.50/CHF 80.75/CHF -3.00",
                "1,245/81.25/-3",
                "1.2455E+03/80.75/-3."
            })
    void amountsLoadAsSpreadsheetsSaveThem(String amounts) throws IOException {
        CommandRun run = flow("payer;payee;amount/a;b;" + amounts.replace("/", "/a;b;"), "");

        FlowCommandTest.assertHas(run, "volume:132925,unit:0.01,negativeRows:1,");
        FlowCommandTest.assertHas(run, "party:a,inflow:300,outflow:132625,");
    }

    /** Users of other importers have reported each of these as misread. A volume of 0 stands for a refusal. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            \u20ac(63.12)/(\u20ac182.77)       | 24589
            -1.000,00 \u20ac/-950,00 \u20ac    | 1950
            1.355,90\u20ac                     | 135590
            -110.7 \u20ac/-116.62 \u20ac       | 22732
            1.000/1.111,11                     | 211111
            7 000                              | 7000
            -9,13\u00a0\u20ac                  | 913
            NGN 2,300.50/NGN 25,000            | 2730050
            1,25,000/500                       | 125500
            -3.000                             | 0
            173,900                            | 0
            """)
    void knownMisreadingsAreAvoided(String amounts, long volume) throws IOException {
        CommandRun run = flow("payer;payee;amount/a;b;" + amounts.replace("/", "/a;b;"), "");
        if (volume == 0) {
            assertRefused(run, "--decimal-comma");
        } else {
            FlowCommandTest.assertHas(run, "volume:" + volume + ",");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            town,baker,500,GBP/town,mason,700,GBP/town,Total,1200,                               | 0 | 1
            town,baker,500,GBP/town,mason,700,GBP/,,1200,                                        | 0 | 1
            town,baker,500,GBP/town,baker Total,500,/town,mason,700,GBP/,Subtotal,700,/Summe:,,1200, | 0 | 3
            town,baker,500,GBP/town,mason,,/Notes,,,/a,b,-,/town,Total Gas Ltd,700,GBP           | 3 | 0
            """)
    void totalsAndRowsWithoutAnAmountAreCountedAndLeftOut(String rows, int empty, int totals) throws IOException {
        FlowCommandTest.assertHas(
                flow("payer,payee,amount,currency/" + rows, ""),
                "payments:2,volume:1200,negativeRows:0,withoutAmount:" + empty + ",rowsOfTotals:" + totals + ",");
    }

    @ParameterizedTest
    @ValueSource(strings = {"grant_currency", "CurrencyCode", "W\u00e4hrung", "ccy", "Payment Status", "txStatus"})
    void aHeaderThatNamesACurrencyOrAStatusNeedsOneValue(String header) throws IOException {
        assertRefused(flow("payer,payee,amount," + header + "/a,b,1,Franken/a,b,1,Yen", ""), header + "=VALUE");
        FlowCommandTest.assertHas(flow("payer,payee,amount," + header + "/a,b,1,YEN/a,b,1,Yen", ""), "volume:2,");
    }

    @Test
    void anyOtherColumnWithFewValuesShowsTheVolumeOfEach() throws IOException {
        String rows = IntStream.range(0, 13)
                .mapToObj(row -> "/a,b,2," + (row < 3 ? "Bob" : "Ron") + ",invoice" + row + ",same")
                .collect(Collectors.joining());

        FlowCommandTest.assertHas(
                flow("payer,payee,amount,clerk,note,unit" + rows + "/a,a,9,Bob,own,same", ""),
                "rows:[{column:clerk,value:Bob,volume:6},{column:clerk,value:Ron,volume:20}]");
    }

    @Test
    void onlyAUsedCellNeedsTheRightEncoding() throws IOException {
        Charset windows = Charset.forName("windows-1252");
        String unused = "payer,payee,amount,\u00a3 note/a,b,1,over \u00a3300/a,b,2,tea";
        String used = "payer,payee,amount/a,b,1/a,Zo\u00eb,2";

        FlowCommandTest.assertHas(flow(unused, "", windows), "volume:3,");
        assertRefused(flow(used, "", windows), ":3: the cell in column 2 is not UTF-8 text");
        assertRefused(flow("payer,payee,amount/a,b,\u00a31", "", windows), "--encoding");
        assertRefused(flow("payer,payee,\u00a3/a,b,1", "--amount-column=\u00a3", windows), "--encoding");
        assertRefused(flow(used, "", StandardCharsets.UTF_16), "--encoding");
        String clean = flow(used, "").out();
        assertEquals(clean, flow(used, "--encoding=windows-1252", windows).out());
        assertEquals(
                clean, flow(used, "--encoding=UTF-16", StandardCharsets.UTF_16).out());
        FlowCommandTest.assertHas(flow("payer,payee,amount/a,Zo\ufffd,2", ""), "volume:2,");
    }

    @Test
    void oneCurrencyIsChosenOrTheOthersAreLeftOut() throws IOException {
        String table = withColumn("EUR,CHF,EUR");
        FlowCommandTest.assertHas(flow(table, "--where=W\u00e4hrung=CHF"), "volume:1,");
        FlowCommandTest.assertHas(flow(table, "--where=W\u00e4hrung!=CHF"), "volume:2,");
    }

    /** A payment of 1 for each of the cells, which commas separate. */
    private static String withColumn(String cells) {
        return "payer,payee,amount,W\u00e4hrung/a,b,1," + cells.replace(",", "/a,b,1,");
    }

    @Test
    void similarNamesAreMergedAndCountedUnlessTheUserDecides() throws IOException {
        String table = "payer,payee,amount/ann,bob,1/Ann,bob,2";
        String names = "payer,payee,amount/Zo\u00eb,Acme Ltd,1/ZO\u00cb,ACME  Ltd.,1/1 800 Taxi,1800 TAXI,1";
        FlowCommandTest.assertHas(flow(names, ""), "parties:3,");
        FlowCommandTest.assertHas(flow(names, ""), "mergedSpellings:3,");
        assertRefused(flow(table, "--similar-ids=refuse"), "in line 3 differs from \"ann\"");
        FlowCommandTest.assertHas(flow(table, "--similar-ids=merge"), "parties:2,");
        FlowCommandTest.assertHas(flow(table, "--similar-ids=keep"), "parties:3,");
        FlowCommandTest.assertHas(flow("payer,payee,amount/Zo\u00eb,b,1/b,Zoe\u0308,1", ""), "parties:2,");
    }

    @Test
    void theIgnoredColumnsAreListed() throws IOException {
        assertTrue(flow("payer,payee,amount,ccy/a,b,1,EUR", "").err().endsWith("no times; ignored: `ccy`\n"));
    }

    @Test
    @Tag("nightly")
    void realRatingsAreEdges() throws IOException {
        Path ratings = Path.of("../../../shared/data/otc-ratings.csv");
        assumeTrue(Files.exists(ratings), "real data is not here: " + ratings);
        List<String> rows = Files.readAllLines(ratings).subList(0, 2_001);
        long positive = rows.stream()
                .skip(1)
                .mapToLong(row -> Math.max(0, Long.parseLong(row.split(",", -1)[2])))
                .sum();
        String options =
                "--payer-column=rater --payee-column=ratee --amount-column=rating --where=rating!=-* --from=2010-01-01";
        FlowCommandTest.assertHas(flow(String.join("/", rows), options), "volume:" + positive + ",");
    }

    private static void assertRefused(CommandRun run, String reason) {
        assertTrue(
                run.status() == ExitCode.USAGE
                        && run.out().isEmpty()
                        && run.err().contains(reason),
                run::toString);
    }

    private CommandRun flow(String table, String options) throws IOException {
        return flow(table, options, StandardCharsets.UTF_8);
    }

    private CommandRun flow(String table, String options, Charset encoding) throws IOException {
        Path input = Files.writeString(folder.resolve("table.csv"), table.replace('/', '\n'), encoding);
        return CommandRun.of(Stream.concat(
                        Stream.of("analyse", "flow", "--json", "--input=" + input),
                        Splitter.on(' ').omitEmptyStrings().splitToStream(options))
                .toArray(String[]::new));
    }
}
