package org.kingcobra.planted;

import static org.kingcobra.planted.PlantedBug.bug;

import java.util.List;

/** Bugs with which one party robs or blocks another in the ledger or the market. */
final class MoneyBugs {
    private MoneyBugs() {}

    static List<PlantedBug> all() {
        return List.of(
                bug(
                        "rolls-stay-pinned",
                        "one cent in each roll keeps the table of coins full",
                        new Edit(
                                "org.kingcobra.mac.CoinIndex",
                                "return change.emptyRoll(",
                                "return false && change.emptyRoll(")),
                bug(
                        "each-silent-seller-gets-a-try",
                        "the market counts tries and setbacks by key instead of by party",
                        new Edit(
                                "org.kingcobra.market.SellerSelector",
                                "return service.space().journal().storage().accounts().of(key);",
                                "return key;")),
                bug(
                        "rival-collects",
                        "any party collects the coins of a revoked key",
                        new Edit(
                                "org.kingcobra.mac.PaymentCommands",
                                "call.parties().getOrDefault(party, ClientId.AUTHORITY).equals(call.client())",
                                "call.parties().containsValue(call.client()) || !call.parties().containsKey(party)")),
                bug(
                        "one-party-locks-all-warranties",
                        "the orders of one party lock all of a seller's cover",
                        new Edit("org.kingcobra.court.Warranties", "held <= free - amount", "amount <= free")));
    }
}
