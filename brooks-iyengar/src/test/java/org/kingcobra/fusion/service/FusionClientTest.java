package org.kingcobra.fusion.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.fusion.service.FusionRig.OUTSIDER;
import static org.kingcobra.fusion.service.FusionRig.OWNER;
import static org.kingcobra.fusion.service.FusionRig.ROOM;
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
import org.kingcobra.fusion.service.FusionRequests.CloseRounds;
import org.kingcobra.fusion.service.FusionRequests.CreateChannel;
import org.kingcobra.fusion.service.FusionRequests.DeleteChannel;
import org.kingcobra.fusion.service.FusionRequests.GetChannel;
import org.kingcobra.fusion.service.FusionRequests.GetEvidence;
import org.kingcobra.fusion.service.FusionRequests.GetRound;
import org.kingcobra.fusion.service.FusionRequests.GetRounds;
import org.kingcobra.fusion.service.FusionRequests.ReconfigureChannel;
import org.kingcobra.fusion.service.FusionRequests.RoundAnswer;
import org.kingcobra.fusion.service.FusionRequests.ShowReading;
import org.kingcobra.fusion.service.FusionRequests.SubmitReadings;

class FusionClientTest {
    private final FusionRig rig = FusionRig.empty();
    private final Client owner = client(OWNER);
    private final Client first = client(sensor(1));

    private Client client(Identity sender) {
        return rig.client(sender);
    }

    @Test
    void aChannelIsCreatedFilledClosedAndReadWithoutTouchingTheWire() {
        FusionConfig config = owner.submit(new CreateChannel(ROOM, rules(1, 0)))
                .join()
                .value()
                .orElseThrow();
        assertEquals(
                Optional.of(config), first.submit(new GetChannel(ROOM)).join().value());
        Answer<List<FusionStatus>> submitted = first.submit(new SubmitReadings(config, List.of(new Reading(0, 3, 9))))
                .join();
        assertTrue(submitted.isDone());
        assertEquals(Optional.of(List.of(FusionStatus.ACCEPTED)), submitted.value());
        List<RoundAnswer> closed =
                owner.submit(new CloseRounds(ROOM, List.of(0L))).join().value().orElseThrow();
        assertEquals(new Interval(3, 9), bounds(closed));
        assertEquals(
                closed,
                first.submit(new GetRounds(ROOM, List.of(0L))).join().value().orElseThrow());
        assertEquals(
                rig.service().round(ROOM, 0),
                first.submit(new GetRound(ROOM, 0)).join().value());
        FusionConfig second = owner.submit(new ReconfigureChannel(ROOM, rules(3, 1)))
                .join()
                .value()
                .orElseThrow();
        assertEquals(2, second.epoch());
        assertEquals(
                1,
                owner.submit(new GetEvidence(ROOM, sensor(1).id()))
                        .join()
                        .value()
                        .orElseThrow()
                        .record()
                        .counts()
                        .compared());
        assertTrue(owner.submit(new DeleteChannel(ROOM)).join().isDone());
        assertTrue(first.submit(new GetChannel(ROOM)).join().is(FusionStatus.UNKNOWN_CHANNEL));
    }

    /** Starts the first sensor's program anew, or on another device. Nothing is kept on a disk. */
    private Client started() {
        return client(sensor(1));
    }

    private static Answer<SignedReading> sign(Client sensor, Identity receiver, FusionConfig config, Reading reading) {
        return new FusionClient(sensor)
                .sign(sensor(1), ServiceHarness.groupId(), receiver.id(), config, reading)
                .join();
    }

    private void assertAgrees(Identity receiver, Reading expected, Answer<SignedReading> told) {
        assertEquals(Optional.of(expected), told.value().map(SignedReading::reading));
        assertTrue(client(receiver)
                .submit(new ShowReading(told.value().orElseThrow()))
                .join()
                .is(FusionStatus.READINGS_AGREE));
        assertEquals(List.of(), rig.accused);
    }

    @Test
    void aSensorThatStartsAnewAndMeasuresAgainContradictsNoReceiver() {
        FusionConfig config = owner.submit(new CreateChannel(ROOM, rules(1, 0)))
                .join()
                .value()
                .orElseThrow();
        Answer<SignedReading> early = sign(started(), OWNER, config, new Reading(0, 3, 9));
        assertTrue(started()
                .submit(new SubmitReadings(config, List.of(new Reading(0, 4, 10))))
                .join()
                .is(FusionStatus.FIRST_READING_STANDS));
        assertAgrees(OWNER, new Reading(0, 3, 9), early);
        assertAgrees(OWNER, new Reading(0, 3, 9), sign(started(), OWNER, config, new Reading(0, 5, 11)));
        assertEquals(
                early.value(), SignedReading.decode(early.value().orElseThrow().encode()));
    }

