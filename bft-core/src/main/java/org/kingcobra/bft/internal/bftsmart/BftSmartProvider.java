package org.kingcobra.bft.internal.bftsmart;

import com.google.common.base.Throwables;
import java.util.List;
import org.kingcobra.bft.GroupOptions.EngineSettings;
import org.kingcobra.bft.internal.bftsmart.ArtifactSettings.Addresses;
import org.kingcobra.bft.internal.engine.OrderingEngine;
import org.kingcobra.bft.internal.engine.OrderingEngine.EngineProvider;
import org.kingcobra.bft.internal.engine.OrderingEngine.EngineStartException;
import org.kingcobra.bft.internal.engine.OrderingEngine.OrderedReplica;
import org.kingcobra.bft.model.GroupSize;

/** Starts groups on the published BFT-SMaRt artifact: all replicas in this Java machine, linked over the loopback interface. */
public final class BftSmartProvider implements EngineProvider {
    static final String NAME = "bftsmart";

    /** Dependencies of bft-core, which a project may have excluded. */
    private static final String ARTIFACTS =
            "com.jd.blockchain:bft-smart, io.netty:netty-codec and commons-codec:commons-codec";

    private static final int REPLICAS_MIN = 4;

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public OrderingEngine start(List<? extends OrderedReplica> replicas, EngineSettings settings)
            throws EngineStartException {
        if (replicas.size() < REPLICAS_MIN) {
            throw new EngineStartException("expected at least " + REPLICAS_MIN
                    + " replicas, as fewer tolerate no fault, got " + replicas.size());
        }
        try {
            return BftSmartEngine.start(
                    List.copyOf(replicas), new GroupSize(replicas.size()), settings, Addresses::free);
        } catch (EngineStartException | NoClassDefFoundError e) {
            if (Throwables.getCausalChain(e).stream().anyMatch(NoClassDefFoundError.class::isInstance)) {
                throw new EngineStartException(
                        "expected " + ARTIFACTS + " on the class path, got " + Throwables.getRootCause(e), e);
            }
            throw e;
        }
    }
}
