package org.kingcobra.console;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.kingcobra.advice.Merit;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.admin.ClientRequests.ClientOf;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientKey;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.status.FaultRecord;
import org.kingcobra.bft.status.GroupStatus;
import org.kingcobra.bft.status.ReportedReplica;
import org.kingcobra.bft.status.ShareForecast;
import org.kingcobra.court.CourtCase;
import org.kingcobra.court.CourtCommands.Lifted;
import org.kingcobra.court.MemberRecord;
import org.kingcobra.court.Verdict;
import org.kingcobra.fusion.service.ClosedRound;
import org.kingcobra.fusion.service.FusionRequests.ChannelSensors;
import org.kingcobra.fusion.service.FusionRequests.GetLatest;
import org.kingcobra.fusion.service.FusionRequests.GetSensors;
import org.kingcobra.mac.Asset;
import org.kingcobra.mac.Payment;
import org.kingcobra.mac.Supply;

/**
 * All that the console shows of a group. At least f+1 replicas have given each part, except for {@code status}. The
 * parts are separate reads, so in a busy group they may be some batches apart.
 *
 * @param readAt by the reader's clock; empty if the group has not answered yet
 * @param status each replica's own report
 * @param history the only history that the reader's group.yaml accepts, if it names one
 * @param court empty if the group has no court
 * @param channels the {@value ConsoleReader#CHANNELS_MAX} that matter most; {@code health} lists more
 * @param money empty if the group has no ledger
 * @param parties empty in a group of one owner
 * @param shares empty in a group of parties, unless the reader has a party's own key or is its viewer
 */
public record ConsoleSnapshot(
        Digest group,
        Optional<Instant> readAt,
        Optional<GroupStatus> status,
        Optional<Digest> history,
        Optional<FaultRecord> replicas,
        List<ReportedReplica> reported,
        Optional<CourtState> court,
        ServiceHealth health,
        List<ChannelState> channels,
        Optional<MoneyState> money,
        Optional<PartyState> parties,
        List<ShareForecast> shares) {
    /**
     * The court's records.
     *
     * @param memberCount the number of all members
     * @param members those of the {@link MemberSample}
     * @param asset that of the bonds
     * @param openCases the oldest {@value ConsoleReader#OPEN_CASES_MAX}
     * @param convictions the newest {@value ConsoleReader#CONVICTIONS_MAX} verdicts by proof or alarm, newest first
     * @param decisions the verdicts of the newest {@value ConsoleReader#DECISIONS_MAX} cases, newest first
     * @param tree the first {@value ConsoleReader#TREE_MAX} members of the reporting tree
     * @param merit the reader's own calculation, best first; empty unless a seed has cited somebody
     */
    public record CourtState(
            int memberCount,
            List<MemberRecord> members,
            Asset asset,
            List<CourtCase> openCases,
            List<Verdict> convictions,
            List<Verdict> decisions,
            List<Lifted> lifts,
            List<ClientId> tree,
            List<Merit.Score<ClientId>> merit) {}

    /**
     * One sensor channel.
     *
     * @param rounds closed ones under the present rules, newest first. Earlier rules may have had another unit
     */
    public record ChannelState(ChannelSensors sensors, List<ClosedRound> rounds) {
        /** It takes two queries, and is empty if there is no such channel. */
        static Optional<ChannelState> read(Client client, GetLatest latest) {
            return Lookups.find(client, new GetSensors(latest.channel()))
                    .map(sensors -> new ChannelState(
                            sensors,
                            Lookups.find(client, latest).orElse(List.of()).stream()
                                    .filter(round ->
                                            round.epoch() == sensors.config().epoch())
                                    .toList()));
        }
    }

    /** The ledger, with those of its newest payments that the reader may see. */
    public record MoneyState(List<Payment> payments, boolean isPartial) {}

    /** One of the few assets that the overview lists. */
    public record AssetState(Asset asset, Supply supply) {}

    /**
     * The names in a group's key folder, and one for the key under which the commands of its authority run. It adds the keys with
     * which a party governs, because a replica's key folder may lack their names. A sole owner's party is empty.
     */
    public static Map<ClientId, String> namesOf(GroupConfig config, String party) {
        Map<ClientId, String> names = new TreeMap<>(Map.of(ClientId.AUTHORITY, "the authority"));
        config.keys().names().forEach((name, key) -> names.putIfAbsent(key, name));
        config.chain()
                .newest()
                .authority()
                .ifPresent(authority -> authority.keys().stream()
                        .filter(key -> authority.parties().getOrDefault(key, "").equals(party))
                        .forEach(key -> names.putIfAbsent(key, GroupConfig.AUTHORITY)));
        return names;
    }

    /** Gives a client the name of a later key, unless its id has a name. It takes one query for each name. */
    public static Map<ClientId, String> byClient(QuerySource source, Map<ClientId, String> names) {
        Map<ClientId, String> clients = new TreeMap<>();
        names.forEach((key, name) -> clients.computeIfAbsent(
                source.call(new ClientOf(ClientKey.of(key))), id -> names.getOrDefault(id, name)));
        return clients;
    }

    /**
     * Reads a group once. A {@link ConsoleReader} reads it repeatedly at a lower cost.
     *
     * @param names the operator's names. Merit is computed from these keys as seeds
     * @param now the group's time, as far as the caller knows it
     * @throws org.kingcobra.bft.ClientException if the group does not answer
     */
    public static ConsoleSnapshot read(Client client, Map<ClientId, String> names, Instant now) {
        return new ConsoleReader(client, names.keySet()).read(names, now);
    }

    /** The snapshot of a group that has not answered yet. */
    public static ConsoleSnapshot unread(Digest group) {
        ServiceHealth none = ServiceHealth.of(WaitingWork.NONE, List.of());
        return ofHealth(group, Optional.empty(), Optional.empty(), none, List.of());
    }

    /** A snapshot with only those parts that an {@link Assessment} needs. */
    public static ConsoleSnapshot ofHealth(
            Digest group,
            Optional<Instant> readAt,
            Optional<FaultRecord> record,
            ServiceHealth health,
            List<ShareForecast> shares) {
        return new ConsoleSnapshot(
                group,
                readAt,
                Optional.empty(),
                Optional.empty(),
                record,
                List.of(),
                Optional.empty(),
                health,
                List.of(),
                Optional.empty(),
                Optional.empty(),
                shares);
    }

    /** Adds the replicas' own reports, from {@code Clients.status}. */
    public ConsoleSnapshot withStatus(GroupStatus reports, Optional<Digest> wanted) {
        return with(Optional.of(reports), wanted, reported, parties);
    }

    /** Adds the replicas that clients have reported. */
    public ConsoleSnapshot withReported(List<ReportedReplica> named) {
        return with(status, history, named, parties);
    }

    /** Adds the parties. */
    public ConsoleSnapshot withParties(PartyState state) {
        return with(status, history, reported, Optional.of(state));
    }

    private ConsoleSnapshot with(
            Optional<GroupStatus> own,
            Optional<Digest> wanted,
            List<ReportedReplica> named,
            Optional<PartyState> state) {
        return new ConsoleSnapshot(
                group, readAt, own, wanted, replicas, named, court, health, channels, money, state, shares);
    }
}
