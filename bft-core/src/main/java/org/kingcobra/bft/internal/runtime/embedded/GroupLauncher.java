package org.kingcobra.bft.internal.runtime.embedded;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.kingcobra.bft.ClientException;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.GroupStartException;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.internal.execution.determinism.CheckedMounts;
import org.kingcobra.bft.internal.execution.typed.ConfiguredFactory;
import org.kingcobra.bft.internal.execution.typed.MountChecks;
import org.kingcobra.bft.internal.runtime.GroupFolder;
import org.kingcobra.bft.internal.runtime.Links;
import org.kingcobra.bft.internal.runtime.ReplayGate;
import org.kingcobra.bft.internal.runtime.ReplicaHandle.Self;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.GroupSize;
import org.kingcobra.bft.model.Identity;

/** Starts groups for {@link Replicas}. */
public final class GroupLauncher implements Replicas.Launcher {
    @Override
    public ReplicaGroup embedded(int n, GroupOptions options, Mount... mounts) {
        return embedded(n, options, UnaryOperator.identity(), mounts);
    }

    /** Starts a group whose messages pass through a wrapper of its links. The simulator injects faults there. */
    public static ReplicaGroup embedded(int n, GroupOptions options, UnaryOperator<Links> wrapper, Mount... mounts) {
        checkSettings(List.of(mounts));
        List<Mount> checked = CheckedMounts.beforeStart(List.of(mounts), /* isAlone= */ false);
        List<Identity> identities = identities(new GroupSize(n).n() + options.standbys(), options);
        List<ClientId> keys = identities.stream().map(Identity::id).toList();
        Genesis genesis =
                GroupFolder.newGenesis(options.nonce().orElseGet(Identities::nonce), keys, n, options.governingKeys());
        String engine = options.engine().orElse(EmbeddedGroup.ENGINE);
        checkArgument(
                options.governingKeys().isEmpty() || engine.equals(EmbeddedGroup.ENGINE),
                "a group with parties or withAuthority requires the default engine, %s",
                EmbeddedGroup.ENGINE);
        checkArgument(
                options.standbys() == 0 || options.folder().isEmpty(),
                "withStandbys requires an in-memory group: use Replicas.join for standbys with files");
        LocalGroup<?> group;
        if (!engine.equals(EmbeddedGroup.ENGINE)) {
            checkArgument(
                    options.folder().isEmpty(), "a group in a folder requires the engine %s", EmbeddedGroup.ENGINE);
            List<Self> replicas = IntStream.range(0, identities.size())
                    .mapToObj(replicaId -> new Self(genesis, replicaId, identities.get(replicaId)))
                    .toList();
            group = provider(engine).start(replicas, List.of(mounts), options, wrapper.apply(Links.TO_CLIENTS_ONLY));
        } else if (options.folder().isEmpty()) {
            group = EmbeddedGroup.start(
                    new EmbeddedGroup.Founders(genesis, identities, Map.of()), options, checked, wrapper);
        } else {
            GroupFolder folder = GroupFolder.open(options.folder().get().path(), genesis, identities, options);
            if (options.nonce().isPresent() && !folder.genesis().equals(genesis)) {
                throw new GroupStartException("the folder " + folder.path() + " belongs to " + folder.genesis()
                        + ", but the options specify " + genesis + ": correct the options, or choose another folder");
            }
            ReplayGate.requireRecordedCode(folder, checked);
            Map<Integer, String> outdated =
                    folder.prepareStart(options.folder().get().durability());
            group = EmbeddedGroup.start(
                    new EmbeddedGroup.Founders(folder.genesis(), folder.identities(), outdated),
                    options,
                    checked,
                    wrapper);
        }
        try {
            group.bootstrap();
            return group;
        } catch (ClientException e) {
            group.close();
            throw e;
        } catch (CompletionException e) {
            group.close();
            throw new GroupStartException(
                    "the group did not start, because its replicas did not agree on their services and the time: "
                            + e.getCause(),
                    e);
        }
    }

    private static void checkSettings(List<Mount> mounts) {
        Map<String, String> given = new TreeMap<>();
        for (Mount mount : mounts) {
            if (mount.factory() instanceof ConfiguredFactory factory) {
                given.putAll(factory.settings());
            }
        }
        MountChecks.checkSettings(mounts, given);
    }

    @Override
    public List<String> engines() {
        return engineNames();
    }

    private static List<String> engineNames() {
        return Stream.concat(
                        Stream.of(EmbeddedGroup.ENGINE),
                        providers().stream().filter(EngineProvider::isAvailable).map(EngineProvider::name))
                .toList();
    }

    private static List<Identity> identities(int count, GroupOptions options) {
        if (options.replicas().isEmpty()) {
            return Stream.generate(Identities::generate).limit(count).toList();
        }
        checkArgument(
                options.replicas().size() == count,
                "expected %s replica identities, got %s",
                count,
                options.replicas().size());
        return options.replicas();
    }

    private static EngineProvider provider(String engine) {
        return providers().stream()
                .filter(known -> known.name().equals(engine))
                .findFirst()
                .orElseThrow(() -> new GroupStartException("unknown engine " + engine + "; the class path provides "
                        + engineNames() + ": add its module, such as org.kingcobra:bft-bftsmart"));
    }

    private static List<EngineProvider> providers() {
        return ServiceLoader.load(EngineProvider.class, GroupLauncher.class.getClassLoader()).stream()
                .map(ServiceLoader.Provider::get)
                .sorted(Comparator.comparing(EngineProvider::name))
                .toList();
    }
}
