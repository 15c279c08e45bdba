package org.kingcobra.planted;

import static org.kingcobra.planted.PlantedBug.bug;

import java.util.List;

/** Bugs with which one party robs or blocks another in the ledger or the market. */
final class MoneyBugs {
    private static final String MAC = "org.kingcobra.mac.";

    private MoneyBugs() {}

    static List<PlantedBug> payments() {
        return List.of(
                bug(
                        "spent-coin-survives",
                        "a coin that was split or merged is not reaped",
                        new Edit(MAC + "CoinBook", "coins.remove(coin.serial())", "coins.get(coin.serial())")),
                bug(
                        "coin-moves-without-its-owner",
                        "any client that names a coin may give it away",
                        new Edit(
                                MAC + "CoinBook",
                                "if (!held.account.holder().equals(holder)) {",
                                "if (!hasAccount(holder)) {")),
                bug(
                        "dust-piles-up",
                        "only the sender's coins are merged, so gifts make a payment as costly as an opponent likes",
                        new Edit(
                                MAC + "CoinBook",
                                "if (free.size() > Ledger.COINS_MAX) {",
                                "if (free.size() > Ledger.COINS_MAX && account.key.holder().equals(call.client())) {")),
                bug(
                        "payout-pays-what-it-has",
                        "a payout above the balance succeeds, and pays less",
                        new Edit(
                                MAC + "PaymentCommands",
                                "payAmount(order, payout.amount(),",
                                "payAmount(order, Math.min(payout.amount(), coins.account(order.from()).free()),")),
                bug(
                        "quota-refuses-a-settlement",
                        "a full storage quota refuses releases, refunds and payouts",
                        new Edit(
                                MAC + "CoinBook",
                                "return call.withoutQuota(() -> {",
                                "return Optional.<R>empty().orElseGet(() -> {")),
                bug(
                        "quota-refuses-a-release",
                        "a full storage quota refuses the partial release of an escrow",
                        new Edit(
                                MAC + "EscrowBook",
                                "return coins.settle(call, posting -> {\n            Coin coin = escrow.coin",
                                "return coins.post(call, posting -> {\n            Coin coin = escrow.coin")),
                bug(
                        "full-quota-takes-payments",
                        "no quota refuses a payment, so the ledger grows beyond its capacity",
                        new Edit(MAC + "CoinBook", "call.requireQuota(0);", "")),
                bug(
                        "service-payment-accuses",
                        "a service's payment counts as a double spend of its payer",
                        new Edit(
                                MAC + "CoinBook",
                                "order.kind == Kind.SENT && namesCoins",
                                "order.kind == Kind.PAID || namesCoins")),
                bug(
                        "honest-payer-convicted",
                        "a coin that the ledger has chosen for a payment by amount counts as a double spend",
                        new Edit(
                                MAC + "CoinBook", "order.kind == Kind.SENT && namesCoins", "order.kind == Kind.SENT")));
    }

    static List<PlantedBug> assets() {
        return List.of(
                bug(
                        "assets-are-mixed",
                        "a request that names one asset takes coins of another, so a worthless coin honors a slip",
                        new Edit(
                                MAC + "CoinBook",
                                "if (!held.account.asset().equals(asset)) {",
                                "if (asset.isEmpty()) {")),
                bug(
                        "frozen-holder-escapes",
                        "only the total of a frozen account is guarded, so its holder moves its money into an escrow",
                        new Edit(
                                MAC + "CoinBook",
                                "if (freed < 0) {",
                                "if (freed < 0 && (later.frozenBy().isEmpty() || later.total() < earlier.total())) {")),
                bug(
                        "revoked-account-keeps-paying",
                        "a service with a grant still takes money from the account of a revoked client",
                        new Edit(
                                MAC + "CoinBook",
                                "if (call.isRevoked(key.holder())) {",
                                "if (call.isRevoked(key.holder()) && taker.isEmpty()) {")));
    }

    static List<PlantedBug> escrows() {
        return List.of(
                bug(
                        "long-refund-stops-early",
                        "the authority's refund of many escrows ends after its first step",
                        new Edit(MAC + "EscrowBook", "if (!open.isEmpty()) {", "if (escrows.size() < 0) {")),
                bug(
                        "escrow-ends-one-reading-late",
                        "an escrow is refunded after its deadline, not at it",
                        new Edit(MAC + "EscrowBook", "call.at(end,", "call.at(end.plusNanos(1_000),")),
                bug(
                        "unknown-escrow-refunded",
                        "the refund of an escrow that never existed succeeds",
                        new Edit(MAC + "EscrowBook", "&& hasExisted(id)", "")),
                bug(
                        "fee-of-zero-blocks-a-settlement",
                        "a partial release refuses the amount 0",
                        new Edit(MAC + "EscrowBook", "part.amount() >= 0", "part.amount() > 0")));
    }

