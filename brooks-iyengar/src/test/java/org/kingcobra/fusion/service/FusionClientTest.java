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

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Client.TopicEvent;
import org.kingcobra.bft.HostStatus;
import org.kingcobra.bft.OperationId;
import org.kingcobra.bft.ReplicaFault;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.HostCommands;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.fusion.FusionResult.Fused;
import org.kingcobra.fusion.Interval;
import org.kingcobra.fusion.service.FusionAnswer.RoundAnswer;

class FusionClientTest {
    private final FusionRig rig = FusionRig.empty();
    private final FusionClient owner = client(OWNER);
    private final FusionClient first = client(sensor(1));

    private FusionClient client(Identity who) {
        return new FusionClient(new DirectClient(rig, who));
    }

    @Test
    void aChannelIsCreatedFilledClosedAndReadWithoutTouchingTheWire() {
        FusionConfig config = owner.create(ROOM, rules(1, 0)).join().value().orElseThrow();
        assertEquals(Optional.of(config), first.config(ROOM).join().value());
        FusionAnswer<List<FusionStatus>> submitted =
                first.submit(config, new Reading(0, 3, 9)).join();
        assertTrue(submitted.isDone());
        assertEquals(Optional.of(List.of(FusionStatus.ACCEPTED)), submitted.value());
        List<RoundAnswer> closed = owner.close(ROOM, List.of(0L)).join().value().orElseThrow();
        assertEquals(new Interval(3, 9), bounds(closed));
        assertEquals(closed, first.rounds(ROOM, List.of(0L)).join().value().orElseThrow());
        List<RoundAnswer> full = first.round(ROOM, 0).join().value().orElseThrow();
        assertEquals(rig.service().round(ROOM, 0), full.get(0).round());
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

    private static FusionAnswer<SignedReading> sign(
            FusionClient sensor, Identity receiver, FusionConfig config, Reading reading) {
        return sensor.sign(sensor(1), ServiceHarness.groupId(), receiver.id(), config, reading)
                .join();
    }

    private void assertAgrees(Identity receiver, Reading expected, FusionAnswer<SignedReading> told) {
        assertEquals(Optional.of(expected), told.value().map(SignedReading::reading));
        assertTrue(client(receiver).show(told.value().orElseThrow()).join().is(FusionStatus.READINGS_AGREE));
        assertEquals(List.of(), rig.accused);
    }

    @Test
    void aSensorThatStartsAnewAndMeasuresAgainContradictsNoReceiver() {
        FusionConfig config = owner.create(ROOM, rules(1, 0)).join().value().orElseThrow();
        FusionAnswer<SignedReading> early = sign(started(), OWNER, config, new Reading(0, 3, 9));
        assertTrue(started().submit(config, new Reading(0, 4, 10)).join().is(FusionStatus.FIRST_READING_STANDS));
        assertAgrees(OWNER, new Reading(0, 3, 9), early);
        assertAgrees(OWNER, new Reading(0, 3, 9), sign(started(), OWNER, config, new Reading(0, 5, 11)));
        assertEquals(
                early.value(), SignedReading.decode(early.value().orElseThrow().encode()));
    }

    @Test
    void twoDevicesOfASensorTellTwoReceiversTheSame() {
        FusionConfig config = owner.create(ROOM, rules(1, 0)).join().value().orElseThrow();
        FusionClient one = started();
        FusionClient other = started();
        FusionAnswer<SignedReading> first = sign(one, OWNER, config, new Reading(0, 3, 9));
        FusionAnswer<SignedReading> second = sign(other, STRANGER, config, new Reading(0, 4, 10));
        assertAgrees(OWNER, new Reading(0, 3, 9), first);
        assertAgrees(STRANGER, new Reading(0, 3, 9), second);
    }

    /** The first reading completes its round, so the second receiver asks after the end. */
    @Test
    void inAClosedRoundASensorSignsWhatCountedOrNothing() {
        ChannelRules rules = rules(1, 0).with(CloseRule.WHEN_COMPLETE);
        FusionConfig config = owner.create(ROOM, rules).join().value().orElseThrow();
        assertAgrees(OWNER, new Reading(0, 3, 9), sign(started(), OWNER, config, new Reading(0, 3, 9)));
        assertAgrees(STRANGER, new Reading(0, 3, 9), sign(started(), STRANGER, config, new Reading(0, 4, 10)));
        owner.close(ROOM, List.of(1L)).join();
        assertSignsNothing(FusionStatus.ROUND_CLOSED, config, new Reading(1, 3, 9));
    }

    private void assertSignsNothing(FusionStatus expected, FusionConfig config, Reading reading) {
        FusionAnswer<SignedReading> answer = sign(started(), OWNER, config, reading);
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
    void closedRoundsAreHeard() {
        List<ClosedRound> heard = new ArrayList<>();
        owner.create(ROOM, rules(1, 0)).join();
        Client.Subscription subscription = owner.listen(ROOM, heard::add);
        owner.close(ROOM, List.of(0L)).join();
        subscription.close();
        owner.close(ROOM, List.of(1L)).join();
        assertEquals(List.of(rig.service().round(ROOM, 0).orElseThrow()), heard);
    }

    @Test
    void anOwnerHearsWhichChannelMadeRoomForAnother() {
        rig.harness.advanceTo(1);
        owner.create("attic", rules(1, 0)).join();
        for (int i = 1; i < FusionLimits.PLACES.places(); i++) {
            client(ServiceHarness.identity("owner " + i % 8))
                    .create("channel-" + i, rules(1, 0))
                    .join();
        }
        List<String> removed = new ArrayList<>();
        owner.onRemovals(removed::add);
        rig.harness.advanceTo(1 + FusionLimits.PLACES.graceMicros());
        assertTrue(owner.create(ROOM, rules(1, 0)).join().isDone());
        assertEquals(List.of("attic"), removed);
    }

    @Test
    void aRefusalIsAnAnswerAndNoException() {
        FusionAnswer<FusionConfig> answer = owner.create(ROOM, rules(4, 2)).join();
        assertFalse(answer.isDone());
        assertTrue(answer.is(FusionStatus.TAU_NOT_BELOW_HALF_OF_SENSORS));
        assertEquals(Optional.of(FusionStatus.TAU_NOT_BELOW_HALF_OF_SENSORS), answer.status());
        assertEquals(Optional.empty(), answer.value());
        assertEquals(Optional.empty(), first.config(ROOM).join().value());
    }

    @Test
    void whatTheHostRefusesHasNoFusionStatus() {
        FusionAnswer<List<FusionStatus>> answer =
                FusionAnswer.statuses(Reply.refused(HostStatus.EXPIRED, "words, no message"));
        assertEquals(Optional.empty(), answer.status());
        assertEquals(Optional.empty(), answer.value());
    }

    @Test
    void anAnswerOfALaterVersionHasNoValue() {
        Reply unknown = Reply.done(org.kingcobra.fusion.wire.SubmitReply.newBuilder()
                .addStatus(999)
                .build()
                .toByteString());
        assertEquals(Optional.empty(), FusionAnswer.statuses(unknown).value());
        assertEquals(
                Optional.empty(),
                FusionAnswer.config(Reply.done(ByteString.copyFromUtf8("\u0001garbage")))
                        .value());
    }

    /** Executes at once in the rig; hears what is published while it asks. */
    record DirectClient(FusionRig rig, Identity identity, List<Consumer<TopicEvent>> listeners) implements Client {
        DirectClient(FusionRig rig, Identity identity) {
            this(rig, identity, new ArrayList<>());
        }

        @Override
        public ClientId id() {
            return identity.id();
        }

        @Override
        public Digest groupId() {
            return ServiceHarness.groupId();
        }

        @Override
        public CompletableFuture<Reply> submit(int service, ByteString payload) {
            return CompletableFuture.completedFuture(execute(service, payload));
        }

        @Override
        public Reply execute(int service, ByteString payload) {
            assertEquals(FusionService.TAG, service);
            int before = rig.harness.events().size();
            Reply reply = rig.execute(identity, payload);
            List<TopicEvent> events = rig.harness.events();
            events.subList(before, events.size())
                    .forEach(event -> listeners.forEach(listener -> listener.accept(event)));
            return reply;
        }

        @Override
        public CompletableFuture<Reply> submitRead(int service, ByteString query) {
            return submit(HostCommands.TAG, HostCommands.read(service, query));
        }

        @Override
        public CompletableFuture<Reply> retry(OperationId operation) {
            throw new UnsupportedOperationException("nothing is lost here");
        }

        @Override
        public Subscription subscribe(String topic, Consumer<TopicEvent> listener) {
            Consumer<TopicEvent> ofTheTopic = event -> {
                if (event.topic().equals(topic)) {
                    listener.accept(event);
                }
            };
            listeners.add(ofTheTopic);
            return () -> listeners.remove(ofTheTopic);
        }

        @Override
        public List<ReplicaFault> faults() {
            return List.of();
        }

        @Override
        public void close() {
            listeners.clear();
        }
    }
}
