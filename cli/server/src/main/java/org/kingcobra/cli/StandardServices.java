package org.kingcobra.cli;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.idempotency.IdempotencyService;
import org.kingcobra.bft.internal.backup.GroupRecord;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.state.MalformedStateException;
import org.kingcobra.bft.time.EventNetService;
import org.kingcobra.court.Court;
import org.kingcobra.court.CourtRules;
import org.kingcobra.fusion.service.FusionService;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.mac.exchange.StockExchange;
import org.kingcobra.request.RequestService;

/**
 * The services that {@code kingcobra replica} mounts by default. Their settings are part of the group's configuration.
 * They must be equal on all replicas, and must not change after the first start.
 */
public final class StandardServices {
    public static final String AUTHORITY = "authority";

    /** The first roll of a group that {@code kingcobra init} makes. */
    public static final List<String> ARBITERS = IntStream.rangeClosed(1, CourtRules.SEATS)
            .mapToObj(number -> "arbiter-" + number)
            .toList();

    /** The clients for which {@code kingcobra init} writes keys. */
    public static final List<String> CLIENTS = Stream.concat(
                    Stream.of(AUTHORITY, "gateway", "alice", "bob"), ARBITERS.stream())
            .toList();

    private static final String SUPPLY_CAP = "supplyCap";
    private static final String ROLL = "arbiters";
    private static final String BOND = "bond";
    private static final String FEE_PER_SEAT = "feePerSeat";
    private static final String RESPONSE_SECONDS = "responseSeconds";
    private static final String REQUEST_ID_SECONDS = IdempotencyService.RETENTION_SETTING;
    private static final List<String> SETTINGS =
            List.of(SUPPLY_CAP, ROLL, BOND, FEE_PER_SEAT, RESPONSE_SECONDS, REQUEST_ID_SECONDS);

    private StandardServices() {}

    /** The settings of a new group, from a key for each of {@link #CLIENTS}. */
    public static Map<String, String> settings(Map<String, ClientId> clients) {
        return settings(ARBITERS.stream()
                .map(name -> requireNonNull(clients.get(name), name))
                .toList());
    }

    /** The settings of a group that runs request ids beside its own services, and nothing else. */
    public static Map<String, String> withoutCoins() {
        return Maps.filterKeys(settings(List.of()), REQUEST_ID_SECONDS::equals);
    }

    /** The settings of a new group with this first roll. The group's authority mints, and governs market and court. */
    public static Map<String, String> settings(List<ClientId> arbiters) {
        CourtRules court = CourtRules.usual(ClientId.AUTHORITY, List.of());
        return ImmutableMap.<String, String>builder()
                .put(SUPPLY_CAP, "1000000000000")
                .put(
                        ROLL,
                        arbiters.stream()
                                .map(key -> HexFormat.of().formatHex(key.key().toByteArray()))
                                .collect(Collectors.joining(" ")))
                .put(BOND, Long.toString(court.bond()))
                .put(FEE_PER_SEAT, Long.toString(court.feePerSeat()))
                .put(RESPONSE_SECONDS, Long.toString(court.responseTime().toSeconds()))
                .put(REQUEST_ID_SECONDS, Long.toString(IdempotencyService.DEFAULT_RETENTION.toSeconds()))
                .buildOrThrow();
    }

    /**
     * All services of the library, under the tags 2 to 9. Tag 1 is free for a state machine.
     *
     * @throws UsageException if a setting is missing, unknown or malformed
     */
    public static List<Mount> mounts(Map<String, String> settings) throws UsageException {
        if (ownNames(settings).equals(Set.of(REQUEST_ID_SECONDS))) {
            return List.of(requestIds(settings));
        } else if (!areStandard(settings)) {
            throw new UsageException(SafeText.line("the service settings in group.yaml are wrong: expected " + SETTINGS
                    + " and names like SERVICE.NAME, got " + settings.keySet()));
        }
        ClientId authority = ClientId.AUTHORITY;
        return List.of(
                setting(
                        settings,
                        SUPPLY_CAP,
                        cap -> Ledger.mount(LedgerConfiguration.usual(authority, Long.parseLong(cap)))),
                FusionService.MOUNT,
                RequestService.mount(authority),
                Court.mount(courtRules(settings, authority)),
                StockExchange.mount(authority),
                EventNetService.mount(),
                requestIds(settings));
    }

