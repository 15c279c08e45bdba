package org.kingcobra.spring;

import com.google.common.collect.Maps;
import io.micrometer.observation.ObservationRegistry;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.admin.ClientRequests.PermitOf;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.idempotency.IdempotencyService;
import org.kingcobra.bft.internal.execution.typed.MountChecks;
import org.kingcobra.bft.membership.Authority;
import org.kingcobra.bft.model.Charter;
import org.kingcobra.bft.model.GroupSize;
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

    /** The gateway signs with the application's key, so the authority must have others. A single owner has an empty name. */
    private final Map<String, Identity> governingKeys = new LinkedHashMap<>();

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
        List<String> parties = properties.embedded().parties();
        if (parties.isEmpty()) {
            Optional<Identity> owner = keyOf(options, ApplicationKey.AUTHORITY_FILE);
            owner.ifPresent(key -> governingKeys.put("", key));
            return owner.map(key -> options.withAuthority(key.id())).orElse(options);
        } else if (parties.stream().filter(Charter::isName).distinct().count() < parties.size()) {
            throw new SetupException(
                    "A name in kingcobra.embedded.parties is malformed or repeated: " + parties + ".",
                    "Give each party a lower-case letter, and then at most 31 such letters, digits or hyphens.");
        }
        for (String party : parties) {
            String file = "party-" + party + ".p12";
            Identity key = keyOf(options, file)
                    .orElseThrow(() -> new SetupException(
                            "The folder holds a group, but not the key " + file + ".",
                            "Restore that file. To change kingcobra.embedded.parties, choose another folder."));
            governingKeys.put(party, key);
        }
        return SetupException.checked(
                "kingcobra.embedded.parties",
                () -> options.withParties(
                        Maps.transformValues(governingKeys, Identity::id), new GroupSize(parties.size()).quorum()));
    }

    private static Optional<Identity> keyOf(GroupOptions options, String file) {
        return options.folder()
                .map(folder -> ApplicationKey.find(folder.path(), file))
                .orElseGet(() -> Optional.of(Identities.generate()));
    }

    @Bean
    @Lazy
    EmbeddedAuthority kingcobraEmbeddedAuthority(ReplicaGroup group) {
        if (governingKeys.isEmpty()) {
            throw new SetupException(
                    "The starter does not have the key of the embedded group's authority.",
                    "Restore the file " + ApplicationKey.AUTHORITY_FILE
                            + " in the group's folder, or the property kingcobra.embedded.parties."
                            + " If you declare a GroupOptions bean, declare a GroupAuthority bean too.");
        }
        return new EmbeddedAuthority(group, governingKeys);
    }

    @Bean
    @Lazy
    @ConditionalOnMissingBean
    GroupAuthority kingcobraAuthority(EmbeddedAuthority all) {
        return new GroupAuthority(all.client(ownParty()));
    }

    private String ownParty() {
        return governingKeys.keySet().stream().findFirst().orElse("");
    }

    /** A key that was revoked stays revoked after a restart. */
    private void permitOnce(Identity application, Client party) {
        try {
            if (party.call(new PermitOf(application.id())).isEmpty()) {
                new GroupAuthority(party).permit(application);
            }
        } catch (RefusedException e) {
            throw new SetupException(
                    "The party " + ownParty() + " cannot permit the application's key: " + e.getMessage() + ".",
                    "Keep the application's party first in kingcobra.embedded.parties.",
                    e);
        }
    }

    private static GroupOptions optionsOf(KingCobraProperties properties, ClientOptions client) {
        GroupOptions options =
                GroupOptions.DEFAULT.withClient(client).withSettings(ReplicaSettings.engine(properties.engine()));
        String folder = properties.embedded().folder();
        if (folder == null || (folder.isBlank() && properties.embedded().inMemory())) {
            return options;
        } else if (folder.isBlank()) {
            throw new SetupException(
                    "The property kingcobra.embedded.folder is empty.",
                    "Specify a folder, or set kingcobra.embedded.in-memory=true.");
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
        checkStorage(options, properties.embedded().inMemory());
        int parties =
                options.governingKeys().map(Authority::parties).map(Map::size).orElse(0);
        int replicas = Optional.ofNullable(properties.embedded().replicas()).orElse(parties == 0 ? 4 : parties);
        ReplicaGroup group =
                SetupException.checked("the Mount beans and the properties under kingcobra.embedded", () -> {
                    MountChecks.checkSettings(
                            List.of(mounts), properties.embedded().settings());
                    return Replicas.embedded(replicas, options, mounts);
                });
        options.folder()
                .ifPresentOrElse(
                        folder -> LOG.info(
                                "An embedded group of {} replicas runs in {}",
                                replicas,
                                folder.path().toAbsolutePath()),
                        () -> LOG.info("An embedded group of {} replicas runs in memory", replicas));
        return group;
    }

    /** It checks the options and not the property, because the application may declare its own. */
    private static void checkStorage(GroupOptions options, boolean isInMemory) {
        if (options.folder().isEmpty() && !isInMemory) {
            throw new SetupException(
                    "The embedded group has no folder, so it would lose its state when the application stops.",
                    "Set kingcobra.embedded.folder, or call withFolder if you declare a GroupOptions bean."
                            + " To discard the state, as in a test, set kingcobra.embedded.in-memory=true.");
        } else if (options.folder().isPresent() && isInMemory) {
            throw new SetupException(
                    "The embedded group has a folder, although kingcobra.embedded.in-memory is true.",
                    "Remove one of them. A test can override kingcobra.embedded.folder with an empty value.");
        }
    }

    @Bean
    @ConditionalOnMissingBean
    Client kingcobraClient(
            ReplicaGroup group,
            Identity identity,
            GroupOptions options,
            ObjectProvider<EmbeddedAuthority> authority,
            ObjectProvider<ObservationRegistry> observations) {
        if (!ownParty().isEmpty()) {
            permitOnce(identity, authority.getObject().client(ownParty()));
        }
        return new DrainingClient(group.client(identity), options.client(), observations);
    }

    @Bean
    LocalReplicas kingcobraLocalReplicas(ReplicaGroup group, ApplicationContext context) {
        return LocalReplicas.of(group, context);
    }
}
