package org.kingcobra.cli.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.base.Splitter;
import com.google.common.collect.ObjectArrays;
import com.google.protobuf.ByteString;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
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
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.ReplicaOptions;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.internal.execution.untyped.Mounts;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.model.Address;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.verify.ProofFile;
import org.kingcobra.bft.verify.Proven;
import org.kingcobra.cli.CommandRun;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.console.ConsoleTown;
import org.kingcobra.court.CourtCommands.Concede;
import org.kingcobra.court.CourtCommands.Enroll;
import org.kingcobra.court.CourtCommands.LookUpVerdict;
import org.kingcobra.court.Verdict;
import org.kingcobra.fusion.service.FusionRequests.GetSummaries;
import org.kingcobra.mac.Asset;
import org.kingcobra.mac.LedgerCommands.DefineAsset;
import org.kingcobra.mac.LedgerCommands.MintAmount;
import org.kingcobra.mac.LedgerQueries.PaymentOf;
import org.kingcobra.mac.Money;
import org.kingcobra.mac.Payment;
import org.kingcobra.server.KingCobra;
import org.kingcobra.testing.FreeAddresses;
import org.kingcobra.testing.LoopbackGroup;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;
import org.openqa.selenium.logging.LoggingPreferences;
import tools.jackson.databind.ObjectMapper;

