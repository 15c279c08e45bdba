package org.kingcobra.fusion.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.fusion.service.FusionRig.OWNER;
import static org.kingcobra.fusion.service.FusionRig.ROOM;
import static org.kingcobra.fusion.service.FusionRig.STRANGER;
import static org.kingcobra.fusion.service.FusionRig.rules;
import static org.kingcobra.fusion.service.FusionRig.sensor;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.fusion.FusionResult.Fused;
import org.kingcobra.fusion.Interval;
import org.kingcobra.fusion.service.ChannelRules.CloseRule;
import org.kingcobra.fusion.service.FusionRequests.RoundAnswer;

class FusionClientTest {
    private final FusionRig rig = FusionRig.empty();
    private final FusionClient owner = client(OWNER);
    private final FusionClient first = client(sensor(1));

    private FusionClient client(Identity sender) {
        return rig.client(sender);
    }

    @Test
    void aChannelIsCreatedFilledClosedAndReadWithoutTouchingTheWire() {
        FusionConfig config = owner.create(ROOM, rules(1, 0)).join().value().orElseThrow();
        assertEquals(Optional.of(config), first.config(ROOM).join().value());
        Answer<List<FusionStatus>> submitted =
                first.submit(config, new Reading(0, 3, 9)).join();
        assertTrue(submitted.isDone());
        assertEquals(Optional.of(List.of(FusionStatus.ACCEPTED)), submitted.value());
        List<RoundAnswer> closed = owner.close(ROOM, List.of(0L)).join().value().orElseThrow();
        assertEquals(new Interval(3, 9), bounds(closed));
        assertEquals(closed, first.rounds(ROOM, List.of(0L)).join().value().orElseThrow());
        assertEquals(rig.service().round(ROOM, 0), first.round(ROOM, 0).join().value());
        FusionConfig second =
                owner.reconfigure(ROOM, rules(3, 1)).join().value().orElseThrow();
        assertEquals(2, second.epoch());
        assertEquals(
                1,
                owner.evidence(ROOM, sensor(1).id())
                        .join()
                        .value()
                        .orElseThrow()
                        .record()
                        .counts()
                        .compared());
        assertTrue(owner.delete(ROOM).join().isDone());
        assertTrue(first.config(ROOM).join().is(FusionStatus.UNKNOWN_CHANNEL));
    }

    /** Starts the first sensor's program anew, or on another device. Nothing is kept on a disk. */
    private FusionClient started() {
        return client(sensor(1));
    }

    private static Answer<SignedReading> sign(
            FusionClient sensor, Identity receiver, FusionConfig config, Reading reading) {
        return sensor.sign(sensor(1), ServiceHarness.groupId(), receiver.id(), config, reading)
                .join();
    }

    private void assertAgrees(Identity receiver, Reading expected, Answer<SignedReading> told) {
        assertEquals(Optional.of(expected), told.value().map(SignedReading::reading));
        assertTrue(client(receiver).show(told.value().orElseThrow()).join().is(FusionStatus.READINGS_AGREE));
        assertEquals(List.of(), rig.accused);
    }

    @Test
    void aSensorThatStartsAnewAndMeasuresAgainContradictsNoReceiver() {
        FusionConfig config = owner.create(ROOM, rules(1, 0)).join().value().orElseThrow();
        Answer<SignedReading> early = sign(started(), OWNER, config, new Reading(0, 3, 9));
        assertTrue(started().submit(config, new Reading(0, 4, 10)).join().is(FusionStatus.FIRST_READING_STANDS));
        assertAgrees(OWNER, new Reading(0, 3, 9), early);
        assertAgrees(OWNER, new Reading(0, 3, 9), sign(started(), OWNER, config, new Reading(0, 5, 11)));
        assertEquals(
                early.value(), SignedReading.decode(early.value().orElseThrow().encode()));
    }

    @Test
    void twoDevicesOfASensorSignTheSameReadingToTwoReceivers() {
        FusionConfig config = owner.create(ROOM, rules(1, 0)).join().value().orElseThrow();
        FusionClient one = started();
        FusionClient other = started();
        Answer<SignedReading> first = sign(one, OWNER, config, new Reading(0, 3, 9));
        Answer<SignedReading> second = sign(other, STRANGER, config, new Reading(0, 4, 10));
        assertAgrees(OWNER, new Reading(0, 3, 9), first);
        assertAgrees(STRANGER, new Reading(0, 3, 9), second);
    }

