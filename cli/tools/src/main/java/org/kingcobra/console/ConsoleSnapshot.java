package org.kingcobra.console;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.kingcobra.advice.Merit;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.FaultRecord;
import org.kingcobra.bft.GroupStatus;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.court.CourtCase;
import org.kingcobra.court.CourtCommands.Lifted;
import org.kingcobra.court.MemberRecord;
import org.kingcobra.court.Verdict;
import org.kingcobra.fusion.service.ClosedRound;
import org.kingcobra.fusion.service.FusionRequests.ChannelSensors;
import org.kingcobra.mac.Supply;
import org.kingcobra.mac.economy.flow.MoneyFlowGraph;

/**
 * All that the console shows of a group. At least f+1 replicas have given each part, except for {@code status}. The
 * parts are separate reads, so in a busy group they may be some batches apart.
 *
 * @param names the operator's own names for keys, as in group.yaml. They take precedence over the names that members
 *     choose
 * @param readAt by the reader's clock; empty if the group has not answered yet
 * @param status each replica's own report
 * @param court empty if the group has no court
 * @param channels empty if the group has no fusion service
 * @param money empty if the group has no ledger
 */
public record ConsoleSnapshot(
        Digest group,
        Map<ClientId, String> names,
        Optional<Instant> readAt,
        Optional<GroupStatus> status,
        Optional<FaultRecord> replicas,
        Optional<CourtState> court,
        Optional<List<ChannelState>> channels,
        Optional<MoneyState> money) {
    /**
     * The court's records.
     *
     * @param strangers the records of keys that are under a sentence without being members
     * @param openCases the oldest {@value ConsoleReader#OPEN_CASES_MAX}
     * @param convictions the newest {@value ConsoleReader#CONVICTIONS_MAX} verdicts by proof or alarm, newest first
     * @param decisions the verdicts of the newest {@value ConsoleReader#DECISIONS_MAX} cases, newest first
     * @param tree the members by their positions in the reporting tree
     * @param merit the reader's own calculation, best first; empty unless a seed has cited somebody
     */
    public record CourtState(
            List<MemberRecord> members,
            List<MemberRecord> strangers,
            List<CourtCase> openCases,
            List<Verdict> convictions,
            List<Verdict> decisions,
            List<Lifted> lifts,
            List<ClientId> tree,
            List<Merit.Score<ClientId>> merit) {
        /** The members and the strangers. */
        Stream<MemberRecord> records() {
            return Stream.concat(members.stream(), strangers.stream());
        }
    }

    /**
     * One sensor channel.
     *
     * @param rounds the last closed ones that are still kept, oldest first
     * @param readAt earlier than the snapshot's if the group has too many channels to read at once
     */
    public record ChannelState(ChannelSensors sensors, List<ClosedRound> rounds, Instant readAt) {}

    /**
     * The ledger.
     *
     * @param flow the payments among the first {@code hopsRead} hops. Minting is no payment
     */
    public record MoneyState(Supply supply, MoneyFlowGraph<ClientId> flow, long hopsRead, long hops) {}

    /**
     * Reads a group once. A {@link ConsoleReader} reads it repeatedly at a lower cost.
     *
     * @param names the operator's names. Merit is computed from these keys as seeds
     * @param now the group's time, as far as the caller knows it
     * @throws org.kingcobra.bft.ClientException if the group does not answer
     */
    public static ConsoleSnapshot read(Client client, Map<ClientId, String> names, Instant now) {
        ConsoleReader reader = new ConsoleReader(client, names, names.keySet());
        ConsoleSnapshot snapshot;
        do {
            snapshot = reader.read(now);
        } while (reader.hasMoreHops());
        return snapshot;
    }

    /** The snapshot of a group that has not answered yet. */
    public static ConsoleSnapshot unread(Digest group, Map<ClientId, String> names) {
        return new ConsoleSnapshot(
                group,
                names,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    /** Adds the replicas' own reports, from {@code Clients.status}. */
    public ConsoleSnapshot withStatus(GroupStatus reports) {
        return new ConsoleSnapshot(group, names, readAt, Optional.of(reports), replicas, court, channels, money);
    }
}
