package org.kingcobra.bft.internal.determinism;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.charset.Charset;
import java.time.ZoneId;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** A property of the host on which the check lets a service depend. The replicas of such a service must compare it. */
enum HostDefault {
    LOCALE("the default locale, which a library reads"),
    ZONE("the default time zone, which a library reads"),
    CHARSET("the default character set, which a library reads"),
    PROTOCOL_BUFFERS("the version of Protocol Buffers, with which the service parses bytes");

    private static final Pattern PARSING = MethodCode.anyOf("""
            [^(]*[.](parse|merge)\\w*From[(](.B|Lcom/google/protobuf/(ByteString|CodedInputStream)|Ljava/(io/InputStream|nio/ByteBuffer))
            com/google/protobuf/(CodedInputStream.read|Any.unpack)
            """);

    /** Version 3.25 reads this number as negative, and version 4 as 0. */
    private static final ByteString PADDED_ZERO = ByteString.fromHex("80".repeat(9) + "00");

    private final String description;

    HostDefault(String description) {
        this.description = description;
    }

    static Optional<HostDefault> readBy(Hazard hazard) {
        return switch (hazard) {
            case LOCALE, STATISTICS_TEXT -> Optional.of(LOCALE);
            case ZONE -> Optional.of(ZONE);
            case CHARSET -> Optional.of(CHARSET);
            default -> Optional.empty();
        };
    }

    static Optional<HostDefault> readBy(CodeSite call) {
        return call.calls(PARSING) ? Optional.of(PROTOCOL_BUFFERS) : Optional.empty();
    }

    /** Groups store this name, so it must not be reworded. */
    String description() {
        return description;
    }

    /** A hash of its present value. {@code UTC} and {@code Etc/UTC} are equal. */
    @SuppressWarnings("JavaTimeDefaultTimeZone")
    long hash() {
        return ServiceCode.hash(
                switch (this) {
                    case LOCALE ->
                        Locale.getDefault().toLanguageTag() + " "
                                + Locale.getDefault(Locale.Category.FORMAT).toLanguageTag();
                    case ZONE -> ZoneId.systemDefault().normalized().getId();
                    case CHARSET -> Charset.defaultCharset().name();
                    case PROTOCOL_BUFFERS -> readPaddedZero();
                });
    }

    private static String readPaddedZero() {
        try {
            return Long.toString(PADDED_ZERO.newCodedInput().readInt64());
        } catch (IOException e) {
            return "refused";
        }
    }
}