    static List<PlantedBug> statements() {
        return List.of(
                bug(
                        "late-bill-backdated",
                        "the payment of a late timer has its due time, so a period that has ended changes",
                        new Edit(MAC + "HopLog", "call.agreedTime()", "call.now()")),
                bug(
                        "payment-removed-early",
                        "the timer removes payments that are half as old as the retention",
                        new Edit(MAC + "HopLog", "minus(retention.get())", "minus(retention.get().dividedBy(2))")),
                bug(
                        "expired-payments-stay",
                        "the timer that removes expired payments runs only once",
                        new Edit(
                                MAC + "HopLog",
                                "REMOVALS_PER_RUN) {\n            scheduleRemoval(call);",
                                "REMOVALS_PER_RUN) {")),
                bug(
                        "shorter-retention-ignored",
                        "a shorter retention does not move the timer that removes expired payments",
                        new Edit(MAC + "HopLog", "(changed, call) -> scheduleRemoval(call)", "(changed, call) -> {}")),
                bug(
                        "statement-hides-a-gap",
                        "a statement does not report the forgotten lines before its last one",
                        new Edit(MAC + "StatementBook", "hasGap |= !line.previous().precedes(last, from);", "")),
                bug(
                        "period-misses-its-first-moment",
                        "statements and past balances count a payment at the given time as earlier",
                        new Edit(MAC + "AccountLine", "time.isBefore(from)", "!time.isAfter(from)")),
                bug(
                        "open-period-answered",
                        "the ledger gives the balance at a time that has not come",
                        new Edit(MAC + "LedgerService", "access.reader().requireReached(query.time());", "")),
                bug(
                        "line-without-its-event",
                        "only the payee's line of a payment has an event",
                        new Edit(
                                MAC + "CoinBook",
                                "long line = account.now.newest().line();",
                                "long line = account.now.newest().line(); if (payment.effectOn(key.holder()) < 0) { return added; }")),
                bug(
                        "auditor-reads-events",
                        "a mint that only audits receives the events of all accounts",
                        new Edit(
                                MAC + "LedgerService",
                                ".filter(new AccountAccess(reader, assets)::allowsInFull)",
                                ".filter(holder -> reader.mayView(holder) || reader.hasRoleOf(configuration.mint()))")),
                bug(
                        "recent-payments-omit-lines",
                        "a party's list of recent payments omits those that its customers have received from others",
                        new Edit(
                                MAC + "HopLog",
                                "payment.from(), payment.receiver(), call)",
                                "payment.from(), payment.from(), call)")));
    }

    static List<PlantedBug> parties() {
        return List.of(
                bug(
                        "each-silent-seller-gets-a-try",
                        "the market counts tries and setbacks by key instead of by party",
                        new Edit(
                                "org.kingcobra.market.SellerSelector",
                                "return service.accountOf(key);",
                                "return key;")),
                bug(
                        "one-party-locks-all-warranties",
                        "the orders of one party lock all of a seller's cover",
                        new Edit("org.kingcobra.court.Warranties", "held <= free - amount", "amount <= free")));
    }

    static List<PlantedBug> customers() {
        String core = "org.kingcobra.bft.internal.execution.";
        return List.of(
                bug(
                        "customer-spends-the-share",
                        "a customer has no allowance, so it can use up the storage of its party",
                        new Edit(core + "governance.Shares", "permit.isCustomer() ?", "false ?")),
                bug(
                        "customer-sends-any-command",
                        "a customer's command takes effect although its handler has never asked who calls",
                        new Edit("org.kingcobra.bft.service.CustomerRule", "!call.hasAskedWhoCalls()", "false")),
                bug(
                        "rival-shrinks-a-share",
                        "a party's share is a part of the storage that remains free",
                        new Edit(
                                core + "typed.StorageQuota",
                                "> scaled(share.of(group.bytesMax()), quarters)",
                                "> share.of(group.bytesMax() - group.usedBytes())")),
                bug(
                        "sign-up-key-revokes",
                        "a registrar can revoke a customer, which then cannot dispute",
                        new Edit(
                                core + "PermitService",
                                "permit.party(), Role.RECOVERY_REGISTRAR)",
                                "permit.party(), Role.REGISTRAR)")),
                bug(
                        "full-share-refuses-a-request-id",
                        "a client without room cannot send a request id, not even to dispute",
                        new Edit(
                                "org.kingcobra.bft.idempotency.OutcomeStore",
                                "!quota.fitsReserveForIds(holder, bytes));",
                                "true);")));
    }
}
