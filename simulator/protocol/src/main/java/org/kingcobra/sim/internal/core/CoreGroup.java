package org.kingcobra.sim.internal.core;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.ImmutableSortedSet;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.ExecutorOptions;
import org.kingcobra.bft.internal.execution.envelope.CheckedEnvelopes;
import org.kingcobra.bft.internal.execution.envelope.ExecutionLimits;
import org.kingcobra.bft.internal.execution.governance.ReleaseState;
import org.kingcobra.bft.internal.execution.untyped.Context;
import org.kingcobra.bft.internal.execution.untyped.Mounts;
import org.kingcobra.bft.internal.execution.untyped.Service;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.request.EnvelopeCheck;
import org.kingcobra.bft.internal.storage.Release;
import org.kingcobra.bft.internal.storage.state.ReplicatedCell;
import org.kingcobra.bft.internal.storage.state.StateImage;
import org.kingcobra.bft.internal.storage.state.StateSpace;
import org.kingcobra.bft.membership.Authority;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Charter;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.sim.internal.kernel.Keys.SimKeys;
import org.kingcobra.sim.random.RandomStream;

/** The keys, limits and services of a group that exists as executors only. All are generated from the seed. */
final class CoreGroup {
    /** The tags of the services. One more tag is unknown. */
    static final ImmutableSortedSet<Integer> TAGS = ImmutableSortedSet.of(1, 2);

    private static final int VERSIONS_MAX = 12;
    private static final int CLIENTS = 4;
    private static final int PAGE_BYTES = 1024;
    private static final long STORED_BYTES = 20L << 30;
    private static final long AMPLE_BYTES = 256L << 20;
    private static final long SCARCE_BYTES = 8 << 10;

    final Genesis genesis;
    final Membership keys;
    final ExecutionLimits rules;
    final CheckedEnvelopes envelopes;
    final List<Identity> clients = new ArrayList<>();

    /** The keys that requests about clients name. */
    final List<Identity> named = new ArrayList<>();

    private final SimKeys signatures;
    private final Map<ClientId, Identity> identities = new TreeMap<>();

    CoreGroup(long seed, int replicas) {
        RandomStream random = RandomStream.named(seed, "core group");
        signatures = new SimKeys(random);
        genesis = drawGenesis(Digest.hasher().add(seed).digest().bytes(), replicas, random);
        Digest historyId = random.below(2) == 0
                ? genesis.groupId()
                : Digest.of(genesis.groupId().bytes());
        keys = Membership.first(ConfigurationChain.of(genesis), signatures).inHistory(historyId);
        envelopes = new CheckedEnvelopes(new EnvelopeCheck(genesis.groupId(), signatures));
        int window = random.pick(List.of(1, 2, 4));
        rules = new ExecutionLimits(
                window,
                window + random.below(4),
                random.pick(List.of(16, 20, 1_000)),
                random.below(8) == 0 ? SCARCE_BYTES : AMPLE_BYTES,
                PAGE_BYTES,
                STORED_BYTES);
        newKeys(CLIENTS).forEach(key -> clients.add(identity(key)));
        named.addAll(clients);
    }

    /** In one group of three, a party runs each replica. One in four of the others begins with listed clients. */
    private Genesis drawGenesis(ByteString nonce, int replicas, RandomStream random) {
        List<ClientId> voters = newKeys(replicas + random.pick(List.of(0, 0, 1, 3, 3)));
        List<ClientId> standbys = newKeys(random.below(4));
        if (random.below(3) > 0 || voters.size() > Authority.KEYS_MAX) {
            List<ClientId> holders = newKeys(random.pick(List.of(1, 2, 3, 3, 4)));
            return new Genesis(nonce, voters, holders, 1 + random.below(Math.min(3, holders.size())))
                    .withStandbys(standbys)
                    .withListedClients((nonce.byteAt(7) & 3) == 0);
        }
        SortedMap<ClientId, String> parties = new TreeMap<>();
        newKeys(voters.size()).forEach(key -> parties.put(key, "party-" + parties.size()));
        List<String> operators = new ArrayList<>(parties.values());
        standbys.forEach(_ -> operators.add(random.pick(operators)));
        return new Genesis(nonce, voters, List.copyOf(parties.keySet()), parties.size() / 2 + 1)
                .withStandbys(standbys)
                .withCharter(new Charter(parties, operators, new TreeMap<>(), Optional.empty()));
    }

    /** Whether the client table must forget results. The model of that table then does not apply. */
    boolean hasScarceMemory() {
        return rules.rememberedBytesMax() == SCARCE_BYTES;
    }

    private List<ClientId> newKeys(int count) {
        return Stream.generate(this::newKey).limit(count).toList();
    }

    ClientId newKey() {
        Identity identity = signatures.identity("key");
        identities.put(identity.id(), identity);
        return identity.id();
    }

    Identity identity(ClientId key) {
        return requireNonNull(identities.get(key));
    }

    BatchExecutor newExecutor(Genesis of) {
        return newExecutor(of, Release.NUMBER);
    }

    private BatchExecutor newExecutor(Genesis of, long release) {
        List<Mount> mounts = TAGS.stream()
                .map(tag -> Mounts.of(tag, "counter" + tag, Counter::new).withVersions(1, VERSIONS_MAX))
                .toList();
        return new BatchExecutor(
                of,
                envelopes,
                mounts,
                ExecutorOptions.upgradable(rules)
                        .verifyingWith(signatures)
                        .inHistory(keys.historyId())
                        .asRelease((int) release)
                        .build());
    }

    /** An executor that has only the state of another, as after a restart or a state transfer. */
    BatchExecutor restored(Genesis of, StateImage state) throws MalformedStateException {
        return restored(
                of, state, Math.max(Release.NUMBER, ReleaseState.of(state).last()));
    }

    private BatchExecutor restored(Genesis of, StateImage state, long release) throws MalformedStateException {
        BatchExecutor executor = newExecutor(of, release);
        executor.restore(state.copy());
        return executor;
    }

    /** The executor itself, unless its next batch needs another release. Then its replica restarts on that release. */
    BatchExecutor upgraded(BatchExecutor executor) throws MalformedStateException {
        long release = executor.nextPlatform().release();
        return release == executor.ownPlatform().release() ? executor : restored(genesis, executor.snapshot(), release);
    }

    /** The answer to a service's command. It repeats the payload, so that results take memory. */
    static Reply answer(int version, long count, Ordered command) {
        return Reply.done(ByteString.copyFromUtf8(count + " in version " + version + " for "
                        + command.client().abbreviated())
                .concat(command.payload()));
    }

    /** Counts its commands. Each version may bring one more collection. */
    private static final class Counter implements Service {
        private final StateSpace space;
        private final ReplicatedCell<Long> count;

        Counter(StateSpace space) {
            this.space = space;
            this.count = space.cell("count", Codec.LONG, 0L);
            for (char name = 'd'; name < 'h'; name++) {
                space.cell(String.valueOf(name), Codec.LONG, 0L);
            }
        }

        @Override
        public Reply apply(Ordered command, Context context) {
            count.set(count.get() + 1);
            return answer(space.version(), count.get(), command);
        }
    }
}
