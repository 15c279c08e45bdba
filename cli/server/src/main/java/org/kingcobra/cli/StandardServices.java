package org.kingcobra.cli;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Ascii;
import com.google.common.base.Joiner;
import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Sets;
import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.admin.ClientRequests;
import org.kingcobra.bft.admin.ClientRequests.PermitPage;
import org.kingcobra.bft.idempotency.IdempotencyService;
import org.kingcobra.bft.internal.archive.backup.GroupRecord;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.internal.util.DurationText;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.time.EventNetService;
import org.kingcobra.court.Court;
import org.kingcobra.court.CourtRules;
import org.kingcobra.fusion.service.FusionService;
import org.kingcobra.mac.Asset;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.mac.exchange.StockExchange;
import org.kingcobra.market.MarketService;

/**
 * The services that {@code kingcobra replica} mounts by default. Their settings are part of the group's configuration.
 * They must be equal on all replicas, and must not change after the first start.
 */
public final class StandardServices {
    public static final String AUTHORITY = "authority";

    /** The option that skips {@link #checkMinimums}. */
    public static final String ALLOW_SHORT_PERIODS = "--allow-short-periods";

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

    /** The chosen services, with commas between them. It is absent in a group that runs all of them, or none. */
    private static final String CHOICE = "standardServices";
    /** The asset of the market and the court. It is absent for the first. */
    private static final String MARKET_ASSET = "marketAsset";

    /** In the order of their tags. */
    private enum Standard {
        LEDGER,
        FUSION,
        MARKET,
        COURT,
        EXCHANGE,
        EVENTNET;

        boolean needsLedger() {
            return this == MARKET || this == COURT || this == EXCHANGE;
        }

        List<String> settingNames() {
            return switch (this) {
                case LEDGER -> List.of(SUPPLY_CAP, Ledger.RETENTION_SETTING);
                case COURT -> List.of(ROLL, BOND, FEE_PER_SEAT, RESPONSE_SECONDS);
                default -> List.of();
            };
        }

        Mount mount(Map<String, String> settings, boolean grantsMarket) {
            ClientId authority = ClientId.AUTHORITY;
            return switch (this) {
                case LEDGER -> {
                    LedgerConfiguration ledger = ledgerConfiguration(settings, authority);
                    yield Ledger.mount(grantsMarket ? ledger.withGrant(MarketService.TAG) : ledger);
                }
                case FUSION -> FusionService.MOUNT;
                case MARKET -> MarketService.mount(authority, marketAsset(settings));
                case COURT -> Court.mount(courtRules(settings, authority).withAsset(marketAsset(settings)));
                case EXCHANGE -> StockExchange.mount(authority);
                case EVENTNET -> EventNetService.mount();
            };
        }

        @Override
        public String toString() {
            return Ascii.toLowerCase(name());
        }
    }

    private StandardServices() {}

    /** The settings of a new group, from a key for each of {@link #CLIENTS}. */
    public static Map<String, String> settings(Map<String, ClientId> clients) {
        return settings(ARBITERS.stream()
                .map(name -> requireNonNull(clients.get(name), name))
                .toList());
    }

    /** Adds the declarations of the {@link ClientRequests}, which every group answers. The result only serves to decode. */
    public static List<Mount> withClientRequests(List<Mount> mounts) {
        Mount declarations = Services.mount(ClientRequests.NAME, service -> {
            PermitPage none = new PermitPage(List.of(), Optional.empty());
            service.command(
                    ClientRequests.PermitClient.class,
                    (permit, call) -> permit.key().asId());
            service.action(ClientRequests.RevokeClient.class, (revoke, call) -> {});
            service.action(ClientRequests.ReinstateClient.class, (reinstate, call) -> {});
            service.action(ClientRequests.ReplaceKey.class, (replace, call) -> {});
            service.action(ClientRequests.AssignRole.class, (assign, call) -> {});
            service.action(ClientRequests.SetAllowance.class, (set, call) -> {});
            service.query(ClientRequests.StorageOf.class, query -> List.of());
            service.command(ClientRequests.DropPermits.class, (drop, call) -> none);
            service.query(ClientRequests.ClientOf.class, query -> query.key().asId());
            service.query(ClientRequests.PermitOf.class, query -> Optional.empty());
            service.query(ClientRequests.ListPermits.class, query -> none);
            return service;
        });
        return Stream.concat(mounts.stream(), Stream.of(declarations)).toList();
    }

