package org.kingcobra.market;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.kingcobra.market.MarketBench.AUTHORITY;
import static org.kingcobra.market.MarketBench.BELLA;
import static org.kingcobra.market.MarketBench.BORIS;
import static org.kingcobra.market.MarketBench.done;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.market.MarketCommands.DecideSuggestion;
import org.kingcobra.market.MarketCommands.ListSuggestions;
import org.kingcobra.market.MarketCommands.MakeSuggestion;
import org.kingcobra.market.MarketCommands.Suggestion;

class SuggestionTest {
    private final MarketBench bench = MarketBench.empty();
    private final Client bella = bench.client(BELLA);
    private final Client authority = bench.client(AUTHORITY);

    @Test
    void aSuggestionIsOpenThenDecidedWithAReasonForEverybodyToRead() {
        done(bella.submit(new MakeSuggestion("longer leases")));
        done(bella.submit(new MakeSuggestion("free haircuts")));
        done(authority.submit(new DecideSuggestion(2, false, "who would pay the hairdresser")));
        assertEquals(
                List.of(
                        new Suggestion(1, BELLA.id(), "longer leases", Suggestion.State.OPEN, ""),
                        new Suggestion(
                                2,
                                BELLA.id(),
                                "free haircuts",
                                Suggestion.State.DECLINED,
                                "who would pay the hairdresser")),
                done(bench.client(BORIS).submit(new ListSuggestions(1))));
        done(authority.submit(new DecideSuggestion(1, true, "in the next version")));
        assertEquals(
                Suggestion.State.ACCEPTED,
                done(bella.submit(new ListSuggestions(1))).get(0).state());
        assertEquals(1, done(bella.submit(new ListSuggestions(2))).size());
    }

    @Test
    void onlyTheAuthorityDecides() {
        done(bella.submit(new MakeSuggestion("longer leases")));
        bench.refused(
                MarketStatus.NOT_THE_AUTHORITY, () -> bella.submit(new DecideSuggestion(1, true, "because I say so")));
        bench.refused(
                MarketStatus.NOT_THE_AUTHORITY, () -> bella.submit(new DecideSuggestion(99, true, "because I say so")));
    }

    @Test
    void aSuggestionNeverMadeCannotBeDecided() {
        bench.refused(MarketStatus.SUGGESTION_UNKNOWN, () -> authority.submit(new DecideSuggestion(1, true, "fine")));
    }

    @Test
    @Tag("full")
    void aDecisionIsFinalAndIsKept() {
        for (int i = 1; i <= MarketLimits.OPEN_SUGGESTIONS + 1; i++) {
            done(bella.submit(new MakeSuggestion("number " + i)));
            done(authority.submit(new DecideSuggestion(i, true, "fine")));
        }
        assertEquals(1, done(bella.submit(new ListSuggestions(1))).get(0).number());
        bench.refused(
                MarketStatus.SUGGESTION_ALREADY_DECIDED, () -> authority.submit(new DecideSuggestion(1, false, "no")));
        bench.refused(
                MarketStatus.SUGGESTION_ALREADY_DECIDED, () -> authority.submit(new DecideSuggestion(2, false, "no")));
    }

    @Test
    @Tag("full")
    void theInboxIsBoundedForOneAndForAll() {
        for (int i = 0; i < MarketLimits.OPEN_SUGGESTIONS; i++) {
            var author = ServiceHarness.identity("author " + i / MarketLimits.OPEN_SUGGESTIONS_PER_CLIENT);
            done(bench.client(author).submit(new MakeSuggestion("number " + i)));
        }
        bench.refused(MarketStatus.MARKET_FULL, () -> bella.submit(new MakeSuggestion("one more")));
        bench.refused(
                MarketStatus.QUOTA_EXHAUSTED,
                () -> bench.client(ServiceHarness.identity("author 0")).submit(new MakeSuggestion("one more")));
        done(authority.submit(new DecideSuggestion(1, false, "no")));
        done(bella.submit(new MakeSuggestion("one more")));
    }

    @Test
    void eachPageBeginsTheWholeListAlsoAfterAPageWithoutAnOpenSuggestion() {
        int count = MarketLimits.LISTED_SUGGESTIONS + 3;
        for (int number = 1; number <= count; number++) {
            bench.harness.client("bella").call(new MarketCommands.MakeSuggestion("number " + number));
            if (number > 1 && number < count) {
                bench.harness.client("authority").call(new MarketCommands.DecideSuggestion(number, true, "fine"));
            }
        }
        for (int from = 1; from <= count; from++) {
            assertEquals(
                    LongStream.rangeClosed(from, count)
                            .limit(MarketLimits.LISTED_SUGGESTIONS)
                            .boxed()
                            .toList(),
                    bench.harness.client("bella").call(new MarketCommands.ListSuggestions(from)).stream()
                            .map(Suggestion::number)
                            .toList());
        }
    }
}
