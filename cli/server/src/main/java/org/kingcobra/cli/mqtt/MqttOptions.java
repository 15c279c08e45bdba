package org.kingcobra.cli.mqtt;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Splitter;
import com.hivemq.client.mqtt.MqttClient;
import com.hivemq.client.mqtt.mqtt3.Mqtt3ClientBuilder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.cli.UsageException;
import picocli.CommandLine.Option;

/** The gateway's options for an MQTT broker. */
public final class MqttOptions {
    /** Each takes two threads, and two of the client's 256 topics. */
    private static final int CHANNELS_MAX = 64;

    @Option(
            names = "--mqtt",
            paramLabel = "URL",
            description = "forward sensor readings from the MQTT broker at mqtt://HOST[:PORT] or"
                    + " mqtts://HOST[:PORT]; the credentials are read from KINGCOBRA_MQTT_USER and"
                    + " KINGCOBRA_MQTT_PASSWORD")
    private @Nullable String url;

    @Option(
            names = "--mqtt-channel",
            paramLabel = "NAME[=FILTER][#FIELD[#TIME]]",
            description = "a sensor channel to feed. FILTER is its topic filter, whose last + matches the"
                    + " sensor's name (default: sensors/NAME/+). FIELD and TIME are JSON Pointers to the"
                    + " value and the timestamp; FIELD may also be a SenML name. Repeatable")
    private List<String> channels = new ArrayList<>();

    @Option(
            names = "--mqtt-sensor",
            paramLabel = "CHANNEL/SENSOR=TOPIC[#FIELD[#TIME]]",
            description = "the topic and the fields of a single sensor. Repeatable")
    private List<String> sensors = new ArrayList<>();

    @Option(
            names = "--mqtt-hold",
            paramLabel = "CHANNEL[/SENSOR]=AGE[,mixed]",
            description = "for sensors that report rarely: reuse the last value in each round until it reaches"
                    + " this age, such as 65m. With mixed, a message that lacks the value's field does not"
                    + " discard the last value. Repeatable")
    private List<String> holds = new ArrayList<>();

    @Option(
            names = "--mqtt-client-id",
            paramLabel = "ID[,ID]",
            description = "the MQTT client ids for receiving readings (default: random) and for publishing"
                    + " results (default: the first with Out appended). Equal ids share one connection")
    private @Nullable String clientIds;

    @Option(
            names = "--mqtt-ca",
            paramLabel = "FILE",
            description = "the CA certificates to trust for mqtts, in PEM format (default: Java's trust store)")
    private @Nullable Path authorities;

    @Option(
            names = "--mqtt-cert",
            paramLabel = "FILE",
            description = "the client certificate chain for mutual TLS, in PEM format")
    private @Nullable Path certificate;

    @Option(
            names = "--mqtt-key",
            paramLabel = "FILE",
            description = "the private key of --mqtt-cert, in PEM format without a password")
    private @Nullable Path key;

    /** Checked options. */
    public interface Starter {
        /**
         * Starts the bridge, which keeps trying to reach its broker.
         *
         * @throws UsageException if a channel or a sensor is missing, or a channel takes no values
         */
        MqttBridge start(Client client, InstantSource clock, Consumer<String> log);
    }

    /** Whether a broker is named. */
    public boolean isWanted() {
        return url != null;
    }

    /**
     * Checks the options, without connecting. The result is empty if no broker is named.
     *
     * @throws IllegalArgumentException with what to change
     */
    public Optional<Starter> check(Map<String, String> environment) {
        List<ChannelRoutes> routes = ChannelRoutes.parse(channels, sensors, holds);
        checkArgument((certificate == null) == (key == null), "--mqtt-cert and --mqtt-key must be used together");
        if (url == null) {
            checkArgument(
                    routes.isEmpty() && !needsTls() && clientIds == null,
                    "the broker is missing: add --mqtt mqtt://HOST");
            return Optional.empty();
        }
        checkArgument(
                !routes.isEmpty() && routes.size() <= CHANNELS_MAX,
                "expected --mqtt-channel or --mqtt-sensor for 1 to %s channels",
                CHANNELS_MAX);
        String address = url;
        Map<String, String> login = Map.copyOf(environment);
        // Each connection reads the files again, so a renewed certificate needs no restart.
        Supplier<Mqtt3ClientBuilder> builders = () -> withLogin(broker(address), login);
        var unusedButChecked = builders.get();
        List<String> ids = ids();
        MqttBridge.Broker broker = new MqttBridge.Broker(builders, ids.get(0), ids.get(1));
        return Optional.of((client, clock, log) -> MqttBridge.start(broker, routes, client, clock, log));
    }

    private boolean needsTls() {
        return authorities != null || certificate != null;
    }

    /** The default ids have at most 23 letters and digits, which each broker must accept. */
    private List<String> ids() {
        String text = clientIds == null
                ? "kingcobra" + Digest.of(Identities.nonce()).toString().substring(0, 11)
                : clientIds;
        checkArgument(
                text.matches("[^,]{1,256}(,[^,]{1,256})?"),
                "invalid --mqtt-client-id: expected one id, or two with a comma");
        return text.contains(",") ? Splitter.on(',').splitToList(text) : List.of(text, text + "Out");
    }

    private Mqtt3ClientBuilder broker(String text) {
        Matcher parts = Pattern.compile("mqtt(s?)://([\\w.-]+|\\[[\\p{XDigit}:]+])(?::(\\d{1,5}))?/?")
                .matcher(text);
        checkArgument(
                parts.matches(), "invalid --mqtt: expected mqtt://HOST[:PORT] or mqtts://HOST[:PORT], without a login");
        boolean hasTls = !parts.group(1).isEmpty();
        checkArgument(hasTls || !needsTls(), "--mqtt-ca and --mqtt-cert need TLS: use mqtts://");
        int defaultPort = hasTls ? MqttClient.DEFAULT_SERVER_PORT_SSL : MqttClient.DEFAULT_SERVER_PORT;
        Mqtt3ClientBuilder broker = MqttClient.builder()
                .useMqttVersion3()
                .serverHost(parts.group(2))
                .serverPort(parts.group(3) == null ? defaultPort : Integer.parseInt(parts.group(3)));
        return hasTls
                ? broker.sslConfig()
                        .trustManagerFactory(authorities == null ? null : PemFiles.trust(authorities))
                        .keyManagerFactory(
                                certificate == null || key == null ? null : PemFiles.identity(certificate, key))
                        .applySslConfig()
                : broker;
    }

    private static Mqtt3ClientBuilder withLogin(Mqtt3ClientBuilder broker, Map<String, String> environment) {
        String user = environment.get("KINGCOBRA_MQTT_USER");
        String password = environment.getOrDefault("KINGCOBRA_MQTT_PASSWORD", "");
        checkArgument(user != null || password.isEmpty(), "the broker's password has no user: set KINGCOBRA_MQTT_USER");
        return user == null
                ? broker
                : broker.simpleAuth()
                        .username(user)
                        .password(password.getBytes(StandardCharsets.UTF_8))
                        .applySimpleAuth();
    }
}