/** {@code kingcobra console} on four replicas with real sockets, one of them tampered with, and in a real browser. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@SuppressWarnings("NullAway.Init") // JUnit calls start first
class ConsoleIT {
    private static final int TAMPERED = 3;
    private static final int SUCCESSOR = 4;
    private static final int PHONE_PIXELS = 390;
    private static final Path SCREENSHOTS = Path.of("target/screenshots");

    private LoopbackGroup group;
    private Path folder;
    private GroupConfig config;
    private ConsoleTown town;
    private RunningConsole console;
    private URI printed;
    private URI url;
    private String token;
    private ChromeDriver browser;

    @BeforeAll
    void start(@TempDir Path temporary) throws IOException {
        folder = temporary;
        config = LoopbackGroup.createOpen(folder, FreeAddresses.of(4));
        config.keys().saveName("alice", ConsoleTown.key("alice"));
        Path file = folder.resolve(GroupConfig.FILE_NAME);
        config.save(file);
        group = new LoopbackGroup(config);
        IntStream.range(0, 4).forEach(id -> group.join(id, ReplicaOptions.DEFAULT, mounts(id)));
        town = new ConsoleTown(group::client, System::currentTimeMillis);
        town.join("alice", "alice");
        town.join("mallory", ConsoleTown.HOSTILE);

        town.openChannel("alice", "hall", "°C", Duration.ofSeconds(1));
        await("a fused value", () -> {
            town.measure("hall", 2_150, 0);
            return town.client("alice")
                    .call(new GetSummaries(List.of()))
                    .listed()
                    .get(0)
                    .lastFused()
                    .isPresent();
        });

        console = startConsole("authority");
        printed = console.printed;
        url = printed.resolve("/");
        token = Files.readString(folder.resolve("authority.console-token")).strip();
    }

    private record RunningConsole(Thread thread, URI printed) {
        void stop() throws InterruptedException {
            thread.interrupt();
            thread.join();
        }
    }

    private RunningConsole startConsole(String key) {
        StringWriter out = new StringWriter();
        PrintWriter writer = new PrintWriter(out);
        String[] arguments = {"console", "--config=" + folder.resolve(GroupConfig.FILE_NAME), "--port=0", "--as=" + key
        };
        Thread thread = new Thread(() -> KingCobra.COMMANDS.run(writer, writer, arguments));
        thread.start();
        await("the console's first line", () -> out.toString().contains("\n"));
        Matcher address = Pattern.compile("http://\\S+").matcher(out.toString());
        assertTrue(address.find(), out::toString);
        return new RunningConsole(thread, URI.create(address.group()));
    }

    private static Mount[] mounts(int id) {
        Mount answer = Mounts.of(
                Mount.STATE_MACHINE_TAG,
                "answer",
                space -> (command, context) -> Reply.done(id == TAMPERED ? "false" : "true"));
        return Stream.concat(Stream.of(answer), Stream.of(ConsoleTown.mounts())).toArray(Mount[]::new);
    }

    @AfterAll
    void stop() throws InterruptedException {
        group.close();
        console.stop();
    }

    @Test
    @Order(1)
    void theServerRefusesForeignHostsOtherSitesAndWrites() throws IOException {
        String own = "Host: " + url.getAuthority();
        assertEquals(200, status("GET /", own));
        assertEquals(200, status("HEAD /", "Host: localhost:1"));
        assertEquals(403, status("GET /", "Host: localhost.example.org"));
        assertEquals(403, status("GET /"));
        assertEquals(400, status("GET /search?q=%zz", own));
        assertEquals(403, status("GET /coin/1", own, "Sec-Fetch-Site: cross-site", "Sec-Fetch-Dest: image"));
        assertEquals(405, status("POST /", own));
        assertEquals(
                403, status("GET /receipts/verdict/1", own, "Sec-Fetch-Site: cross-site", "Sec-Fetch-Dest: document"));
        assertEquals(403, status("GET /", own, "Sec-Fetch-Site: same-site", "Sec-Fetch-Dest: image"));
        assertEquals(200, status("GET /", own, "Sec-Fetch-Site: cross-site", "Sec-Fetch-Dest: document"));
        assertEquals(404, status("GET /receipts/verdict/99999999999999999999", own));
        assertEquals(404, status("GET /receipts/verdict/999", own));
    }

    @Test
    @Order(1)
    void onlyThePrintedAddressOrItsCookieLogsIn() throws IOException {
        String own = "Host: " + url.getAuthority();
        for (String path :
                List.of("/", "/search?q=alice", "/receipts/payment/1", "/?token=", "/?token=" + token + "x")) {
            String refusal = exchange(url, "GET " + path, own);
            assertTrue(refusal.startsWith("HTTP/1.1 401"), refusal);
            assertFalse(refusal.contains(token));
        }
        assertFalse(exchange(url, "GET /", "Host: localhost.example.org").contains(token));

        assertEquals("token=" + token, printed.getQuery());
        String page = exchange(url, "GET /?" + printed.getQuery(), own);
        Matcher cookie = Pattern.compile("(?i)set-cookie: ([^;]+);.*HttpOnly.*SameSite=Lax")
                .matcher(page);
        assertTrue(page.startsWith("HTTP/1.1 200") && cookie.find(), page);
        assertTrue(
                exchange(url, "GET /", own, "Cookie: a=b; " + cookie.group(1)).startsWith("HTTP/1.1 200"));
        assertTrue(
                exchange(url, "GET /", own, "Cookie: " + cookie.group(1) + "x").startsWith("HTTP/1.1 401"));
    }

    /** A browser sends a cookie to every port of its host, where another user's server may listen. */
    @Test
    @Order(1)
    void theCookieHasAPathThatOthersCannotGuess() throws IOException {
        String own = "Host: " + url.getAuthority();
        String login = exchange(url, "GET /?" + printed.getQuery(), own);
        assertTrue(Pattern.compile("Path=/[0-9a-f]{32}/;").matcher(login).find(), login);

        String folder = site().getPath();
        assertTrue(login.contains("Path=" + folder + ";"));
        assertFalse(exchange(url, "GET /", own, "Sec-Fetch-Dest: document").contains(folder));
        assertTrue(exchange(url, "GET " + folder, own).startsWith("HTTP/1.1 401"));
    }

    /** Where a browser is sent that opens the printed address. */
    private URI site() throws IOException {
        String answer =
                exchange(url, "GET /?" + printed.getQuery(), "Host: " + url.getAuthority(), "Sec-Fetch-Dest: document");
        Matcher location = Pattern.compile("(?i)location: ([^?]+)").matcher(answer);
        assertTrue(answer.startsWith("HTTP/1.1 303") && location.find(), answer);
        return url.resolve(location.group(1));
    }

    @Test
    @Order(1)
    void aNameThatIsSavedAfterTheStartIsFound() throws IOException {
        assertEquals(200, status("GET /", "Host: " + url.getAuthority()));
        config.keys().saveName("latecomer", ConsoleTown.key("latecomer"));
        await(
                "the new name",
                () -> exchange(url, "GET /search?q=late&token=" + token, "Host: " + url.getAuthority())
                        .contains("latecomer"));
    }

    /** The status of a request that has the token. */
    private int status(String request, String... headers) throws IOException {
        String[] all = ObjectArrays.concat(headers, "Authorization: Bearer " + token);
        return Integer.parseInt(exchange(url, request, all).substring(9, 12));
    }

    private static String exchange(URI server, String request, String... headers) throws IOException {
        try (Socket socket = new Socket(server.getHost(), server.getPort())) {
            String lines = Stream.of(headers).map(header -> header + "\r\n").collect(Collectors.joining());
            socket.getOutputStream()
                    .write((request + " HTTP/1.1\r\n" + lines + "Connection: close\r\n\r\n").getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    /** It stops the group and the console, so it comes last. */
    @Test
    @Order(2)
    void aBrowserFollowsConvictionsAndStaysAtItsOrigin() throws IOException, InterruptedException {
        browser = openBrowser();
        try {
            browser.executeCdpCommand(
                    "Browser.setDownloadBehavior", Map.of("behavior", "allow", "downloadPath", folder.toString()));
            resize(1_280, 800);
            browser.get(printed.toString());
            awaitText("#tolerance.good", "1 more fault tolerated");
            assertEquals(site().toString(), browser.getCurrentUrl());
            script("window.isFirstLoad = true");

            town.prove("mallory", "forgery", ConsoleTown.HOSTILE);
            awaitText("#proof", "1 key is suspended");
            awaitText("#proof .who", "<img src=//192.0.2.1/x onerror=document.title=1>\\u{202e}ecila");
            browser.findElement(By.cssSelector("#proof li a")).click();
            String verdict = "#" + script("return document.querySelector('.verdict[open]').id");
            checkVerdictReceipt(download(verdict));

            double before = topPixels(verdict);
            // The new verdicts push the open one down, and into the fold.
            IntStream.range(0, 6).forEach(i -> town.prove("forger " + i, "forgery", "deed"));
            town.client("alice").execute("question");
            awaitText("body", "differ from batch"); // The proof explains that split, and so stays the headline.
            awaitText("h1", "Proof: the group has not replaced the corrupt replica 3.");
            awaitText("#proof .total", "8 convicted");
            assertEquals(before, topPixels(verdict), 0.5);
            assertEquals(true, script("return window.isFirstLoad && document.querySelector('" + verdict + "').open"));
            awaitText("#tolerance", "no further fault tolerated");
            awaitText("#replica-" + TAMPERED, "convicted");
            script("scrollTo(0, 0)");
            click("#proof a[href='#conviction-1']");
            assertEquals(
                    TAMPERED,
                    town.client("alice").faultRecord().convictions().get(0).replica());
            assertInstanceOf(Proven.Answered.class, download("#conviction-1"));

            awaitPage("conviction", "#conviction-1", "Download the receipt");
            checkIsolation();
            checkWaysBackToTheOverview();
            checkMoneyPages();
            checkWarningsAndCharts();
            replaceTheConvictedReplica();
            checkASecondAssetAsItsIssuer();
            checkCasePage();
            checkStaleness();
        } finally {
            browser.quit();
        }
    }

    private static void checkVerdictReceipt(Proven proven) {
        Reply reply = assertInstanceOf(Proven.Answered.class, proven).reply();
        Verdict verdict = NamedRequest.answer(new LookUpVerdict(0), reply).orThrow();
        assertEquals(List.of(ConsoleTown.key("mallory"), "forgery"), List.of(verdict.accused(), verdict.offense()));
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

    private void checkWaysBackToTheOverview() throws IOException {
        browser.get(url.toString());
        await("the overview", () -> site().toString().equals(browser.getCurrentUrl()));
        awaitPage("overview", "#proof", "convicted");
        assertEquals(
                "underline",
                browser.findElement(By.cssSelector("#proof a[href='#conviction-1']"))
                        .getCssValue("text-decoration-line"));

        search("conviction 1");
        awaitText("#hits", "replica " + TAMPERED);
        click(".hit");
        awaitText("#conviction-1[open]", "Download the receipt");
    }

    private void search(String text) {
        browser.findElement(By.id("query")).sendKeys(text, Keys.ENTER);
    }

    /** The group file keeps the first configuration. */
    private void replaceTheConvictedReplica() throws IOException {
        GroupAuthority authority = new GroupAuthority(group.client(config.identity(GroupConfig.AUTHORITY)));
        Identity key = Identities.generate();
        Address address = FreeAddresses.next();
        config.saveIdentity("replica-" + SUCCESSOR, key);
        authority.replace(TAMPERED, key.id(), address.toString());
        GroupConfig changed = config.withAddress(SUCCESSOR, address).withChain(authority.chain(config.chain()));
        group.adopt(Replicas.join(changed, SUCCESSOR, mounts(SUCCESSOR)));
        authority.awaitVoting(SUCCESSOR);

        click(".brand a");
        awaitText("#tolerance.good", "1 more fault tolerated");
        awaitPage("replaced", "#replica-" + SUCCESSOR, "ready");
    }

    /** The bank may read only the accounts in its own asset. */
    private void checkASecondAssetAsItsIssuer() throws IOException, InterruptedException {
        config.saveIdentity("bank", Identities.wellKnown("bank"));
        config.keys().saveName("carol", ConsoleTown.key("carol"));
        town.client("authority").call(new DefineAsset(new Asset("EUR", ConsoleTown.key("bank"), 2, 1_000_000)));
        town.client("bank").call(new MintAmount(10_000, ConsoleTown.key("carol")).in("EUR"));
        long payment = town.client("carol")
                .call(new Money.Pay(ConsoleTown.key("alice"), 950).in("EUR"))
                .number();
        town.client("carol").call(new Money.Burn(11, Optional.of("EUR")));
        town.client("bank").call(new Money.Freeze(ConsoleTown.key("alice"), true).in("EUR"));
        RunningConsole bank = startConsole("bank");
        try {
            browser.get(bank.printed.toString());
            awaitPage("issuer-overview", "#money", "99.89 EUR");
            search("carol " + ConsoleTown.key("carol").abbreviated());
            awaitText("#hits", "carol");
            click(".hit");
            awaitPage("issuer-customer", ".figures", "90.39 EURbalance");
            click("a[href$='/payment/" + payment + "']");
            awaitPage("issuer-payment", "h1", "paid 9.50 EUR to");
            assertEquals(950, downloadPayment(payment).amount());
            click(".chips a");
            awaitPage("issuer-coin", "#subject .badge", "frozen");
        } finally {
            bank.stop();
        }
    }

    private Payment downloadPayment(long number) throws IOException {
        Reply reply =
                assertInstanceOf(Proven.Answered.class, download("#subject")).reply();
        return NamedRequest.answer(new PaymentOf(number), reply).orThrow();
    }

    private void checkMoneyPages() throws IOException {
        long payment = town.pay("alice", "mallory", 30, "invoice 17");
        search("alice");
        awaitPage("search", "#hits", "alice");
        click(".hit");
        awaitPage("account", ".figures", "270balance");
        click("a[href$='/payment/" + payment + "']");
        awaitPage("payment", "h1", "paid 30 to");
        assertEquals(30, downloadPayment(payment).amount());
        click(".chips a");
        awaitPage("coin", "#trail", "<img src=");
    }

    private void checkWarningsAndCharts() throws IOException {
        town.openMarket();
        town.client("authority").call(new Enroll(ConsoleTown.key("arbiter")));
        click(".brand a");
        awaitText("#silent-arbiter", "never seen");
        awaitText("#type-without-sellers", "forecast");
        awaitText("#rate figcaption", "envelopes/s");
        awaitText("#latency figcaption", "in ms");
        awaitPage("warnings", "#stale-channel", "hall: last value");
        checkThatStatusAgrees();
        click("#stale-channel a");
        awaitPage("channel", "#subject .axis", "21.4");
        awaitText("#subject .value", " ago");
    }

    /** The overview has a block for each kind of finding that {@code status} reports. */
    private void checkThatStatusAgrees() throws IOException {
        CommandRun status = CommandRun.of(
                "status", "--json", "--timeout-ms=60000", "--config=" + folder.resolve(GroupConfig.FILE_NAME));
        List<String> kinds =
                new ObjectMapper().readTree(status.out()).path("findings").findValuesAsString("kind");
        assertTrue(kinds.containsAll(List.of("convicted_voter", "suspended_key", "stale_channel")), status::toString);
        // A busy machine can make a replica lag for a moment.
        kinds.stream()
                .filter(kind -> !kind.equals("unready_replica"))
                .forEach(kind -> awaitText("#summary [id^=" + kind.replace('_', '-') + "]", " "));
    }

    /** The page follows the case to its verdict, and keeps what the reader is typing. */
    private void checkCasePage() throws IOException {
        town.join("seller", "seller");
        town.offer("seller");
        long number = town.cheat("seller", "alice");
        browser.get(site() + "case/" + number);
        awaitPage("case", ".steps [aria-current=step]", "answer");
        browser.findElement(By.id("query")).sendKeys("half a na");
        town.client("seller").call(new Concede(number));
        awaitPage("verdict", "#subject dl", "conceded by the accused");
        assertEquals("half a na", script("return document.activeElement.value"));
    }

    /** Also checks that the page and its menu fit both widths, that no step breaks, and that no name has made an element. */
    private void awaitPage(String screenshot, String selector, String text) throws IOException {
        awaitText(selector, text);
        for (int width : List.of(PHONE_PIXELS, 1_280)) {
            resize(width, 1_400);
            Files.write(
                    Files.createDirectories(SCREENSHOTS).resolve(screenshot + "-" + width + ".png"),
                    browser.getScreenshotAs(OutputType.BYTES));
            assertEquals(List.of((long) width, 0L, List.of()), script("""
                    const broken = [...document.querySelectorAll('nav a, .steps li')].filter(each => {
                      const text = document.createRange();
                      text.selectNodeContents(each);
                      return text.getClientRects().length > 1 || text.getBoundingClientRect().right > innerWidth;
                    });
                    return [document.documentElement.scrollWidth, document.images.length, broken.map(each => each.textContent)];
                    """), screenshot);
        }
    }

    private void click(String selector) {
        browser.findElement(By.cssSelector(selector)).click();
    }

    private void checkStaleness() throws IOException, InterruptedException {
        group.crash(0, 1, 2, TAMPERED, SUCCESSOR);
        awaitText(".stale #banner", "The group does not answer.");
        awaitText("#subject dl", "conceded by the accused");
        click(".brand a");
        awaitText("#proof .total", "8 convicted");
        awaitPage("stopped", "h1", "Too many voters are not ready: replicas 0, 1, 2, 4.");
        awaitText(".stale #banner", "The group does not answer.");
        console.stop();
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
        int status = KingCobra.COMMANDS.run(
                writer, writer, "verify", file.toString(), "--config=" + folder.resolve(GroupConfig.FILE_NAME));
        assertEquals(ExitCode.OK, status, out::toString);
        return ProofFile.verify(ByteString.copyFrom(Files.readAllBytes(file)), config.chain())
                .match(proven -> proven, Assertions::fail);
    }

    /** Both programs are named, so Selenium downloads nothing. */
    private ChromeDriver openBrowser() {
        Optional<File> chromium =
                onPath("chromium-headless-shell").or(() -> onPath("chromium")).or(() -> onPath("chromium-browser"));
        Optional<File> driver = onPath("chromedriver");
        assumeTrue(
                chromium.isPresent() && driver.isPresent(),
                "the browser test needs chromium and chromedriver on the PATH; .ci/run installs them");
        LoggingPreferences logs = new LoggingPreferences();
        logs.enable(LogType.PERFORMANCE, Level.ALL);
        logs.enable(LogType.BROWSER, Level.WARNING);
        ChromeOptions options = new ChromeOptions()
                .setBinary(chromium.orElseThrow())
                .addArguments(
                        "--headless", "--no-sandbox", "--disable-dev-shm-usage", "--disable-gpu", "--hide-scrollbars");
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

    private void resize(int width, int height) {
        browser.executeCdpCommand(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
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
