package org.kingcobra.bft.internal.bftsmart;

import com.google.protobuf.ByteString;
import java.util.List;
import org.kingcobra.bft.EngineGuarantees;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.internal.node.client.ClientEffect;
import org.kingcobra.bft.internal.runtime.GroupClient;
import org.kingcobra.bft.internal.runtime.embedded.LocalGroup;
import org.kingcobra.bft.internal.schema.Lazy;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.status.ReplicaFault;
import org.kingcobra.bft.status.ReplicaMetrics;

/** A group in one JVM whose commands the {@link BftSmartEngine} orders. It has no metrics, no unordered reads and no restarts. */
final class BftSmartGroup extends LocalGroup<BftSmartReplica> {
    private final BftSmartEngine engine;

    BftSmartGroup(Genesis genesis, List<BftSmartReplica> replicas, BftSmartEngine engine, GroupOptions options) {
        super(genesis, Lazy.of(() -> ConfigurationChain.of(genesis)), replicas, options);
        this.engine = engine;
        open();
    }

    @Override
    public EngineGuarantees guarantees() {
        return engine.guarantees();
    }

    @Override
    public void submitToAll(ByteString envelope) {
        setTimer();
        if (mayBeOrdered(envelope)) {
            engine.submit(envelope);
        }
    }

    @Override
    public void submitTo(int replica, ByteString envelope) {
        setTimer();
        if (mayBeOrdered(envelope)) {
            engine.submit(replica, envelope);
        }
    }

    /** While agreed time is old, only the replicas' envelopes reach the engine. A client repeats its own (rule 12). */
    private boolean mayBeOrdered(ByteString envelope) {
        return isTimeFresh() || replicas().getFirst().isOfReplica(envelope);
    }

    @Override
    protected void crashEngine(int replica) {
        engine.crash(replica);
    }

    @Override
    protected void closeEngine() {
        engine.close();
    }

    @Override
    public boolean routesToLeader() {
        return false;
    }

    @Override
    public boolean readsUnordered() {
        return false;
    }

    @Override
    public void read(GroupClient client, ClientEffect.SendRead<?> read) {
        throw new IllegalStateException("expected only ordered reads on the engine bftsmart");
    }

    @Override
    public List<ReplicaFault> reported() {
        return List.of();
    }

    @Override
    public ReplicaMetrics metrics(int replica) {
        throw new IllegalStateException("the engine bftsmart has no metrics: use the engine smart");
    }

    @Override
    public void restart(int replica) {
        launch(replica, () -> {
            throw new IllegalStateException("the engine bftsmart cannot restart a replica: use the engine smart");
        });
    }

    @Override
    public void restart(int replica, Mount... mounts) {
        restart(replica);
    }

    @Override
    public void start(int replicaId, Identity identity) {
        throw new IllegalArgumentException("the engine bftsmart cannot add a replica: use the engine smart");
    }
}
