package org.kingcobra.bft.service;

import static org.kingcobra.bft.internal.request.UntypedClient.untyped;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.admin.Describe;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.text.CoreReason;
import org.kingcobra.bft.internal.util.DurationText;
import org.kingcobra.bft.schema.Namespace;
import org.kingcobra.bft.schema.RecordCodec;

/** The governed command that changes a {@link GroupSetting}. Each service with such settings takes it under a name of its own. */
@Namespace("kingcobra")
public record ChangeSetting(String name, String value) {
    /** The most characters of a new value. */
    public static final int VALUE_LENGTH_MAX = 1_024;

    /** The group's own setting: the MiB that all services may store together. It can only grow. */
    public static final String STORED_MEBIBYTES_MAX = "storedMebibytesMax";

    /** The group's own setting: how its parties divide the storage, such as {@code acme:3,bolt:1}. See docs/explanation/parties.md. */
    public static final String STORAGE_WEIGHTS = "storageWeights";

    /** The group's own setting: the Java feature release of its replicas, such as 17. See docs/how-to/upgrade-kingcobra.md. */
    public static final String JAVA_RELEASE = "javaRelease";

    /** The group's own setting: the release of KingCobra that its replicas run. See docs/how-to/upgrade-kingcobra.md. */
    public static final String RELEASE = "release";

    /** With this before a value, as in {@code test:6m}, a test goes below a setting's {@linkplain #withMinimum minimum}. */
    public static final String TEST_PREFIX = "test:";

    /** Follows the service's name in the name of this command. */
    public static final String COMMAND = ".ChangeSetting";

    /** Follows the service's name in the name of {@link ListSettings}. */
    public static final String QUERY = ".ListSettings";

    /** A changeable setting of one service, with the text of its value. That service's listeners hear it after each change. */
    public record ActiveSetting(String service, String name, String value) {}

    /** The query for the changeable settings of one service. {@link #active} sends it to all services. */
    public record ListSettings() {}

    /** The answer to {@link ListSettings}. */
    public record Settings(List<ActiveSetting> settings) {}

    /** A parser for a setting that is a decimal number from {@code min} to {@code max}. Its refusal names that range. */
    public static Function<String, Long> wholeNumber(long min, long max) {
        return text -> {
            Long value = Longs.tryParse(text);
            if (value == null || value < min || value > max) {
                throw new RefusedException(
                        CoreStatus.MALFORMED_COMMAND, CoreReason.SETTING_OUT_OF_RANGE.with(min, max));
            }
            return value;
        };
    }

    /** A parser for a setting that is a positive duration up to {@code max}, such as {@code 90d}, {@code 12h}, {@code 5m} or {@code 30s}. */
    public static Function<String, Duration> duration(Duration max) {
        return text -> DurationText.parse(text)
                .filter(value -> !value.isZero() && value.compareTo(max) <= 0)
                .orElseThrow(() -> new RefusedException(
                        CoreStatus.MALFORMED_COMMAND, CoreReason.SETTING_IS_NO_DURATION.with(textOf(max))));
    }

    /**
     * A parser for a setting whose mistyped value does harm that no later change undoes. The group refuses a change to less than the
     * minimum, unless the value has the {@link #TEST_PREFIX}. A lower initial or stored value still counts, so existing state opens.
     */
    public static <V extends Comparable<V>> Function<String, V> withMinimum(
            String minimum, Function<String, V> parser) {
        return new SettingTable.WithMinimum<>(minimum, parser);
    }

    /** The text that {@link #duration} reads as this duration, without its fraction of a millisecond. */
    public static String textOf(Duration duration) {
        return DurationText.of(duration);
    }

    /** The request to one service, for {@code GroupAuthority.proposeRequest}. */
    public ByteString requestTo(String service) {
        return new NamedRequest(
                        service + COMMAND, RecordCodec.of(ChangeSetting.class).encode(this))
                .encode();
    }

    /** Reads the changeable settings of all services. Every client that the group permits may ask. */
    public static List<ActiveSetting> active(Client client) {
        return Describe.ask(client).entries().stream()
                .filter(entry -> entry.name().equals(entry.service() + QUERY)
                        && entry.answerHashes()
                                .equals(RecordCodec.of(Settings.class).hashes()))
                .map(entry -> untyped(client).read(NamedRequest.TAG, NamedRequest.payloadFor(entry, ByteString.EMPTY)))
                .flatMap(reply -> Answer.of(reply, RecordCodec.of(Settings.class)).orThrow().settings().stream())
                .toList();
    }
}
