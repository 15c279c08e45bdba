package org.kingcobra.sim.internal.byzantine;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.internal.message.LeaderHint;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.ReadResponse;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.sim.fault.Behavior;
import org.kingcobra.sim.internal.byzantine.ExecutionFaults.EvasiveReplies;
import org.kingcobra.sim.internal.byzantine.ExecutionFaults.FalseReplies;
import org.kingcobra.sim.internal.byzantine.ExecutionFaults.FalseTime;
import org.kingcobra.sim.internal.byzantine.LeaderChangeFaults.FalseStopData;
import org.kingcobra.sim.internal.byzantine.LeaderChangeFaults.FalseSync;
import org.kingcobra.sim.internal.byzantine.MessageFaults.Garbage;
import org.kingcobra.sim.internal.byzantine.MessageFaults.Mutator;
import org.kingcobra.sim.internal.byzantine.Omissions.Selection;
import org.kingcobra.sim.internal.byzantine.Omissions.Silence;
import org.kingcobra.sim.internal.byzantine.Omissions.Withholding;
import org.kingcobra.sim.internal.byzantine.ProposalFaults.Hoarding;
import org.kingcobra.sim.internal.byzantine.ProposalFaults.Recantation;
import org.kingcobra.sim.internal.byzantine.ProposalFaults.Replay;
import org.kingcobra.sim.internal.byzantine.ProposalFaults.SilentLeader;
import org.kingcobra.sim.internal.byzantine.ProposalFaults.SlowLeader;
import org.kingcobra.sim.internal.byzantine.ProposalFaults.TwinProposals;
import org.kingcobra.sim.internal.byzantine.TransferFaults.FalseState;
import org.kingcobra.sim.internal.byzantine.TransferFaults.InventedState;
import org.kingcobra.sim.internal.byzantine.TransferFaults.Staleness;
import org.kingcobra.sim.internal.byzantine.VoteFaults.DoubleVote;
import org.kingcobra.sim.internal.byzantine.VoteFaults.Impersonation;
import org.kingcobra.sim.internal.byzantine.VoteFaults.OddSignatures;

/** One way to misbehave. Each default method acts as the honest protocol does. */
interface Misbehavior {
    /** The catalog: the implementation of each named behavior. */
    static Misbehavior of(Behavior behavior, BehaviorContext context) {
        return switch (behavior) {
            case EQUIVOCATOR -> BatchSubstitution.equivocating(context);
            case RECANTING -> new Recantation(context);
            case HOARDER -> new Hoarding(context);
            case FORGER -> BatchSubstitution.forging(context);
            case SILENT -> new Silence();
            case SILENT_LEADER -> new SilentLeader();
            case SELECTIVE -> new Selection(context);
            case SLOW_LEADER -> new SlowLeader(context);
            case REPLAYER -> new Replay(context);
            case GARBAGE -> new Garbage(context);
            case FALSE_STATE -> context.onceIn(2) ? new InventedState(context) : new FalseState(context);
            case FALSE_STOP_DATA -> new FalseStopData(context);
            case FALSE_SYNC -> new FalseSync(context);
            case DOUBLE_VOTER -> new DoubleVote(context);
            case IMPERSONATOR -> new Impersonation(context);
            case FALSE_TIME -> new FalseTime(context);
            case CORE_COMMANDS -> new ExecutionFaults.AnyCoreCommands(context);
            case STALE -> new Staleness(context);
            case TWIN_PROPOSALS -> new TwinProposals(context);
            case INVALID_SIGNATURES -> new OddSignatures(context);
            case FALSE_REPLIES -> new FalseReplies(context);
            case EVASIVE_REPLIES -> new EvasiveReplies(context);
            case WITHHOLDING -> new Withholding(context);
            case CENSOR -> BatchSubstitution.censoring(context);
            case MUTATOR -> new Mutator(context);
            case FALSE_SUSPICION -> new LeaderChangeFaults.FalseSuspicion(context);
            case CLINGING_LEADER -> new TermFaults.Clinging(context);
            case USURPER -> new TermFaults.Usurpation(context);
            case FORGED_LINKS -> new ForgedConfigurations(context);
            case FALSE_HINTS -> new RoutingFaults.FalseHints(context);
            case SILENT_REPLIER -> new RoutingFaults.SilentReplier();
            case UNSIGNED_REPLIES -> new RoutingFaults.UnsignedReplies();
            case DROPS_REQUESTS -> new RoutingFaults.DroppedRequests();
            case FLOODER -> new PeerFlood(context);
            case STARVER -> new Starvation(context);
            case READING_HOARDER -> new ReadingHoard(context);
            case COLLUSION -> Collusion.joined(context);
        };
    }

    /** The messages that a peer gets instead of an honest one. */
    default List<Message> instead(int to, Message honest) {
        return List.of(honest);
    }

    /** The messages that a peer gets instead of an honest one of state transfer. */
    default List<TransferMessage> insteadOfTransfer(int to, TransferMessage honest) {
        return List.of(honest);
    }

    /** The leaf that a client gets, if any. */
    default Optional<ByteString> insteadOfAnswer(int client, ByteString leaf) {
        return Optional.of(leaf);
    }

    /** The reply that carries a true answer. */
    default SignedReply insteadOfSigned(SignedReply honest) {
        return honest;
    }

    /** The leader hint that a client gets, if any. */
    default Optional<LeaderHint> insteadOfHint(LeaderHint honest) {
        return Optional.of(honest);
    }

    /** Whether the honest protocol gets the requests that arrive. */
    default boolean takesRequests() {
        return true;
    }

    /** The response that a client gets to a fast read, if any. */
    default Optional<ReadResponse> insteadOfRead(ByteString query, ReadResponse honest) {
        return Optional.of(honest);
    }

    /** Is called for each ordering message from a peer. */
    default void heard(int from, Message message) {}

    /** Is called for each message of state transfer from a peer. */
    default void heard(int from, TransferMessage message) {}

    /** Is called for each envelope from a client. */
    default void requested(int client, ByteString envelope) {}

    /** Is called periodically, so that the behavior can send messages of its own. */
    default void takeInitiative() {}
}
