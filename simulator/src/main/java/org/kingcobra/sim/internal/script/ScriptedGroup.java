package org.kingcobra.sim.internal.script;

import static java.util.Objects.requireNonNull;
import static org.kingcobra.sim.check.InvariantId.AGREEMENT;
import static org.kingcobra.sim.check.InvariantId.NO_FALSE_ACCUSATION;
import static org.kingcobra.sim.check.InvariantId.NO_LIBRARY_BUG;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.execution.DecidedBatch;
import org.kingcobra.bft.internal.order.OrderSettings;
import org.kingcobra.bft.internal.request.Envelope;
import org.kingcobra.bft.internal.util.wire.HistoryRequestProto;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.internal.check.EquivocationCheck;
import org.kingcobra.sim.internal.event.Model;
import org.kingcobra.sim.internal.event.SimEvent;
import org.kingcobra.sim.internal.group.ClientPace;
import org.kingcobra.sim.internal.group.GroupSetup;
import org.kingcobra.sim.internal.group.SimGroup;
import org.kingcobra.sim.internal.group.SimHistory;
import org.kingcobra.sim.internal.session.Actor;
import org.kingcobra.sim.internal.session.Session;
import org.kingcobra.sim.internal.session.Setting;
import org.kingcobra.sim.internal.session.Size;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.sim.scenario.Scenario.Deployment;
import org.kingcobra.sim.workload.Workload;

/**
 * Lets a script operate a {@link SimGroup} that is set up from a {@code group.yaml}, and whose replicas keep a history.
 *
 * <p>The script installs the replicas, plays the clients, advances the time and judges each batch. This class checks
 * that no replica fails, diverges, or accuses an honest one.
 */
public final class ScriptedGroup {
    /** The number of replica ids beyond those of the first configuration. */
    private static final int SPARE_IDS = 12;

    /** The decisions and checks that belong to the script. {@link #pass} rethrows the exception of a check. */
    public interface Script {
        void checkExecuted(ScriptedReplica replica, DecidedBatch batch, BatchOutcome execution);

        void checkRestored(ScriptedReplica replica);

        boolean isHostile(String party);

        /** Whether the replicas of a party send nothing at present. */
        boolean isSilent(String party);

        /** The response of a hostile replica that is asked for these batches of its history. */
        Future<ByteString> forgeHistory(ByteString batches);
    }

    private final SimGroup group;
    private final FaultInjector injector;
    private final Script script;
    private final EquivocationCheck votes;
    /** The latest holder of each id. */
    private final Map<Integer, ScriptedReplica> replicas = new TreeMap<>();

    private @Nullable RuntimeException failure;

    /** @param faults they hit this group from now on */
    public ScriptedGroup(long seed, GroupSetup setup, Script script, FaultEpisodes faults) {
        this.script = script;
        GroupConfig.Rules rules = setup.config().rules();
        OrderSettings settings = OrderSettings.DEFAULT
                .withWindow(rules.window(), rules.checkpointInterval())
                .withBatchesUpTo(rules.batchEnvelopesMax(), rules.envelopeBytesMax())
                .withDeferralBytesMax(0);
        int ids = setup.config().chain().newest().members().size() + SPARE_IDS;
        group = new SimGroup(
                seed,
                new SimGroup.Shape(
                        ids,
                        new InstalledRelease(List.of()),
                        new Size(0, 0, 1),
                        ClientPace.of(0, settings),
                        settings,
                        Deployment.PLAIN.withSpareReplicas(ids)),
                Optional.of(setup));
        group.services()
                .takeMountsFrom(
                        id -> Optional.of(new InstalledRelease(replica(id).release())));
        injector = new FaultInjector(group, /* beyondBudget= */ false);
        injector.setSilent(id -> script.isSilent(replica(id).party));
        votes = new EquivocationCheck(id -> replica(id).isAccountable(), group.log()::violate);
        group.log().observe(this::observe);
        faults.attach(group, injector);
    }

    private ScriptedReplica replica(int replicaId) {
        return requireNonNull(replicas.get(replicaId));
    }

    /**
     * Sets up a member with an empty disk. The former holder of its id must be down.
     *
     * @param chain the configurations in its {@code group.yaml}
     */
    public ScriptedReplica add(ConfigurationChain chain, String party, Identity key, Path historyFolder) {
        int id = chain.newest().replicaIdOf(key.id());
        SimHistory history = new SimHistory(group, id, historyFolder, new HistoryPeers());
        group.identities().install(id, key);
        group.services().setUpgraded(id, true);
        group.faultBudget().reset(id);
        group.replica(id).disk().loseAll();
        group.replica(id).install(chain, history);
        replicas.put(id, new ScriptedReplica(group, id, party, history));
        return replica(id);
    }

