package org.kingcobra.fusion.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.fusion.service.FusionRig.ROOM;
import static org.kingcobra.fusion.service.FusionRig.sensor;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.IncompatibleServicesException;
import org.kingcobra.bft.internal.execution.governance.ReleaseState;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.storage.Release;
import org.kingcobra.bft.internal.storage.state.Page;
import org.kingcobra.bft.internal.storage.state.StateImage;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.fusion.service.FusionRequests.CloseRounds;
import org.kingcobra.fusion.service.FusionRequests.CreateChannel;
import org.kingcobra.fusion.service.FusionRequests.DeleteChannel;
import org.kingcobra.fusion.service.FusionRequests.GetChannel;
import org.kingcobra.fusion.service.FusionRequests.GetEvidence;
import org.kingcobra.fusion.service.FusionRequests.GetReading;
import org.kingcobra.fusion.service.FusionRequests.GetRound;
import org.kingcobra.fusion.service.FusionRequests.GetRounds;
import org.kingcobra.fusion.service.FusionRequests.ReconfigureChannel;
import org.kingcobra.fusion.service.FusionRequests.ShowReading;
import org.kingcobra.fusion.service.FusionRequests.SubmitReadings;

/**
 * Any bytes decode to a value or a reason, and a refusal changes no state. The harness rethrows, so a service that
 * throws fails.
 */
class DecodingProperties {
    private final FusionRig rig = FusionRig.of(3, 1);

    private List<ByteString> commands() {
        return Stream.of(
                        new CreateChannel("attic", FusionRig.rules(3, 1)),
                        new ReconfigureChannel(ROOM, FusionRig.rules(3, 1)),
                        new SubmitReadings(rig.config(), List.of(new Reading(0, 1, 2), new Reading(1, 3, 4))),
                        new CloseRounds(ROOM, List.of(0L, 1L)),
                        new GetChannel(ROOM),
                        new GetRounds(ROOM, List.of(0L)),
                        new GetRound(ROOM, 0),
                        new GetReading(ROOM, rig.config().digest(), sensor(1).id(), 0),
                        new GetEvidence(ROOM, sensor(1).id()),
                        new DeleteChannel("attic"),
                        new ShowReading(rig.told(1, FusionRig.OWNER, new Reading(0, 1, 2))))
                .map(NamedRequest::payloadOf)
                .toList();
    }

    private void assertTotal(ByteString payload) {
        for (var sender : List.of(FusionRig.OWNER, sensor(1))) {
            Digest before = rig.root();
            Reply reply = rig.execute(sender, payload);
            if (!reply.effective()) {
                assertEquals(before, rig.root());
            }
        }
    }

    @Property(tries = 200)
    void anyBytesAreAnsweredAndARefusalChangesNothing(
            @ForAll @IntRange(max = 10) int which, @ForAll @Size(max = 64) byte[] bytes) {
        assertTotal(ByteString.copyFrom(bytes));
        String name = NamedRequest.decode(commands().get(which)).orElseThrow().name();
        assertTotal(new NamedRequest(name, ByteString.copyFrom(bytes)).encode());
    }

    @Property(tries = 400)
    void aDamagedCommandIsAnsweredAndARefusalChangesNothing(
            @ForAll @IntRange(max = 10) int which, @ForAll @IntRange(max = 4_000) int place, @ForAll byte value) {
        byte[] bytes = commands().get(which).toByteArray();
        bytes[place % bytes.length] = value;
        assertTotal(ByteString.copyFrom(bytes));
    }

    @Property(tries = 200)
    void aTruncatedCommandIsAnswered(@ForAll @IntRange(max = 10) int which, @ForAll @IntRange(max = 4_000) int length) {
        ByteString whole = commands().get(which);
        assertTotal(whole.substring(0, length % whole.size()));
    }

    @Property(tries = 300)
    void anyBytesAreAProofOrNone(@ForAll @Size(max = 64) byte[] bytes) {
        ByteString content = ByteString.copyFrom(bytes);
        EquivocationProof.decode(content)
                .ifPresent(proof ->
                        assertFalse(proof.isAgainst(sensor(1).id(), ServiceHarness.groupId(), Ed25519.fastest())));
        ContractEvidence.decode(content).ifPresent(ContractEvidence::encode);
    }

    @Property(tries = 300)
    void anyBytesAreAValueOfStateOrMalformed(@ForAll @Size(max = 48) byte[] bytes) {
        ByteString content = ByteString.copyFrom(bytes);
        for (Codec<?> codec : Services.declarations(FusionService.MOUNT).stream()
                .flatMap(declared -> Stream.concat(Stream.of(declared.type()), declared.result().stream()))
                .toList()) {
            assertDecodesTotally(codec, content);
        }
    }

    private static <T> void assertDecodesTotally(Codec<T> codec, ByteString content) {
        try {
            T value = codec.decode(content);
            assertEquals(value, codec.decode(codec.encode(value)));
        } catch (MalformedStateException e) {
            assertTrue(Optional.ofNullable(e.getMessage()).orElse("").contains("expected"), e::toString);
        }
    }

    @Property(tries = 100)
    void aDamagedSnapshotIsRestoredOrMalformed(@ForAll @IntRange(max = 100_000) int place, @ForAll byte value)
            throws MalformedStateException {
        FusionRig busy = busyRig();
        StateImage state = busy.harness.unwrap(BatchExecutor.class).snapshot();
        List<Page> pages = new ArrayList<>(state.pages());
        byte[] page = pages.get(place % pages.size()).bytes().toByteArray();
        byte[] bytes = Arrays.copyOf(page, Math.max(1, page.length));
        bytes[place % bytes.length] = value;
        pages.set(place % pages.size(), Page.of(ByteString.copyFrom(bytes)));
        SortedMap<String, Digest> roots = busy.harness.stateRoots();
        StateImage damaged = new StateImage(state.summary(), pages);
        try {
            busy.harness.unwrap(BatchExecutor.class).restore(damaged);
            busy.harness.stateRoots();
        } catch (MalformedStateException e) {
            assertTrue(!roots.isEmpty());
        } catch (IncompatibleServicesException e) { // The damage has made it the valid state of a later release.
            assertTrue(ReleaseState.of(damaged).last() > Release.NUMBER, e::toString);
        }
    }

    private static FusionRig busyRig() {
        FusionRig busy = FusionRig.of(3, 1);
        busy.submitAll(0, new long[] {1, 2}, new long[] {1, 2}, new long[] {5, 6});
        busy.close(0L);
        busy.submit(1, 1, 1, 2);
        busy.submit(2, 1, 1, 2);
        busy.submit(2, 1, 1, 3);
        busy.submit(3, 1, 2, 1);
        return busy;
    }
}
