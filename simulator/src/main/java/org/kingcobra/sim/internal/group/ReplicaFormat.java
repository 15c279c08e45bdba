package org.kingcobra.sim.internal.group;

import static org.kingcobra.sim.check.InvariantId.VOTES_ARE_KEPT;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.model.FormatVersion;
import org.kingcobra.sim.internal.kernel.SimMessage;
import org.kingcobra.sim.report.Mark;
import org.kingcobra.sim.scenario.Scenario;

/** The format version that one simulated replica runs, from start to start. */
final class ReplicaFormat {
    private final SimGroup group;
    private final int replicaId;
    private FormatVersion version;
    private boolean hasStarted;

    ReplicaFormat(SimGroup group, int replicaId) {
        this.group = group;
        this.replicaId = replicaId;
        this.version = switch (group.deployment().formats()) {
            case FORMAT1 -> FormatVersion.V1;
            case FORMAT2 -> FormatVersion.V2;
            case UPGRADE ->
                group.random("format " + replicaId).pick(List.of(FormatVersion.V1, FormatVersion.V1, FormatVersion.V2));
        };
    }

    private boolean isMixed() {
        return group.deployment().formats() == Scenario.Formats.UPGRADE;
    }

    /** The version for a start. In a rolling upgrade a replica restarts with the newest, on its old log. */
    FormatVersion start() {
        if (hasStarted && isMixed() && version != FormatVersion.NEWEST) {
            version = FormatVersion.NEWEST;
            group.reach(Mark.UPGRADED);
        }
        hasStarted = true;
        return version;
    }

    /** In a mixed group, a message is encoded in the version of its link. The receiver's version must read it unchanged. */
    void send(int to, SimMessage message) {
        if (isMixed() && message instanceof SimMessage.Ordering ordering && group.isReplica(to)) {
            FormatVersion theirs = group.replica(to).format().version;
            ByteString bytes = MessageCodec.encode(
                    ordering.message(), version.agreeWith(theirs.number()).orElseThrow());
            if (!MessageCodec.decode(bytes, theirs).equals(Optional.of(ordering.message()))) {
                group.violate(
                        VOTES_ARE_KEPT,
                        replicaId,
                        "replica " + to + " cannot read in " + theirs + " what it sends in " + version + ": "
                                + ordering.message().getClass().getSimpleName());
            }
        }
        group.send(replicaId, to, message);
    }
}
