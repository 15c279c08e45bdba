package org.kingcobra.spring;

import io.micrometer.observation.ObservationRegistry;
import java.nio.file.Path;
import java.util.Optional;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.Clients;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.ReplicaOptions;
import org.kingcobra.bft.ReplicaServer;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.idempotency.IdempotencyService;
import org.kingcobra.bft.model.Address;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.spring.KingCobraProperties.Mode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;

/** The beans of an application that calls a group on several machines, and perhaps runs one of its replicas. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnMode({Mode.REPLICA, Mode.CLIENT})
final class NetworkConfiguration {
    private static final Logger LOG = LoggerFactory.getLogger(NetworkConfiguration.class);

    @Bean
    @ConditionalOnMissingBean
    GroupConfig kingcobraGroupConfig(KingCobraProperties properties) {
        String file = SetupException.required(
                properties.config(), "kingcobra.config", "the path of the group.yaml that 'kingcobra init' writes");
        GroupConfig config = SetupException.checked("kingcobra.config", () -> GroupConfig.load(Path.of(file)));
        return properties.keys() == null ? config : config.withKeyFolder(Path.of(properties.keys()));
    }

    @Bean
    @ConditionalOnMissingBean
    Identity kingcobraIdentity(KingCobraProperties properties, GroupConfig config) {
        String name = SetupException.required(
                properties.client().key(),
                "kingcobra.client.key",
                "the name of a key file in " + config.keyFolder() + ", without .p12 or .pub");
        return key(config, name, "kingcobra.client.key");
    }

    @Bean
    GroupSettings kingcobraGroupSettings(GroupConfig config) {
        return new GroupSettings(config.services());
    }

    private static Identity key(GroupConfig config, String name, String property) {
        return SetupException.checked(
                property + ", kingcobra.keys and " + GroupConfig.PASSWORD_VARIABLE, () -> config.identity(name));
    }

    @Bean
    @ConditionalOnMode(Mode.REPLICA)
    @ConditionalOnMissingBean
    ReplicaOptions kingcobraReplicaOptions(KingCobraProperties properties, GroupConfig config) {
        KingCobraProperties.ReplicaProperties replica = properties.replica();
        String key =
                Optional.ofNullable(replica.key()).orElse(config.keys().nameOfReplica(replicaId(properties, config)));
        ReplicaOptions options = ReplicaOptions.DEFAULT
                .withIdentity(key(config, key, "kingcobra.replica.id, kingcobra.replica.key"))
                .withSettings(ReplicaSettings.engine(properties.engine()))
                .withLostVoters(replica.lostVoters());
        options = Optional.ofNullable(replica.data())
                .map(Path::of)
                .map(options::withData)
                .orElse(options);
        options = Optional.ofNullable(replica.history())
                .map(Path::of)
                .map(options::withHistory)
                .orElse(options);
        options = withRetention(options, replica);
        options = "none".equals(replica.history()) ? options.withoutHistory() : options;
        options = Optional.ofNullable(replica.listen())
                .map(text -> SetupException.checked("kingcobra.replica.listen", () -> Address.parse(text)))
                .map(options::withListen)
                .orElse(options);
        ReplicaOptions placed = options;
        return SetupException.checked(
                "kingcobra.engine.durability",
                () -> placed.withDurability(properties.engine().durability()));
    }

    private static int replicaId(KingCobraProperties properties, GroupConfig config) {
        return SetupException.required(
                properties.replica().id(),
                "kingcobra.replica.id",
                "one of " + config.addresses().keySet());
    }

    @Bean
    @Lazy(false)
    @ConditionalOnMode(Mode.REPLICA)
    @ConditionalOnMissingBean
    ReplicaServer kingcobraReplica(
            KingCobraProperties properties,
            GroupConfig config,
            ReplicaOptions options,
            ObjectProvider<Mount> services) {
        int id = replicaId(properties, config);
        Mount[] mounts = ReplicaSettings.mounts(
                services,
                () -> SetupException.checked(
                        "the service settings in group.yaml", () -> IdempotencyService.mount(config.services())));
        ReplicaServer replica = SetupException.checked(
                "the Mount beans and the properties under kingcobra.replica",
                () -> Replicas.join(config, id, options, mounts));
        LOG.info("Replica {} listens", id);
        return replica;
    }

    /** The parameter {@code replica} makes Spring close the client first, because its last commands may need the replica. */
    @Bean
    @ConditionalOnMissingBean
    Client kingcobraClient(
            GroupConfig config,
            Identity identity,
            ClientOptions options,
            Optional<ReplicaServer> replica,
            ObjectProvider<ObservationRegistry> observations) {
        return new DrainingClient(
                SetupException.checked("kingcobra.client.key", () -> Clients.connect(config, identity, options)),
                options,
                observations);
    }

    @Bean
    @ConditionalOnMode(Mode.REPLICA)
    LocalReplicas kingcobraLocalReplicas(ReplicaServer replica, ApplicationContext context) {
        return LocalReplicas.of(replica, context);
    }

    private static ReplicaOptions withRetention(ReplicaOptions options, KingCobraProperties.ReplicaProperties replica) {
        ReplicaOptions byAge = Optional.ofNullable(replica.historyMaxAge())
                .map(age -> SetupException.checked(
                        "kingcobra.replica.history-max-age", () -> options.withHistoryMaxAge(age)))
                .orElse(options);
        return Optional.ofNullable(replica.historyMaxSize())
                .map(size -> SetupException.checked(
                        "kingcobra.replica.history-max-size", () -> byAge.withHistoryMaxBytes(size.toBytes())))
                .orElse(byAge);
    }
}
