package org.kingcobra.bft.internal.node.replica;

import com.google.protobuf.ByteString;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import org.kingcobra.bft.internal.execution.CoreCommands;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.internal.message.Evidence;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.order.OrderingReplica;
import org.kingcobra.bft.internal.order.Validation;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.EvidenceCheck;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.status.ReplicaFault;

/**
 * Submits the commands by which this replica helps to convict and replace faulty replicas.
 *
 * <p>The replica submits the proofs of misbehavior that it has collected, and confirms the list of convicted keys. A
 * standby replica also asks to replace a convicted voter. Each command is resubmitted once per status period until the
 * replicated state shows its effect. See rules 20 and 21 in {@code docs/internals/protocol.md}.
 */
final class FaultReporter {
    /** A standby waits this number of leader timeouts for each standby that ranks before it. */
    private static final int TIMEOUTS_PER_RANK = 5;

    private static final ByteString ENVELOPE_OVERHEAD = ByteString.copyFrom(new byte[Limits.ENVELOPE_OVERHEAD_BYTES]);

    private final ReplicaConfig config;
    private final ReplicaIo io;
    private final ReplicaListener listener;
    private final OrderingReplica order;
    private final Validation validation;
    private final AddressCheck addresses;
    private final ClientId key;

    /** The ACCUSE commands that the group has not executed yet, by the id of the accused. */
    private final TreeMap<Integer, ByteString> accusations = new TreeMap<>();

    private Optional<ByteString> confirmation = Optional.empty();
    private OptionalInt rank = OptionalInt.empty();
    private long takeOverMicros = Long.MAX_VALUE;
    private long submittedMicros = Long.MIN_VALUE / 2;
    private long wakeMicros = Long.MAX_VALUE;

    FaultReporter(
            ReplicaConfig config,
            ReplicaIo io,
            ReplicaListener listener,
            OrderingReplica order,
            Validation validation,
            AddressCheck addresses) {
        this.config = config;
        this.io = io;
        this.listener = listener;
        this.order = order;
        this.validation = validation;
        this.addresses = addresses;
        this.key = config.replica().identity().id();
    }

    /** On proof against a peer: keep it until the group has executed it. */
    void report(Evidence evidence) {
        ByteString encoded = MessageCodec.encode(evidence, order.membership());
        ByteString command = CoreRequests.accuseOfVotes(encoded);
        if (command.size() <= Limits.ACCUSATION_BYTES_MAX
                && validation.isWithinSize(command.concat(ENVELOPE_OVERHEAD))) {
            accusations.putIfAbsent(evidence.accused(), command);
        } else {
            ReplicaFault fault =
                    EvidenceCheck.faultOf(evidence, encoded, order.membership().chain());
            listener.warn("cannot accuse " + fault.accused().name() + ", because the proof has " + command.size()
                    + " bytes. Check it with client.faults(), and run 'kingcobra govern replace'");
        }
    }

    /** The state has changed. */
    void read(GroupState state) {
        confirmation = state.toConfirm(key);
        rank = state.rankToTakeOver(key);
    }

    /** Submits the most urgent command, at most one in a status period. */
    void submit(GroupState state, boolean hasAllPages, long nowMicros) {
        boolean isCalled = rank.isPresent() && hasAllPages && order.isStandingBy() && addresses.isConfirmed(nowMicros);
        long turnMicros = rank.orElse(0) * (TIMEOUTS_PER_RANK * config.order().leaderTimeoutMicros());
        takeOverMicros = isCalled ? Math.min(takeOverMicros, nowMicros + turnMicros) : Long.MAX_VALUE;
        boolean mustConfirm = confirmation.isPresent() && order.takesPart() && !order.isDiverged();
        long dueMicros = mustConfirm || !accusations.isEmpty() ? nowMicros : takeOverMicros;
        long periodMicros = config.order().statusMicros();
        wakeMicros = Math.max(dueMicros, submittedMicros + periodMicros);
        if (nowMicros < wakeMicros) {
            return;
        }
        accusations.values().removeIf(command -> !state.wouldConvict(command));
        Optional<ByteString> command = confirmation
                .filter(_ -> mustConfirm)
                .or(() -> accusations.values().stream().findFirst())
                .or(() -> nowMicros >= takeOverMicros
                        ? Optional.of(CoreCommands.takeOver(state.sequence()))
                        : Optional.empty());
        wakeMicros = nowMicros + periodMicros;
        if (command.isPresent()) {
            submittedMicros = nowMicros;
            io.rejoin(command.get(), state.firstFreeOperation(key));
        }
    }

    long nextWakeMicros() {
        return wakeMicros;
    }
}
