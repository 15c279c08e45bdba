package org.kingcobra.fusion.service;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.fusion.service.FusionRig.OUTSIDER;
import static org.kingcobra.fusion.service.FusionRig.OWNER;
import static org.kingcobra.fusion.service.FusionRig.ROOM;
import static org.kingcobra.fusion.service.FusionRig.assertAccepted;
import static org.kingcobra.fusion.service.FusionRig.configOf;
import static org.kingcobra.fusion.service.FusionRig.rules;
import static org.kingcobra.fusion.service.FusionRig.sensor;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.storage.state.Page;
import org.kingcobra.fusion.Interval;
import org.kingcobra.fusion.service.ChannelRules.CloseRule;
import org.kingcobra.fusion.service.ChannelRules.ReadingLimits;
import org.kingcobra.fusion.service.ChannelRules.Sensor;
import org.kingcobra.fusion.service.FusionRequests.CreateChannel;
import org.kingcobra.fusion.service.FusionRequests.DeleteChannel;
import org.kingcobra.fusion.service.FusionRequests.GetChannel;
import org.kingcobra.fusion.service.FusionRequests.ListChannels;
import org.kingcobra.fusion.service.FusionRequests.ReconfigureChannel;

class ChannelsTest {
    private static final long DAY_MICROS = 86_400_000_000L;

    private final FusionRig rig = FusionRig.empty();

    private Reply create(String channel, ChannelRules rules) {
        return rig.execute(OWNER, new CreateChannel(channel, rules));
    }

    private static void assertIllegal(String expected, Executable construction) {
        String message = String.valueOf(
                assertThrows(IllegalArgumentException.class, construction).getMessage());
        assertTrue(message.contains(expected), message);
    }

    private static ChannelRules withUnit(String name, int scale) {
        ChannelRules rules = rules(4, 1);
        return new ChannelRules(
                new ChannelRules.Unit(name, scale),
                rules.sensors(),
                rules.tau(),
                rules.limits(),
                rules.estimator(),
                rules.closeRule(),
                rules.firstRound());
    }

    private static ChannelRules withSensors(Sensor... sensors) {
        ChannelRules rules = rules(4, 1);
        return new ChannelRules(
                rules.unit(), List.of(sensors), 0, rules.limits(), rules.estimator(), rules.closeRule(), 0);
    }

    @Test
    void theCreatorOwnsTheChannelInItsFirstEpoch() {
        Reply reply = create(ROOM, rules(4, 1));
        FusionConfig expected = FusionConfig.first(ROOM, OWNER.id(), rules(4, 1));
        assertEquals(expected, configOf(reply));
        assertEquals(Optional.of(expected), rig.service().config(ROOM));
        assertEquals(1, expected.epoch());
    }

    @Test
    void aChannelIsCreatedOnceAndNobodyTakesItOver() {
        create(ROOM, rules(4, 1));
        Reply again = rig.execute(OUTSIDER, new CreateChannel(ROOM, rules(4, 1)));
        assertTrue(again.is(FusionStatus.CHANNEL_EXISTS));
        assertEquals(OWNER.id(), rig.service().config(ROOM).orElseThrow().owner());
    }

    @Test
    void oneOwnerHasHundredsOfChannelsAndAnybodyListsThemInPages() {
        List<String> names =
                IntStream.range(1_000, 1_300).mapToObj(i -> "channel-" + i).toList();
        names.forEach(name -> assertTrue(create(name, rules(1, 0)).isDone()));
        Client reader = rig.client(OUTSIDER);
        assertEquals(names.subList(0, 256), reader.call(new ListChannels(Optional.empty())));
        assertEquals(names.subList(256, 300), reader.call(new ListChannels(Optional.of(names.get(255)))));
    }

    @Test
    void manyChannelsShareTheRoomForResultsAndEachKeepsSome() {
        assertEquals(2_048, FusionLimits.keptResultsMax(3, 80));
        assertEquals(17, FusionLimits.keptResultsMax(3, 10_000));
        assertEquals(16, FusionLimits.keptResultsMax(1_024, 1_000_000));
    }

    @Test
    void aSilentChannelStaysForTenYears() {
        rig.harness.advanceTo(DAY_MICROS);
        rig.useConfig(configOf(create(ROOM, rules(1, 0))));
        rig.harness.advance(Duration.ofDays(3_650));
        assertTrue(create("attic", rules(1, 0)).isDone());
        assertAccepted(rig.submit(1, 0, 1, 2));
    }

