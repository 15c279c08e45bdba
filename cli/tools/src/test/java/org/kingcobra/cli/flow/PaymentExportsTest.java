package org.kingcobra.cli.flow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.kingcobra.cli.flow.FlowCommandTest.assertHas;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.cli.CommandRun;
import org.kingcobra.cli.ExitCode;

/** Payments in the layouts of real exports, with made-up rows. Each gives the right edges, or a refusal with its option. */
class PaymentExportsTest {
    private static final String LAUNDERING = """
            Timestamp,From Bank,Account,To Bank,Account,Amount Received,Receiving Currency,Amount Paid,Payment Currency,Payment Format,Is Laundering
            2022/09/03 08:10,021,80A1,007,80B2,310.50,Euro,310.50,Euro,Wire,0
            2022/09/03 09:15,007,80B2,21,80A1,45000.00,Yen,300.00,Euro,ACH,1
            2022/09/03 09:40,033,80C3,007,80B2,7000.00,Rupee,7000.00,Rupee,Cash,0
            """;

    @TempDir
    private Path folder;

    private int exports;

    @Test
    void twoColumnsOfOneNameAreToldApart() throws IOException {
        assertRefused(LAUNDERING, "--where 'Payment Currency=Euro'");
        String euros = "Payment Currency=Euro";
        assertEquals("80A1>80B2:3105 80B2>80A1:3000", edges(LAUNDERING, "--where", euros));
        assertEquals(
                "80A1>80B2:3105 80B2>80A1:3000",
                edges(LAUNDERING.replace("Account,Amount", "Account.1,Amount"), "--where", euros));
        assertRefused(LAUNDERING, "`Account#3`, `Account#5`", "--columns", "Account,Account,Amount Paid");
        assertRefused(
                LAUNDERING, "in `Receiving Currency`", "--columns", "3,Account#5,Amount Received", "--where", euros);
        assertRefused("from,to,amount,amount\na,b,1,2\n", "--columns amount=NAME");
    }

    @Test
    void aStatementsRowsWithoutACounterpartyCountUnlessTheyMayBeTotals() throws IOException {
        String file = """
                Date,Amount,Counterparty,Name
                2025-03-01,-12,,Bakery
                2025-03-02,-700,XX01,Landlord
                2025-03-03,-30,,
                2025-03-04,1000,XX02,Firm
                """;
        assertEquals("XX02>this account:1000 this account>XX01:700 this account>unnamed payee:42", edges(file));
        assertTrue(flow(file).err().contains("counted as `unnamed payer` or `unnamed payee`: 2"));
        for (String total : List.of(",258,,Total\n", "2025-03-31,258,,Total\n", "2025-03-04,258,,Closing balance\n")) {
            assertEquals(ExitCode.FOUND_WRONG, flow(file + total).status());
        }
    }

    @Test
    void rowsWithoutACounterpartyFormNoCycle() throws IOException {
        assertEquals(
                "this account>Shop:20 this account>unnamed payee:700 unnamed payer>this account:5",
                edges("Date,Payee,Amount\n2026-01-01,,5\n2026-01-03,Shop,-20\n2026-01-04,,-700\n"));
    }

    @Test
    void aDescriptionWithFewerValuesThanAnotherTextIsRefused() throws IOException {
        String file = "Description,Who,Amount\nCard,Shop,-7\nTransfer,Firm,9\nTransfer,Landlord,-5\n";
        assertRefused(file, "--columns counterparty=NAME, one of `Who`, `Description`");
        assertEquals(
                "Firm>this account:9 this account>Landlord:5 this account>Shop:7",
                edges(file, "--columns", "counterparty=Who"));
    }

    @Test
    void aGuessedCounterpartyThatNeverChangesOrIsEmptyIsRefused() throws IOException {
        String file = """
                Description;Date;Description 1;Debit;Credit
                Private account;2025-03-01;Bakery;10;
                Private account;2025-03-02;Firm;;240
                """;
        assertRefused(file, "--columns counterparty=NAME, one of `Description 1`");
        assertRefused(file.replace("Private account", ""), "`Description` is empty");
        assertEquals(
                "Firm>this account:240 this account>Bakery:10", edges(file, "--columns", "counterparty=Description 1"));
    }