    @Test
    void twoDevicesOfASensorSignTheSameReadingToTwoReceivers() {
        FusionConfig config = owner.submit(new CreateChannel(ROOM, rules(1, 0)))
                .join()
                .value()
                .orElseThrow();
        Client one = started();
        Client other = started();
        Answer<SignedReading> first = sign(one, OWNER, config, new Reading(0, 3, 9));
        Answer<SignedReading> second = sign(other, OUTSIDER, config, new Reading(0, 4, 10));
        assertAgrees(OWNER, new Reading(0, 3, 9), first);
        assertAgrees(OUTSIDER, new Reading(0, 3, 9), second);
    }

    /** The first reading completes its round, so the second receiver asks after the end. */
    @Test
    void inAClosedRoundASensorSignsWhatCountedOrNothing() {
        ChannelRules rules = rules(1, 0).with(CloseRule.every(Duration.ofSeconds(1)));
        FusionConfig config =
                owner.submit(new CreateChannel(ROOM, rules)).join().value().orElseThrow();
        assertAgrees(OWNER, new Reading(0, 3, 9), sign(started(), OWNER, config, new Reading(0, 3, 9)));
        assertAgrees(OUTSIDER, new Reading(0, 3, 9), sign(started(), OUTSIDER, config, new Reading(0, 4, 10)));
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
        FusionConfig old = owner.submit(new CreateChannel(ROOM, rules(1, 0)))
                .join()
                .value()
                .orElseThrow();
        assertSignsNothing(FusionStatus.BEYOND_THE_LIMITS, old, new Reading(0, 3, 9_999));
        assertSignsNothing(FusionStatus.FIRST_READING_STANDS, old, new Reading(0, 3, 9));
        assertSignsNothing(FusionStatus.ROUND_TOO_FAR_AHEAD, old, new Reading(9_999, 3, 9));
        owner.submit(new CloseRounds(ROOM, List.of(1L))).join();
        FusionConfig config = owner.submit(new ReconfigureChannel(ROOM, rules(1, 0)))
                .join()
                .value()
                .orElseThrow();
        assertSignsNothing(FusionStatus.SIGNED_UNDER_OTHER_RULES, old, new Reading(2, 3, 9));
        assertSignsNothing(FusionStatus.ROUND_CLOSED, config, new Reading(1, 3, 9));
        assertThrows(IllegalArgumentException.class, () -> sign(owner, OUTSIDER, config, new Reading(2, 3, 9)));
    }

    private static Interval bounds(List<RoundAnswer> answers) {
        return ((Fused) answers.get(0).round().orElseThrow().result()).bounds();
    }

    @Test
    void subscribersReceiveClosedRounds() {
        List<ClosedRound> heard = new ArrayList<>();
        owner.submit(new CreateChannel(ROOM, rules(1, 0))).join();
        Client.Subscription subscription = owner.on(ClosedRound.class, ROOM, heard::add);
        owner.submit(new CloseRounds(ROOM, List.of(0L))).join();
        subscription.close();
        owner.submit(new CloseRounds(ROOM, List.of(1L))).join();
        assertEquals(List.of(rig.service().round(ROOM, 0).orElseThrow()), heard);
    }

    @Test
    void aRefusalIsAnAnswerAndNoException() {
        Answer<FusionConfig> answer =
                owner.submit(new ReconfigureChannel(ROOM, rules(4, 1))).join();
        assertFalse(answer.isDone());
        assertTrue(answer.is(FusionStatus.UNKNOWN_CHANNEL));
        assertEquals(Optional.empty(), answer.value());
    }

    @Test
    void queriesAreReadsAndAreNotOrdered() {
        owner.call(new CreateChannel(ROOM, rules(1, 0)));
        owner.call(new CloseRounds(ROOM, List.of(0L)));
        long sequence = rig.harness.sequence();
        Stream.of(
                        first.submit(new GetChannel(ROOM)),
                        first.submit(new GetRound(ROOM, 0)),
                        first.submit(new GetRounds(ROOM, List.of(0L))),
                        first.submit(new GetEvidence(ROOM, sensor(1).id())))
                .forEach(answer -> assertTrue(answer.join().isDone()));
        assertEquals(sequence, rig.harness.sequence());
    }
}
