package org.kingcobra.mac;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.UUID;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Decoded;
import org.kingcobra.mac.wire.Currency;
import org.kingcobra.mac.wire.TypedCurrency;

/**
 * The external representation of a coin, which consists of a UUID and a denomination. It does not identify the coin's
 * holder.
 *
 * @param denomination from 1
 */
public record CoinText(UUID uuid, long denomination) {
    private static final int UUID_CHARACTERS = 36;

    /**
     * Checks the values.
     *
     * @throws IllegalArgumentException if the denomination is below 1
     */
    public CoinText {
        checkArgument(denomination >= 1, "expected a denomination of at least 1, got %s", denomination);
    }

    /** Whether the UUID has the variant of RFC 9562 and one of its versions, 1 to 8. */
    public boolean isStandardUuid() {
        return uuid.variant() == 2 && uuid.version() >= 1 && uuid.version() <= 8;
    }

    /** The form {@code uuid:denomination}, in lower case. */
    @Override
    public String toString() {
        return uuid + ":" + denomination;
    }

    /** Parses the form of {@link #toString}. Any other text gives a reason, not an exception. */
    public static Decoded<CoinText> parse(String text) {
        boolean shaped = text.length() > UUID_CHARACTERS + 1
                && text.charAt(UUID_CHARACTERS) == ':'
                && text.matches("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}:[1-9][0-9]{0,17}");
        return shaped
                ? Decoded.valid(new CoinText(
                        UUID.fromString(text.substring(0, UUID_CHARACTERS)),
                        Long.parseLong(text.substring(UUID_CHARACTERS + 1))))
                : Decoded.invalid("expected uuid:denomination in lower case, got '" + text + "'");
    }

    /** Encodes the coin as a {@code Currency} message (version 1), which has one string in field 2. */
    public ByteString toCurrency() {
        return Currency.newBuilder().setUuidAndDenom(toString()).build().toByteString();
    }

    /** Decodes a {@code Currency} message. Any other bytes give a reason, not an exception. */
    public static Decoded<CoinText> fromCurrency(ByteString bytes) {
        try {
            return parse(Currency.parseFrom(bytes).getUuidAndDenom());
        } catch (InvalidProtocolBufferException e) {
            return Decoded.invalid("expected a currency message: " + e.getMessage());
        }
    }

    /** Encodes a coin as a {@code TypedCurrency} message (version 2), which has a typed field for each argument. */
    public static ByteString toTypedCurrency(ClientId mint, CoinId coin, long denomination, long hop) {
        return TypedCurrency.newBuilder()
                .setMint(mint.key())
                .setSerial(coin.serial())
                .setDenomination(denomination)
                .setHop(hop)
                .build()
                .toByteString();
    }

    /** Decodes a {@code TypedCurrency} message. Any other bytes give a reason, not an exception. */
    public static Decoded<CoinText> fromTypedCurrency(ByteString bytes) {
        try {
            TypedCurrency coin = TypedCurrency.parseFrom(bytes);
            UUID uuid = new CoinId(coin.getSerial()).uuid(new ClientId(coin.getMint()));
            return Decoded.valid(new CoinText(uuid, coin.getDenomination()));
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            return Decoded.invalid("expected a typed currency message: " + e.getMessage());
        }
    }
}
