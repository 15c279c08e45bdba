package org.kingcobra.court;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.court.CourtFixture.CORRUPT;
import static org.kingcobra.court.CourtFixture.GOOD;
import static org.kingcobra.court.CourtFixture.GOODS;
import static org.kingcobra.court.CourtFixture.HONEST;
import static org.kingcobra.court.CourtFixture.PRICE;
import static org.kingcobra.court.CourtFixture.key;

import com.google.common.base.Splitter;
import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.common.collect.Table;
import com.google.common.collect.TreeBasedTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Standing;
import org.kingcobra.bft.model.Cusum;
import org.kingcobra.bft.model.Rational;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Services;
import org.kingcobra.court.CourtFixture.Party;
import org.kingcobra.court.MemberRecord.TrackRecord;
import org.kingcobra.court.client.Judge;
import org.kingcobra.market.RequestId;

/** The records of arbiters and complainants. */
class TrackRecordTest {
    private final CourtFixture court =
            new CourtFixture(List.of(matter -> Panel.Vote.ABSTAIN, CORRUPT, HONEST, HONEST, HONEST));
    private final Party seller = court.seller("seller", 100);
    private final Party rival = court.member("rival", 200);

    private TrackRecord track(String name) {
        return court.authority.call(new CourtCommands.LookUpMember(key(name))).track();
    }

    @Test
    void idleAndWrongArbitersEarnNothingAndAreNamedOnceLikeAFalseComplainant() {
        for (int trade = 0; trade < 26; trade++) {
            assertEquals(
                    trade < 12 ? 0 : trade < 25 ? 1 : 3, court.convictions().size());
            rival.dispute(rival.buy(seller, GOOD));
            court.run();
        }
        assertEquals(new TrackRecord(0, 0, 26, 0, 0, List.of(Verdict.IDLE_SEATS)), track("arbiter 0"));
        assertEquals(new TrackRecord(0, 26, 0, 0, 0, List.of(Verdict.WRONG_VOTES)), track("arbiter 1"));
        assertEquals(new TrackRecord(26, 0, 0, 0, 0, List.of()), track("arbiter 2"));
        assertEquals(new TrackRecord(0, 0, 0, 0, 26, List.of(Verdict.FALSE_CLAIMS)), track("rival"));
        assertEquals(
                0, court.ledger().balance(key("arbiter 0")) + court.ledger().balance(key("arbiter 1")));
        assertEquals(
                List.of(Standing.GOOD, 3),
                List.of(rival.record().standing(), court.convictions().size()));
        court.assertSound();
    }

    @Test
    void oneRepeatedOrderCountsOnceForAnArbiter() {
        for (int trade = 0; trade < 3; trade++) {
            RequestId request =
                    rival.order(GOODS, Optional.empty(), PRICE, "hard to judge").id();
            seller.reply(request, GOOD);
            rival.dispute(request);
            court.run();
        }
        assertEquals(1, track("arbiter 1").votesAgainst());
    }

    /** Hears a case for each row of votes. Returns the alarms against arbiters. */
    private static List<Verdict> alarmsAfter(List<List<Boolean>> cases) {
        List<Judge> judges = IntStream.range(0, cases.get(0).size())
                .<Judge>mapToObj(i -> matter ->
                        cases.get(Integer.parseInt(matter.evidenceText())).get(i)
                                ? Panel.Vote.UPHOLD
                                : Panel.Vote.REJECT)
                .toList();
        CourtFixture hearing =
                new CourtFixture(judges, rules -> Court.mount(rules.withFeePerSeat(0)), Services.mount(Desk::new));
        Client accused = hearing.harness.client("accused");
        for (int job = 0; job < cases.size(); job++) {
            accused.call(new CourtCommands.Contest(hearing.authority.call(new Complain(job))));
            hearing.run();
        }
        return hearing.convictions();
    }

    record Complain(int job) implements Command<Long> {}

    private static final class Desk {
        Desk(Definition service) {
            Disputes<Integer> claims =
                    Disputes.declare(service, "poor work", Integer.class, (job, verdict, call) -> {});
            service.command(
                    Complain.class,
                    (complaint, call) ->
                            claims.open(call, complaint.job, key("accused"), "Poor?", Integer.toString(complaint.job)));
        }
    }

