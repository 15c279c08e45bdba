package org.kingcobra.console;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.internal.request.UntypedClient;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Services;
import org.kingcobra.court.Court;
import org.kingcobra.court.CourtCommands.AcceptGoods;
import org.kingcobra.court.CourtCommands.Attend;
import org.kingcobra.court.CourtCommands.Concede;
import org.kingcobra.court.CourtCommands.Enroll;
import org.kingcobra.court.CourtCommands.Join;
import org.kingcobra.court.CourtRules;
import org.kingcobra.court.Offense;
import org.kingcobra.court.Panel;
import org.kingcobra.court.client.Arbiter;
import org.kingcobra.court.client.CourtReader;
import org.kingcobra.court.client.Judge;
import org.kingcobra.court.client.Litigant;
import org.kingcobra.fusion.service.ChannelRules;
import org.kingcobra.fusion.service.ChannelRules.Sensor;
import org.kingcobra.fusion.service.FusionRequests.CreateChannel;
import org.kingcobra.fusion.service.FusionRequests.SubmitValues;
import org.kingcobra.fusion.service.FusionService;
import org.kingcobra.fusion.service.SensorValue;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.mac.MacClient;
import org.kingcobra.mac.Money;
import org.kingcobra.market.MarketCommands.Buy;
import org.kingcobra.market.MarketCommands.DefineType;
import org.kingcobra.market.MarketCommands.RegisterOffer;
import org.kingcobra.market.MarketCommands.ReplyToRequest;
import org.kingcobra.market.MarketService;
import org.kingcobra.market.RequestId;
import org.kingcobra.market.TypeId;
import org.kingcobra.market.TypeTerms;

/** Members that trade, cheat and judge through public clients, so that a console has something to show. */
public final class ConsoleTown {
    /** Markup, a request to another origin, and a mark that turns the direction of text. */
    public static final String HOSTILE = "'\"><img src=//192.0.2.1/x onerror=document.title=1>\u202eecila";

    private static final TypeId GOODS = new TypeId(1);
    private static final List<String> SENSORS = List.of("door", "desk", "shelf", "window");
    private static final long PRICE = 10;
    private static final ByteString GOOD = ByteString.copyFromUtf8("the forecast for Monday");
    private static final ByteString POOR = ByteString.copyFromUtf8("lorem ipsum");
    private static final Duration FRAME = Duration.ofMinutes(10);

    private final Function<Identity, Client> connector;
    private final LongSupplier nowMillis;
    private final Map<String, Client> clients = new HashMap<>();
    private final Map<ClientId, Supplier<CompletableFuture<Integer>>> programs = new HashMap<>();
    private final Client authority;
    private long orders;

    /** Asks {@link Witness} to convict a key. */
    public record Testify(ClientId key, String offense, String subject) implements Command<Done> {}

    /** A user's service that brings any proof. */
    public static final class Witness {
        public Witness(Definition service) {
            service.action(
                    Testify.class,
                    (charge, call) -> Offense.named(charge.offense)
                            .prove(call, charge.key, charge.subject, ByteString.copyFromUtf8(charge.subject)));
        }
    }

    public ConsoleTown(Function<Identity, Client> connector, LongSupplier nowMillis) {
        this.connector = connector;
        this.nowMillis = nowMillis;
        authority = client("authority");
    }

    public static Mount[] mounts() {
        ClientId authority = key("authority");
        return new Mount[] {
            Ledger.mount(LedgerConfiguration.defaults(authority, 1_000_000_000).withGrant(MarketService.TAG)),
            FusionService.MOUNT,
            MarketService.mount(authority),
            Court.mount(CourtRules.defaults(authority, List.of())),
            Services.mount(20, "witness", Witness::new)
        };
    }

    public static ClientId key(String name) {
        return Identities.wellKnown(name).id();
    }

    public Client client(String name) {
        return clients.computeIfAbsent(name, absent -> connector.apply(Identities.wellKnown(name)));
    }

    public void join(String name, String chosenName) {
        authority.call(new Mint(100, 6, key(name)));
        client(name).call(new Join(chosenName, Optional.of(300L)));
    }

    public void prove(String name, String offense, String subject) {
        authority.call(new Testify(key(name), offense, subject));
    }

    public void openMarket() {
        authority.call(new DefineType(
                GOODS,
                "forecast",
                Optional.empty(),
                TypeTerms.NONE.withDisputeWindowMicros(micros(Duration.ofHours(2)))));
    }

