package org.kingcobra.cli.flow;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Throwables;
import com.google.common.primitives.Longs;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.internal.execution.ReplicaHost;
import org.kingcobra.bft.internal.runtime.StoredGroup;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.state.ArchiveException;
import org.kingcobra.bft.state.MalformedStateException;
import org.kingcobra.cli.ProgressPrinter;
import org.kingcobra.cli.SafeText;
import org.kingcobra.cli.UsageException;
import org.kingcobra.cli.flow.TableFiles.Row;
import org.kingcobra.mac.HopReader;
import org.kingcobra.mac.HyperLedgerText;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.economy.price.PriceSeries;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options that say where payments come from, and the reading of them. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields before the call
final class PaymentSource {
    private static final int WARNINGS_MAX = 20;
    private static final int PROGRESS_ROWS = 1 << 16;
    private static final Pattern AMOUNT = Pattern.compile("\\d{1,30}(\\.\\d{1,30})?([eE][+-]?\\d{1,2})?");
    private static final List<List<String>> COLUMN_NAMES = List.of(
            List.of("payer", "from", "source", "sender", "buyer"),
            List.of("payee", "to", "target", "receiver", "seller"),
            List.of("amount", "value", "weight"),
            List.of("time", "timestamp", "date"));

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--input",
            paramLabel = "PATH",
            description = "a group's folder, an export's folder, or a CSV, Parquet or HyperLedger text file")
    private Optional<Path> input = Optional.empty();

    @Option(names = "--sample", description = "play a small town's economy on a group of four")
    boolean isSample;

    @Option(names = "--seed", paramLabel = "S", description = "the seed of the sample (default: 1)")
    private long seed = 1;

    @Option(
            names = "--names",
            paramLabel = "FILE",
            description = "a CSV file with the columns party,name; parties of one name are merged")
    private Optional<Path> namesFile = Optional.empty();

    @Option(
            names = "--columns",
            split = ",",
            paramLabel = "NAME",
            description = "the columns of payer, payee, amount and optionally time (default: by their names)")
    private List<String> columns = new ArrayList<>();

    @Option(
            names = "--decimals",
            paramLabel = "N",
            description = "decimals of a table's amounts; with 2, all results are in cents (default: 0)")
    private int decimals;

    @Option(
            names = "--services",
            paramLabel = "CLASS",
            description =
                    "for a group with more than the ledger: your class with public static List<Mount> mounts(Genesis)")
    private Optional<String> services = Optional.empty();

    @Option(
            names = "--class-path",
            split = "${sys:path.separator}",
            paramLabel = "PATH",
            description = "the jars or folders of that class")
    private List<Path> classPath = new ArrayList<>();

    private List<PriceSeries> prices = List.of();
    private long warnings;
    private long rows;

    String description() {
        return input.map(Path::toString).orElse("sample economy, seed " + seed);
    }

    /** The paths that it reads. */
    Stream<Path> paths() {
        return Stream.concat(input.stream(), namesFile.stream());
    }

    /** The sample's prices, once it was read. */
    List<PriceSeries> prices() {
        return prices;
    }

    /** How often part of the input was left out. */
    long warnings() {
        return warnings;
    }

    /** Streams all payments. An {@link IllegalArgumentException} of the consumer ends the reading. */
    void read(Consumer<PaymentRow> consumer) throws UsageException {
        checkArgument(isSample == input.isEmpty(), "expected either --input PATH or --sample");
        checkArgument(decimals >= 0 && decimals <= 18, "expected --decimals from 0 to 18, got %s", decimals);
        Map<String, String> names = new HashMap<>();
        if (namesFile.isPresent()) {
            TableFiles.read(
                    namesFile.get(),
                    List.of("party", "name"),
                    row -> checkArgument(
                            names.put(row.text("party"), row.text("name")) == null, "expected each party once"));
        }
        ProgressPrinter progress = new ProgressPrinter(spec.commandLine().getErr());
        Consumer<PaymentRow> named = row -> {
            consumer.accept(new PaymentRow(
                    row.time(),
                    names.getOrDefault(row.payer(), row.payer()),
                    names.getOrDefault(row.payee(), row.payee()),
                    row.amount(),
                    row.payments(),
                    row.trace()));
            if (++rows % PROGRESS_ROWS == 0) {
                progress.at("read " + rows + " rows");
            }
        };
        if (input.isEmpty()) {
            prices = SampleEconomy.play(seed, named);
            return;
        }
        try {
            readPath(input.get(), named);
        } catch (IOException | MalformedStateException | ArchiveException e) {
            throw TableFiles.unreadable(input.get(), e);
        }
        if (warnings > WARNINGS_MAX) {
            spec.commandLine().getErr().println("kingcobra: " + warnings + " rows were left out in all");
        }
    }

    private void readPath(Path path, Consumer<PaymentRow> consumer)
            throws UsageException, IOException, MalformedStateException {
        if (Files.exists(path.resolve("genesis"))) {
            readGroup(new StoredGroup(path), consumer);
        } else if (Files.isDirectory(path)) {
            readTable(
                    Stream.of("hops.parquet", "hops.csv")
                            .map(path::resolve)
                            .filter(Files::exists)
                            .findFirst()
                            .orElseThrow(
                                    () -> new IOException("expected a folder with genesis, hops.parquet or hops.csv")),
                    consumer);
        } else if (!TableFiles.isParquet(path) && TableFiles.firstLine(path).contains(":#")) {
            HyperLedgerText text = HyperLedgerText.parse(Files.readString(path));
            text.refused().forEach(refusal -> warn(path + ":" + refusal.line() + ": " + refusal.reason()));
            text.entries()
                    .forEach(entry -> consumer.accept(new PaymentRow(
                            rows, entry.buyer(), entry.seller(), entry.coin().denomination(), 1, Optional.empty())));
        } else {
            readTable(path, consumer);
        }
    }

    private void warn(String message) {
        if (++warnings <= WARNINGS_MAX) {
            spec.commandLine().getErr().println("kingcobra: " + SafeText.line(message));
        }
    }

    private void readGroup(StoredGroup group, Consumer<PaymentRow> consumer)
            throws IOException, MalformedStateException {
        StoredGroup.StoredService ledger = group.services().stream()
                .filter(service -> service.name().equals(Ledger.NAME))
                .findFirst()
                .orElseThrow(() -> new IOException("expected a group with a ledger"));
        List<URL> urls = new ArrayList<>();
        for (Path entry : classPath) {
            urls.add(entry.toUri().toURL());
        }
        try (URLClassLoader loader =
                new URLClassLoader(urls.toArray(URL[]::new), getClass().getClassLoader())) {
            ReplicaHost host = group.restore(
                    services.isPresent()
                            ? mounts(loader, services.get(), group.genesis())
                            : List.of(Ledger.mount(ledger.configuration())));
            if (host.sequence() < group.sequence()) {
                warn("read up to batch " + host.sequence() + " of " + group.sequence()
                        + ": the rest needs the code of the group's other services; give --services");
            }
            Map<ClientId, String> keys = new HashMap<>();
            Function<ClientId, String> hex = id -> keys.computeIfAbsent(
                    id, absent -> HexFormat.of().formatHex(id.key().toByteArray()));
            new HopReader(query -> host.read(ledger.tag(), query))
                    .forEachRemaining(move -> consumer.accept(PaymentRow.of(move, hex)));
        }
    }

    private static List<Mount> mounts(ClassLoader loader, String name, Genesis genesis) {
        try {
            Method method = loader.loadClass(name).getMethod("mounts", Genesis.class);
            checkArgument(Modifier.isStatic(method.getModifiers()), "expected %s to be static", method);
            return ((List<?>) method.invoke(null, genesis))
                    .stream().map(Mount.class::cast).toList();
        } catch (ReflectiveOperationException | ClassCastException | LinkageError e) {
            throw new IllegalArgumentException(
                    "expected public static List<Mount> mounts(Genesis) in " + name + " on --class-path, got "
                            + Throwables.getRootCause(e),
                    e);
        }
    }

    private void readTable(Path file, Consumer<PaymentRow> consumer) throws UsageException {
        List<String> chosen = new ArrayList<>();
        TableFiles.read(file, header -> chosen.addAll(choose(header)), row -> {
            PaymentRow payment;
            try {
                payment = parse(row, chosen);
            } catch (IllegalArgumentException e) {
                warn(file + ":" + row.number() + ": " + e.getMessage());
                return;
            }
            consumer.accept(payment);
        });
    }

    private List<String> choose(List<String> header) {
        List<String> chosen = columns.isEmpty()
                ? COLUMN_NAMES.stream()
                        .map(names -> names.stream().filter(header::contains).findFirst())
                        .takeWhile(Optional::isPresent)
                        .map(Optional::get)
                        .toList()
                : TableFiles.lowerCase(columns);
        checkArgument(
                (chosen.size() == 3 || chosen.size() == 4) && header.containsAll(chosen),
                "expected columns for payer, payee and amount, found %s: name them with --columns PAYER,PAYEE,AMOUNT[,TIME]",
                header);
        return chosen;
    }

    private PaymentRow parse(Row row, List<String> chosen) {
        long time = chosen.size() > 3 ? time(row.text(chosen.get(3))) : rows;
        long payments = row.has("payments") ? row.whole("payments") : 1;
        checkArgument(time >= 0, "expected a time of at least 0, or a date from 1970 on");
        checkArgument(payments >= 1, "expected at least 1 payment");
        Optional<PaymentRow.Trace> trace = row.has("coin") && row.has("position")
                ? Optional.of(new PaymentRow.Trace(
                        row.whole("batch"), row.whole("coin"), row.whole("position"), row.text("kind")))
                : Optional.empty();
        return new PaymentRow(
                time,
                row.text(chosen.get(0)),
                row.text(chosen.get(1)),
                amount(row.text(chosen.get(2))),
                payments,
                trace);
    }

    private long amount(String text) {
        BigDecimal amount = AMOUNT.matcher(text).matches() ? new BigDecimal(text) : BigDecimal.ZERO;
        checkArgument(amount.signum() > 0, "expected a positive amount such as 1234.50, got '%s'", text);
        try {
            return amount.movePointRight(decimals).longValueExact();
        } catch (ArithmeticException e) {
            throw new IllegalArgumentException(
                    "expected an amount below 2^63 with at most " + decimals + " decimals, got " + text
                            + ": see --decimals",
                    e);
        }
    }

    /** A whole number as it is; an ISO 8601 date or time as seconds since 1970, in UTC unless it has an offset. */
    static long time(String text) {
        Long number = Longs.tryParse(text);
        if (number != null) {
            return number;
        }
        String iso = text.replace(' ', 'T') + (text.contains(":") ? "" : "T00:00");
        try {
            return OffsetDateTime.parse(iso.matches(".*T.*[Z+-].*") ? iso : iso + "Z")
                    .toEpochSecond();
        } catch (DateTimeParseException e) {
            throw new IllegalArgumentException(
                    "expected a whole number or an ISO 8601 date as time, got " + SafeText.of(text), e);
        }
    }
}
