package org.kingcobra.fusion.service;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Optional;
import org.apiguardian.api.API;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;

/**
 * A measurement given as a single value instead of an interval. The service derives the round from the channel's
 * period, and the interval from the channel's configured half-width.
 *
 * @param sensor its name in the channel
 * @param value in the channel's physical unit. Its interval is rounded outward to the channel's scale
 * @param time when it was measured; the agreed time if empty
 * @param unit if present, the value counts only in a channel with this unit
 * @param signature of the sensor's key, so that any other client can submit the value: see {@link #signedBy}
 * @param heldSince when it was measured, if a bridge repeats it for the later round of {@code time}: see
 *     {@link #heldAt}
 */
@API(status = API.Status.STABLE)
public record SensorValue(
        String sensor,
        BigDecimal value,
        Optional<Instant> time,
        Optional<String> unit,
        Optional<ByteString> signature,
        Optional<Instant> heldSince) {
    private static final int DIGITS_MAX = 100;
    private static final int SIGNATURE_BYTES = 64;
    private static final Instant TIME_MAX = Instant.parse("9999-12-31T00:00:00Z");

    /**
     * Checks the values.
     *
     * @param sensor the sensor's name
     * @param value the measurement, in the physical unit
     * @param time when it was measured, or empty for the agreed time
     * @param unit the unit that the channel must have, or empty for any
     * @param signature the device's signature, or empty if the client signs for it
     * @param heldSince when a held value was measured
     * @throws IllegalArgumentException if one is out of range, there is a signature without a time, or a held value is signed or
     *     precedes its measurement
     */
    public SensorValue {
        NameValidator.check(sensor);
        checkArgument(
                Math.abs((long) value.scale()) <= DIGITS_MAX
                        && value.unscaledValue().bitLength() <= 4 * DIGITS_MAX,
                "expected a value of at most %s digits",
                DIGITS_MAX);
        time.ifPresent(at -> checkArgument(
                !at.isBefore(Instant.EPOCH) && at.isBefore(TIME_MAX), "expected a time from 1970 to 9999, got %s", at));
        checkArgument(
                unit.orElse("").length() <= FusionLimits.UNIT_LENGTH_MAX,
                "expected a unit of at most %s characters",
                FusionLimits.UNIT_LENGTH_MAX);
        checkArgument(
                signature.isEmpty() || (time.isPresent() && signature.get().size() == SIGNATURE_BYTES),
                "expected a signature of %s bytes, together with a time",
                SIGNATURE_BYTES);
        heldSince.ifPresent(since -> checkArgument(
                signature.isEmpty()
                        && !since.isBefore(Instant.EPOCH)
                        && time.filter(at -> !at.isBefore(since)).isPresent(),
                "expected a held value without a signature, and with a time from %s on",
                since));
    }

    /**
     * A value that is not held.
     *
     * @param unit the unit that the channel must have, or empty for any
     * @param signature the device's signature, or empty if the client signs for it
     * @param sensor the sensor's name
     * @param value the measurement, in the physical unit
     * @param time when it was measured, or empty for the agreed time
     */
    public SensorValue(
            String sensor,
            BigDecimal value,
            Optional<Instant> time,
            Optional<String> unit,
            Optional<ByteString> signature) {
        this(sensor, value, time, unit, signature, Optional.empty());
    }

    /**
     * A value for the current round.
     *
     * @param sensor the sensor's name
     * @param value the measurement, in the physical unit
     * @return a value without a time, a unit or a signature
     */
    public static SensorValue of(String sensor, BigDecimal value) {
        return new SensorValue(sensor, value, Optional.empty(), Optional.empty(), Optional.empty());
    }

    /**
     * The same value at a moment, without a signature.
     *
     * @param measured when the value was measured
     * @return a copy with this time
     */
    public SensorValue at(Instant measured) {
        return new SensorValue(sensor, value, Optional.of(measured), unit, Optional.empty());
    }

    /**
     * Repeats this measurement in the round of a later moment. It is fused in each round, but is evidence for alarms only once.
     * Only the bridge of a {@linkplain ChannelRules.Sensor#bridged bridged} sensor may submit it.
     *
     * @param later a moment in the later round
     * @return a copy that is marked as held
     * @throws IllegalArgumentException if the value has no time, or was measured after that moment
     */
    public SensorValue heldAt(Instant later) {
        checkArgument(time.isPresent(), "a held value needs the time of its measurement: call at() first");
        return new SensorValue(sensor, value, Optional.of(later), unit, Optional.empty(), heldSince.or(() -> time));
    }

    /**
     * Signs the text {@code kingcobra-value-1 GROUP CHANNEL SENSOR MILLISECONDS VALUE UNIT}. A bridge can then withhold the
     * value, but cannot change it. The signature stays valid under new rules with the same unit.
     *
     * @param device the sensor's own key
     * @param group {@link org.kingcobra.bft.Client#groupId()}
     * @param config the channel's configuration
     * @return a copy with the signature
     * @throws IllegalArgumentException if the value has no time, or is held
     */
    public SensorValue signedBy(Identity device, Digest group, FusionConfig config) {
        checkArgument(time.isPresent(), "a signed value needs a time: call at() first");
        return new SensorValue(
                sensor, value, time, unit, Optional.of(device.sign(signedText(group, config))), heldSince);
    }

    /** Only the last field can hold a space. The text is longer than a digest, so it is no other signed message. */
    ByteString signedText(Digest group, FusionConfig config) {
        return ByteString.copyFromUtf8(String.join(
                " ",
                "kingcobra-value-1",
                HexFormat.of().formatHex(group.bytes().toByteArray()),
                config.channel(),
                sensor,
                Long.toString(time.orElseThrow().toEpochMilli()),
                value.toPlainString(),
                config.rules().unit().name()));
    }
}