    public void enroll(String name, boolean isHonest) {
        authority.call(new Enroll(key(name)));
        client(name).call(new Attend());
        Judge judge =
                matter -> matter.reply().equals(Optional.of(GOOD)) == isHonest ? Panel.Vote.REJECT : Panel.Vote.UPHOLD;
        programs.put(key(name), new Arbiter(client(name), Identities.wellKnown(name), judge)::step);
    }

    public void offer(String seller) {
        client(seller)
                .call(new RegisterOffer(GOODS, "forecast", PRICE, micros(FRAME), Optional.empty())
                        .withLossMax(Long.MAX_VALUE));
    }

    public RequestId order(String buyer, String seller) {
        if (new MacClient(authority).balance(key(buyer)).join().orThrow() == 0) {
            authority.call(new Mint(PRICE, 1, key(buyer))); // An order also holds the fee of a dispute.
        }
        authority.call(new Mint(PRICE, 1, key(buyer)));
        return client(buyer)
                .call(new Buy(GOODS, PRICE, "Monday, station " + ++orders, Optional.of(key(seller)), Optional.empty()))
                .request();
    }

    public void buy(String buyer, String seller) {
        RequestId request = order(buyer, seller);
        client(seller).call(new ReplyToRequest(request, PRICE, GOOD));
        client(buyer).call(new AcceptGoods(request));
    }

    /** The seller delivers poor goods, and the buyer disputes them. The result is the case's number. */
    public long cheat(String seller, String buyer) {
        RequestId request = order(buyer, seller);
        client(seller).call(new ReplyToRequest(request, PRICE, POOR));
        return dispute(buyer, request);
    }

    public long dispute(String buyer, RequestId request) {
        Litigant litigant = new Litigant(client(buyer), Identities.wellKnown(buyer));
        programs.put(key(buyer), litigant::step);
        return litigant.dispute(request).join().orThrow();
    }

    /** Six conceded disputes of different members raise an alarm. */
    public void cheatUntilAlarmed(String seller) {
        for (int i = 0; i < 6; i++) {
            join("buyer " + i, "buyer " + i);
            client(seller).call(new Concede(cheat(seller, "buyer " + i)));
        }
    }

    /** The seller contests its cases, and all programs take their turns. */
    public void contest(String seller) {
        programs.put(key(seller), new Litigant(client(seller), Identities.wellKnown(seller))::step);
        int taken;
        do {
            taken = new CourtReader(authority)
                    .openCases(Integer.MAX_VALUE).stream()
                            .flatMap(open -> open.awaited().stream())
                            .distinct()
                            .filter(programs::containsKey)
                            .mapToInt(key ->
                                    requireNonNull(programs.get(key)).get().join())
                            .sum();
        } while (taken > 0);
    }

    public void openChannel(String owner, String channel, String unit, Duration period) {
        List<Sensor> sensors =
                SENSORS.stream().map(name -> new Sensor(key(name), name)).toList();
        client(owner)
                .call(new CreateChannel(
                        channel,
                        ChannelRules.periodic(
                                new ChannelRules.Unit(unit, 2), period, new BigDecimal("0.4"), 1, sensors)));
    }

    /** All sensors report a value now, in hundredths. The last one adds its error. */
    public void measure(String channel, long value, long error) {
        Instant now = Instant.ofEpochMilli(nowMillis.getAsLong());
        for (String sensor : SENSORS) {
            BigDecimal read = BigDecimal.valueOf(value + (sensor.equals("window") ? error : 0), 2);
            // On a real clock, the round may already have this sensor's value, or be closed.
            var unusedAnswer = client(sensor)
                    .submit(new SubmitValues(
                            channel, List.of(SensorValue.of(sensor, read).at(now))))
                    .join();
        }
    }

    public long pay(String payer, String payee, long amount, String reference) {
        return client(payer).call(new Money.Pay(key(payee), amount, reference)).number();
    }

    /** A client that counts its queries. */
    static Client counting(Client direct, AtomicInteger queries) {
        return (Client) Proxy.newProxyInstance(
                Client.class.getClassLoader(), new Class<?>[] {UntypedClient.class}, (proxy, method, arguments) -> {
                    if (method.isDefault()) {
                        return InvocationHandler.invokeDefault(proxy, method, arguments);
                    }
                    queries.addAndGet(method.getName().equals("submitRead") ? 1 : 0);
                    return method.invoke(direct, arguments);
                });
    }

    private static long micros(Duration duration) {
        return TimeUnit.MICROSECONDS.convert(duration);
    }
}
