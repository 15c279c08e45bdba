package org.kingcobra.spring;

import io.micrometer.observation.ObservationRegistry;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.idempotency.IdempotencyService;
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

/** The beans of an application that runs a whole group. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnMode(Mode.EMBEDDED)
final class EmbeddedConfiguration {
    private static final Logger LOG = LoggerFactory.getLogger(EmbeddedConfiguration.class);

    /** The gateway signs with the application's key, so the authority must have another one. */
    private Optional<Identity> authority = Optional.empty();

    /** The key lasts as long as the state, in which it may own things. */
    @Bean
    @ConditionalOnMissingBean
    Identity kingcobraIdentity(GroupOptions options) {
        return options.folder().map(folder -> ApplicationKey.in(folder.path())).orElseGet(Identities::generate);
    }

    @Bean
    @ConditionalOnMissingBean
    GroupOptions kingcobraGroupOptions(KingCobraProperties properties, ClientOptions client) {
        GroupOptions options = optionsOf(properties, client);
        authority = options.folder()
                .map(folder -> ApplicationKey.find(folder.path(), ApplicationKey.AUTHORITY_FILE))
                .orElseGet(() -> Optional.of(Identities.generate()));
        return authority.map(key -> options.withAuthority(key.id())).orElse(options);
    }

    @Bean
    @Lazy
    @ConditionalOnMissingBean
    GroupAuthority kingcobraAuthority(ReplicaGroup group) {
        return new GroupAuthority(
                group.client(
                        authority.orElseThrow(
                                () -> new SetupException(
                                        "The starter does not have the key of the embedded group's authority.",
                                        "Restore the file " + ApplicationKey.AUTHORITY_FILE
                                                + " in the group's folder. If you declare a GroupOptions bean, declare a GroupAuthority bean too."))));
    }

    private static GroupOptions optionsOf(KingCobraProperties properties, ClientOptions client) {
        GroupOptions options =
                GroupOptions.DEFAULT.withClient(client).withSettings(ReplicaSettings.engine(properties.engine()));
        String folder = properties.embedded().folder();
        if (folder == null) {
            return options;
        } else if (folder.isBlank()) {
            throw new SetupException(
                    "The property kingcobra.embedded.folder is empty.", "Specify a folder, or remove the property.");
        }
        return SetupException.checked(
                "kingcobra.embedded.folder and kingcobra.engine.durability",
                () -> options.withFolder(Path.of(folder), properties.engine().durability()));
    }

    @Bean
    GroupSettings kingcobraGroupSettings(KingCobraProperties properties) {
        Map<String, String> settings = properties.embedded().settings();
        if (!settings.keySet().stream().allMatch(name -> name.contains("."))) {
            throw new SetupException(
                    "A name under kingcobra.embedded.settings belongs to no service: " + settings.keySet() + ".",
                    "Write each as SERVICE.NAME.");
        }
        return new GroupSettings(settings);
    }

    /** The parameter {@code identity} makes Spring write the key first, because a folder with a group must hold it. */
    @Bean
    @Lazy(false)
    @ConditionalOnMissingBean
    ReplicaGroup kingcobraGroup(
            KingCobraProperties properties, GroupOptions options, Identity identity, ObjectProvider<Mount> services) {
        Mount[] mounts = ReplicaSettings.mounts(services, IdempotencyService::mount);
        int replicas = properties.embedded().replicas();
        ReplicaGroup group =
                SetupException.checked("the Mount beans and the properties under kingcobra.embedded", () -> {
                    Mount.checkSettings(List.of(mounts), properties.embedded().settings());
                    return Replicas.embedded(replicas, options, mounts);
                });
        options.folder()
                .ifPresentOrElse(
                        folder -> LOG.info(
                                "An embedded group of {} replicas runs in {}",
                                replicas,
                                folder.path().toAbsolutePath()),
                        () -> LOG.warn(
                                "The embedded group loses its state when the application stops. Set kingcobra.embedded.folder to keep it"));
        return group;
    }

    @Bean
    @ConditionalOnMissingBean
    Client kingcobraClient(
            ReplicaGroup group,
            Identity identity,
            GroupOptions options,
            ObjectProvider<ObservationRegistry> observations) {
        return new DrainingClient(group.client(identity), options.client(), observations);
    }

    @Bean
    LocalReplicas kingcobraLocalReplicas(ReplicaGroup group, ApplicationContext context) {
        return LocalReplicas.of(group, context);
    }
}
