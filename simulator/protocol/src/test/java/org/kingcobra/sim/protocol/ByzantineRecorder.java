package org.kingcobra.sim.protocol;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.kingcobra.bft.internal.message.Evidence;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage;
import org.kingcobra.sim.internal.event.Observer;
import org.kingcobra.sim.internal.event.SimEvent;
import org.kingcobra.sim.internal.event.SimEvent.Blamed;
import org.kingcobra.sim.internal.event.SimEvent.Executed;
import org.kingcobra.sim.internal.event.SimEvent.ReceivedFromFaulty;
import org.kingcobra.sim.internal.event.SimEvent.Reported;
import org.kingcobra.sim.internal.event.SimEvent.Suspected;
import org.kingcobra.sim.internal.kernel.SimMessage;

/**
 * Records the messages of faulty replicas that have arrived, the accusations that followed, and the ordered envelopes.
 */
public final class ByzantineRecorder implements Observer {
    private record Said(int from, SimMessage message) {}

    private record Suspicion(int replicaId, int suspect, String why) {}

    private final List<Said> said = new ArrayList<>();
    private final List<Evidence> evidence = new ArrayList<>();
    private final List<Suspicion> suspicions = new ArrayList<>();
    private final TreeSet<Integer> blamed = new TreeSet<>();
    /** By envelope, the first sequence. */
    private final Map<ByteString, Long> ordered = new HashMap<>(); // never iterated

    @Override
    public void on(SimEvent event) {
        switch (event) {
            case ReceivedFromFaulty received -> said.add(new Said(received.from(), received.message()));
            case Executed executed ->
                executed.envelopes().forEach(envelope -> ordered.merge(envelope, executed.sequence(), Math::min));
            case Blamed blamedEvent -> blamed.add(blamedEvent.fault().replica());
            case Suspected(var _, int replicaId, int suspect, String reason) ->
                suspicions.add(new Suspicion(replicaId, suspect, reason));
            case Reported reported -> evidence.add(reported.evidence());
            default -> {}
        }
    }

    public List<Evidence> evidence() {
        return evidence;
    }

    Set<Integer> accused() {
        return evidence.stream().map(Evidence::accused).collect(Collectors.toCollection(TreeSet::new));
    }

    /** The replicas that honest clients have blamed. */
    public Set<Integer> blamed() {
        return blamed;
    }

    /** How many such ordering messages of a replica have arrived. */
    public long count(int from, Predicate<Message> what) {
        return countAll(
                from, message -> message instanceof SimMessage.Ordering ordering && what.test(ordering.message()));
    }

    /** How many such messages of state transfer have arrived. */
    public long countOfStates(int from, Predicate<TransferMessage> what) {
        return countAll(
                from, message -> message instanceof SimMessage.Transfer transfer && what.test(transfer.message()));
    }

    private long countAll(int from, Predicate<SimMessage> what) {
        return said.stream()
                .filter(one -> one.from() == from && what.test(one.message()))
                .count();
    }

    /** Whether some replica has executed a batch with this envelope. */
    public boolean wasOrdered(ByteString envelope) {
        return ordered.containsKey(envelope);
    }

    /** Whether the envelope was ordered before this sequence. */
    public boolean wasOrderedBefore(long sequence, ByteString envelope) {
        return ordered.getOrDefault(envelope, Long.MAX_VALUE) < sequence;
    }

    /** Whether one replica has suspected another, with a reason that contains this text. */
    public boolean isSuspected(int replicaId, int suspect, String why) {
        return suspicions.stream()
                .anyMatch(one -> one.replicaId() == replicaId
                        && one.suspect() == suspect
                        && one.why().contains(why));
    }
}
