package org.kingcobra.bft.internal.runtime;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.GroupOptions.EngineSettings;
import org.kingcobra.bft.GroupStartException;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.engine.OrderingEngine;
import org.kingcobra.bft.internal.engine.OrderingEngine.EngineProvider;
import org.kingcobra.bft.internal.engine.OrderingEngine.EngineStartException;
import org.kingcobra.bft.internal.runtime.ReplicaShell.Self;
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
        List<Identity> identities = identities(new GroupSize(n).n() + options.standbys(), options);
        List<ClientId> keys = identities.stream().map(Identity::id).toList();
        Genesis genesis = new Genesis(
                        options.nonce().orElseGet(Identities::nonce), keys.subList(0, n), options.authority())
                .withStandbys(keys.subList(n, keys.size()));
        String engine = options.engine().orElse(SmartEngine.NAME);
        checkArgument(
                options.authority().isEmpty()
                        || (engine.equals(SmartEngine.NAME) && options.folder().isEmpty()),
                "expected a group with an authority in memory and on engine smart: use Replicas.join for one with files");
        EmbeddedGroup group;
        if (!engine.equals(SmartEngine.NAME)) {
            checkArgument(options.folder().isEmpty(), "expected engine %s for a group in a folder", SmartEngine.NAME);
            group = ordered(genesis, identities, options, List.of(mounts), wrapper);
        } else if (options.folder().isEmpty()) {
            group = smart(new Founders(genesis, identities, Map.of()), options, List.of(mounts), wrapper);
        } else {
            GroupFolder folder = GroupFolder.open(options.folder().get().path(), genesis, identities, options);
            if (options.nonce().isPresent() && !folder.genesis().equals(genesis)) {
                throw new GroupStartException(
                        "expected " + genesis + " in " + folder.path() + ", found " + folder.genesis());
            }

            Map<Integer, String> outdated =
                    folder.checkVotes(options.folder().get().durability());
            group = smart(
                    new Founders(folder.genesis(), folder.identities(), outdated), options, List.of(mounts), wrapper);
        }
        try {
            group.agreeOnServicesAndTime();

            return group;
        } catch (CompletionException e) {
            group.close();
            throw new GroupStartException("the group did not agree on its services and a time: " + e.getCause(), e);
        }
    }

    /**
     * The replicas that a group starts with.
     *
     * @param outdated why some must distrust their files, by replica id
     */
    private record Founders(Genesis genesis, List<Identity> identities, Map<Integer, String> outdated) {}

    private static EmbeddedGroup smart(
            Founders founders, GroupOptions options, List<Mount> mounts, UnaryOperator<Links> wrapper) {
        Genesis genesis = founders.genesis();
        List<Identity> identities = founders.identities();
        DirectLinks direct = new DirectLinks(genesis);
        List<SmartReplica> replicas = direct.replicas;
        Links links = wrapper.apply(direct);
        SharedVerdicts verdicts = new SharedVerdicts(Ed25519.fastest());
        Function<Self, SmartReplica> factory = member ->
                new SmartReplica(member, SmartReplica.Setup.embedded(member, mounts, options, verdicts), links);
        for (int replicaId = 0; replicaId < identities.size(); replicaId++) {
            replicas.add(factory.apply(new Self(genesis, replicaId, identities.get(replicaId))));
        }
        founders.outdated()
                .forEach((replicaId, reason) -> replicas.get(replicaId).distrustFiles(reason));
        boolean isStarted = false;
        try {
            OrderingEngine engine = new SmartEngine(direct, factory, links, options);
            EmbeddedGroup group = new EmbeddedGroup(genesis, replicas, engine, options);
            isStarted = true;
            return group;
        } catch (OutOfMemoryError e) {
            throw new GroupStartException(
                    "the replicas' states and logs do not fit into the heap: start Java with a larger -Xmx", e);
        } finally {
            if (!isStarted) {
                replicas.forEach(SmartReplica::close); // In mode ASYNC, a log that is not closed counts as lost.
            }
        }
    }

    private static EmbeddedGroup ordered(
            Genesis genesis,
            List<Identity> identities,
            GroupOptions options,
            List<Mount> mounts,
            UnaryOperator<Links> wrapper) {
        Links links = wrapper.apply(new DirectLinks(genesis)); // the engine has links of its own
        List<ReplicaRuntime> replicas = IntStream.range(0, identities.size())
                .mapToObj(replicaId ->
                        new ReplicaRuntime(new Self(genesis, replicaId, identities.get(replicaId)), mounts, links))
                .toList();
        return new EmbeddedGroup(
                genesis, replicas, start(replicas, options.engine().orElseThrow(), options.settings()), options);
    }

    @Override
    public List<String> engines() {
        return engineNames();
    }

    private static List<String> engineNames() {
        return Stream.concat(
                        Stream.of(SmartEngine.NAME),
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

    private static OrderingEngine start(List<ReplicaRuntime> replicas, String engine, EngineSettings settings) {
        EngineProvider provider = providers().stream()
                .filter(known -> known.name().equals(engine))
                .findFirst()
                .orElseThrow(() -> new GroupStartException(
                        "expected an engine named " + engine + " on the class path, found " + engineNames()));
        try {
            return provider.start(replicas, settings);
        } catch (EngineStartException e) {
            throw new GroupStartException("the engine " + engine + " did not start: " + e.getMessage(), e);
        }
    }

    private static List<EngineProvider> providers() {
        return ServiceLoader.load(EngineProvider.class, GroupLauncher.class.getClassLoader()).stream()
                .map(ServiceLoader.Provider::get)
                .sorted(Comparator.comparing(EngineProvider::name))
                .toList();
    }
}
