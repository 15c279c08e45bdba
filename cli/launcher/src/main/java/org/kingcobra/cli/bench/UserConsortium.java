package org.kingcobra.cli.bench;

import static java.util.Objects.requireNonNull;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.kingcobra.bench.compare.GroupSpec;
import org.kingcobra.bench.compare.TlsGroup;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.ReplicaOptions;
import org.kingcobra.bft.admin.Consortium;
import org.kingcobra.bft.admin.PartyCard;
import org.kingcobra.bft.model.Address;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ConsortiumSetup;
import org.kingcobra.cli.ServiceOptions;
import org.kingcobra.cli.UsageException;

/** The description that {@code --consortium} names. */
record UserConsortium(ConsortiumSetup setup) {
    static UserConsortium load(String name, ServiceOptions classes) {
        try {
            List<Field> fields = Stream.of(classes.loadClass(name).getFields())
                    .filter(field ->
                            field.getType() == ConsortiumSetup.class && Modifier.isStatic(field.getModifiers()))
                    .toList();
            if (fields.size() == 1
                    && fields.getFirst().trySetAccessible()
                    && fields.getFirst().get(null) instanceof ConsortiumSetup setup) {
                return new UserConsortium(setup);
            }
            throw new UsageException("invalid --consortium " + name
                    + ": expected a class with exactly one public static field that holds a ConsortiumSetup");
        } catch (ReflectiveOperationException | LinkageError e) {
            throw UserOperation.cannotLoad(name, e);
        }
    }

    /** Starts one replica for each party, with TLS and fsync. The group is not set up yet. */
    TlsGroup startReplicas(Path folder) {
        List<Mount> mounts = UsageException.checked("invalid --consortium: ", () -> {
            Services.checkDeterminism(setup.mounts());
            return setup.mounts();
        });
        return new TlsGroup(
                new GroupSpec(GroupSpec.Kind.TLS, setup.parties().size(), /* isSynced= */ true, 0),
                addresses -> found(addresses, folder),
                ReplicaOptions.DEFAULT,
                mounts.toArray(Mount[]::new));
    }

    /** The ids of the replicas follow the order of the parties' names. */
    private GroupConfig found(List<Address> addresses, Path folder) {
        Map<String, Identity> keys = setup.keys();
        List<Identity> replicas =
                Stream.generate(Identities::generate).limit(addresses.size()).toList();
        List<PartyCard> cards = new ArrayList<>();
        for (String party : setup.parties().stream().sorted().toList()) {
            int id = cards.size();
            cards.add(PartyCard.sign(
                    party, requireNonNull(keys.get(party)), replicas.get(id), addresses.get(id), Instant.now()));
        }
        GroupConfig config =
                new Consortium(cards, setup.threshold()).found(GroupConfig.Rules.defaults(), Map.of(), folder);
        for (int id = 0; id < replicas.size(); id++) {
            config.saveIdentity("replica-" + id, replicas.get(id));
        }
        return config;
    }
}
