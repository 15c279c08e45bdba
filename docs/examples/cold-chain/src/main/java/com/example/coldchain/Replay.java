package com.example.coldchain;

import com.example.coldchain.ColdChain.*;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.*;
import java.time.*;
import java.time.temporal.ChronoUnit;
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
    private final List<Identity> arbiters =
            Stream.generate(Identities::generate).limit(7).toList();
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
        if (arguments.length != 2
                || !arguments[1].matches("-?\\d{1,9}")
                || !Files.isRegularFile(Path.of(arguments[0]))) {
            System.err.println("expected a CSV file of readings, and the limit in whole degrees Celsius");
            System.exit(2);
        }
        List<String> lines = Files.readAllLines(Path.of(arguments[0]));
        int columns = lines.isEmpty() ? 0 : lines.get(0).split(",", -1).length;
        expect(
                columns >= 4 && columns <= 10 && !lines.get(0).matches("\\W?\\d.*"),
                0,
                "a header for a time and 3 to 9 probes");
        Map<LocalDate, List<Minute>> days = read(lines, columns).stream()
                .collect(Collectors.groupingBy(
                        minute -> LocalDate.ofInstant(minute.time(), ZoneOffset.UTC),
                        TreeMap::new,
                        Collectors.toList()));
        new Replay(columns - 1, Integer.parseInt(arguments[1])).ship(days);
    }

    /** A round takes one value from each probe, so a repeated or an earlier minute would be lost. */
    private static List<Minute> read(List<String> lines, int columns) {
        List<Minute> minutes = new ArrayList<>();
        Instant previous = Instant.EPOCH;
        for (int i = 1; i < lines.size(); i++) {
            if (!lines.get(i).isBlank()) {
                List<String> cells = Stream.of(lines.get(i).split(",", -1))
                        .map(String::strip)
                        .toList();
                expect(cells.size() == columns, i, columns + " cells, as in the header");
                Optional<Minute> minute = parse(cells);
                expect(minute.isPresent(), i, "a time such as 2030-03-01 08:00:00, and then numbers or empty cells");
                expect(minute.get().time().isAfter(previous), i, "a later minute than " + previous);
                previous = minute.get().time();
                minutes.add(minute.get());
            }
        }
        return minutes;
    }

    private static Optional<Minute> parse(List<String> cells) {
        try {
            return Optional.of(new Minute(
                    LocalDateTime.parse(cells.get(0).replace(' ', 'T'))
                            .withSecond(0)
                            .withNano(0)
                            .toInstant(ZoneOffset.UTC),
                    cells.stream()
                            .skip(1)
                            .map(cell -> Optional.of(cell)
                                    .filter(text -> !text.isEmpty())
                                    .map(BigDecimal::new))
                            .toList()));
        } catch (DateTimeException | NumberFormatException e) {
            return Optional.empty();
        }
    }

    private static void expect(boolean condition, int lineIndex, String expected) {
        if (!condition) {
            throw new IllegalArgumentException("line " + (lineIndex + 1) + ": expected " + expected);
        }
    }

    private void ship(Map<LocalDate, List<Minute>> days) {
        group.client(bank).call(new LedgerCommands.MintAmount(FUNDS, shipper.id()));
        group.client(bank).call(new LedgerCommands.MintAmount(FUNDS, carrier.id())); // An appeal costs a fee.
        days.forEach((day, minutes) -> System.out.println(day + "  " + ship(minutes)));
        group.advance(ColdChain.CLAIM_WINDOW); // The carrier is paid for the last deliveries.
        List<LedgerQueries.Balance> balances =
                group.client(bank).call(new LedgerQueries.BalancesOf(ids(List.of(shipper, carrier))));
        System.out.printf(
                "the shipper has spent %d coins, the carrier has earned %d, and %d are in escrow%n",
                FUNDS - balances.get(0).value(),
                balances.get(1).value() - FUNDS,
                group.client(bank).call(new LedgerQueries.TotalSupply()).escrowed());
    }

    private String ship(List<Minute> minutes) {
        // The last load may have ended after midnight. This one then starts later, at a whole minute.
        runUntil(Collections.max(List.of(
                minutes.get(0).time(), group.agreedTime().plusSeconds(60).truncatedTo(ChronoUnit.MINUTES))));
        Duration delay = Duration.between(minutes.get(0).time(), group.agreedTime());
        long id = group.client(shipper).call(new Book(carrier.id(), PRICE, limitCelsius, /* days= */ 2, ids(probes)));
        group.client(carrier).call(new PickUp(id));
        for (Minute minute : minutes) {
            runUntil(minute.time().plus(delay));
            measure(id, minute);
        }
        group.advance(ColdChain.ROUNDS
                .grace()
                .plusMinutes(1)); // If a probe has lost its last message, that round closes only now.
        Answer<Shipment> delivery =
                group.client(carrier).submit(new Deliver(id)).join();
        delivery.value().ifPresent(delivered -> group.client(shipper).call(new Confirm(id)));
        Log log = group.client(shipper).call(new Track(id)).log();
        BigDecimal peak = log.peakCelsius().orElse(BigDecimal.valueOf(limitCelsius));
        String outcome = !delivery.isDone()
                ? "refunded: the probes show that it was too warm"
                : peak.compareTo(BigDecimal.valueOf(limitCelsius)) < 0 ? "delivered" : dispute(id, peak);
        String shown = log.peakCelsius()
                .map(celsius -> String.format(Locale.ROOT, "%5.2f C", celsius))
                .orElse("unknown");
        return String.format(
                Locale.ROOT,
                "%4d minutes, peak %s, faulty probes %s, %s",
                log.minutes(),
                shown,
                log.faultyProbes(),
                outcome);
    }

    /** A jump with advanceTo would be an outage of the group, which extends the deadlines. */
    private void runUntil(Instant time) {
        group.advance(Duration.between(group.agreedTime(), time));
    }

    /** The probes go on sending after a refund has deleted the channel. The group refuses those readings. */
    private void measure(long id, Minute minute) {
        String channel = FusionService.fullName("cold-chain", Long.toString(id));
        for (int i = 0; i < probes.size(); i++) {
            Client probe = group.client(probes.get(i));
            String name = "sensor-" + (i + 1);
            minute.celsius()
                    .get(i)
                    .ifPresent(celsius -> probe.submit(
                                    new FusionRequests.SubmitValues(channel, List.of(SensorValue.of(name, celsius))))
                            .join());
        }
    }

    /**
     * The load came so close to its limit that the probes cannot tell. The shipper claims, and the carrier contests.
     */
    private String dispute(long id, BigDecimal peak) {
        long number = group.client(shipper).call(new Claim(id, "The goods have thawed."));
        // Real arbiters would inspect the goods. These know that goods spoil a quarter of a degree above the limit.
        boolean isSpoiled = peak.compareTo(BigDecimal.valueOf(limitCelsius + 0.25)) > 0;
        Judge honest = matter -> isSpoiled ? Panel.Vote.UPHOLD : Panel.Vote.REJECT;
        Judge bribed = matter -> Panel.Vote.REJECT;
        while (group.client(shipper).call(new Track(id)).stage() == Stage.DISPUTED) {
            new Litigant(group.client(carrier), carrier).step().join();
            new Litigant(group.client(shipper), shipper).step().join();
            arbiters.forEach(key -> new Arbiter(group.client(key), key, key == arbiters.get(0) ? bribed : honest)
                    .step()
                    .join());
            group.advance(Duration.ofSeconds(1));
        }
        Verdict verdict = group.client(shipper).call(new CourtCommands.LookUpVerdict(number));
        return verdict.isForClaimant() ? "refunded: the arbiters uphold a claim" : "paid: the arbiters reject a claim";
    }

    private static List<ClientId> ids(List<Identity> keys) {
        return keys.stream().map(Identity::id).toList();
    }
}
