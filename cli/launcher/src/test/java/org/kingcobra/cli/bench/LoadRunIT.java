package org.kingcobra.cli.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.membership.ClientPolicy;
import org.kingcobra.bft.model.Address;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ConsortiumSetup;
import org.kingcobra.bft.testing.NamedClients;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.cli.TestedCommands;
import org.kingcobra.cli.monitor.MonitorServer;
import org.kingcobra.launcher.Launcher;
import org.kingcobra.mac.Money;
import org.kingcobra.mac.Payment;
import org.kingcobra.mac.testing.FundedLedger;
import org.kingcobra.shop.Inventory;
import org.kingcobra.testing.ChildJvm;
import org.kingcobra.testing.FreeAddresses;
import org.kingcobra.testing.LoopbackGroup;
import org.kingcobra.testing.Programs;

/** The wiring of {@code bench --operation} to real groups. */
class LoadRunIT {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    public record Buy(int price) implements Command<Payment> {}

    public static final class Kiosk {
        public Kiosk(Definition service) {
            ClientId till = Money.account(
                    Integer.parseInt(service.groupSetting("kiosk.till").orElseThrow()));
            service.command(Buy.class, (buy, call) -> call.call(new Money.Pay(till, buy.price())));
        }
    }

    /** Every second purchase is too expensive. */
    public static final class Buying implements Consumer<Client> {
        private final AtomicInteger calls = new AtomicInteger();

        public Buying(Client client) {
            client.call(new Buy(1));
        }

        @Override
        public void accept(Client client) {
            client.call(new Buy(calls.incrementAndGet() % 2 == 0 ? 3 : Integer.MAX_VALUE));
        }
    }

    /** It calls a service that the running group lacks. */
    public static final class Misdirected implements Consumer<Client> {
        @Override
        public void accept(Client client) {
            client.call(new Buy(1));
        }
    }

    /** Each role pays with its own coins. */
    public static final class Trading implements Consumer<NamedClients> {
        @Override
        public void accept(NamedClients roles) {
            roles.client("buyer").call(new Money.Pay(roles.client("seller").id(), 2));
            roles.client("seller").call(new Buy(1));
        }
    }

    public static final class Supplying implements Consumer<NamedClients> {
        @Override
        public void accept(NamedClients roles) {
            roles.client("supplier").call(new Inventory.Restock("tea", 1));
            roles.client("customer").submit(new Inventory.Confirm(-1)).join();
        }
    }

    public static final class Kiosks {
        public static final ConsortiumSetup SETUP = ConsortiumSetup.ofParties("a", "b", "c", "d")
                .withClient("alice", "b")
                .with(FundedLedger.giving(100))
                .with(Services.mount("kiosk", Kiosk::new, Map.of("kiosk.till", "2")))
                .setUp(new Buy(1));
    }

    private void bench(int status, String expected, String... options) {
        out.getBuffer().setLength(0);
        err.getBuffer().setLength(0);
        String[] arguments = Stream.concat(
                        Stream.of("bench", "--rate=100", "--duration=200ms", "--warmup=0", "--json"),
                        Stream.of(options))
                .toArray(String[]::new);
        assertEquals(
                status,
                TestedCommands.ALL.run(new PrintWriter(out, true), new PrintWriter(err, true), arguments),
                () -> err + "\n" + out);
        assertTrue((status == ExitCode.OK ? out : err).toString().contains(expected), () -> err + "\n" + out);
    }

    @Test
    void aServiceThatPaysRunsInATemporaryGroupAndItsRefusalsAreCounted() {
        bench(
                ExitCode.OK,
                "\"ok\":10,\"refused\":10,",
                "--service=kiosk=" + Kiosk.class.getName(),
                "--set=kiosk.till=4",
                "--operation=" + Buying.class.getName(),
                "--clients=2");
    }

    @Test
    void eachRoleOfATemporaryGroupGetsAKeyAndCoins() {
        bench(
                ExitCode.OK,
                "\"name\":\"mac.Pay\",\"calls\":20,\"refusals\":{},\"failed\":0",
                "--service=kiosk=" + Kiosk.class.getName(),
                "--set=kiosk.till=4",
                "--operation=" + Trading.class.getName(),
                "--as=buyer,seller");
    }

    @Test
    void aRefusedSetUpOfAConsortiumIsAMistakeInTheOptions() {
        bench(
                ExitCode.USAGE,
                "has refused the set-up command Buy[price=1] of operator: INSUFFICIENT_FUNDS",
                "--consortium=" + Kiosks.class.getName(),
                "--operation=" + Buying.class.getName());
    }

