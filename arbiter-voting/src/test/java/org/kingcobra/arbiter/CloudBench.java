package org.kingcobra.arbiter;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.kingcobra.arbiter.ArbiterProgram.Strategy;
import org.kingcobra.arbiter.ArbiterRules.Windows;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.fusion.Estimator;
import org.kingcobra.fusion.service.ChannelRules;
import org.kingcobra.fusion.service.CloseRule;
import org.kingcobra.fusion.service.FusionClient;
import org.kingcobra.fusion.service.FusionConfig;
import org.kingcobra.fusion.service.FusionService;
import org.kingcobra.fusion.service.Reading;
import org.kingcobra.fusion.service.ReadingLimits;
import org.kingcobra.fusion.service.Sensor;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.request.Complaint;
import org.kingcobra.request.MarketClient;
import org.kingcobra.request.MessageId;
import org.kingcobra.request.PurchaseOrder;
import org.kingcobra.request.RequestId;
import org.kingcobra.request.RequestService;
import org.kingcobra.request.ServiceOffer;
import org.kingcobra.request.TypeId;

/** A cloud on one replica with four arbiters who do their work: Sally cuts hair for 3, Bella has 20 coins, five sensors measure a room. */
final class CloudBench {
    static final Identity MINT = ServiceHarness.identity("mint");
    static final Identity AUTHORITY = ServiceHarness.identity("authority");
    static final Identity BELLA = ServiceHarness.identity("bella");
    static final Identity SALLY = ServiceHarness.identity("sally");
    static final Identity EVE = ServiceHarness.identity("eve");
    static final TypeId HAIRCUT = new TypeId(7);
    static final long START = 1_800_000_000_000_000L;
    static final long HOUR = 3_600_000_000L;

    private final Windows windows;
    private final ServiceHarness harness;
    private final InThreadClient.Wire wire;
    private long nowMicros = START;

    CloudBench(Windows windows) {
        this.windows = windows;
        ArbiterRules rules = ArbiterRules.usual(AUTHORITY.id(), 1).with(windows);
        harness = ServiceHarness.with(
                Ledger.mount(new LedgerConfiguration(MINT.id(), 1_000_000, List.of(1L, 10L))),
                FusionService.MOUNT,
                RequestService.mount(AUTHORITY.id()),
                ArbiterService.mount(rules, ServiceHarness.genesis()));
        wire = new InThreadClient.Wire(harness);
        harness.advanceTo(START);
        harness.execute(MINT, new Mint(1, 20, BELLA.id()));
        IntStream.range(0, 4)
                .mapToObj(number -> ServiceHarness.identity("arbiter " + number))
                .forEach(this::enrol);
        market(AUTHORITY).defineType(HAIRCUT, "haircut").join().orThrow();
        market(SALLY).offer(HAIRCUT, "sallys-salon", 3, HOUR).join().orThrow();
    }

    private void enrol(Identity arbiter) {
        assertTrue(new ArbiterClient(wire.client(AUTHORITY))
                .enrol(arbiter.id())
                .join()
                .isDone());
        ByteString secret = Digest.of(arbiter.id().key()).bytes();
        new ArbiterClient(wire.client(arbiter))
                .serve(
                        new ArbiterProgram(arbiter.id(), secret, Strategy.HONEST),
                        step -> assertTrue(step.join().map(Reply::isDone).orElse(true)));
    }

    MarketClient market(Identity who) {
        return new MarketClient(wire.client(who));
    }

    /** Bella orders a haircut of Sally's, at the price of the moment. */
    RequestId buy() {
        ServiceOffer offer =
                harness.service(RequestService.class).offer(HAIRCUT, SALLY.id()).orElseThrow();
        List<CoinId> coins =
                LongStream.rangeClosed(1, offer.price()).mapToObj(CoinId::new).toList();
        PurchaseOrder order = PurchaseOrder.accepting(
                offer, new MessageId(1, START / 1_000, 1), coins, ByteString.copyFromUtf8("short"));
        return market(BELLA).request(order).join().orThrow().id();
    }

    /** Bella reports Sally. */
    void report(RequestId request, Claim claim) {
        market(BELLA)
                .report(new Complaint(SALLY.id(), Optional.of(request), List.of(claim.attachment())))
                .join()
                .orThrow();
    }

    /** A channel with five sensors, closed by the authority. */
    FusionConfig channel() {
        List<Sensor> sensors = IntStream.range(0, 5)
                .mapToObj(number -> new Sensor(sensor(number).id(), "S" + number))
                .toList();
        ChannelRules rules = new ChannelRules(
                new ChannelRules.Unit("Cel", 1),
                sensors,
                1,
                new ReadingLimits(-10_000, 10_000, 0, 1_000),
                Estimator.BI_MIDPOINT,
                CloseRule.BY_OWNER,
                0);
        return new FusionClient(wire.client(AUTHORITY))
                .create("room", rules)
                .join()
                .value()
                .orElseThrow();
    }

    /** One round, in which the last sensor is off by so much; readings are 100 wide. */
    void round(FusionConfig config, long round, long offBy) {
        for (int number = 0; number < 5; number++) {
            long lo = number == 4 ? offBy : 10L * number;
            new FusionClient(wire.client(sensor(number)))
                    .submit(config, new Reading(round, lo, lo + 100))
                    .join();
        }
        new FusionClient(wire.client(AUTHORITY)).close("room", List.of(round)).join();
        wire.deliver();
    }

    static Identity sensor(int number) {
        return ServiceHarness.identity("sensor " + number);
    }

    void advance(long micros) {
        nowMicros += micros;
        harness.advanceTo(nowMicros);
        wire.deliver();
    }

    /** The first verdict, once there is one. */
    Verdict judged() {
        for (int i = 0; i < 10 && verdicts().isEmpty(); i++) {
            wire.deliver();
            advance(windows.gatheringMicros());
        }
        assertEquals(1, verdicts().size());
        return verdicts().get(0);
    }

    List<Verdict> verdicts() {
        return harness.service(ArbiterService.class).verdicts();
    }

    List<OpenCase> openCases() {
        return harness.service(ArbiterService.class).openCases();
    }
}