    public Envelope read(ByteString envelope) {
        return group.identities().read(envelope);
    }

    /** Gives the envelopes to each replica in one turn, so that they compete for one batch. */
    public void submit(List<Envelope> envelopes) {
        replicas.forEach((id, replica) -> replica.input((node, now) -> envelopes.stream()
                .map(Envelope::bytes)
                .filter(bytes -> injector.byzantine().takesRequest(id, bytes))
                .forEach(bytes -> node.submit(bytes, now))));
    }

    public long nowMicros() {
        return group.nowMicros();
    }

    public void after(long delayMicros, Runnable action) {
        group.after(delayMicros, action);
    }

    /** Advances virtual time, and returns the first violation so far. */
    public Optional<Violation> pass(long micros) {
        group.settle(nowMicros() + micros);
        if (failure != null) {
            throw failure;
        }
        return group.log().violations().stream().findFirst();
    }

    @SuppressWarnings("IllegalCatch") // The group would take the script's exception for a failure of the replica.
    private void observe(SimEvent event) {
        try {
            votes.on(event);
            if (failure == null && group.log().violations().isEmpty() && event instanceof SimEvent.AtReplica local) {
                check(local);
            }
        } catch (RuntimeException e) {
            failure = e;
        }
    }

    private void check(SimEvent.AtReplica event) {
        int id = event.replicaId();
        switch (event) {
            case SimEvent.Executed batch ->
                script.checkExecuted(
                        replica(id), new DecidedBatch(batch.sequence(), batch.envelopes()), batch.execution());
            case SimEvent.Restored _ -> script.checkRestored(replica(id));
            case SimEvent.Restarted restart
            when restart.disk().deceives() -> replica(id).setUnaccountable();
            case SimEvent.Failed failed -> group.log().violate(NO_LIBRARY_BUG, id, "library bug: " + failed.error());
            case SimEvent.Diverged diverged ->
                group.log().violate(AGREEMENT, id, "it has another state after batch " + diverged.sequence());
            case SimEvent.Reported report
            when replica(report.evidence().accused()).isAccountable()
                    || !group.identities().proves(report.evidence()) ->
                group.log()
                        .violate(
                                NO_FALSE_ACCUSATION,
                                id,
                                "its evidence hits a correct replica, or proves nothing: " + report.evidence());
            case SimEvent.Suspected suspicion
            when !RunChecks.mayStemFromCorruption(group, suspicion) ->
                checkSuspicion(id, suspicion.suspect(), suspicion.reason());
            default -> {}
        }
    }

    private void checkSuspicion(int replicaId, int peer, String reason) {
        if (!script.isHostile(replica(peer).party) && replica(peer).isAccountable()) {
            group.log()
                    .violate(NO_FALSE_ACCUSATION, replicaId, "it suspects the honest replica " + peer + ": " + reason);
        }
    }

    /** The peers of the replicas' archives. A hostile one forges its answers. */
    private final class HistoryPeers implements SimHistory.Peers {
        @Override
        public Future<ByteString> ask(int asker, int peer, HistoryRequestProto request) {
            if (group.replica(peer).isCrashed()) {
                return CompletableFuture.completedFuture(ByteString.EMPTY);
            }
            ByteString batches = replica(peer).history.upkeep().answer(asker, request);
            return script.isHostile(replica(peer).party)
                    ? script.forgeHistory(batches)
                    : CompletableFuture.completedFuture(batches);
        }

        @Override
        public void suspect(int replicaId, int peer, String reason) {
            checkSuspicion(replicaId, peer, reason);
        }
    }

    /** A workload without clients, in which each replica runs the release that the script has installed. */
    private record InstalledRelease(List<Mount> mounts) implements Workload, Session {
        @Override
        public String name() {
            return "script";
        }

        @Override
        public boolean isUpgraded() {
            return true;
        }

        @Override
        public Session begin(Setting setting) {
            return this;
        }

        @Override
        public Actor actor(int client, RandomStream random) {
            throw new UnsupportedOperationException("the script plays the clients");
        }

        @Override
        public Model model() {
            throw new UnsupportedOperationException("the script judges the batches");
        }
    }
}