    /** The verdict on time has a test in virtual time. Steps are the same on every machine. */
    @Test
    void aScanInOneHandlerOfTheInventoryIsNamed(@TempDir Path folder) throws IOException {
        Path sources = Files.createDirectory(folder.resolve("sources"));
        for (String name : List.of("Inventory.java", "Shopping.java")) {
            Files.writeString(
                    sources.resolve(name),
                    Files.readString(Path.of("../tools/src/main/java/org/kingcobra/shop", name))
                            .replace("org.kingcobra.shop", "scan")
                            .replace("5_000", "1_000")
                            .replace(
                                    "stockOf(reserve.sku()).free() >=",
                                    "stock.values().mapToLong(Stock::free).sum() >="));
        }
        Path classes = Files.createDirectory(folder.resolve("classes"));
        Programs.javac(sources, classes);
        ClassLoader loader = Thread.currentThread().getContextClassLoader();
        try {
            bench(
                    ExitCode.OK,
                    "look for a scan",
                    "--class-path=" + classes,
                    "--service=scan.Inventory",
                    "--operation=scan.Shopping",
                    "--as=supplier,customer",
                    "--html=" + folder.resolve("run.html"));
        } finally {
            Thread.currentThread().setContextClassLoader(loader);
        }

        for (String report : List.of(out.toString(), Files.readString(folder.resolve("run.html")))) {
            assertTrue(report.contains("Each Reserve meters ") && report.contains("StockOf"), report);
        }
    }

    private void measureRolesWithMetrics(String config, LoopbackGroup group, Path folder) {
        Address address = FreeAddresses.next();
        String operation = "--operation=" + Supplying.class.getName();
        String roles = "--as=supplier=alice,customer=alice";
        bench(ExitCode.USAGE, "add that role to --as", config, operation, "--as=supplier=alice");
        bench(ExitCode.USAGE, "the roles of the operation", config, operation);
        bench(ExitCode.OK, "\"refusals\":{\"NO_SUCH_HOLD\":20}", config, operation, roles);
        assertTrue(out.toString().contains("\"executingShare\":null"), out::toString);
        try (MonitorServer monitor = new MonitorServer(new InetSocketAddress(address.host(), address.port()))) {
            monitor.watch(group.server(0).metrics(), folder);
            String metrics = "--metrics=http://" + address;
            bench(ExitCode.USAGE, "has no metrics of KingCobra", config, operation, roles, metrics + "/livez");
            bench(ExitCode.OK, "of its time executing requests", config, operation, roles, metrics + "/metrics");
        }
    }

    @Test
    void aClosedGroupIsMeasuredWithOnePermittedKey(@TempDir Path folder) throws InterruptedException {
        try (var group =
                LoopbackGroup.in(folder).start(Services.mount(Inventory::new)).awaitReady()) {
            Identity alice = Identities.generate();
            group.config.saveIdentity("alice", alice);
            GroupAuthority authority = new GroupAuthority(group.client(group.config.identity(GroupConfig.AUTHORITY)));
            authority.permit(alice);
            authority.serve(ClientPolicy.LISTED);
            String config = "--config=" + folder.resolve(GroupConfig.FILE_NAME);

            bench(ExitCode.OK, "\"ok\":20,", config, "--operation=shop.Restocking", "--as=alice", "--clients=2");
            bench(ExitCode.USAGE, "specify one with --as", config, "--operation=shop.Restocking");
            bench(
                    ExitCode.USAGE,
                    "does not fit the group's services",
                    config,
                    "--operation=" + Misdirected.class.getName(),
                    "--as=alice");
            measureRolesWithMetrics(config, group, folder);
        }
    }

    @Test
    @Tag("nightly")
    void aSignalKeepsWhatWasMeasured(@TempDir Path folder) throws IOException, InterruptedException {
        Path page = folder.resolve("run.html");
        Path json = folder.resolve("run.json");
        try (var group =
                LoopbackGroup.in(folder).start(Services.mount(Inventory::new)).awaitReady()) {
            Process process = ChildJvm.quick()
                    .command(
                            Launcher.class,
                            "bench",
                            "--config=" + group.config.keyFolder().resolve(GroupConfig.FILE_NAME),
                            "--operation=shop.Restocking",
                            "--rate=20",
                            "--warmup=100ms",
                            "--duration=1h",
                            "--json",
                            "--html=" + page)
                    .redirectOutput(json.toFile())
                    .start();
            try {
                assertTrue(process.errorReader().lines().anyMatch(line -> line.contains("p99")));
                process.toHandle().destroy();
                process.waitFor();
            } finally {
                process.destroyForcibly();
            }
        }
        assertTrue(Files.readString(json).contains("\"interrupted\":true"));
        assertTrue(Files.readString(page).contains("Latency over time"));
    }
}
