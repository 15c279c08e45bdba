package org.kingcobra.fusion.service;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import java.util.Optional;
import org.kingcobra.bft.crypto.SignatureCheck;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.state.Codec;

/**
 * A reading that a sensor signed to one receiver, outside the order: for receivers that cannot wait for the round to close. If the sensor
 * sends the order something else, the receiver shows this ({@link FusionClient#show}), and it is the sensor's own proof against it.
 *
 * @param rules the digest of the configuration under which it was read
 */
public record SignedReading(
        ClientId sensor, ClientId receiver, String channel, Digest rules, Reading reading, ByteString signature) {
    static final Codec<SignedReading> CODEC = Codec.message(
            org.kingcobra.fusion.wire.SignedReading.parser(), SignedReading::toMessage, SignedReading::fromMessage);

    private static final ByteString DOMAIN = ByteString.copyFromUtf8("kingcobra reading to one receiver 1");

    public SignedReading {
        checkArgument(LegalNames.isLegal(channel), "expected the name of a channel, got %s", channel);
    }

    /**
     * Signs any reading for the group with this id. If another one counts in the order, the receiver can prove it. A sensor's program
     * calls {@link FusionClient#sign}, which asks the order first.
     */
    public static SignedReading of(
            Identity sensor, Digest group, ClientId receiver, FusionConfig config, Reading reading) {
        Digest signed = digest(group, sensor.id(), receiver, config.digest(), reading);
        return new SignedReading(
                sensor.id(), receiver, config.channel(), config.digest(), reading, sensor.sign(signed));
    }

    /** Whether the sensor signed this for the group with this id. Pure: anybody can check it offline. */
    public boolean isSigned(Digest group, SignatureCheck signatures) {
        return signatures.verify(sensor, digest(group, sensor, receiver, rules, reading), signature);
    }

    public ByteString encode() {
        return CODEC.encode(this);
    }

    /** Empty for bytes that are no signed reading. */
    public static Optional<SignedReading> decode(ByteString bytes) {
        return Decoding.attempt(() -> CODEC.decode(bytes));
    }

    /** The rules name the channel. */
    private static Digest digest(Digest group, ClientId sensor, ClientId receiver, Digest rules, Reading reading) {
        return Digest.hasher()
                .addSized(DOMAIN)
                .add(group)
                .add(sensor.key())
                .add(receiver.key())
                .add(rules)
                .add(reading.round())
                .add(reading.lo())
                .add(reading.hi())
                .digest();
    }

    org.kingcobra.fusion.wire.SignedReading toMessage() {
        return org.kingcobra.fusion.wire.SignedReading.newBuilder()
                .setSensor(sensor.key())
                .setReceiver(receiver.key())
                .setChannel(channel)
                .setRules(rules.bytes())
                .setRound(reading.round())
                .setLo(reading.lo())
                .setHi(reading.hi())
                .setSignature(signature)
                .build();
    }

    /** Throws {@link IllegalArgumentException} for a message that is no value. */
    static SignedReading fromMessage(org.kingcobra.fusion.wire.SignedReading message) {
        return new SignedReading(
                new ClientId(message.getSensor()),
                new ClientId(message.getReceiver()),
                message.getChannel(),
                new Digest(message.getRules()),
                new Reading(message.getRound(), message.getLo(), message.getHi()),
                message.getSignature());
    }
}
