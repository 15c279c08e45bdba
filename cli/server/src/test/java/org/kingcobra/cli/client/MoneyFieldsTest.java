package org.kingcobra.cli.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.admin.Describe;
import org.kingcobra.bft.schema.ApiSchema;
import org.kingcobra.http.internal.JsonEncoder;
import org.kingcobra.http.internal.OpenApi;
import org.kingcobra.mac.EscrowId;
import org.kingcobra.mac.LedgerCommands.OpenEscrow;

/** The JSON answers of commands that move money, and what the client adds to bare answers and refusals. */
class MoneyFieldsTest {
    private static void assertEnds(TextGroup group, String signer, String line, String end) {
        String reply = group.run(signer, line);
        assertTrue(reply.startsWith("OK ") && reply.endsWith(end.replace('\'', '"')), reply);
    }

    private static void assertCall(TextGroup group, String signer, String call, String end) {
        assertEnds(group, signer, "call " + call.replace('\'', '"'), end);
    }

    @Test
    void anAnswerOfTheLedgerHasItsAssetAndItsDecimals() {
        try (TextGroup group = new TextGroup()) {
            assertEnds(group, "authority", "define-asset EUR gateway 2", "issuer=gateway");
            assertCall(
                    group,
                    "gateway",
                    "mac.MintAmount {'amount':950,'receiver':'alice','asset':'EUR'}",
                    "'count':1,'asset':'EUR','display':'9.50 EUR'}");
            assertCall(
                    group,
                    "authority",
                    "mac.Mint {'denomination':5,'count':3,'receiver':'alice','firstSerial':0,'nonces':''}",
                    "'asset':'coin','display':'15 coin'}");
            assertCall(
                    group,
                    "alice",
                    "mac.Pay {'to':'bob','amount':5,'asset':'EUR'}",
                    "'asset':'EUR','display':'0.05 EUR'}");
            assertCall(group, "alice", "mac.Burn {'amount':100,'asset':'EUR'}", "'display':'1.00 EUR'}");
            assertCall(
                    group,
                    "alice",
                    "mac.Transfer {'spends':[{'coin':{'serial':2},'hop':0,'receiver':'bob'}]}",
                    "'display':'5 coin'}]");
            long deadline = 1_700_000_600_000_000L;
            assertCall(
                    group,
                    "alice",
                    "mac.OpenEscrow {'payee':'bob','amount':30,'asset':'EUR','deadlineMicros':" + deadline + "}",
                    "'display':'0.30 EUR'}");
            assertFalse(group.run("alice", "call mac.PaymentOf {\"number\":2}").contains("display"));
        }
    }

    @Test
    void anAnswerOfTheMarketHasThemToo() {
        try (TextGroup group = new TextGroup()) {
            assertEnds(group, "authority", "mint 500 alice", "'500 coin'");
            assertEnds(group, "authority", "mint 500 bob", "'500 coin'");
            assertEnds(group, "authority", "define 1 echo", "echo");
            assertCall(group, "alice", "court.Join {'name':'Alice'}", "'DONE'");
            assertCall(group, "bob", "court.Join {'name':'Bob','bond':200}", "'DONE'");
            assertEnds(group, "bob", "offer 1 echo 10 60", "price=10");
            String trade =
                    group.run("alice", "call market.Buy {\"type\":{\"number\":1},\"priceMax\":50,\"text\":\"hi\"}");
            assertTrue(trade.endsWith("\"asset\":\"coin\",\"display\":\"10 coin\"}"), trade);
            String request = trade.substring(trade.indexOf('{'), trade.indexOf(",\"state\""));
            assertCall(
                    group,
                    "bob",
                    "market.ReplyToRequest " + request + ",'charge':10,'goods':'00'}",
                    "'display':'10 coin'}");
        }
    }

    @Test
    void anOrderOfTheExchangeShowsWhatItHasTradedInTheCurrencyOfItsStock() {
        try (TextGroup group = new TextGroup()) {
            assertEnds(group, "authority", "define-asset EUR alice 2", "issuer=alice");
            assertEnds(group, "authority", "define-asset KC bob 0", "issuer=bob");
            assertEnds(group, "alice", "in EUR mint 950 alice", "'9.50 EUR'");
            assertEnds(group, "bob", "in KC mint 10 bob", "'10 KC'");
            assertCall(
                    group,
                    "authority",
                    "exchange.ListStock {'stock':{'symbol':'KC','tick':5,'price':3,'currency':'EUR'}}",
                    "'DONE'");
            String order = "exchange.PlaceOrder {'symbol':'KC','validity':'GOOD_TILL_CANCELED',";
            assertCall(group, "bob", order + "'side':'SELL','price':3,'quantity':2}", "'display':'0.00 EUR'}");
            assertCall(group, "bob", order + "'side':'SELL','price':4,'quantity':1}", "'display':'0.00 EUR'}");
            assertCall(
                    group,
                    "alice",
                    order + "'side':'BUY','price':6,'quantity':5}",
                    "'rests':true,'asset':'EUR','display':'0.50 EUR'}");
        }
    }