    /** Every second claim is just, and each careful arbiter errs in one case of eleven. */
    @Test
    @Tag("full")
    void arbitersThatAlwaysVoteForOneSideAreNamed() {
        List<Verdict> alarms = alarmsAfter(IntStream.range(0, 52)
                .mapToObj(job -> IntStream.range(0, 7)
                        .mapToObj(i -> i < 2 ? i == 0 : (job % 2 == 0) != (job % 11 == i))
                        .toList())
                .toList());

        assertEquals(
                List.of(key("arbiter 1"), key("arbiter 0")),
                alarms.stream().map(Verdict::accused).toList());
        assertTrue(
                alarms.get(0)
                        .explanation()
                        .startsWith(
                                "Statistical alarm for wrong votes: it voted to reject 25 of 25 claims that were upheld."),
                alarms.get(0)::explanation);
    }

    /** Voters 4, 6 and 14 say yes to at least 90 of the 108 pictures, and are wrong more often than right. */
    @Test
    @Tag("nightly")
    void voterThatAlwaysSaysYesIsNamedAmongRealJudges() throws IOException {
        List<Verdict> alarms = alarmsAfter(realVotes().stream()
                .map(votes -> Stream.concat(Stream.of(true), new TreeMap<>(votes).values().stream())
                        .toList())
                .toList());

        List<Integer> named = IntStream.range(0, 40)
                .filter(i -> alarms.stream().anyMatch(alarm -> alarm.accused().equals(key("arbiter " + i))))
                .boxed()
                .toList();
        assertEquals(List.of(0, 4, 6, 14), named);
    }

    /** Each of 39 people judged 108 pictures (Welinder and others, NIPS 2010). Each picture is a case before the whole roll. */
    private static List<Map<Integer, Boolean>> realVotes() throws IOException {
        Path file = Path.of("../../shared/data/votes-bluebirds.csv");
        Assumptions.assumeTrue(Files.exists(file), "skipped: the real votes are not at " + file);
        Table<Integer, Integer, Boolean> votes = TreeBasedTable.create();
        for (String line : Iterables.skip(Files.readAllLines(file), 1)) {
            List<String> cells = Splitter.on(',').splitToList(line);
            votes.put(
                    Integer.valueOf(cells.get(0)),
                    Integer.valueOf(cells.get(1)),
                    cells.get(2).equals("1"));
        }
        return votes.rowMap().values().stream().map(Map::copyOf).toList();
    }

    @Test
    @Tag("full")
    void theRecordNamesFewRealJudges() throws IOException {
        List<Map<Integer, Boolean>> cases = realVotes();
        List<String> table = new ArrayList<>();
        for (int percent : new int[] {5, 25, 50}) {
            Cusum test = percent == 50
                    ? TrackRecords.SEAT_TEST
                    : Cusum.of(Rational.of(percent, 100), Rational.of(9, 10), 20);
            List<Map<Integer, Boolean>> shuffled = new ArrayList<>(cases);
            Random random = new Random(1);
            int named = 0;
            for (int order = 0; order < 100; order++) {
                Collections.shuffle(shuffled, random);
                named += named(shuffled, test);
            }
            table.add(String.format(
                    Locale.ROOT,
                    "| %d %% | %d | %.2f | %d |",
                    percent,
                    named(cases, test),
                    named / 100.0,
                    (test.alarmScore() + test.up() - 1) / test.up()));
        }
        assertTrue(Files.readAllLines(Path.of("../docs/explanation/court.md")).containsAll(table), table::toString);
    }

    private static int named(List<Map<Integer, Boolean>> cases, Cusum test) {
        Map<Integer, Integer> overall = new TreeMap<>();
        Table<Boolean, Integer, Integer> scoresByVerdict = TreeBasedTable.create();
        Set<Integer> named = new TreeSet<>();
        for (Map<Integer, Boolean> votes : cases) {
            boolean verdict = 2 * Collections.frequency(votes.values(), true) > votes.size();
            for (Map<Integer, Integer> scores : List.of(overall, scoresByVerdict.row(verdict))) {
                votes.forEach(
                        (judge, vote) -> scores.put(judge, test.next(scores.getOrDefault(judge, 0), vote != verdict)));
                named.addAll(Maps.filterValues(scores, test::isAlarm).keySet());
            }
        }
        return named.size();
    }
}
