package org.kingcobra.sim.internal.byzantine;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.ReadResponse;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage;
import org.kingcobra.sim.internal.kernel.ReplicaSet;

/** A faulty replica sends nothing, to all or to some. */
final class Omissions {
    private Omissions() {}

    /** Sends nothing to some of its peers. */
    static final class Selection implements Misbehavior {
        private final ReplicaSet victims;

        Selection(BehaviorContext context) {
            victims = context.somePeers();
        }

        @Override
        public List<Message> instead(int to, Message honest) {
            return victims.has(to) ? List.of() : List.of(honest);
        }

        @Override
        public List<TransferMessage> insteadOfTransfer(int to, TransferMessage honest) {
            return victims.has(to) ? List.of() : List.of(honest);
        }
    }

    /** Sends nothing to any node. */
    static final class Silence extends RoutingFaults.SilentReplier {
        @Override
        public List<Message> instead(int to, Message honest) {
            return List.of();
        }

        @Override
        public List<TransferMessage> insteadOfTransfer(int to, TransferMessage honest) {
            return List.of();
        }

        @Override
        public Optional<ReadResponse> insteadOfRead(ByteString query, ReadResponse honest) {
            return Optional.empty();
        }
    }

    /** Keeps one correct replica behind: it gets votes, and no batch that they are about. */
    static final class Withholding implements Misbehavior {
        private final int victim;

        Withholding(BehaviorContext context) {
            victim = context.anyPeer();
        }

        @Override
        public List<Message> instead(int to, Message honest) {
            boolean helps = honest instanceof Message.Propose
                    || honest instanceof Message.Sync
                    || honest instanceof Message.FoundBatch
                    || honest instanceof Message.Decided
                    || honest instanceof Message.StableCheckpoint;
            return to == victim && helps ? List.of() : List.of(honest);
        }

        @Override
        public List<TransferMessage> insteadOfTransfer(int to, TransferMessage honest) {
            return to == victim ? List.of() : List.of(honest);
        }
    }
}
