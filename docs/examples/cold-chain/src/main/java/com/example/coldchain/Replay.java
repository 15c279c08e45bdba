package com.example.coldchain;

import com.example.coldchain.ColdChain.*;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.*;
import java.time.*;
import java.util.*;
import java.util.stream.*;
import org.kingcobra.bft.*;
import org.kingcobra.bft.model.*;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.court.*;
import org.kingcobra.court.client.*;
import org.kingcobra.fusion.service.*;
import org.kingcobra.mac.*;

/** Ships one load for each day of a recording, in virtual time. Every participant signs with a key of its own. */
public final class Replay {
    /** One line of the recording. A probe without a value has lost its message. */
    private record Minute(Instant time, List<Optional<BigDecimal>> celsius) {}

    private static final long PRICE = 100;
    private static final long FUNDS = 100_000;

    private final Identity bank = Identities.generate();
    private final Identity shipper = Identities.generate();
    private final Identity carrier = Identities.generate();
    private final List<Identity> probes;
    private final List<Identity> arbiters = Stream.generate(Identities::generate).limit(7).toList();
    private final ServiceHarness group = ServiceHarness.with(
            Ledger.mount(LedgerConfiguration.defaults(bank.id(), 1_000_000_000)),
            FusionService.MOUNT,
            Court.mount(CourtRules.defaults(bank.id(), ids(arbiters))),
            Services.mount(ColdChain::new));
    private final int limitCelsius;

    private Replay(int probeCount, int limitCelsius) {
        this.probes = Stream.generate(Identities::generate).limit(probeCount).toList();
        this.limitCelsius = limitCelsius;
    }

    public static void main(String[] arguments) throws IOException {
        if (arguments.length != 2 || !arguments[1].matches("-?\\d{1,9}") || !Files.isRegularFile(Path.of(arguments[0]))) {
            System.err.println("expected a CSV file of readings, and the limit in whole degrees Celsius");
            System.exit(2);
        }
        List<String> lines = Files.readAllLines(Path.of(arguments[0]));
        Map<LocalDate, List<Minute>> days = lines.stream().skip(1).map(Replay::parse).collect(Collectors.groupingBy(
                minute -> LocalDate.ofInstant(minute.time(), ZoneOffset.UTC), TreeMap::new, Collectors.toList()));
        new Replay(lines.get(0).split(",").length - 1, Integer.parseInt(arguments[1])).ship(days);
    }

    private static Minute parse(String line) {
        List<String> cells = List.of(line.split(",", -1));
        return new Minute(
                LocalDateTime.parse(cells.get(0).replace(' ', 'T')).toInstant(ZoneOffset.UTC),
                cells.stream().skip(1).map(cell -> Optional.of(cell).filter(text -> !text.isBlank()).map(BigDecimal::new)).toList());
    }

    private void ship(Map<LocalDate, List<Minute>> days) {
        group.client(bank).call(new LedgerCommands.MintAmount(FUNDS, shipper.id()));
        group.client(bank).call(new LedgerCommands.MintAmount(FUNDS, carrier.id())); // An appeal costs a fee.
        days.forEach((day, minutes) -> System.out.println(day + "  " + ship(minutes)));
        group.advance(ColdChain.CLAIM_WINDOW); // The carrier is paid for the last deliveries.
        List<LedgerQueries.Balance> balances = group.client(bank).call(new LedgerQueries.BalancesOf(ids(List.of(shipper, carrier))));
        System.out.printf("the shipper has spent %d coins, the carrier has earned %d, and %d are in escrow%n",
                FUNDS - balances.get(0).value(), balances.get(1).value() - FUNDS, group.client(bank).call(new LedgerQueries.TotalSupply()).escrowed());
    }

    private String ship(List<Minute> minutes) {
        group.advanceTo(minutes.get(0).time());
        long id = group.client(shipper).call(new Book(carrier.id(), PRICE, limitCelsius, /* days= */ 2, ids(probes)));
        group.client(carrier).call(new PickUp(id));
        for (Minute minute : minutes) {
            group.advanceTo(minute.time());
            measure(id, minute);
        }
        Answer<Shipment> delivery = group.client(carrier).submit(new Deliver(id)).join();
        Log log = group.client(shipper).call(new Track(id)).log();
        BigDecimal peak = log.peakCelsius().orElse(BigDecimal.valueOf(limitCelsius));
        String outcome = !delivery.isDone() ? "refunded: the probes show that it was too warm"
                : peak.compareTo(BigDecimal.valueOf(limitCelsius)) < 0 ? "delivered" : dispute(id, peak);
        return String.format(Locale.ROOT, "%4d minutes, peak %5.2f C, faulty probes %s, %s", log.minutes(), peak, log.faultyProbes(), outcome);
    }

    /** The probes go on sending after a refund has deleted the channel. The group refuses those readings. */
    private void measure(long id, Minute minute) {
        String channel = FusionService.fullName("cold-chain", Long.toString(id));
        for (int i = 0; i < probes.size(); i++) {
            Client probe = group.client(probes.get(i));
            String name = "sensor-" + (i + 1);
            minute.celsius().get(i).ifPresent(celsius ->
                    probe.submit(new FusionRequests.SubmitValues(channel, List.of(SensorValue.of(name, celsius)))).join());
        }
    }

    /** The load came so close to its limit that the probes cannot tell. The shipper claims, and the carrier contests. */
    private String dispute(long id, BigDecimal peak) {
        long number = group.client(shipper).call(new Claim(id, "The goods have thawed."));
        // Real arbiters would inspect the goods. These know that goods spoil a quarter of a degree above the limit.
        boolean isSpoiled = peak.compareTo(BigDecimal.valueOf(limitCelsius + 0.25)) > 0;
        Judge honest = matter -> isSpoiled ? Panel.Vote.UPHOLD : Panel.Vote.REJECT;
        Judge bribed = matter -> Panel.Vote.REJECT;
        while (group.client(shipper).call(new Track(id)).stage() == Stage.DISPUTED) {
            new Litigant(group.client(carrier), carrier).step().join();
            new Litigant(group.client(shipper), shipper).step().join();
            arbiters.forEach(key -> new Arbiter(group.client(key), key, key == arbiters.get(0) ? bribed : honest).step().join());
            group.advance(Duration.ofSeconds(10));
        }
        Verdict verdict = group.client(shipper).call(new CourtCommands.LookUpVerdict(number));
        return verdict.isForClaimant() ? "refunded: the arbiters uphold a claim" : "paid: the arbiters reject a claim";
    }

    private static List<ClientId> ids(List<Identity> keys) {
        return keys.stream().map(Identity::id).toList();
    }
}