    /** The settings of a new group with this first roll. The group's authority mints, and governs market and court. */
    public static Map<String, String> settings(List<ClientId> arbiters) {
        LedgerConfiguration ledger = LedgerConfiguration.defaults(ClientId.AUTHORITY, 1_000_000_000_000L);
        CourtRules court = CourtRules.defaults(ClientId.AUTHORITY, List.of());
        return ImmutableMap.<String, String>builder()
                .put(SUPPLY_CAP, Long.toString(ledger.supplyCap()))
                .put(Ledger.RETENTION_SETTING, DurationText.of(ledger.retention()))
                .put(ROLL, arbiters.stream().map(ClientId::toHex).collect(Collectors.joining(" ")))
                .put(BOND, Long.toString(court.bond()))
                .put(FEE_PER_SEAT, Long.toString(court.feePerSeat()))
                .put(RESPONSE_SECONDS, Long.toString(court.responseTime().toSeconds()))
                .put(REQUEST_ID_SECONDS, Long.toString(IdempotencyService.DEFAULT_RETENTION.toSeconds()))
                .buildOrThrow();
    }

    /**
     * Reduces the settings of all services to those of some. The order of the names does not change the result.
     *
     * @param choice {@code all}, {@code none}, or names such as {@code ledger,market}
     * @throws UsageException if a name is unknown, or a service needs one that is not named
     */
    public static Map<String, String> select(String choice, Map<String, String> all) {
        Set<Standard> chosen = parse(choice);
        Map<String, String> settings = new LinkedHashMap<>(all);
        settings.keySet().retainAll(settingNames(chosen));
        if (!chosen.isEmpty() && chosen.size() < Standard.values().length) {
            settings.put(CHOICE, Joiner.on(',').join(chosen));
        }
        return settings;
    }

    /** The settings with further services, which get their defaults. */
    private static Map<String, String> extend(Map<String, String> settings, String added) {
        Set<Standard> wanted = Sets.union(chosen(settings), parse(added));
        Map<String, String> extended = new LinkedHashMap<>(settings);
        select(added, settings(List.of())).forEach(extended::putIfAbsent);
        extended.put(CHOICE, Joiner.on(',').join(wanted));
        return extended;
    }

    private static Set<Standard> parse(String choice) {
        Set<Standard> all = EnumSet.allOf(Standard.class);
        Set<Standard> chosen = EnumSet.noneOf(Standard.class);
        if (choice.equals("all") || choice.equals("none")) {
            return choice.equals("all") ? all : chosen;
        }
        for (String name : Splitter.on(',').trimResults().split(choice)) {
            chosen.add(all.stream()
                    .filter(each -> each.toString().equals(name))
                    .findFirst()
                    .orElseThrow(() -> new UsageException(
                            "there is no standard service " + SafeText.of(name) + ": choose from " + all)));
        }
        for (Standard each : chosen) {
            if (each.needsLedger() && !chosen.contains(Standard.LEDGER)) {
                throw new UsageException("the " + each + " needs the ledger: use --standard-services=ledger,"
                        + Joiner.on(',').join(chosen));
            }
        }
        return chosen;
    }

    private static Set<Standard> chosen(Map<String, String> settings) {
        boolean hasNone = settings.containsKey(REQUEST_ID_SECONDS) && !settings.containsKey(SUPPLY_CAP);
        return parse(settings.getOrDefault(CHOICE, hasNone ? "none" : "all"));
    }