    /** The first reading completes its round, so the second receiver asks after the end. */
    @Test
    void inAClosedRoundASensorSignsWhatCountedOrNothing() {
        ChannelRules rules = rules(1, 0).with(CloseRule.every(Duration.ofSeconds(1)));
        FusionConfig config = owner.create(ROOM, rules).join().value().orElseThrow();
        assertAgrees(OWNER, new Reading(0, 3, 9), sign(started(), OWNER, config, new Reading(0, 3, 9)));
        assertAgrees(STRANGER, new Reading(0, 3, 9), sign(started(), STRANGER, config, new Reading(0, 4, 10)));
        rig.harness.advance(Duration.ofMinutes(1));
        assertSignsNothing(FusionStatus.ROUND_CLOSED, config, new Reading(1, 3, 9));
    }

    private void assertSignsNothing(FusionStatus expected, FusionConfig config, Reading reading) {
        Answer<SignedReading> answer = sign(started(), OWNER, config, reading);
        assertTrue(answer.is(expected), answer::toString);
        assertEquals(Optional.empty(), answer.value());
    }

    @Test
    void aSensorSignsNothingThatDoesNotCount() {
        FusionConfig old = owner.create(ROOM, rules(1, 0)).join().value().orElseThrow();
        assertSignsNothing(FusionStatus.BEYOND_THE_LIMITS, old, new Reading(0, 3, 9_999));
        assertSignsNothing(FusionStatus.FIRST_READING_STANDS, old, new Reading(0, 3, 9));
        assertSignsNothing(FusionStatus.ROUND_TOO_FAR_AHEAD, old, new Reading(9_999, 3, 9));
        owner.close(ROOM, List.of(1L)).join();
        FusionConfig config =
                owner.reconfigure(ROOM, rules(1, 0)).join().value().orElseThrow();
        assertSignsNothing(FusionStatus.SIGNED_UNDER_OTHER_RULES, old, new Reading(2, 3, 9));
        assertSignsNothing(FusionStatus.ROUND_CLOSED, config, new Reading(1, 3, 9));
        assertThrows(IllegalArgumentException.class, () -> sign(owner, STRANGER, config, new Reading(2, 3, 9)));
    }

    private static Interval bounds(List<RoundAnswer> answers) {
        return ((Fused) answers.get(0).round().orElseThrow().result()).bounds();
    }

    @Test
    void subscribersReceiveClosedRounds() {
        List<ClosedRound> heard = new ArrayList<>();
        owner.create(ROOM, rules(1, 0)).join();
        Client.Subscription subscription = owner.listen(ROOM, heard::add);
        owner.close(ROOM, List.of(0L)).join();
        subscription.close();
        owner.close(ROOM, List.of(1L)).join();
        assertEquals(List.of(rig.service().round(ROOM, 0).orElseThrow()), heard);
    }

    @Test
    void anOwnerIsNotifiedOfADisplacedChannel() {
        rig.harness.advanceTo(1);
        owner.create("attic", rules(1, 0)).join();
        for (int i = 1; i < FusionLimits.CHANNEL_LEASES.places(); i++) {
            client(ServiceHarness.identity("owner " + i % 8))
                    .create("channel-" + i, rules(1, 0))
                    .join();
        }
        List<String> removed = new ArrayList<>();
        owner.onRemovals(removed::add);
        rig.harness.advanceTo(1 + FusionLimits.CHANNEL_LEASES.graceMicros());
        assertTrue(owner.create(ROOM, rules(1, 0)).join().isDone());
        assertEquals(List.of("attic"), removed);
    }

    @Test
    void aRefusalIsAnAnswerAndNoException() {
        Answer<FusionConfig> answer = owner.reconfigure(ROOM, rules(4, 1)).join();
        assertFalse(answer.isDone());
        assertTrue(answer.is(FusionStatus.UNKNOWN_CHANNEL));
        assertEquals(Optional.empty(), answer.value());
    }

    @Test
    void queriesAreReadsAndAreNotOrdered() {
        owner.create(ROOM, rules(1, 0)).join().orThrow();
        owner.close(ROOM, List.of(0L)).join().orThrow();
        long sequence = rig.harness.sequence();
        Stream.of(
                        first.config(ROOM),
                        first.round(ROOM, 0),
                        first.rounds(ROOM, List.of(0L)),
                        first.evidence(ROOM, sensor(1).id()))
                .forEach(answer -> assertTrue(answer.join().isDone()));
        assertEquals(sequence, rig.harness.sequence());
    }
}
