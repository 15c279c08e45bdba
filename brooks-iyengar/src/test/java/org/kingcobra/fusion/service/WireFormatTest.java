package org.kingcobra.fusion.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.kingcobra.fusion.service.FusionRig.OWNER;
import static org.kingcobra.fusion.service.FusionRig.ROOM;
import static org.kingcobra.fusion.service.FusionRig.sensor;

import com.google.common.base.Splitter;
import com.google.common.io.Resources;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.fusion.HalfWidth;
import org.kingcobra.fusion.service.FusionRequests.CloseRounds;
import org.kingcobra.fusion.service.FusionRequests.CreateChannel;
import org.kingcobra.fusion.service.FusionRequests.DeleteChannel;
import org.kingcobra.fusion.service.FusionRequests.ExcludeSensor;
import org.kingcobra.fusion.service.FusionRequests.GetChannel;
import org.kingcobra.fusion.service.FusionRequests.GetEvidence;
import org.kingcobra.fusion.service.FusionRequests.GetReading;
import org.kingcobra.fusion.service.FusionRequests.GetRound;
import org.kingcobra.fusion.service.FusionRequests.GetRounds;
import org.kingcobra.fusion.service.FusionRequests.IncludeSensor;
import org.kingcobra.fusion.service.FusionRequests.ReconfigureChannel;
import org.kingcobra.fusion.service.FusionRequests.SetHalfWidth;
import org.kingcobra.fusion.service.FusionRequests.ShowReading;
import org.kingcobra.fusion.service.FusionRequests.SubmitReadings;
import org.kingcobra.fusion.service.FusionRequests.SubmitValues;

/**
 * The bytes of each command. A difference breaks every signed envelope and every proof that anybody has kept: change
 * the golden file only with a new version of the format.
 */
class WireFormatTest {
    private static Map<String, ByteString> commands() {
        FusionConfig config = FusionConfig.first(ROOM, OWNER.id(), FusionRig.rules(3, 1));
        Map<String, ByteString> commands = new LinkedHashMap<>();
        commands.put("create", NamedRequest.payloadOf(new CreateChannel(ROOM, config.rules())));
        commands.put(
                "reconfigure",
                NamedRequest.payloadOf(
                        new ReconfigureChannel(ROOM, config.rules().from(7))));
        commands.put(
                "submit",
                NamedRequest.payloadOf(
                        new SubmitReadings(config, List.of(new Reading(0, -27, 67), new Reading(300, 0, 32)))));
        SensorValue value = SensorValue.of("S1", new BigDecimal("21.50"))
                .at(Instant.ofEpochSecond(300))
                .signedBy(sensor(1), ServiceHarness.groupId(), config);
        commands.put("values", NamedRequest.payloadOf(new SubmitValues(ROOM, List.of(value))));
        commands.put("close", NamedRequest.payloadOf(new CloseRounds(ROOM, List.of(0L, 300L))));
        commands.put("get-channel", NamedRequest.payloadOf(new GetChannel(ROOM)));
        commands.put("get-rounds", NamedRequest.payloadOf(new GetRounds(ROOM, List.of(0L, 300L))));
        commands.put("get-round", NamedRequest.payloadOf(new GetRound(ROOM, 300)));
        commands.put(
                "get-reading",
                NamedRequest.payloadOf(
                        new GetReading(ROOM, config.digest(), sensor(1).id(), 300)));
        commands.put(
                "get-evidence",
                NamedRequest.payloadOf(new GetEvidence(ROOM, sensor(1).id())));
        commands.put("half-width", NamedRequest.payloadOf(new SetHalfWidth(ROOM, HalfWidth.parse("0.5+2%"))));
        commands.put("exclude", NamedRequest.payloadOf(new ExcludeSensor(ROOM, "S1")));
        commands.put("include", NamedRequest.payloadOf(new IncludeSensor(ROOM, "S1")));
        commands.put("delete", NamedRequest.payloadOf(new DeleteChannel(ROOM)));
        SignedReading told =
                SignedReading.of(sensor(1), ServiceHarness.groupId(), OWNER.id(), config, new Reading(300, -27, 67));
        commands.put("show", NamedRequest.payloadOf(new ShowReading(told)));
        commands.put("proof", new EquivocationProof(told, 0, 32).encode());
        commands.put("rules-digest", config.digest().bytes());
        return commands;
    }

    @Test
    void everyCommandKeepsItsBytes() throws IOException {
        String golden = Resources.toString(Resources.getResource("fusion-commands.hex"), StandardCharsets.UTF_8);
        StringBuilder actual = new StringBuilder();
        commands()
                .forEach((name, bytes) -> actual.append(name)
                        .append(' ')
                        .append(HexFormat.of().formatHex(bytes.toByteArray()))
                        .append('\n'));
        assertEquals(
                Splitter.on('\n').splitToList(golden.strip()),
                Splitter.on('\n').splitToList(actual.toString().strip()));
    }

    @Test
    void statusesKeepTheirNamesAndPositions() {
        assertEquals(
                "[ACCEPTED, UNKNOWN_CHANNEL, CHANNEL_EXISTS, NOT_THE_OWNER, "
                        + "UNKNOWN_SENSOR, SIGNED_UNDER_OTHER_RULES, ROUND_CLOSED, ROUND_TOO_FAR_AHEAD, DUPLICATE, "
                        + "BEYOND_THE_LIMITS, FIRST_READING_STANDS, ROUND_STILL_OPEN, ROUND_FORGOTTEN, "
                        + "SIGNED_TO_SOMEBODY_ELSE, NOTHING_TO_COMPARE, READINGS_AGREE, SIGNATURE_DOES_NOT_VERIFY, "
                        + "NOT_THE_SENSORS_KEY, OTHER_UNIT, TAKES_NO_VALUES, PERIOD_IS_FIXED, HOLD_NEEDS_A_BRIDGE, "
                        + "SENSOR_EXCLUDED, NO_SENSOR_LEFT, HALF_WIDTH_OUT_OF_RANGE, SIGNER_REVOKED]",
                Arrays.toString(FusionStatus.values()));
    }
}
