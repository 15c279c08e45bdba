package org.kingcobra.cli.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.base.Splitter;
import com.google.common.io.Closer;
import com.google.protobuf.ByteString;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.logging.Level;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.Address;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Clients;
import org.kingcobra.bft.FaultRecord;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.NamedRequest;
import org.kingcobra.bft.ReplicaServer;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.verify.ProofFile;
import org.kingcobra.bft.verify.Proven;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.console.ConsoleTown;
import org.kingcobra.court.CourtCommands.LookUpVerdict;
import org.kingcobra.court.Verdict;
import org.kingcobra.tools.Tools;
import org.openqa.selenium.By;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;
import org.openqa.selenium.logging.LoggingPreferences;

/** {@code kingcobra console} on four replicas with real sockets, one of them tampered with, and in a real browser. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@SuppressWarnings("NullAway.Init") // JUnit calls start first
class ConsoleIT {
    private static final int TAMPERED = 3;

    private final List<ReplicaServer> replicas = new ArrayList<>();
    private final List<Client> clients = new ArrayList<>();
    private Path folder;
    private GroupConfig config;
    private ConsoleTown town;
    private Thread console;
    private URI url;
    private ChromeDriver browser;

    @BeforeAll
    void start(@TempDir Path temporary) throws IOException {
        folder = temporary;
        List<Address> addresses = new ArrayList<>();
        try (Closer held = Closer.create()) {
            while (addresses.size() < 4) {
                int port = held.register(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()))
                        .getLocalPort();
                addresses.add(new Address("127.0.0.1", port));
            }
        }
        config = GroupConfig.create(folder, addresses).withClients(Map.of("alice", ConsoleTown.key("alice")));
        Path file = folder.resolve(GroupConfig.FILE_NAME);
        config.save(file);
        IntStream.range(0, 4).forEach(id -> replicas.add(Replicas.join(config, id, mounts(id))));
        town = new ConsoleTown(
                identity -> {
                    Client client = Clients.connect(config, identity);
                    clients.add(client);
                    return client;
                },
                System::currentTimeMillis);
        town.join("alice", "alice");
        town.join("mallory", ConsoleTown.HOSTILE);

        StringWriter out = new StringWriter();
        PrintWriter writer = new PrintWriter(out);
        console = new Thread(() -> Tools.COMMANDS.run(writer, writer, "console", "--config=" + file, "--port=0"));
        console.start();
        await("the console's first line", () -> out.toString().contains("\n"));
        Matcher address = Pattern.compile("http://\\S+").matcher(out.toString());
        assertTrue(address.find(), out::toString);
        url = URI.create(address.group());
    }

    private static Mount[] mounts(int id) {
        Mount answer = new Mount(
                Mount.STATE_MACHINE_TAG,
                "answer",
                space -> (command, context) -> Reply.done(id == TAMPERED ? "false" : "true"));
        return Stream.concat(Stream.of(answer), Stream.of(ConsoleTown.mounts())).toArray(Mount[]::new);
    }

    @AfterAll
    void stop() throws InterruptedException {
        clients.forEach(Client::close);
        replicas.forEach(ReplicaServer::close);
        console.interrupt();
        console.join();
    }

    @Test
    @Order(1)
    void theServerRefusesForeignHostsOtherSitesAndWrites() throws IOException {
        String own = "Host: " + url.getAuthority();
        assertEquals(200, status("GET /", own));
        assertEquals(200, status("HEAD /", "Host: localhost:1"));
        assertEquals(403, status("GET /", "Host: localhost.example.org"));
        assertEquals(403, status("GET /"));
        assertEquals(405, status("POST /", own));
        assertEquals(
                403, status("GET /receipts/verdict/1", own, "Sec-Fetch-Site: cross-site", "Sec-Fetch-Dest: document"));
        assertEquals(403, status("GET /", own, "Sec-Fetch-Site: same-site", "Sec-Fetch-Dest: image"));
        assertEquals(200, status("GET /", own, "Sec-Fetch-Site: cross-site", "Sec-Fetch-Dest: document"));
        assertEquals(404, status("GET /receipts/verdict/99999999999999999999", own));
        assertEquals(404, status("GET /receipts/verdict/999", own));
    }

    private int status(String request, String... headers) throws IOException {
        try (Socket socket = new Socket(url.getHost(), url.getPort())) {
            String lines = Stream.of(headers).map(header -> header + "\r\n").collect(Collectors.joining());
            socket.getOutputStream()
                    .write((request + " HTTP/1.1\r\n" + lines + "Connection: close\r\n\r\n").getBytes(UTF_8));
            return Integer.parseInt(new String(socket.getInputStream().readAllBytes(), UTF_8).substring(9, 12));
        }
    }

    /** It stops the group and the console, so it comes last. */
    @Test
    @Order(2)
    void aBrowserFollowsConvictionsAndStaysAtItsOrigin() throws IOException, InterruptedException {
        browser = openBrowser();
        try {
            resize(1_280);
            browser.get(url.toString());
            awaitText("h1", "Nobody is convicted or suspended.");
            script("window.isFirstLoad = true");

            town.prove("mallory", "forgery", ConsoleTown.HOSTILE);
            awaitText("h1", "1 participant is proven corrupt.");
            awaitText("#proof .who", "<img src=//192.0.2.1/x onerror=document.title=1>\\u{202e}ecila");
            browser.findElement(By.cssSelector("#proof li a")).click();
            String verdict = "#" + script("return document.querySelector('.verdict[open]').id");
            checkVerdictReceipt(download(verdict));

            double before = topPixels(verdict);
            // The new verdicts push the open one down, and into the fold.
            IntStream.range(0, 6).forEach(i -> town.prove("forger " + i, "forgery", "deed"));
            town.client("alice").execute("question");
            awaitText("h1", "1 replica and 7 participants are proven corrupt.");
            assertEquals(before, topPixels(verdict), 0.5);
            assertEquals(true, script("return window.isFirstLoad && document.querySelector('" + verdict + "').open"));
            awaitText("#tolerance", "no further fault tolerated");
            awaitText("#replica-" + TAMPERED, "convicted");
            script("scrollTo(0, 0)");
            browser.findElement(By.cssSelector("#proof a[href='#conviction-1']"))
                    .click();
            assertEquals(
                    TAMPERED,
                    FaultRecord.read(town.client("alice")).convictions().get(0).replica());
            assertInstanceOf(Proven.Answered.class, download("#conviction-1"));

            resize(400);
            assertEquals(400L, script("return document.documentElement.scrollWidth"));
            checkIsolation();
            checkStaleness();
        } finally {
            browser.quit();
        }
    }

    private static void checkVerdictReceipt(Proven proven) {
        Reply reply = assertInstanceOf(Proven.Answered.class, proven).reply();
        Verdict verdict = NamedRequest.answer(new LookUpVerdict(0), reply).orThrow();
        assertEquals(List.of(ConsoleTown.key("mallory"), "forgery"), List.of(verdict.accused(), verdict.offence()));
    }

    /** The page made no element of a name, asked only its origin, and broke no rule of its policy. The policy holds. */
    private void checkIsolation() {
        assertEquals(0L, script("return document.querySelectorAll('img').length"));
        Pattern address = Pattern.compile("\"url\":\"(?!data:)([^\"]*)\"");
        List<String> requested = browser.manage().logs().get(LogType.PERFORMANCE).getAll().stream()
                .map(LogEntry::getMessage)
                .filter(event -> event.contains("\"Network.requestWillBeSent\""))
                .flatMap(event -> address.matcher(event).results().map(found -> found.group(1)))
                .toList();
        assertTrue(requested.size() > 2, requested::toString);
        assertEquals(
                List.of(),
                requested.stream()
                        .filter(each -> !each.startsWith(url.toString()))
                        .toList());
        assertEquals(List.of(), browser.manage().logs().get(LogType.BROWSER).getAll());
        assertEquals(
                "img-src",
                browser.executeAsyncScript(
                        "document.onsecuritypolicyviolation = event => arguments[0](event.effectiveDirective);"
                                + "new Image().src = 'http://127.0.0.1:1/'"));
    }

    private void checkStaleness() throws InterruptedException {
        replicas.forEach(ReplicaServer::close);
        awaitText(".stale #banner", "The group does not answer.");
        awaitText("h1", "1 replica and 7 participants are proven corrupt.");
        console.interrupt();
        console.join();
        awaitText(".stale #banner", "The console does not answer");
    }

    /** Clicks the link of an open verdict, and verifies the file that arrives. */
    private Proven download(String verdict) throws IOException {
        WebElement link = browser.findElement(By.cssSelector(verdict + " a[download]"));
        Path file = folder.resolve(requireNonNull(link.getDomAttribute("download")));
        link.click();
        await("the file " + file, () -> Files.exists(file) && Files.size(file) > 0);
        StringWriter out = new StringWriter();
        PrintWriter writer = new PrintWriter(out);
        int status = Tools.COMMANDS.run(
                writer, writer, "verify", file.toString(), "--config=" + folder.resolve(GroupConfig.FILE_NAME));
        assertEquals(ExitCode.OK, status, out::toString);
        return ProofFile.verify(ByteString.copyFrom(Files.readAllBytes(file)), config.chain())
                .match(proven -> proven, Assertions::fail);
    }

    /** Both programs are named, so Selenium downloads nothing. */
    private ChromeDriver openBrowser() {
        Optional<File> chromium = onPath("chromium").or(() -> onPath("chromium-browser"));
        Optional<File> driver = onPath("chromedriver");
        assumeTrue(
                chromium.isPresent() && driver.isPresent(),
                "the browser test needs chromium and chromedriver on the PATH; Debian has the package chromium-driver");
        LoggingPreferences logs = new LoggingPreferences();
        logs.enable(LogType.PERFORMANCE, Level.ALL);
        logs.enable(LogType.BROWSER, Level.WARNING);
        ChromeOptions options = new ChromeOptions()
                .setBinary(chromium.orElseThrow())
                .addArguments(
                        "--headless", "--no-sandbox", "--disable-dev-shm-usage", "--disable-gpu", "--hide-scrollbars")
                .setExperimentalOption("prefs", Map.of("download.default_directory", folder.toString()));
        options.setCapability(ChromeOptions.LOGGING_PREFS, logs);
        return new ChromeDriver(
                new ChromeDriverService.Builder()
                        .usingDriverExecutable(driver.orElseThrow())
                        .build(),
                options);
    }

    private static Optional<File> onPath(String program) {
        return Splitter.on(File.pathSeparatorChar)
                .splitToStream(System.getenv().getOrDefault("PATH", ""))
                .map(directory -> new File(directory, program))
                .filter(File::canExecute)
                .findFirst();
    }

    private void resize(int width) {
        browser.executeCdpCommand(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", 800, "deviceScaleFactor", 1, "mobile", false));
    }

    private double topPixels(String selector) {
        return ((Number) script("return document.querySelector('" + selector + "').getBoundingClientRect().top"))
                .doubleValue();
    }

    private Object script(String source) {
        return Objects.requireNonNullElse(browser.executeScript(source), "");
    }

    private void awaitText(String selector, String text) {
        Awaitility.await(selector).atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
            String found = script("return document.querySelector('" + selector + "')?.textContent")
                    .toString();
            assertTrue(found.contains(text), () -> "expected " + text + ", got " + found);
        });
    }

    private static void await(String what, Callable<Boolean> condition) {
        Awaitility.await(what).atMost(Duration.ofMinutes(1)).until(condition);
    }
}
