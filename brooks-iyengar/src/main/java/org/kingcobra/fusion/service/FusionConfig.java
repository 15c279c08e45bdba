package org.kingcobra.fusion.service;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import java.util.Optional;
import org.apiguardian.api.API;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.fusion.service.ChannelRules.Sensor;

/**
 * One version (<i>epoch</i>) of a channel's configuration.
 *
 * <p>Sensors include its {@link #digest()} in the readings that they sign. A reading is therefore never evaluated under
 * settings that were changed after it was signed.
 *
 * @param channel the full name, which clients use. For a service's channel it is {@code SERVICE/NAME}
 * @param owner the client that created the channel, or an id without a private key that stands for the {@link #service()}
 * @param epoch unique in the group to each creation and reconfiguration, ascending from {@link #FIRST_EPOCH}. A new half-width
 *     changes only the digest
 * @param rules the owner's settings
 */
@API(status = API.Status.STABLE)
public record FusionConfig(String channel, ClientId owner, long epoch, ChannelRules rules) {
    /** The epoch of a group's first channel. */
    public static final long FIRST_EPOCH = 1;

    private static final ByteString DOMAIN = ByteString.copyFromUtf8("kingcobra fusion configuration");

    /**
     * Checks the values.
     *
     * @param channel the channel's full name
     * @param owner the channel's owner
     * @param epoch the number of this configuration
     * @param rules the channel's settings
     * @throws IllegalArgumentException if the channel's name is illegal, or the epoch is below {@link #FIRST_EPOCH}
     */
    public FusionConfig {
        ChannelNames.checkFull(channel);
        checkArgument(epoch >= FIRST_EPOCH, "expected an epoch from %s, got %s", FIRST_EPOCH, epoch);
    }

    /**
     * The configuration that the group's first {@code CreateChannel} command gives. Later commands get later epochs.
     *
     * @param channel the channel's full name
     * @param owner the channel's owner
     * @param rules the channel's settings
     * @return a configuration of {@link #FIRST_EPOCH}
     */
    @API(status = API.Status.INTERNAL)
    public static FusionConfig first(String channel, ClientId owner, ChannelRules rules) {
        return new FusionConfig(channel, owner, FIRST_EPOCH, rules);
    }

    /**
     * The SHA-256 of this configuration, which identifies it in a submission.
     *
     * @return a hash of the name, the owner, the epoch and the rules
     */
    public Digest digest() {
        return Digest.hasher()
                .addSized(DOMAIN)
                .add(RecordCodec.of(FusionConfig.class).encode(this))
                .digest();
    }

    /**
     * The service that owns the channel, or empty if a client does.
     *
     * @return the name of the service's mount
     */
    public Optional<String> service() {
        return ChannelNames.serviceOf(channel);
    }

    /**
     * The sensor with this index, from 0.
     *
     * @param index the sensor's position in the rules
     * @return the sensor
     */
    public Sensor sensor(int index) {
        return rules.sensors().get(index);
    }
}