    @Test
    void theReceiptIsThatOfThePaymentAndItsAnswerCanBePassedOn() {
        try (TextGroup group = new TextGroup()) {
            assertEnds(group, "authority", "define-asset EUR alice 2", "issuer=alice");
            assertEnds(group, "alice", "in EUR mint 950 alice", "'9.50 EUR'");
            TextClient.Recorded paid = group.as("alice")
                    .executeWithReceipt(
                            TextCommand.ofLine("call mac.Pay {\"to\":\"bob\",\"amount\":5,\"asset\":\"EUR\"}"),
                            Optional.empty());
            assertTrue(
                    paid.reply().text().endsWith("\"0.05 EUR\"}"), paid.reply().text());

            ApiSchema schema = Describe.ask(group.client("alice"));
            int payment = schema.entries().stream()
                    .filter(entry -> entry.name().equals("mac.Pay"))
                    .findFirst()
                    .orElseThrow()
                    .answer()
                    .orElseThrow();
            assertEquals(
                    paid.receipts().last().orElseThrow().reply().result(),
                    new JsonEncoder(schema, Map.of())
                            .encode(payment, "payment", paid.reply().text()));
            assertTrue(OpenApi.of(schema).contains("\"asset\":{\"type\":\"string\"},\"display\":{"));
        }
    }

    @Test
    void aRepeatedFieldIsNamedWithoutAdviceOnShells() {
        try (TextGroup group = new TextGroup()) {
            assertEquals(
                    "INVALID expected the field \"amount\" once in an object",
                    group.run("alice", "call mac.Burn {\"amount\":1,\"amount\":2}"));
        }
    }

    private static void assertRemark(TextGroup group, String signer, String call, String json, String remark) {
        assertEquals(
                new TextReply(TextReply.Kind.OK, json.replace('\'', '"'), remark.replace('\'', '"')),
                group.as(signer).execute("call " + call.replace('\'', '"'), Optional.empty()));
    }

    /** The JSON of a new escrow's id. */
    private static String escrow(TextGroup group, long amount) {
        long deadline = 1_700_000_600_000_000L;
        EscrowId id = group.client("alice")
                .call(new OpenEscrow(group.client("bob").id(), amount, deadline, Optional.of("EUR")))
                .escrow();
        return "{'escrow':{'issuer':" + id.issuer() + ",'number':" + id.number() + "}}";
    }

    @Test
    void aBareAnswerStaysJsonAndHasItsAmountInARemark() {
        try (TextGroup group = new TextGroup()) {
            assertEnds(group, "authority", "define-asset EUR alice 2", "issuer=alice");
            assertEnds(group, "alice", "in EUR mint 950 alice", "'9.50 EUR'");
            assertEnds(group, "authority", "mint 500 bob", "'500 coin'");

            // The payee has no account in the asset yet.
            assertRemark(group, "bob", "mac.Refund " + escrow(group, 5), "'5'", "asset=EUR display='0.05 EUR'");
            assertRemark(group, "alice", "mac.Release " + escrow(group, 30), "'30'", "asset=EUR display='0.30 EUR'");
            assertRemark(
                    group, "bob", "court.Join {'name':'Bob','bond':200}", "'DONE'", "asset=coin display='200 coin'");
        }
    }

    @Test
    void aMissingQueueTopicOrSubscriptionIsExplained() {
        try (TextGroup group = new TextGroup()) {
            assertCall(group, "authority", "market.CreateTopic {'topic':'news'}", "'DONE'");
            Map.of(
                            "DeleteQueue {\"queue\":\"work\"}", "QUEUE_UNKNOWN no queue has this name",
                            "Subscribe {\"topic\":\"nwes\"}", "TOPIC_UNKNOWN no topic has this name",
                            "Unsubscribe {\"topic\":\"news\"}", "NOT_SUBSCRIBED this client has no such subscription")
                    .forEach((call, reason) -> {
                        String reply = group.run("authority", "call market." + call);
                        assertTrue(reply.startsWith("REFUSED " + reason), reply);
                    });
        }
    }
}
