package org.kingcobra.bft.internal.execution.governance;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.internal.storage.state.ReplicatedCell;
import org.kingcobra.bft.internal.storage.state.ReplicatedMap;
import org.kingcobra.bft.internal.storage.state.StateSpace;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.status.FaultRecord.Availability;

/**
 * Records in which intervals of agreed time the group has ordered a clock reading of each replica (rule 21). Only a
 * reading ends an interval, so an outage of the whole group costs nobody more than one. Source: the ranking of nodes
 * by observed failures in Zhang, Zheng and Lyu, BFTCloud, CLOUD 2011.
 */
public final class ReplicaAvailability {
    private static final long INTERVAL_MICROS = TimeUnit.MINUTES.toMicros(Availability.INTERVAL_MINUTES);
    private static final ByteString ABSENT = ByteString.copyFrom(new byte[] {0});
    private static final ByteString PRESENT = ByteString.copyFrom(new byte[] {1});

    /** One byte for each interval, the newest first. The first one is that of the open interval. */
    private final ReplicatedMap<ClientId, ByteString> intervals;
    /** The start of the open interval; 0 until the group has a time. */
    private final ReplicatedCell<Long> sinceMicros;

    public ReplicaAvailability(StateSpace space) {
        intervals = space.map("attendance", Codec.CLIENT, Codec.BYTES);
        sinceMicros = space.cell("attendance-since", Codec.LONG, 0L);
    }

    /** On a replica's latest reading: end the open interval if it is over, and mark the replica as present. */
    public void heard(ClientId replica, Configuration current, long agreedMicros) {
        if (agreedMicros - sinceMicros.get() >= INTERVAL_MICROS) {
            if (sinceMicros.get() > 0) {
                endInterval(current);
            }
            sinceMicros.set(agreedMicros);
        }
        ByteString own = intervals.getOrDefault(replica, ABSENT);
        if (own.startsWith(ABSENT)) {
            intervals.put(replica, PRESENT.concat(own.substring(1)));
        }
    }

    private void endInterval(Configuration current) {
        for (ClientId key : List.copyOf(intervals.view().keySet())) {
            if (current.replicaIdOf(key) < 0) {
                intervals.remove(key);
            }
        }
        for (Configuration.Member member : current.members().values()) {
            ByteString past = intervals.getOrDefault(member.key(), ABSENT);
            int kept = Math.min(past.size(), Availability.INTERVALS_MAX);
            intervals.put(member.key(), ABSENT.concat(past.substring(0, kept)));
        }
    }

    public Availability of(ClientId replica) {
        ByteString ended = intervals.getOrDefault(replica, ABSENT).substring(1);
        int present = 0;
        for (byte mark : ended) {
            present += mark;
        }
        return new Availability(present, ended.size());
    }
}