    @Test
    void aColumnOfStatusCodesIsRefusedWithAnOptionThatChoosesOne() throws IOException {
        String file = "from,to,value,status\nc,a,7,0\na,b,100,1\nb,c,50,1\n";
        assertRefused(file, "as with --where status=1");
        assertEquals("a>b:100 b>c:50", edges(file, "--where", "status=1"));
    }

    @Test
    void equalAccountNumbersInTwoBanksAreTwoParties() throws IOException {
        assertEquals("9@1>9@2:5", edges("From Bank,Account,To Bank,Account,Amount\n1,9,2,9,5\n"));
    }

    @Test
    void twoCurrenciesAreNeverAddedAndFailedPaymentsDoNotCount() throws IOException {
        String file = """
                date,from,to,amount,currency,status
                2025-06-01,eva,max,40,CHF,Completed
                2025-06-02,max,ida,9000,HUF,Completed
                2025-06-03,max,eva,35,CHF,Failed
                """;
        assertRefused(file, "--where currency=CHF");
        assertRefused(file, "there are several currencies", "--where", "currency=*");
        assertEquals("eva>max:40", edges(file, "--where", "currency=CHF"));
        assertEquals("max>eva:35", edges(file, "--where", "status=Failed"));
        assertRefused(file, "matches --where", "--where", "currency=SEK");
        CommandRun run = flow(file, "--where", "currency=CHF");
        assertHas(run, "unit:1 CHF,");
        assertEquals(
                "kingcobra: read as: payers in `from`, payees in `to`, amounts in `amount`, times in `date`;"
                        + " results in units of 1 CHF; failed payments left out by `status`: 1\n",
                run.err());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "from,to,amount\na,b,$5\nb,c,€5\n",
                "from,to,amount\na,b,5 USD\nb,c,5 EUR\n",
                "from,to,amount\na,b,12.00\nb,c,JPY 1600\n",
                "chain,from,to,value\nethereum,a,b,5\npolygon,b,c,6\n",
                "from,to,amount,valuta\na,b,5,SEK\nb,c,5,NOK\n",
                "from,to,value,asset\na,b,5,gold\nb,c,5,silver\n",
                "from,to,value,token_address\na,b,5,0xaa\nb,c,5,\n",
                "From,To,TokenValue,ContractAddress,TokenSymbol\na,b,5,0xaa,USDT\nb,c,5,0xbad,USDT\n",
                "from,to,source currency,source amount,target currency,target amount\na,b,EUR,5,USD,6\nb,c,GBP,5,USD,7\n"
            })
    void currenciesAreFoundWhereverTheyStand(String file) throws IOException {
        assertRefused(file, "there are several currencies");
    }

    @Test
    void aCurrencyAfterTheFirstRowsIsFoundToo() throws IOException {
        assertRefused("from,to,amount,ccy\n" + "a,b,1,EUR\n".repeat(2_000) + "a,b,1,JPY\n", "--where ccy=EUR");
    }

    @Test
    void convertedAmountsMayBeAdded() throws IOException {
        String rows = "a,b,5,EUR\na,b,6,JPY\n";
        assertEquals("a>b:11", edges("from,to,amount_usd,currency\n" + rows));
        assertEquals("a>b:11", edges("from,to,amount,currency\n" + rows, "--columns", "currency="));
    }

    @Test
    void theUserDecidesAboutAStatusThatIsNeitherMadeNorFailed() throws IOException {
        String file = "from,to,amount,status\na,b,1,settled\na,b,2,pending\na,b,4,declined\n";
        assertRefused(file, "--where 'status!=pending'");
        assertEquals("a>b:1", edges(file, "--where", "status!=pending"));
        assertEquals("a>b:7", edges(file, "--where", "status=*"));
        assertRefused("from,to,amount,status\na,b,1,0\na,b,2,1\n", "--where");
        assertEquals("a>b:3", edges("from,to,amount,state\na,b,1,OH\na,b,2,OK\n"));
    }

    @Test
    void aBlockExplorerSplitsTheValueAndListsCallsAndFailures() throws IOException {
        String file = """
                "Transaction Hash","Blockno","UnixTimestamp","DateTime (UTC)","From","To","ContractAddress","Value_IN(ETH)","Value_OUT(ETH)","CurrentValue @ $3100.5/Eth","TxnFee(ETH)","Status","ErrCode","Method"
                "0xa1","7","1710000000","2024-03-09 16:00:00","0x11","0x22","","20.25","0","62785","0.001","","","Transfer"
                "0xa2","8","1710000012","2024-03-09 16:00:12","0x22","0x33","","0","1.000000000000900001","3100","0.001","","","Transfer"
                "0xa3","9","1710000024","2024-03-09 16:00:24","0x22","0x44","","0","5","15502","0.001","Error(0)","execution reverted","Swap"
                "0xa4","9","1710000024","2024-03-09 16:00:24","0x22","","0x55","0","0","0","0.001","","","0x60806040"
                """;
        assertEquals("0x11>0x22:202500000000000 0x22>0x33:10000000000009", edges(file));
        assertHas(flow(file), "unit:0.0000000000001 ETH, rounded,");
        assertEquals("0x11>0x22:2025 0x22>0x33:100", edges(file, "--decimals", "2", "--round"));
        assertEquals(ExitCode.FOUND_WRONG, flow(file, "--decimals", "2").status());
    }

    @Test
    void weiBeyondALongAreScaledAndAnAddressHasOneSpelling() throws IOException {
        String lower = "0x" + "ab".repeat(20);
        String mixed = "0x" + "aB".repeat(20);
        String file = "block_timestamp,from_address,to_address,value,receipt_status\n"
                + "2024-01-05 10:00:00 UTC,x," + lower + ",30000000000000000000,1\n"
                + "2024-01-05 10:00:12 UTC," + mixed + ",y,2e+19,1\n"
                + "2024-01-05 10:00:24 UTC,y,x,1000000000000000000,0\n";
        assertHas(
                flow(file, "--max-flow", mixed, "y"), "parties:3,", "unit:100000, rounded,", "value:200000000000000,");
        CommandRun dust = flow(file + "2024-01-05 10:00:36 UTC,y,x,7,1\n");
        assertTrue(dust.status() == ExitCode.FOUND_WRONG && dust.err().contains("--decimals"), dust::toString);
    }

    @Test
    void pandasWritesFloatsAndAnIndex() throws IOException {
        assertEquals("1>2:80 2>3:1234", edges(",source,target,weight\n0,1,2.0,0.7999999999999999\n1,2,3.0,12.34\n"));
        assertEquals("a>b:3", edges("from,to,amount\na,b,3.000000000000000444e-01\n"));
        assertEquals("a>b:1000000000000000001", edges("from,to,amount\na,b,1.000000000000000001\n"));
        assertEquals("a>b:1", edges(",from,to\n0,a,b\n"));
        assertEquals(
                "a>b:5 b>c:6",
                edges("\"from\" \"to\" \"amount\"\n\"1\" \"a\" \"b\" 5\n\"2\" \"b\" \"c\" 6\n".replace(' ', ',')));
        assertRefused("from,to,amount\na,b,1.5\n", "--decimals", "--redistribute", "1,2,3");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "# Directed graph: roads.txt\n# Nodes: 3 Edges: 2\n# FromNodeId\tToNodeId\n1\t2\n2\t3\n",
                "1 2\n2   3\n",
                "% asym unweighted\n% 2 3 3\n1 2\n2\t3\n",
                "% asym positive\n1 2 1\t1200000000\n2 3 1\t1200000001\n",
                "%%MatrixMarket matrix coordinate integer general\n% a comment\n3 3 2\n1 2 1\n2 3 1\n",
                "%%MatrixMarket matrix coordinate pattern general\n3 3 2\n1 2\n2 3\n",
                "Source,Target,Type,Id,Weight\n1,2,Directed,0,1.0\n2,3,Directed,1,1.0\n",
                "#source,target\n1,2\n2,3\n",
                " src | dst | amount \n-----+-----+--------\n   1 |   2 |      1\n   2 |   3 |      1\n(2 rows)\n\n",
                "+-----+-----+\n| src | dst |\n+-----+-----+\n|   1 |   2 |\n|   2 |   3 |\n+-----+-----+\n2 rows in set (0.00 sec)\n",
                "| from | to |\n|:--|--:|\n| 1 | 2 |\n| 2 | 3 |\n",
                "sep=;\nfrom;to;amount\n=\"1\";=\"2\";1\n2;3;1\n",
                "from,to,amount\n1,2,1\nto,amount,from\n3,1,2\n",
                "Report,,\nMonth,March,\n,,\nfrom,to,amount\n1,2,1\n2,3,1\n",
                "from,to,amount,memo\n1,2,1,\"rent\n\n# 3,4,5,\nMarch\"\n2,3,1,\"a \\\"gift\\\", he said\"\n",
                "order,from,to,amount\n#1001,1,2,1\n#1002,2,3,1\n"
            })
    void graphCollectionsAndQueryEnginesGiveTheSameEdges(String file) throws IOException {
        assertEquals("1>2:1 2>3:1", edges(file));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "1 2 1200000000/2 3 1200000001|--columns",
                "# Undirected graph/1 2/2 3|--columns 1,2",
                "%%MatrixMarket matrix coordinate pattern symmetric/3 3 1/2 1|--columns 1,2",
                "Source,Target,Type/1,2,Undirected|--columns",
                "from,to,sats/a,b,5|--columns amount=NAME",
                "tx,from,to,amount,entry/1,a,b,5,debit/1,a,b,5,credit|--where 'entry!=credit'",
                "from,to,amount,type/a,b,5,payment/a,b,5,refund|--where 'type!=refund'",
                "Type,From,To,Amount (total)/Charge,a,b,+ $5.00|--where 'Type!=Charge'",
                "from,to,wei/a,b,0x1bc16d674ec80000|--columns amount=NAME",
                "buyer,seller,price,quantity/a,b,5,2|--columns amount=NAME",
                "from,to,net,discount amount/a,b,5,2|--columns amount=NAME",
                "Account,DE1,EUR/from,to,amount/a,b,5/a,b,6|--header-line",
                "from,to,amount,value/a,b,5,6|--columns amount=NAME",
                "from,sender,to,amount/a,b,c,5|--columns payer=NAME",
                "{\"from\":\"a\",\"to\":\"b\"}|export it as CSV",
                "from;to;amount/a;b;1.500/b;c;20|--decimal-mark",
                "from,to,amount/a,b,\"1,500\"|--decimal-mark",
                "from;to;amount/a;b;1,5/a;b;2.5/a;b;1.500|--decimal-mark",
                "customer,payee,amount/a,b,5|--columns"
            })
    void aGuessThatChangesTheAnswerIsRefused(String lines, String option) throws IOException {
        assertRefused(lines.replace('/', '\n'), option);
    }

    @Test
    void aFirstLineThatMayBeARowIsNotDropped() throws IOException {
        String file = "ann,bob\nbob,cy\n";
        assertRefused(file, "--header-line 0", "--columns", "1,2");
        assertEquals("ann>bob:1 bob>cy:1", edges(file, "--header-line", "0"));
        assertEquals("1>2:1", edges("1 2 1200000000\n", "--columns", "1,2,,3"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a,b,1,234.50,",
                "a,b,1,234,",
                "a,b,,x",
                "a,NULL,5,x",
                "1.23457E+11,b,5,x",
                "a,b,5k,x",
                "a,b,-5,x",
                "a,b,5,\"x",
                "% Arabica,b,5,x",
                "#a,b,5,x",
                "Total,,15,"
            })
    void aDoubtfulRowIsReportedAndLeftOut(String row) throws IOException {
        CommandRun run = flow("from,to,amount,memo\na,b,7,x\n" + row + "\na,b,8,x\n");
        assertEquals(ExitCode.FOUND_WRONG, run.status(), run::toString);
        assertHas(run, "volume:15,");
        assertTrue(run.err().contains("table.csv:3: expected "), run.err());
    }

    @Test
    void aShiftedRowDoesNotSlipThroughAFilter() throws IOException {
        String file = "from,to,amount,currency\na,b,7,EUR\na,b,8,EUR\nAcme, Inc,b,9,EUR\n";
        assertEquals(ExitCode.FOUND_WRONG, flow(file, "--where", "currency=EUR").status());
    }

    @ParameterizedTest
    @CsvSource({"reverse,a>b:9 b>a:2", "absolute,a>b:11", "skip,a>b:9"})
    void theUserChoosesTheMeaningOfANegativeAmount(String rule, String expected) throws IOException {
        assertEquals(expected, edges("from,to,amount\na,b,9\na,b,(2)\n", "--negative", rule));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                """
                "Kontonummer:";"DE00 / Giro";
                "Von:";"01.03.2025";
                "Bis:";"31.03.2025";
                "Kontostand:";"1.000,00 EUR";

                "Buchungstag";"Wertstellung";"Auftraggeber / Begünstigter";"Verwendungszweck";"Betrag (EUR)";
                "03.03.2025";"03.03.2025";"Firm";"Lohn";"2.100,00";
                "04.03.2025";"04.03.2025";"Shop";"Einkauf";"-45,25";
                """,
                """
                "Buchungsdatum";"Wertstellung";"Status";"Zahlungspflichtige*r";"Zahlungsempfänger*in";"Umsatztyp";"Betrag (€)"
                "03.03.25";"03.03.25";"Gebucht";"Firm";"this account";"Eingang";"2.100"
                "04.03.25";"04.03.25";"Gebucht";"this account";"Shop";"Ausgang";"-45,25"
                """,
                """
                Details,Posting Date,Description,Amount,Type,Balance,Check or Slip #
                CREDIT,03/13/2025,"Firm",2100.00,ACH_CREDIT,2100.00,,
                DEBIT,03/14/2025,"Shop",-45.25,DEBIT_CARD,2054.75,,
                """,
                """
                Date,Description,Paid out,Paid in,Balance
                3 Mar 2025,Firm,,"£2,100.00","£2,100.00"
                4 Mar 2025,Shop,£45.25,,"£2,054.75"
                """,
                """
                Date,Description,Debit,Credit
                2025-03-03,Firm,0.00,2100.00
                2025-03-04,Shop,-45.25,0.00
                """,
                """
                "Datum";"Naam / Omschrijving";"Code";"Af Bij";"Bedrag (EUR)"
                "20250303";"Firm";"OV";"Bij";"2100,00"
                "20250304";"Shop";"BA";"Af";"45,25"
                """,
                """
                Type,Product,Started Date,Completed Date,Description,Amount,Fee,Currency,State,Balance
                TOPUP,Current,2025-03-03 09:00:00,2025-03-03 09:00:05,Firm,2100.00,0.00,EUR,COMPLETED,2100.00
                CARD_PAYMENT,Current,2025-03-04 10:00:00,,Cafe,-3.00,0.00,EUR,REVERTED,
                CARD_PAYMENT,Current,2025-03-04 11:00:00,2025-03-05 02:00:00,Shop,-45.25,0.00,EUR,COMPLETED,2054.75
                """,
                """
                Transaction ID,Date,Time,Type,Name,Amount,Currency,Local amount,Local currency,Description,Money Out,Money In
                tx_1,13/03/2025,09:00:00,Faster payment,Firm,2100.00,GBP,2100.00,GBP,wage,,2100.00
                tx_2,14/03/2025,10:00:00,Card payment,Shop,-45.25,GBP,-54.00,EUR,abroad,-45.25,
                """,
                """
                "Date","Time","TimeZone","Name","Type","Status","Currency","Gross","Fee","Net","From Email Address","To Email Address"
                "03/13/2025","09:00:00","PST","F","Payment","Completed","USD","2,100.00","-61.20","2,038.80","Firm","this account"
                "03/14/2025","10:00:00","PST","S","Payment","Completed","USD","-45.25","0.00","-45.25","this account","Shop"
                """,
                """
                Description,,Summary Amt.
                Beginning balance as of 03/01/2025,,"1,000.00"
                Total credits,,"2,100.00"
                Total debits,,"-45.25"
                Ending balance as of 03/31/2025,,"3,054.75"
                Fees,,"0.00"

                Date,Description,Amount,Running Bal.
                03/01/2025,Beginning balance as of 03/01/2025,,"1,000.00"
                03/13/2025,"Firm","2,100.00","3,100.00"
                03/14/2025,"Shop","-45.25","3,054.75"
                """,
                "Date\tCounterparty\tAmount\n03-Mar-25\tFirm\t2'100.00 CR\n04-Mar-25\tShop\t45.25 DR\n",
                "Date;Libellé;Montant\n13/03/2025;Firm;+2\u202f100,00 €\n14/03/2025;Shop;\u221245,25 €\n",
                "Datum;Name;Betrag\n03.03.2025;Firm;2.100,00\n04.03.2025;Shop;45,25-\n"
            })
    void theStatementsOfBanksGiveTheSameEdges(String file) throws IOException {
        assertEquals("Firm>this account:210000 this account>Shop:4525", edges(file));
        assertHas(flow(file, "--from", "2025-03-01", "--until", "2025-04-01"), "payments:2,");
    }

    @Test
    void aShortTableBeforeAWiderOneIsNoPreamble() throws IOException {
        assertEquals("a>b:1 b>c:6", edges("from,to,amount\na,b,1\nfrom,to,memo,amount\n" + "b,c,x,2\n".repeat(3)));
    }

    @Test
    void theUnitClaimsNoMoreThanTheTableSays() throws IOException {
        assertHas(flow("from,to,amount_cents,currency\na,b,500,EUR\n"), "unit:1 cents of EUR,");
        assertHas(flow("from,to,value,token_address\na,b,0.5,0xc\n"), "unit:0.1,");
    }

    @ParameterizedTest
    @CsvSource({"IN,IN,IN", "debit,credit,credit"})
    void aColumnThatOnlyLooksLikeDirectionsDoesNotTurnSigns(String first, String second, String third)
            throws IOException {
        String file = "name,amount,card\nShop,-5," + first + "\nCafe,-2," + second + "\nFirm,9," + third + "\n";
        assertEquals("Firm>this account:9 this account>Cafe:2 this account>Shop:5", edges(file));
    }

    @Test
    void theHolderOfACardIsNoCounterparty() throws IOException {
        assertEquals(
                "this account>Cafe:2 this account>Shop:5",
                edges("Name,Description,Amount\nEva,Shop,-5\nEva,Cafe,-2\n", "--columns", "counterparty=2"));
        assertRefused("Name,Description,Amount\nEva,Shop,-5\nEva,Cafe,-2\n", "--columns counterparty=NAME");
    }

    @Test
    void aBalanceIsNotAPayment() throws IOException {
        CommandRun run = flow("Date,Description,Debit,Credit\n2025-03-01,Opening Balance,,900\n2025-03-02,Shop,4,\n");
        assertEquals(ExitCode.OK, run.status(), run::toString);
        assertHas(run, "volume:4,");
    }

    @Test
    void aDateIsPreferredToADurationAndTimesHaveOneUnit() throws IOException {
        assertHas(flow("date,from,to,amount,time\n1970-01-02,a,b,1,35\n", "--window", "60"), "start:86400,");
        CommandRun mixed =
                flow("time,from,to\n1767225600,a,b\n1767225601,a,b\n1767225602000,a,b\n", "--until", "2027-01-01");
        assertEquals(ExitCode.FOUND_WRONG, mixed.status(), mixed::toString);
    }

    @Test
    void theSignOfACreditCardIsAskedFor() throws IOException {
        String file = "Date,Description,Amount\n2025-03-01,Shop,30\n2025-03-02,Cafe,4\n2025-03-09,Bank,-34\n";
        assertRefused(file, "--outgoing");
        assertEquals(
                "Bank>this account:34 this account>Cafe:4 this account>Shop:30", edges(file, "--outgoing", "positive"));
    }

    @Test
    void aTransferBetweenTwoStatementsIsNotCountedTwice() throws IOException {
        String file = "account,counterparty,amount\ngiro,savings,-5\nsavings,giro,5\ngiro,shop,-2\n";
        assertRefused(file, "--where account=giro");
        assertEquals("giro>savings:5 giro>shop:2", edges(file, "--where", "account=giro"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "1767225599|1767225600",
                "1767225599999|1767225600000",
                "1767225599999999|1767225600000000",
                "1767225599999999999|1767225600000000000",
                "1767225599.75|1.7672256E9",
                "20251231|20260101",
                "31.12.25|01.01.26",
                "12/31/2025 11:59 PM|1/1/2026 12:00 AM",
                "Dec 31, 2025|January 1, 2026",
                "2025-12-31 23:59:59.999 UTC|2026-01-01 00:00:00.000 UTC",
                "2026-01-01 00:59:59+01|2025-12-31 16:00:00.000 -0800",
                "Dec-31-2025 11:59:59 PM +UTC|Jan-01-2026 12:00:00 AM +UTC"
            })
    void aPeriodIsTheSameHoweverTimesAreWritten(String before, String after) throws IOException {
        String file = "date\tfrom\tto\tamount\n" + before + "\ta\tb\t1\n" + after + "\ta\tb\t2\n";
        assertHas(flow(file, "--from", "2026-01-01"), "volume:2,");
        assertHas(flow(file, "--until", "2026-01-01"), "volume:1,");
    }

    @Test
    void theOrderOfDayAndMonthIsAskedForOnlyWhereItMatters() throws IOException {
        String file = "date,from,to,amount\n" + "02/03/2025,a,b,1\n".repeat(600);
        assertHas(flow(file), "volume:600,");
        assertRefused(file, "--date-order", "--from", "2025-03-01");
        assertHas(flow(file, "--from", "2025-03-01", "--date-order", "dmy"), "volume:600,");
        assertHas(flow(file + "03/14/2025,a,b,7\n", "--from", "2025-03-01"), "volume:7,");
        assertRefused(file + "03/14/2025,a,b,7\n14/03/2025,a,b,7\n", "--date-order", "--window", "60");
        assertRefused("date,from,to,amount\n25/03/01,a,b,1\n25/03/02,a,b,1\n", "--date-order", "--window", "60");
    }

    @Test
    void aBoundMustBeOfTheKindOfTheTimes() throws IOException {
        String steps =
                "step,type,amount,nameOrig,oldbalanceOrg,nameDest\n1,PAYMENT,9.5,C1,20.0,M1\n2,TRANSFER,3,C1,10.5,C2\n";
        assertHas(flow(steps, "--from", "2"), "volume:30,");
        assertRefused(steps, "--time-unit", "--from", "2026-01-01");
        assertRefused("date,from,to,amount\n2025-03-01,a,b,1\n", "give a date", "--from", "2026");
        assertHas(flow("time,from,to\n900000000,a,b\n", "--time-unit", "s", "--until", "1999-01-01"), "volume:1,");
    }

    @Test
    void optionsForTablesAreNotIgnoredBesideALedger() throws IOException {
        String ledger = "tea:buy:#ff1f984d-ab18-4e69-9a3b-85ddd3c2cce7:10 - b,s - (b,s)#\n";
        assertRefused(ledger, "need a table", "--where", "payer=b");
    }

    @Test
    void realRatingsAreEdgesWithAndWithoutTheirHeader() throws IOException {
        Path ratings = Path.of("../../../shared/data/otc-ratings.csv");
        assumeTrue(Files.exists(ratings), "real data is not here: " + ratings);
        List<String> rows = Files.readAllLines(ratings).subList(0, 2_001);
        long positive = rows.stream()
                .skip(1)
                .mapToLong(row -> Math.max(0, Long.parseLong(row.split(",", -1)[2])))
                .sum();
        for (int first = 0; first < 2; first++) {
            String file = String.join("\n", rows.subList(first, rows.size()));
            assertRefused(file, "--columns");
            assertHas(
                    flow(file, "--columns", "1,2,3,4", "--negative", "skip", "--from", "2010-01-01"),
                    "volume:" + positive + ",");
        }
    }

    private void assertRefused(String file, String message, String... options) throws IOException {
        CommandRun run = flow(file, options);
        assertTrue(
                run.status() == ExitCode.USAGE
                        && run.out().isEmpty()
                        && run.err().contains(message),
                run::toString);
    }

    private CommandRun flow(String file, String... options) throws IOException {
        return run(List.of("analyse", "flow", "--json"), file, options);
    }

    /** All edges as PAYER>PAYEE:AMOUNT. The run must end with status 0. */
    private String edges(String file, String... options) throws IOException {
        Path output = folder.resolve("export" + exports++);
        CommandRun run =
                run(List.of("analyse", "export", "--format", "csv", "--output", output.toString()), file, options);
        assertEquals(ExitCode.OK, run.status(), run::toString);
        return Files.readAllLines(output.resolve("edges.csv")).stream()
                .skip(1)
                .map(line -> line.replaceFirst("(.*),(.*),(.*),.*", "$1>$2:$3"))
                .sorted()
                .collect(Collectors.joining(" "));
    }

    private CommandRun run(List<String> command, String file, String... options) throws IOException {
        Path input = Files.writeString(folder.resolve("table.csv"), file);
        return CommandRun.of(Stream.of(command, List.of("--input", input.toString()), List.of(options))
                .flatMap(List::stream)
                .toArray(String[]::new));
    }
}
