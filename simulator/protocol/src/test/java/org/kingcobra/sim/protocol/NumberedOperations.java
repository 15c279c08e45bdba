package org.kingcobra.sim.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.Splitter;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.TreeSet;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.internal.execution.untyped.Mounts;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.storage.state.ReplicatedCell;
import org.kingcobra.sim.internal.event.Model;
import org.kingcobra.sim.internal.session.Actor;
import org.kingcobra.sim.internal.session.Actor.Script;
import org.kingcobra.sim.internal.session.Session;
import org.kingcobra.sim.internal.session.Setting;
import org.kingcobra.sim.internal.session.Size;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.sim.workload.Workload;

/** A workload whose operations name their client and number. Every replica records the operations that it executes. */
final class NumberedOperations implements Workload, Session {
    static final int SERVICE_TAG = Mount.FIRST_TAG;
    static final String ROGUE = "rogue ";
    private static final long DAMAGE = 1_000_000;

    private final int replicas;
    private final Size size;
    private final List<List<String>> executedBy = new ArrayList<>();
    private final TreeSet<Integer> damaged = new TreeSet<>();
    private long latestTimeMicros;

    NumberedOperations(int replicas, int clients, int operations) {
        this.replicas = replicas;
        this.size = new Size(clients, operations, 1);
    }

    /** Each executor records its operations. The first executors are those of the replicas, by id. */
    private Mount recorder() {
        return Mounts.of(SERVICE_TAG, "recorder", state -> {
            int replica = executedBy.size();
            List<String> executed = new ArrayList<>();
            executedBy.add(executed);
            ReplicatedCell<Long> count = state.cell("count", Codec.LONG, 0L);
            return (command, context) -> {
                latestTimeMicros = Math.max(latestTimeMicros, command.agreedTimeMicros());
                executed.add(command.payload().toStringUtf8());
                count.set(count.get() + (damaged.remove(replica) ? DAMAGE : 1));
                return Reply.done(count.get().toString());
            };
        });
    }

    /** The operations that a replica's first executor has executed. */
    List<String> executed(int replicaId) {
        return executedBy.get(replicaId);
    }

    long latestTimeMicros() {
        return latestTimeMicros;
    }

    /** The replica's first executor counts wrongly, once. */
    void damage(int replicaId) {
        damaged.add(replicaId);
    }

    /** Demands that no executor has executed an operation twice, or one that no client sent. */
    void check() {
        for (List<String> executed : executedBy) {
            assertEquals(executed.size(), new HashSet<>(executed).size(), "executed twice");
            executed.forEach(payload -> assertTrue(isAskedFor(payload), () -> "nobody asked for " + payload));
        }
    }

    private boolean isAskedFor(String payload) {
        List<String> words = Splitter.on(' ').splitToList(payload);
        boolean isOfClient = words.size() == 3
                && words.get(1).equals("asks")
                && Integer.parseInt(words.get(0)) >= replicas
                && Integer.parseInt(words.get(0)) < replicas + size.clients()
                && Integer.parseInt(words.get(2)) <= size.operations();
        return isOfClient || payload.startsWith(ROGUE);
    }

    @Override
    public String name() {
        return "numbered operations";
    }

    @Override
    public Size sizeFor(Size load) {
        return size;
    }

    @Override
    public Session begin(Setting setting) {
        return this;
    }

    @Override
    public List<Mount> mounts() {
        return List.of(recorder());
    }

    @Override
    public Actor actor(int client, RandomStream random) {
        return new Script(
                size,
                random,
                number -> new RequestedOperation(
                        SERVICE_TAG, ByteString.copyFromUtf8((replicas + client) + " asks " + (number + 1))));
    }

    @Override
    public Model model() {
        return Model.NONE;
    }
}