    private static Set<String> settingNames(Set<Standard> chosen) {
        return Stream.concat(
                        chosen.stream().flatMap(each -> each.settingNames().stream()), Stream.of(REQUEST_ID_SECONDS))
                .collect(ImmutableSet.toImmutableSet());
    }

    /**
     * The services of the library that the settings choose, under the tags 2 to 9. Tag 1 is free for a state machine.
     *
     * @throws UsageException if a setting is missing, unknown or malformed
     */
    public static List<Mount> mounts(Map<String, String> settings) {
        return mounts(settings, "none");
    }

    /**
     * The same with services that were added later. The ledger's configuration never changes, so it has a grant only for a market that
     * the group has had from its start. The court needs none, and only its issuer can give a grant in a further asset.
     */
    static List<Mount> mounts(Map<String, String> initial, String added) {
        Map<String, String> settings = added.equals("none") ? initial : extend(initial, added);
        if (!areStandard(settings)) {
            throw new UsageException("the group's service settings are wrong: expected "
                    + settingNames(chosen(settings)) + ", and optionally " + MARKET_ASSET + ", "
                    + IdempotencyService.BUDGET_SETTING + " and names like SERVICE.NAME, got " + settings.keySet());
        }
        Stream<Mount> chosen = chosen(settings).stream().map(each -> each.mount(settings, hasInitialGrant(initial)));
        return Stream.concat(chosen, Stream.of(requestIds(settings))).toList();
    }

    /**
     * Checks the first values of a new group against the minimums that the group demands of a change. {@link #mounts} accepts lower
     * ones, because the settings of an existing group never change.
     *
     * @throws UsageException if a value is lower
     */
    public static void checkMinimums(Map<String, String> settings) {
        requireMinimum(
                Ledger.RETENTION_SETTING,
                DurationText.of(LedgerConfiguration.RETENTION_MIN),
                settings,
                DurationText::parse);
        requireMinimum(
                RESPONSE_SECONDS,
                Long.toString(CourtRules.RESPONSE_SECONDS_MIN),
                settings,
                seconds -> DurationText.parse(seconds + "s"));
    }

    private static void requireMinimum(
            String name, String minimum, Map<String, String> settings, Function<String, Optional<Duration>> parser) {
        Duration least = parser.apply(minimum).orElseThrow();
        String text = settings.getOrDefault(name, minimum);
        if (parser.apply(text).orElse(least).compareTo(least) < 0) {
            throw new UsageException("the service setting " + name + " is " + text + ", but must be at least " + minimum
                    + ", because the harm of a mistyped value cannot be undone: check its unit, where m means minutes."
                    + " For a test, or for a group that was created with this value, add " + ALLOW_SHORT_PERIODS);
        }
    }

    private static boolean hasInitialGrant(Map<String, String> initial) {
        return chosen(initial).contains(Standard.MARKET) && marketAsset(initial).equals(Asset.FIRST);
    }

    private static String marketAsset(Map<String, String> settings) {
        return settings.containsKey(MARKET_ASSET)
                ? setting(settings, MARKET_ASSET, name -> new Asset(name, ClientId.AUTHORITY, 0, 1).name())
                : Asset.FIRST;
    }

    /** Advice for a group whose market starts without a grant. */
    static Optional<String> missingGrant(Map<String, String> initial, String added) {
        if (hasInitialGrant(initial)
                || !Sets.union(chosen(initial), parse(added)).contains(Standard.MARKET)) {
            return Optional.empty();
        }
        String asset = marketAsset(initial);
        JsonObject grant =
                new JsonObject().with("serviceTag", MarketService.TAG).with("isGranted", true);
        return Optional.of("the market refuses orders until it has a grant. If it has none yet, "
                + (asset.equals(Asset.FIRST)
                        ? "vote for one: kingcobra govern propose mac.Grant '" + JsonOutput.of(grant) + "'"
                        : "the issuer must run: kingcobra client --as ISSUER in " + asset + " grant "
                                + MarketService.TAG));
    }

