package org.kingcobra.bft.internal.bftsmart;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.kingcobra.bft.Durability;
import org.kingcobra.bft.EngineGuarantees;
import org.kingcobra.bft.EngineGuarantees.Promise;
import org.kingcobra.bft.GroupOptions.EngineSettings;
import org.kingcobra.bft.GroupStartException;
import org.kingcobra.bft.internal.bftsmart.ArtifactBatch.Request;
import org.kingcobra.bft.internal.bftsmart.ArtifactSettings.Addresses;
import org.kingcobra.bft.internal.bftsmart.ArtifactSettings.FreshKeys;
import org.kingcobra.bft.model.GroupSize;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A group of replicas on the published BFT-SMaRt artifact, in one JVM. {@link #guarantees} lists its promises, and
 * docs/internals/decisions/0004 explains why it is wrapped so tightly.
 */
final class BftSmartEngine implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BftSmartEngine.class);

    /** A free port may be taken by another process before its replica opens it. */
    private static final int ATTEMPTS = 3;

    private final GroupSize size;
    private final EngineSettings settings;
    private final List<ArtifactReplica> replicas = new ArrayList<>();
    private final AtomicBoolean closed = new AtomicBoolean();

    private BftSmartEngine(GroupSize size, EngineSettings settings) {
        this.size = size;
        this.settings = settings;
    }

    /** Finds free ports. A test supplies ports that are taken. */
    interface Ports {
        Addresses free(int replicas) throws IOException;
    }

    /** The clock times the leader, and how long a copy of an ordered request is dropped. */
    static BftSmartEngine start(
            List<OrderedReplica> applications,
            GroupSize size,
            EngineSettings settings,
            Ports ports,
            LongSupplier nanoClock) {
        FreshKeys keys = new FreshKeys(size.n());
        for (int attempt = 1; ; attempt++) {
            BftSmartEngine engine = new BftSmartEngine(size, settings);
            QuietOutput.install();
            try {
                engine.bringUp(applications, keys, ports, nanoClock);
                return engine;
            } catch (GroupStartException e) {
                engine.close();
                if (attempt == ATTEMPTS) {
                    throw e;
                }
                LOG.info("starting again after: {}", e.getMessage());
            }
        }
    }

    /** Starts the replicas one after the other, because the artifact does not reliably start them at the same time. */
    private void bringUp(List<OrderedReplica> applications, FreshKeys keys, Ports ports, LongSupplier nanoClock) {
        ArtifactReplica.Group group = new ArtifactReplica.Group(size, settings, freeAddresses(ports), keys, nanoClock);
        for (int index = 0; index < size.n(); index++) {
            ArtifactReplica replica = new ArtifactReplica(index, applications.get(index), group);
            replicas.add(replica);
            replica.open();
        }
        for (ArtifactReplica replica : replicas) {
            replica.dial();
        }
        for (ArtifactReplica replica : replicas) {
            replica.shutPort();
        }
        group.addresses().markConnected();
    }

    private Addresses freeAddresses(Ports ports) {
        try {
            return ports.free(size.n());
        } catch (IOException e) {
            throw new GroupStartException("expected " + size.n() + " free ports", e);
        }
    }

    EngineGuarantees guarantees() {
        return new EngineGuarantees(
                BftSmartProvider.NAME,
                size.f(),
                List.of(Promise.AGREEMENT_UNDER_BYZANTINE_REPLICAS, Promise.FORGED_COMMANDS_NEVER_EXECUTE),
                Durability.MEMORY);
    }

    /** Hands an envelope to all replicas, hashed and encoded once. A crashed or overloaded replica drops it, and the client retries. */
    void submit(ByteString envelope) {
        if (isSized(envelope)) {
            Request request = Request.of(envelope.toByteArray());
            replicas.forEach(replica -> replica.submit(request));
        }
    }

    void submit(int replica, ByteString envelope) {
        if (isSized(envelope)) {
            replicas.get(replica).submit(Request.of(envelope.toByteArray()));
        }
    }

    private boolean isSized(ByteString envelope) {
        return !envelope.isEmpty() && envelope.size() <= settings.envelopeBytesMax();
    }

    /** For tests. */
    ArtifactReplica replica(int index) {
        return replicas.get(index);
    }

    /** Stops one replica's threads, sockets and timers abruptly, and returns when it is silent. It is idempotent. */
    void crash(int replica) {
        replicas.get(replica).stop();
    }

    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            replicas.forEach(ArtifactReplica::stop);
            QuietOutput.remove();
        }
    }
}
