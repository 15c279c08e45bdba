package org.kingcobra.bench.compare;

import com.google.common.base.Throwables;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.kingcobra.bench.load.internal.LoadFailedException;
import org.kingcobra.bench.measure.ClosedLoop;
import org.kingcobra.bench.measure.ItemLoad;
import org.kingcobra.bench.measure.Load;
import org.kingcobra.bench.peer.BareGroup;
import org.kingcobra.bench.peer.LoopbackPorts;

/** A group of another library, which replicates a {@link ValueTable}, or a broker with one queue. */
final class PeerGroup implements MeasuredGroup {
    private final Supplier<UnaryOperator<byte[]>> connect;
    private final Supplier<UnaryOperator<byte[]>> connectShared;
    private final AutoCloseable group;
    private final List<Runnable> operations = new ArrayList<>();

    private PeerGroup(Supplier<UnaryOperator<byte[]>> connect, AutoCloseable group) {
        this(connect, connect, group);
    }

    private PeerGroup(
            Supplier<UnaryOperator<byte[]>> connect,
            Supplier<UnaryOperator<byte[]>> connectShared,
            AutoCloseable group) {
        this.connect = connect;
        this.connectShared = connectShared;
        this.group = group;
    }

    static PeerGroup bftsmart(GroupSpec spec) {
        BareGroup group = BareGroup.start(ValueTable::new, spec.kind() == GroupSpec.Kind.BFTSMART_SIGNED);
        // Its JVM measures no other group, and is killed afterwards.
        return new PeerGroup(group::connect, group::connectShared, () -> {});
    }

    /** Starts a class of {@code bench/peers}. The two modules share only types of the JDK; its package-info has the contract. */
    @SuppressWarnings("unchecked")
    static PeerGroup raft(String name, GroupSpec spec, Path folder) {
        Supplier<UnaryOperator<byte[]>> tables = ValueTable::new;
        try {
            Object group = Class.forName("org.kingcobra.peers." + name)
                    .getConstructor(Path.class, List.class, boolean.class, Supplier.class)
                    .newInstance(folder, LoopbackPorts.free(spec.replicas()), spec.isSynced(), tables);
            return new PeerGroup((Supplier<UnaryOperator<byte[]>>) group, (AutoCloseable) group);
        } catch (ReflectiveOperationException e) {
            throw new LoadFailedException(name + " did not start: " + Throwables.getRootCause(e), e);
        }
    }

    /** Starts the broker of {@code bench/peers}. */
    @SuppressWarnings("unchecked")
    static PeerGroup activeMq(Path folder) {
        try {
            Object broker = Class.forName("org.kingcobra.peers.ActiveMqQueue")
                    .getConstructor(Path.class, int.class)
                    .newInstance(folder, LoopbackPorts.free(1).getFirst());
            return new PeerGroup((Supplier<UnaryOperator<byte[]>>) broker, (AutoCloseable) broker);
        } catch (ReflectiveOperationException e) {
            throw new LoadFailedException("ActiveMQ did not start: " + Throwables.getRootCause(e), e);
        }
    }

    @Override
    public Load load(Traffic traffic, int clients) {
        if (traffic == Traffic.ITEMS && group instanceof LongSupplier consumed) {
            List<UnaryOperator<byte[]>> producers =
                    Stream.generate(connect).limit(clients).toList();
            byte[] item = new byte[ItemLoad.ITEM_BYTES];
            return new ItemLoad(
                    clients,
                    producer -> {
                        var _ = producers.get(producer).apply(item);
                    },
                    consumed);
        } else if (traffic == Traffic.SHARED) {
            UnaryOperator<byte[]> client = connectShared.get();
            return ClosedLoop.of(clients, () -> ValueTable.putting(client));
        } else if (traffic != Traffic.CLOSED) {
            throw new LoadFailedException("expected a closed loop for a peer, got " + traffic);
        }
        while (operations.size() < clients) {
            Runnable operation = ValueTable.putting(connect.get());
            operation.run();
            operations.add(operation);
        }
        return new ClosedLoop(clients, client -> operations.get(client).run());
    }

    @Override
    @SuppressWarnings("IllegalCatch") // AutoCloseable declares it
    public void close() {
        try {
            group.close();
        } catch (Exception e) {
            throw new LoadFailedException("the peer did not stop: " + e, e);
        }
    }
}