    @Test
    void onlyTheOwnerDeletesAndNothingIsLeft() {
        rig.harness.advanceTo(DAY_MICROS);
        var before = contents();
        long first = DAY_MICROS / 1_000_000;
        ChannelRules rules = rules(3, 1).with(CloseRule.every(Duration.ofSeconds(1)));
        FusionConfig config = configOf(create(ROOM, rules));
        rig.useConfig(config);
        for (long round = 0; round < 5; round++) {
            rig.submitAll(first + round, new long[] {1, 2}, new long[] {1, 2}, new long[] {5, 6});
        }
        rig.submitAll(first + 5, new long[] {1, 2}, new long[] {1, 2});
        assertEquals(1, rig.evidence(3).size());
        assertTrue(rig.execute(OUTSIDER, new DeleteChannel(ROOM)).is(FusionStatus.NOT_THE_OWNER));
        assertTrue(rig.execute(OWNER, new DeleteChannel("nowhere")).is(FusionStatus.UNKNOWN_CHANNEL));
        assertTrue(rig.execute(OWNER, new DeleteChannel(ROOM)).isDone());
        rig.harness.advance(Duration.ofMillis(1));
        assertEquals(before, contents());
        rig.harness.advanceTo(2 * DAY_MICROS);
    }

    /** Every collection of the service, but for its retained events and the numbers of the last epoch and timer, which are never used again. */
    private java.util.SortedMap<String, List<Page>> contents() {
        var contents = rig.harness.unwrap(BatchExecutor.class).snapshot().byCollection();
        contents.keySet()
                .removeIf(name -> !name.startsWith(FusionService.NAME + "/")
                        || name.contains("/$event")
                        || name.endsWith("/$id")
                        || name.endsWith("/$timer"));
        return contents;
    }

