package org.kingcobra.demo;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.ReplicaGroup.ReplicaStatus;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.status.Conviction;
import org.kingcobra.court.Court;
import org.kingcobra.court.CourtCommands.Attend;
import org.kingcobra.court.CourtRules;
import org.kingcobra.court.PanelAssumptions;
import org.kingcobra.court.Verdict;
import org.kingcobra.court.client.CourtReader;
import org.kingcobra.demo.Scorecard.Finding;
import org.kingcobra.fusion.service.FusionService;
import org.kingcobra.mac.DoubleSpend;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.mac.LedgerQueries.TotalSupply;
import org.kingcobra.market.MarketService;

/** A whole cloud in one JVM: the ledger, fusion, the market and the court, with the members of a {@link Population}. */
public final class Cloud implements AutoCloseable {
    /** Stands for the engine where the services run without a group. */
    public static final String NO_ENGINE = "none";

    /** In agreed time. */
    private static final Duration ROUND = Duration.ofHours(1);

    private static final long SUPPLY_CAP = 1_000_000_000;

    /** No leader fails here, so a slow machine must not be mistaken for one that did. */
    private static final int LEADER_TIMEOUT_MILLIS = 20_000;

    private static final ClientOptions LONG_TIMEOUT =
            ClientOptions.DEFAULT.withRetryInterval(Duration.ofSeconds(5)).withTimeout(Duration.ofMinutes(2));

    private final Population population;
    private final ServiceHost host;
    private final ParticipantKeys participants;

    /** Present where the engine can replace a replica. */
    private final Optional<ReplicaAct> attack;

    private Cloud(Population population, ServiceHost host, boolean hasStandby) {
        this.population = population;
        this.host = host;
        participants = new ParticipantKeys(population, host);
        attack = host.group()
                .filter(group -> hasStandby)
                .map(group -> new ReplicaAct(population.tamperedReplica(), group, participants.client("customer")));
    }

    /**
     * Starts four replicas. On the library's own engine it adds a standby, and one replica will run tampered code.
     *
     * @param engine by name; empty takes the library's own
     */
    public static Cloud onGroup(Population population, Optional<String> engine) {
        String own = Replicas.engines().getFirst();
        boolean hasStandby = engine.orElse(own).equals(own);
        List<Identity> replicas = IntStream.range(0, Population.REPLICAS + (hasStandby ? 1 : 0))
                .mapToObj(id -> ParticipantKeys.identity(population, replica(id)))
                .toList();
        GroupOptions options = GroupOptions.DEFAULT
                .withEngine(engine.orElse(own))
                .withSettings(
                        GroupOptions.EngineSettings.DEFAULT.withLeaderTimeout(Duration.ofMillis(LEADER_TIMEOUT_MILLIS)))
                .withClient(LONG_TIMEOUT)
                .withGenesis(
                        Digest.of(ByteString.copyFromUtf8("demo " + population.seed()))
                                .bytes(),
                        replicas);
        if (hasStandby) {
            options = options.withAuthority(authority(population)).withStandbys(1);
        }
        return new Cloud(
                population,
                ServiceHost.onGroup(options, ReplicaAct.withShop(services(population), /* isTampered= */ false)),
                hasStandby);
    }

    /** Runs the same services in the calling thread, without replicas. All members fare as they do on a group. */
    public static Cloud inThisThread(Population population) {
        return new Cloud(
                population,
                ServiceHost.inThisThread(services(population).toArray(Mount[]::new)),
                /* hasStandby= */ false);
    }

    private static ClientId authority(Population population) {
        return ParticipantKeys.identity(population, ParticipantKeys.AUTHORITY).id();
    }

    /** The court assumes a quarter of corrupt arbiters, or the true share if that is larger. */
    private static List<Mount> services(Population population) {
        ClientId authority = authority(population);
        List<ClientId> roll = population.arbiters().stream()
                .map(name -> ParticipantKeys.identity(population, name).id())
                .toList();
        int corruptPermille =
                Math.ceilDiv(1_000 * population.with(MemberBehavior.FALSE_VOTER).size(), roll.size());
        PanelAssumptions defaults = PanelAssumptions.DEFAULT;
        return List.of(
                Ledger.mount(LedgerConfiguration.defaults(authority, SUPPLY_CAP).withGrant(MarketService.TAG)),
                FusionService.MOUNT,
                MarketService.mount(authority),
                Court.mount(CourtRules.defaults(authority, roll)
                        .withBond(MoneyAct.BOND)
                        .withAssumptions(new PanelAssumptions(
                                Math.max(defaults.corruptPermille(), corruptPermille),
                                defaults.honestErrorPermille()))));
    }

    private static String replica(int id) {
        return "replica-" + id;
    }