    private static LedgerConfiguration ledgerConfiguration(Map<String, String> settings, ClientId authority) {
        LedgerConfiguration capped =
                setting(settings, SUPPLY_CAP, cap -> LedgerConfiguration.defaults(authority, Long.parseLong(cap)));
        return setting(
                settings,
                Ledger.RETENTION_SETTING,
                text -> capped.withTestRetention(DurationText.parse(text)
                        .orElseThrow(() -> new IllegalArgumentException("expected a duration such as 400d"))));
    }

    private static CourtRules courtRules(Map<String, String> settings, ClientId authority) {
        CourtRules defaults = setting(settings, ROLL, text -> CourtRules.defaults(authority, keys(text)));
        CourtRules bonded = setting(settings, BOND, text -> defaults.withBond(Long.parseLong(text)));
        CourtRules paid = setting(settings, FEE_PER_SEAT, text -> bonded.withFeePerSeat(Long.parseLong(text)));
        return setting(
                settings, RESPONSE_SECONDS, text -> paid.withResponseTime(Duration.ofSeconds(Integer.parseInt(text))));
    }

    /** All services of a stored group, if they are the standard ones or the ledger alone. */
    public static Optional<List<Mount>> of(GroupRecord group) {
        var recorded = group.services();
        if (recorded.size() == 1) {
            return ledgerOf(group).map(List::of);
        }
        return areStandard(group.settings())
                ? Optional.of(mounts(group.settings()))
                        .filter(mounts -> GroupRecord.servicesOf(mounts).containsAll(recorded))
                : Optional.empty();
    }

    private static boolean areStandard(Map<String, String> settings) {
        return ownNames(settings).equals(settingNames(chosen(settings)));
    }

    /** The names without the optional ones, and without those of a user's services, which have a dot. */
    private static Set<String> ownNames(Map<String, String> settings) {
        return Sets.filter(
                settings.keySet(),
                name -> !name.contains(".")
                        && !name.equals(CHOICE)
                        && !name.equals(MARKET_ASSET)
                        && !name.equals(IdempotencyService.BUDGET_SETTING));
    }

    /** The ledger of a stored group, if it has one. */
    public static Optional<Mount> ledgerOf(GroupRecord group) {
        try {
            for (var service : group.services()) {
                if (service.getName().equals(Ledger.NAME)) {
                    return Optional.of(Ledger.mount(service.getConfiguration()));
                }
            }
            return Optional.empty();
        } catch (MalformedStateException e) {
            throw new UsageException(
                    "the stored configuration of the ledger is malformed: use another folder or backup");
        }
    }

    /** Adds request ids to a lone {@code StateMachine}, if the settings name their retention. A gateway needs them. */
    public static List<Mount> withRequestIds(List<Mount> own, Map<String, String> settings) {
        boolean isStateMachine = own.size() == 1 && own.getFirst().name().equals("state-machine");
        return isStateMachine && settings.containsKey(REQUEST_ID_SECONDS)
                ? List.of(own.getFirst(), requestIds(settings))
                : own;
    }

    private static Mount requestIds(Map<String, String> settings) {
        Mount usual = setting(
                settings, REQUEST_ID_SECONDS, seconds -> IdempotencyService.mount(Map.of(REQUEST_ID_SECONDS, seconds)));
        return settings.containsKey(IdempotencyService.BUDGET_SETTING)
                ? setting(settings, IdempotencyService.BUDGET_SETTING, _ -> IdempotencyService.mount(settings))
                : usual;
    }

    private static <T> T setting(Map<String, String> settings, String name, Function<String, T> parser) {
        return UsageException.checked(
                "the service setting " + name + " is malformed: ",
                () -> parser.apply(requireNonNull(settings.get(name))));
    }

    private static List<ClientId> keys(String text) {
        return Splitter.on(' ')
                .omitEmptyStrings()
                .splitToStream(text)
                .map(hex -> new ClientId(ByteString.fromHex(hex)))
                .toList();
    }
}