    /** Otherwise readings that an honest sensor signed for the old channel would contradict those for the new one. */
    @Test
    void aChannelThatIsDeletedAndCreatedAgainHasOtherRules() {
        FusionConfig old = configOf(create(ROOM, rules(1, 0)));
        rig.useConfig(old);
        SignedReading told = rig.told(1, OUTSIDER, new Reading(0, 1, 2));
        rig.execute(OWNER, new DeleteChannel(ROOM));
        FusionConfig anew = configOf(create(ROOM, rules(1, 0)));
        assertEquals(false, old.digest().equals(anew.digest()));
        rig.useConfig(anew);
        assertAccepted(rig.submit(1, 0, 7, 8));
        assertTrue(rig.show(OUTSIDER, told).is(FusionStatus.SIGNED_UNDER_OTHER_RULES));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "two words", "a;b", "a,b", "a\nb", "naïve", "fusion/room"})
    void namesThatBreakALineOfTextAreRefused(String name) {
        assertIllegal("a name", () -> create(name, rules(1, 0)));
        assertIllegal("a name", () -> withSensors(new Sensor(sensor(1).id(), name)));
    }

    @Test
    void everyPunctuationOfDisplayIdsIsAllowed() {
        assertTrue(create("Az09_.:-", withSensors(new Sensor(sensor(1).id(), "Az09_.:-")))
                .isDone());
    }

    @Test
    void namesAreBounded() {
        String longest = "n".repeat(FusionLimits.NAME_LENGTH_MAX);
        assertTrue(create(longest, rules(1, 0)).isDone());
        assertIllegal("a name", () -> create(longest + "n", rules(1, 0)));
        assertIllegal("a unit", () -> withUnit("u".repeat(FusionLimits.UNIT_LENGTH_MAX + 1), 1));
        assertIllegal("a unit", () -> withUnit("bell\u0007", 1));
    }

    @Test
    void aScaleThatALongCannotHoldIsRefused() {
        assertIllegal("a scale", () -> withUnit("Cel", FusionLimits.SCALE_MAX + 1));
        assertIllegal("a scale", () -> withUnit("Cel", -1));
    }

    @Test
    void aChannelNeedsASensorAndHasABoundedNumber() {
        assertIllegal("1 to 1024 sensors", () -> withSensors());
        assertIllegal("1 to 1024 sensors", () -> rules(FusionLimits.SENSORS_PER_CHANNEL_MAX + 1, 1));
    }

    @Test
    void aSensorThatIsListedTwiceWouldVoteTwice() {
        Sensor first = new Sensor(sensor(1).id(), "a");
        assertIllegal("once", () -> withSensors(first, new Sensor(sensor(1).id(), "b")));
        assertIllegal("once", () -> withSensors(first, new Sensor(sensor(2).id(), "a")));
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 2, 3, 4, Integer.MAX_VALUE})
    void tauOfHalfTheSensorsOrMoreIsRefused(int tau) {
        assertIllegal("a tau", () -> rules(4, tau));
    }

    @Test
    void limitsThatNoReadingCanMeetAreRefused() {
        for (long[] limits : new long[][] {
            {1, 0, 0, 1},
            {0, 10, -1, 1},
            {0, 10, 3, 2},
            {0, 10, 2 * Interval.LIMIT + 1, Long.MAX_VALUE},
            {-Interval.LIMIT - 1, 0, 0, 1},
            {0, Interval.LIMIT + 1, 0, 1},
            {Long.MIN_VALUE, Long.MAX_VALUE, 0, Long.MAX_VALUE}
        }) {
            assertIllegal("limits", () -> new ReadingLimits(limits[0], limits[1], limits[2], limits[3]));
        }
    }

    @Test
    void periodsAreBounded() {
        for (Duration period :
                List.of(Duration.ofMillis(-1), Duration.ZERO, Duration.ofNanos(1_500_000), Duration.ofDays(8))) {
            assertIllegal("a period", () -> CloseRule.every(period));
        }
        assertIllegal("a grace", () -> new CloseRule(Duration.ofDays(1), Duration.ofDays(8)));
        assertIllegal("a longer period", () -> rules(4, 1).with(CloseRule.every(Duration.ofMillis(10))));
    }

    @Test
    void theFirstRoundIsBounded() {
        assertIllegal("a first round", () -> rules(4, 1).from(-1));
        assertIllegal("a first round", () -> rules(4, 1).from(FusionLimits.ROUND_MAX + 1));
    }

    @Test
    void onlyTheOwnerReconfigures() {
        create(ROOM, rules(4, 1));
        Reply reply = rig.execute(OUTSIDER, new ReconfigureChannel(ROOM, rules(3, 1)));
        assertTrue(reply.is(FusionStatus.NOT_THE_OWNER));
        assertEquals(1, rig.service().config(ROOM).orElseThrow().epoch());
    }

    @Test
    void reconfiguringAnUnknownChannelIsRefused() {
        assertTrue(rig.execute(OWNER, new ReconfigureChannel("nowhere", rules(4, 1)))
                .is(FusionStatus.UNKNOWN_CHANNEL));
    }

    @Test
    void reconfiguringToAnIllegalConfigurationChangesNothing() {
        create(ROOM, rules(4, 1));
        // A faulty client changes the bytes of tau, which follow the last sensor's name.
        String legal = NamedRequest.payloadOf(new ReconfigureChannel(ROOM, rules(4, 1)))
                .toString(ISO_8859_1);
        ByteString illegal = ByteString.copyFrom(legal.replace("S4\u0018\u0001", "S4\u0018\u0002"), ISO_8859_1);
        assertTrue(rig.execute(OWNER, illegal).is(CoreStatus.MALFORMED_COMMAND));
        assertEquals(
                Optional.of(FusionConfig.first(ROOM, OWNER.id(), rules(4, 1))),
                rig.service().config(ROOM));
    }

    @Test
    void aChannelIsFoundByName() {
        create(ROOM, rules(4, 1));
        Reply found = rig.execute(OUTSIDER, new GetChannel(ROOM));
        assertEquals(rig.service().config(ROOM), Optional.of(configOf(found)));
        assertTrue(rig.execute(OUTSIDER, new GetChannel("nowhere")).is(FusionStatus.UNKNOWN_CHANNEL));
    }

    @Test
    void aCommandThatDoesNotDecodeIsMalformed() {
        for (ByteString body : List.of(ByteString.copyFromUtf8("\u0001garbage"), ByteString.EMPTY)) {
            assertTrue(rig.execute(OWNER, new NamedRequest("fusion.CreateChannel", body).encode())
                    .is(CoreStatus.MALFORMED_COMMAND));
        }
    }
}
