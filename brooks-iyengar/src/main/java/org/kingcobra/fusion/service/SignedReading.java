package org.kingcobra.fusion.service;

import com.google.protobuf.ByteString;
import java.util.Optional;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientKey;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.SignatureCheck;
import org.kingcobra.bft.schema.RecordCodec;

/**
 * A signed reading that a sensor sends directly to a receiver that cannot wait for the round to close. If the sensor
 * submits a different reading to the group, the receiver can prove the equivocation with
 * {@link FusionRequests.ShowReading}.
 *
 * @param signer the key that has signed. Its client is the sensor, whose id {@code ClientRequests.ClientOf} returns
 * @param receiver the receiver's id. The signature covers it, so the group refuses a later key here
 * @param rules the digest of the configuration under which it was read
 */
public record SignedReading(
        ClientKey signer, ClientId receiver, String channel, Digest rules, Reading reading, ByteString signature) {
    private static final RecordCodec<SignedReading> CODEC = RecordCodec.of(SignedReading.class);

    private static final ByteString DOMAIN = ByteString.copyFromUtf8("kingcobra reading to one receiver 1");

    public SignedReading {
        ChannelNames.checkFull(channel);
    }

    /**
     * Signs any reading for the group with this id. If another one counts in the group, the receiver can prove it. A
     * sensor's program should call {@link FusionClient#sign}, which asks the group first.
     */
    public static SignedReading of(
            Identity sensor, Digest group, ClientId receiver, FusionConfig config, Reading reading) {
        ClientKey signer = ClientKey.of(sensor.id());
        Digest signed = digest(group, signer, receiver, config.digest(), reading);
        return new SignedReading(signer, receiver, config.channel(), config.digest(), reading, sensor.sign(signed));
    }

    /** Whether the {@link #signer} signed this for the group with this id. Anybody can verify this offline. */
    public boolean isSigned(Digest group, SignatureCheck signatures) {
        return signatures.verify(signer.asId(), digest(group, signer, receiver, rules, reading), signature);
    }

    public ByteString encode() {
        return CODEC.encode(this);
    }

    /** Decodes a reading without verifying its signature, or returns empty for invalid bytes. */
    public static Optional<SignedReading> decode(ByteString bytes) {
        return CODEC.tryDecode(bytes);
    }

    /** The digest of the rules covers the channel's name. */
    private static Digest digest(Digest group, ClientKey signer, ClientId receiver, Digest rules, Reading reading) {
        return Digest.hasher()
                .addSized(DOMAIN)
                .add(group)
                .add(signer.bytes())
                .add(receiver.key())
                .add(rules)
                .add(reading.round())
                .add(reading.lo())
                .add(reading.hi())
                .digest();
    }
}