    /**
     * Plays all rounds, and compares the group's record with the true offenders. Call it once.
     *
     * @param progress receives the number of each round that has ended
     */
    public CloudReport play(IntConsumer progress) {
        attack.ifPresent(act -> act.play(services(population)));
        MoneyAct money = new MoneyAct(population, participants, host);
        money.join();
        SortedMap<String, Long> victimGains = money.spendTwice();
        SensorAct sensors = new SensorAct(population, participants);
        MarketAct market = new MarketAct(population, participants, host);
        market.open();
        for (int round = 1; round <= population.rounds(); round++) {
            sensors.play(round);
            market.play(round, ROUND.multipliedBy(round - 1));
            host.advanceTo(ROUND.multipliedBy(round));
            progress.accept(round);
        }
        ParticipantKeys.allDone(
                population.arbiters(), arbiter -> participants.client(arbiter).submit(new Attend()));
        return report(market, sensors, victimGains);
    }

    private CloudReport report(MarketAct market, SensorAct sensors, SortedMap<String, Long> victimGains) {
        List<Verdict> verdicts = Lists.reverse(new CourtReader(reader()).convictions(Integer.MAX_VALUE));
        List<Conviction> replicas = attack.map(ReplicaAct::convictions).orElse(List.of());
        List<Finding> findings = new ArrayList<>();
        List<String> unverified = new ArrayList<>();
        for (Conviction conviction : replicas) {
            findings.add(new Finding(replica(conviction.replica()), Scorecard.FALSE_REPLIES, 1));
            if (!attack.orElseThrow().verifies(conviction)) {
                unverified.add(replica(conviction.replica()));
            }
        }
        for (Verdict verdict : verdicts) {
            findings.add(new Finding(participants.name(verdict.accused()), verdict.offense(), roundOf(verdict)));
            if (verdict.offense().equals(Verdict.DOUBLE_SPEND) && !provesDoubleSpend(verdict)) {
                unverified.add(participants.name(verdict.accused()));
            }
        }
        Scorecard score = Scorecard.of(
                population,
                attack.map(act -> replica(population.tamperedReplica())),
                findings,
                market.honestObservations() + sensors.honestObservations());
        CloudView view = new CloudView(
                host.group().map(this::correctReplicas).orElse(List.of()),
                reader().call(new TotalSupply()),
                host.audit().get(),
                unverified,
                victimGains,
                market.rivalLosses(MoneyAct.BOND));
        Narrator narrator = new Narrator(population, participants, market, verdicts, view);
        List<Chapter> story = new ArrayList<>(narrator.chapters(sensors.lastRound()));
        attack.ifPresent(act -> story.add(0, act.chapter()));
        return new CloudReport(
                host.group().map(group -> group.guarantees().engine()).orElse(NO_ENGINE),
                setting(),
                List.copyOf(story),
                score,
                narrator.cases(),
                view.rivalLosses(),
                CloudInvariants.check(view, score, population.isStory()));
    }

    static int roundOf(Verdict verdict) {
        return (int) ServiceHost.sinceStart(verdict.at()).dividedBy(ROUND) + 1;
    }

    private boolean provesDoubleSpend(Verdict verdict) {
        return verdict.ground() instanceof Verdict.Proof proof
                && DoubleSpend.decode(proof.evidence())
                        .match(
                                evidence -> evidence.accused().equals(verdict.accused())
                                        && evidence.reasonAgainst(reader().groupId(), verdict.accused())
                                                .isEmpty(),
                                reason -> false);
    }

    /** Waits until they have all executed equally far, because a correct replica may be slow. */
    private List<ReplicaStatus> correctReplicas(ReplicaGroup group) {
        List<ReplicaStatus> statuses = new ArrayList<>();
        ServiceHost.await(() -> {
            statuses.clear();
            group.configurations().newest().voters().stream()
                    .filter(id -> attack.isEmpty() || id != population.tamperedReplica())
                    .map(group::status)
                    .forEach(statuses::add);
            return statuses.stream().map(ReplicaStatus::sequence).distinct().count() == 1;
        });
        return statuses;
    }

    private String setting() {
        String replicas = attack.isPresent() ? "4 replicas and a standby serve" : "4 replicas serve";
        String omitted = host.group().isPresent() && attack.isEmpty()
                ? " This engine cannot restart or replace a replica, so the scene with a tampered replica is left out."
                : "";
        return Chapter.line(
                "%s %d members, %d of them corrupt: %d buyers, %d sellers, %d sensors, %d arbiters.%s",
                host.group().isPresent() ? replicas : "One thread serves",
                population.members().size(),
                population.corrupt(),
                population.buyers().size(),
                population.sellers().size(),
                population.sensors().size(),
                population.arbiters().size(),
                omitted);
    }

    /** A client that can read the cloud until it is closed. */
    public Client reader() {
        return participants.client(ParticipantKeys.AUTHORITY);
    }

    /** The names of the authority, the members, and the other keys that have acted. */
    public Map<ClientId, String> names() {
        return participants.names();
    }

    /** The agreed time at the end of the last round. */
    public Instant end() {
        return Instant.EPOCH.plus(ServiceHost.epochMicros(ROUND.multipliedBy(population.rounds())), ChronoUnit.MICROS);
    }

    @Override
    public void close() {
        host.group().ifPresent(ReplicaGroup::close);
    }
}
