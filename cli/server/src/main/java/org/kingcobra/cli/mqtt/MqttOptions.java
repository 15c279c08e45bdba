package org.kingcobra.cli.mqtt;

import static com.google.common.base.Preconditions.checkArgument;

import com.hivemq.client.mqtt.MqttClient;
import com.hivemq.client.mqtt.mqtt3.Mqtt3ClientBuilder;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.TrustManagerFactory;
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
            description =
                    "bridge sensors from mqtt://HOST[:PORT] or mqtts://HOST[:PORT]; the login is in KINGCOBRA_MQTT_USER and KINGCOBRA_MQTT_PASSWORD")
    private @Nullable String url;

    @Option(
            names = "--mqtt-channel",
            paramLabel = "NAME[=FILTER][#FIELD]",
            description =
                    "a channel, its topics with + for the sensor (default: sensors/NAME/+), and its JSON field or SenML name. Repeatable")
    private List<String> channels = new ArrayList<>();

    @Option(
            names = "--mqtt-ca",
            paramLabel = "FILE",
            description = "the certificates to trust for mqtts, as PEM (default: those of Java)")
    private @Nullable Path authorities;

    /** Checked options. */
    public interface Starter {
        /**
         * Starts the bridge, which keeps trying to reach its broker.
         *
         * @throws UsageException if a channel is missing, or takes no values
         */
        MqttBridge start(Client client, InstantSource clock, Consumer<String> log) throws UsageException;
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
        if (url == null) {
            checkArgument(channels.isEmpty() && authorities == null, "the broker is missing: add --mqtt mqtt://HOST");
            return Optional.empty();
        }
        List<Route> routes = channels.stream().map(Route::parse).toList();
        checkArgument(
                !routes.isEmpty()
                        && routes.size() <= CHANNELS_MAX
                        && routes.stream().map(Route::channel).distinct().count() == routes.size(),
                "expected --mqtt-channel for 1 to %s different channels",
                CHANNELS_MAX);
        Mqtt3ClientBuilder broker = withLogin(broker(url), environment);
        return Optional.of((client, clock, log) -> MqttBridge.start(broker, routes, client, clock, log));
    }

    private Mqtt3ClientBuilder broker(String text) {
        Matcher parts = Pattern.compile("mqtt(s?)://([\\w.-]+|\\[[\\p{XDigit}:]+])(?::(\\d{1,5}))?/?")
                .matcher(text);
        checkArgument(
                parts.matches(), "invalid --mqtt: expected mqtt://HOST[:PORT] or mqtts://HOST[:PORT], without a login");
        boolean hasTls = !parts.group(1).isEmpty();
        checkArgument(hasTls || authorities == null, "--mqtt-ca needs TLS: use mqtts://");
        int usualPort = hasTls ? MqttClient.DEFAULT_SERVER_PORT_SSL : MqttClient.DEFAULT_SERVER_PORT;
        Mqtt3ClientBuilder broker = MqttClient.builder()
                .useMqttVersion3()
                .identifier(
                        "kingcobra" + Digest.of(Identities.nonce()).toString().substring(0, 14))
                .serverHost(parts.group(2))
                .serverPort(parts.group(3) == null ? usualPort : Integer.parseInt(parts.group(3)));
        return hasTls
                ? broker.sslConfig()
                        .trustManagerFactory(authorities == null ? null : trust(authorities))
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

    private static TrustManagerFactory trust(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            for (Certificate certificate :
                    CertificateFactory.getInstance("X.509").generateCertificates(in)) {
                store.setCertificateEntry("authority-" + store.size(), certificate);
            }
            checkArgument(store.size() > 0, "%s holds no certificate: check --mqtt-ca", file);
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(store);
            return trust;
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalArgumentException("cannot read certificates (" + e + "): check --mqtt-ca", e);
        }
    }
}