    private static CourtRules courtRules(Map<String, String> settings, ClientId authority) throws UsageException {
        CourtRules usual = setting(settings, ROLL, text -> CourtRules.usual(authority, keys(text)));
        CourtRules bonded = setting(settings, BOND, text -> usual.withBond(Long.parseLong(text)));
        CourtRules paid = setting(settings, FEE_PER_SEAT, text -> bonded.withFeePerSeat(Long.parseLong(text)));
        return setting(
                settings, RESPONSE_SECONDS, text -> paid.withResponseTime(Duration.ofSeconds(Integer.parseInt(text))));
    }

    /** All services of a stored group, if they are the standard ones or the ledger alone. */
    public static Optional<List<Mount>> of(GroupRecord group) throws UsageException {
        List<GroupRecord.ServiceRecord> recorded = group.services();
        if (recorded.size() == 1) {
            return ledgerOf(group).map(List::of);
        }
        return areStandard(group.settings())
                ? Optional.of(mounts(group.settings()))
                        .filter(mounts -> GroupRecord.ServiceRecord.of(mounts).containsAll(recorded))
                : Optional.empty();
    }

    private static boolean areStandard(Map<String, String> settings) {
        return ownNames(settings).equals(Set.copyOf(SETTINGS));
    }

    /** The names without the optional one, and without those of a user's services, which have a dot. */
    private static Set<String> ownNames(Map<String, String> settings) {
        return Sets.filter(
                settings.keySet(), name -> !name.contains(".") && !name.equals(IdempotencyService.BUDGET_SETTING));
    }

    /** The ledger of a stored group, if it has one. */
    public static Optional<Mount> ledgerOf(GroupRecord group) throws UsageException {
        try {
            for (GroupRecord.ServiceRecord service : group.services()) {
                if (service.name().equals(Ledger.NAME)) {
                    return Optional.of(Ledger.mount(service.configuration()));
                }
            }
            return Optional.empty();
        } catch (MalformedStateException e) {
            throw new UsageException(
                    "the stored configuration of the ledger is malformed: use another folder or backup");
        }
    }

    /** Adds request ids to a lone {@code StateMachine}, if the settings name their retention. A gateway needs them. */
    public static List<Mount> withRequestIds(List<Mount> own, Map<String, String> settings) throws UsageException {
        boolean isStateMachine = own.size() == 1 && own.get(0).name().equals("state-machine");
        return isStateMachine && settings.containsKey(REQUEST_ID_SECONDS)
                ? List.of(own.get(0), requestIds(settings))
                : own;
    }

    private static Mount requestIds(Map<String, String> settings) throws UsageException {
        Mount usual = setting(
                settings, REQUEST_ID_SECONDS, seconds -> IdempotencyService.mount(Map.of(REQUEST_ID_SECONDS, seconds)));
        return settings.containsKey(IdempotencyService.BUDGET_SETTING)
                ? setting(settings, IdempotencyService.BUDGET_SETTING, unused -> IdempotencyService.mount(settings))
                : usual;
    }

    private static <T> T setting(Map<String, String> settings, String name, Function<String, T> parser)
            throws UsageException {
        try {
            return parser.apply(requireNonNull(settings.get(name)));
        } catch (IllegalArgumentException e) {
            throw new UsageException(SafeText.line("the service setting " + name + " is malformed: " + e.getMessage()));
        }
    }

    private static List<ClientId> keys(String text) {
        return Splitter.on(' ')
                .omitEmptyStrings()
                .splitToStream(text)
                .map(StandardServices::key)
                .toList();
    }

    private static ClientId key(String hex) {
        return new ClientId(ByteString.fromHex(hex));
    }
}
