package org.kingcobra.court;

import java.util.Optional;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.court.CourtCommands.Dispute;
import org.kingcobra.court.DisputeWindows.Trade;
import org.kingcobra.court.Verdict.Outcome;
import org.kingcobra.market.MarketService;

/** Turns a buyer's dispute into a {@link Claim}, and applies its verdict to the trade. */
final class TradeDisputes {
    private final DisputeWindows windows;
    private final TradeSamples samples;
    private final TrackRecords records;
    private final Fees fees;
    private final LargeEvidence evidence;
    private final ServiceMap<Long, Trade> trades;

    TradeDisputes(
            Definition service,
            DisputeWindows windows,
            TradeSamples samples,
            TrackRecords records,
            Fees fees,
            LargeEvidence evidence) {
        this.evidence = evidence;
        this.windows = windows;
        this.samples = samples;
        this.records = records;
        this.fees = fees;
        trades = service.map("disputed-trades", Long.class, Trade.class);
    }

    Claim claim(Dispute dispute, Invocation call) {
        DisputeWindows.Window window = windows.takeAsBuyer(dispute.request(), call);
        long number = call.nextId();
        Trade trade = window.trade();
        trades.put(number, trade);
        return new Claim(
                number,
                window.matter(),
                trade.coin().map(price -> MoneyTrails.ofPrice(price, trade.price(), window.matter(), call)),
                Optional.of(dispute.request()),
                dispute.commitment(),
                trade.terms(),
                MarketService.NAME,
                /* allowsSplit= */ window.matter().reply().isPresent());
    }

    /** Notes the order of a case that gets its first panel. Returns whether that is no evidence about the arbiters. */
    boolean isFreeOrRepeated(CourtCase open, Invocation call) {
        return open.panels().isEmpty()
                && trades.get(open.number())
                        .filter(trade -> !samples.addCase(matterOf(open), trade.price(), /* isLost= */ false, call))
                        .isPresent();
    }

    /** The samples tell orders apart by their bytes. */
    private Matter matterOf(CourtCase open) {
        return evidence.restore(open.number(), open.matter());
    }

    void settle(CourtCase open, Ending ending, Invocation call) {
        Outcome outcome = ending.countsAs();
        Matter matter = matterOf(open);
        Trade trade = trades.remove(open.number()).orElseThrow();
        fees.settle(open, outcome, windows.settle(trade, matter, Optional.of(ending), call), call);
        samples.addCase(matter, trade.price(), outcome.isForClaimant(), call);
        if (trade.price() > 0) {
            records.claimEnded(matter.claimant(), outcome, call);
        }
    }
}
