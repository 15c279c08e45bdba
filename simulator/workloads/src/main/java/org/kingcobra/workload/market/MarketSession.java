package org.kingcobra.workload.market;

import com.google.common.collect.ImmutableList;
import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.idempotency.IdempotencyService;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.court.Court;
import org.kingcobra.court.CourtRules;
import org.kingcobra.fusion.service.FusionService;
import org.kingcobra.mac.Asset;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.market.MarketLimits;
import org.kingcobra.market.MarketService;
import org.kingcobra.sim.internal.event.Check;
import org.kingcobra.sim.internal.event.Model;
import org.kingcobra.sim.internal.event.Model.Order;
import org.kingcobra.sim.internal.event.Violations;
import org.kingcobra.sim.internal.session.Actor;
import org.kingcobra.sim.internal.session.Session;
import org.kingcobra.sim.internal.session.Setting;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.workload.market.Participant.Mail;
import org.kingcobra.workload.market.Participant.Role;
import org.kingcobra.workload.market.Participant.Thrown;

/** One run of ledger, fusion, market, court and a service with disputes. The first client is mint and authority, and all clients are arbiters. */
final class MarketSession implements Session {
    private static final long SUPPLY_CAP = 1_000_000;
    private static final long BOND = 3;

    /** A party or a panel has this many clock readings for a step. That is enough in most cases, but not in all. */
    private static final int READINGS_PER_STEP = 6;

    private static final int READINGS_PER_RETENTION = 12;

    /** The store of request ids counts their age in about this many steps, so a shorter retention would end no sooner. */
    private static final int READINGS_PER_ID = 30;

    private final Setting setting;
    private final ActivityCounts tally;
    private final Participant.Activities activities;
    private final MarketClock calendar;
    private final MarketModel model;
    private final Map<ClientId, Mail> mail = new TreeMap<>();
    private final List<Thrown> failures = new ArrayList<>();

    MarketSession(Setting setting, ActivityCounts tally, Participant.Activities activities) {
        this.setting = setting;
        this.tally = tally;
        this.activities = activities;
        this.calendar = new MarketClock(setting);
        this.model = new MarketModel(
                tally,
                new RunningTime(calendar.isManual()),
                ledger(ClientId.AUTHORITY).retention());
    }

    @Override
    public List<Mount> mounts() {
        ClientId authority = setting.clients().isEmpty()
                ? setting.genesis().replicas().get(0)
                : setting.clients().get(0);
        long responseMicros =
                Longs.constrainToRange(READINGS_PER_STEP * calendar.readingMicros(), 1_000, MarketLimits.DAY_MICROS);
        return ImmutableList.of(
                Ledger.mount(ledger(authority)),
                FusionService.MOUNT,
                MarketService.mount(authority, asset(setting)),
                Court.mount(CourtRules.defaults(authority, setting.clients())
                        .withAsset(asset(setting))
                        .withBond(BOND)
                        .withResponseTime(Duration.of(responseMicros, ChronoUnit.MICROS))),
                IdempotencyService.mount(Duration.of(READINGS_PER_ID * calendar.readingMicros(), ChronoUnit.MICROS)
                        .plusSeconds(1)),
                DisputingService.MOUNT,
                TaskService.MOUNT);
    }

    /** Every fourth run trades in a further asset, which the first client defines. */
    static String asset(Setting setting) {
        return setting.genesis().groupId().bytes().byteAt(3) % 4 == 0 ? "EUR" : Asset.FIRST;
    }

    /** In every second run, payments leave the ledger so soon that the trails of some cases lack a hop. */
    private LedgerConfiguration ledger(ClientId authority) {
        LedgerConfiguration defaults =
                LedgerConfiguration.defaults(authority, SUPPLY_CAP).withGrant(MarketService.TAG);
        boolean isShort = setting.genesis().groupId().bytes().byteAt(1) % 2 == 0;
        Duration retention = Duration.ofMillis(Math.max(1, READINGS_PER_RETENTION * calendar.readingMicros() / 1_000));
        return isShort ? defaults.withTestRetention(retention) : defaults;
    }

    @Override
    public long epochMicros(long passedMicros) {
        return calendar.epochMicros(passedMicros);
    }

    @Override
    public long clockPeriodMicros() {
        return calendar.isManual() ? 0 : calendar.readingMicros();
    }

    @Override
    public Actor actor(int client, RandomStream random) {
        Role role = new Role(client, setting, calendar, mail, new Outbox(), new TreeMap<>(), failures, tally);
        return new Participant(role, setting.size(), random, activities);
    }

    @Override
    public boolean mayBeDeleted(String topic, ByteString event) {
        return model.topic.mayBeDeleted(topic, event);
    }

    @Override
    public Model model() {
        return model;
    }

    @Override
    public List<Check> invariants(Violations findings, Order order) {
        MarketInvariants.Known known =
                new MarketInvariants.Known(model, failures, setting.clients(), Participant.cheats(setting), tally);
        return List.of(new MarketInvariants(known, order, findings));
    }
}
