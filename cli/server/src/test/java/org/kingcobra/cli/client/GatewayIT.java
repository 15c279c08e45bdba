package org.kingcobra.cli.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.reflect.Reflection;
import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.JMSSecurityException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.TemporaryQueue;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.region.RegionBroker;
import org.apache.qpid.protonj2.client.Delivery;
import org.apache.qpid.protonj2.client.Receiver;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.IndeterminateOutcomeException;
import org.kingcobra.bft.NotSentException;
import org.kingcobra.bft.internal.request.UntypedClient;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.OperationId;
import org.kingcobra.cli.CommandRun;
import org.kingcobra.cli.MainMethod;
import org.kingcobra.http.internal.AccessToken;
import org.kingcobra.mac.LedgerQueries.HoldingsOf;
import org.kingcobra.mac.LedgerQueries.RecentPayments;
import org.kingcobra.mac.LedgerQueries.StatementOf;
import org.kingcobra.mac.LedgerQueries.TotalSupply;
import org.kingcobra.testing.Programs;
import picocli.CommandLine;

/** The gateway on real sockets, with ActiveMQ over AMQP 1.0. */
@Timeout(300)
class GatewayIT {
    private static final BrokerService BROKER = new BrokerService();
    private static final int WAIT_MILLIS = 120_000;
    private static final AccessToken TOKEN = new AccessToken("sixteen-or-more-characters");
    private static final String LOGIN = "AUTH " + TOKEN.secret() + "\r\n";

    private static final List<String> SCRIPT = List.of(
            "REQUEST:1 send 1 bob",
            "REQUEST:2 send 30 alice",
            "REQUEST:2 send 30 alice",
            "REQUEST:3 send 99 bob",
            "REQUEST:4 request 1 5 hello",
            "REQUEST:5 channel hall C 1h 0.5 0 gateway",
            "REQUEST:6 reading hall gateway 2.5",
            "REQUEST:7 fuse hall",
            "REQUEST:8 execute x",
            "REQUEST:9 balance");

    @BeforeAll
    static void startBroker(@TempDir Path folder) throws Exception {
        BROKER.setPersistent(false);
        BROKER.setUseJmx(false);
        BROKER.setUseShutdownHook(false);
        BROKER.setDataDirectoryFile(folder.toFile());
        BROKER.addConnector("amqp://127.0.0.1:0");
        BROKER.start();
    }

    @AfterAll
    static void stopBroker() throws Exception {
        BROKER.stop();
    }

    private static BrokerBridge.Connector broker() throws Exception {
        return BrokerBridge.amqp(brokerUrl(), null, null);
    }

    private static String brokerUrl() throws Exception {
        return "amqp://127.0.0.1:"
                + BROKER.getTransportConnectors().get(0).getConnectUri().getPort();
    }

    private static LineServer server(TextClient client, int connections, int timeoutMillis) throws IOException {
        return new LineServer(
                client,
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                TOKEN,
                connections,
                Duration.ofMillis(timeoutMillis),
                System.err::println);
    }

    private static Socket connect(LineServer server) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port());
        socket.setSoTimeout(WAIT_MILLIS);
        return socket;
    }

    private static List<String> talk(LineServer server, String text) throws IOException {
        return exchange(server, LOGIN + text);
    }

    /** Sends the text and closes its output, as {@code nc -N} does. */
    private static List<String> exchange(LineServer server, String text) throws IOException {
        try (Socket socket = connect(server)) {
            socket.getOutputStream().write(text.getBytes(StandardCharsets.ISO_8859_1));
            socket.shutdownOutput();
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
        }
    }

    private static List<String> throughQueue(
            TextClient client, BrokerBridge.Connector bridged, String queue, List<String> lines) throws Exception {
        BrokerBridge bridge = new BrokerBridge(client, bridged, queue, 1, line -> {});
        try (bridge;
                Connection connection = broker().connect()) {
            connection.start();
            Session session = connection.createSession();
            MessageProducer requests = session.createProducer(session.createQueue(queue));
            MessageConsumer replies = session.createConsumer(session.createQueue(queue + ".replies"));
            for (String line : lines) {
                requests.send(session.createTextMessage(line));
            }
            List<String> received = new ArrayList<>();
            while (received.size() < lines.size()) {
                received.add(replies.receive(WAIT_MILLIS).getBody(String.class));
            }
            return received;
        }
    }

    private interface Way {
        List<String> run(TextClient client) throws Exception;
    }

    private record End(List<String> replies, Map<String, Digest> roots, List<Object> ledger) {}

    private static End endOf(Way way) throws Exception {
        try (TextGroup group = new TextGroup()) {
            // Hops hold their batch's number, and a start takes a varying number of batches for its clock readings.
            for (int i = 0; i < 16 && group.status().sequence() < 16; i++) {
                group.run("gateway", "mint 1 bob"); // It is ordered and refused.
            }
            group.run("authority", "mint 101 gateway");
            group.run("authority", "enroll bob");
            group.run("bob", "define 1 translation");
            // An offer holds its envelope's digest. Only the route of a client's first envelope is free of timing.
            group.asAnotherProcess("bob").execute("offer 1 french 5 60", Optional.empty());
            List<String> replies = way.run(group.as("gateway"));
            Map<String, Digest> roots = new TreeMap<>(group.status().stateRoots());
            assertNotNull(roots.remove("host")); // It remembers those batches.
            // The salts of its hops derive from the signatures of envelopes, so the ledger is compared by its content.
            assertNotNull(roots.remove("mac"));
            Client mint = group.client("authority");
            List<Object> ledger = new ArrayList<>(List.of(mint.call(new TotalSupply())));
            ledger.addAll(mint.call(new RecentPayments(Optional.empty(), Long.MAX_VALUE))
                    .payments());
            for (String name : List.of("gateway", "alice", "bob")) {
                ClientId account = group.client(name).id();
                ledger.add(mint.call(new StatementOf(account, 0, Optional.empty())));
                ledger.add(mint.call(new HoldingsOf(account)));
            }
            return new End(replies, roots, ledger);
        }
    }

    @Test
    @Tag("nightly")
    void directCallLineProtocolAndQueueLeaveEqualStateRoots() throws Exception {
        End direct = endOf(client -> SCRIPT.stream()
                .map(line -> line.split("[: ]", 3))
                .map(parts -> "REPLY:" + parts[1] + " " + client.execute(parts[2], Optional.of(parts[1])))
                .toList());
        assertEquals("REPLY:9 OK 65", direct.replies().get(9));
        assertEquals(7, direct.roots().size());
        assertTrue(direct.ledger().size() > 10, direct.ledger()::toString);
        assertEquals(direct, endOf(client -> {
            try (LineServer server = server(client, 1, WAIT_MILLIS)) {
                return talk(server, String.join("\r\n", SCRIPT) + "\n\n");
            }
        }));
        assertEquals(direct, endOf(client -> throughQueue(client, broker(), "ways", SCRIPT)));
    }

    @Test
    @Tag("nightly")
    void theExamplesPublishAndListen(@TempDir Path classes) throws Exception {
        publishAndListen(classes, "20");
    }

    @Test
    @Tag("nightly")
    @Tag("long")
    void theExamplesCarryTenThousandRequests(@TempDir Path classes) throws Exception {
        publishAndListen(classes, "10000");
    }

    private void publishAndListen(Path classes, String count) throws Exception {
        runExample(classes, "Publisher", brokerUrl(), count, "mint 1 bob");
        try (TextGroup group = new TextGroup()) {
            BrokerBridge bridge =
                    new BrokerBridge(group.as("authority"), broker(), "kingcobraq", 32, System.err::println);
            try (bridge) {
                runExample(classes, "Listener", brokerUrl(), count);
            }
            assertEquals("OK " + count, group.run("bob", "balance"));
        }
    }

    private static void runExample(Path classes, String name, String... arguments) throws Exception {
        if (!Files.exists(classes.resolve(name + ".class"))) {
            Programs.javac(Path.of("../../docs/examples/queue"), classes);
        }
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {classes.toUri().toURL()}, GatewayIT.class.getClassLoader())) {
            MainMethod.run(loader.loadClass(name), arguments);
        }
    }

    @Test
    void lostConnectionsAndLostAnswersCauseOneEffectAndOneReply() throws Exception {
        try (TextGroup group = new TextGroup()) {
            Client real = group.client("authority");
            AtomicInteger executions = new AtomicInteger();
            Client unlucky = Reflection.newProxy(UntypedClient.class, (proxy, method, arguments) -> {
                Object result = method.invoke(real, arguments);
                int execution = method.getName().equals("execute") ? executions.incrementAndGet() : 0;
                if (execution == 1) { // after the effect, before the reply
                    dropConnection("bridge-1");
                } else if (execution == 3) {
                    throw IndeterminateOutcomeException.unanswered(new OperationId(real.id(), 1), 1);
                }
                return result;
            });
            BrokerBridge.Connector broker = broker();
            AtomicInteger connections = new AtomicInteger();
            BrokerBridge.Connector named = () -> {
                Connection connection = broker.connect();
                connection.setClientID("bridge-" + connections.incrementAndGet());
                return connection;
            };
            List<String> lines = List.of("REQUEST:a mint 1 bob", "REQUEST:b mint 1 bob", "REQUEST:c balance bob");
            assertEquals(
                    List.of(
                            "REPLY:a OK minted=1 to=bob coins=1 asset=coin display=\"1 coin\"",
                            "REPLY:b OK minted=1 to=bob coins=2 asset=coin display=\"1 coin\"",
                            "REPLY:c OK 2"),
                    throughQueue(group.over(unlucky, EnumSet.allOf(Verb.class)), named, "redelivery", lines));
            assertEquals(4, executions.get());
        }
    }

    private static void dropConnection(String id) throws Exception {
        ((RegionBroker) BROKER.getRegionBroker())
                .getConnectionContext(id)
                .getConnection()
                .stop();
    }

    @Test
    void repliesGoToTheSenderAndBadMessagesDoNotBlockTheQueue() throws Exception {
        try (TextGroup group = new TextGroup();
                Connection connection = broker().connect()) {
            connection.start();
            Session session = connection.createSession();
            TemporaryQueue gone = session.createTemporaryQueue();
            TemporaryQueue mine = session.createTemporaryQueue();
            Message map = session.createMapMessage();
            map.setJMSReplyTo(gone);
            BytesMessage bytes = session.createBytesMessage();
            bytes.writeBytes("REQUEST:1 balance\n".getBytes(StandardCharsets.UTF_8));
            bytes.setJMSReplyTo(mine);
            MessageProducer requests = session.createProducer(session.createQueue("mixed"));
            requests.send(map);
            requests.send(bytes);
            gone.delete();
            BrokerBridge bridge = new BrokerBridge(group.as("bob"), broker(), "mixed", 1, System.err::println);
            try (bridge) {
                Message reply = session.createConsumer(mine).receive(WAIT_MILLIS);
                assertEquals("REPLY:1 OK 0", reply.getBody(String.class));
                assertEquals(bytes.getJMSMessageID(), reply.getJMSCorrelationID());
                assertEquals(
                        "ERROR expected a message of text or bytes",
                        session.createConsumer(session.createQueue("mixed.replies"))
                                .receive(WAIT_MILLIS)
                                .getBody(String.class));
            }
        }
    }

    @Test
    void foreignCutAndLongLinesExecuteNothing() throws Exception {
        try (TextGroup group = new TextGroup();
                LineServer server =
                        server(group.over(group.client("authority"), EnumSet.of(Verb.EXECUTE)), 16, WAIT_MILLIS)) {
            String call = "REQUEST:1 execute x";
            for (String bad : List.of(
                    "POST / HTTP/1.1\r\n\r\n" + call + "\n",
                    call,
                    call + "x".repeat(9_000) + "\n",
                    call + (char) 0xff + "\n")) {
                assertLinesMatch(List.of("ERROR expected .*"), talk(server, bad));
            }
            assertEquals(
                    List.of("REPLY:2 INVALID this gateway allows only execute", "REPLY:3 OK \"1 y\""),
                    talk(server, "REQUEST:2 mint 1 bob\nREQUEST:3 execute y\n"));
        }
    }

    @Test
    void aConnectionWithoutTheTokenExecutesAndReadsNothing() throws Exception {
        try (TextGroup group = new TextGroup();
                LineServer server = server(group.as("authority"), 16, WAIT_MILLIS)) {
            String mint = "REQUEST:1 mint 1 bob\n";
            for (String first : List.of(
                    "",
                    "\n",
                    "AUTH \n",
                    "AUTH " + TOKEN.secret() + "x\n",
                    "REQUEST:2 balance bob\n",
                    "POST / HTTP/1.1\r\n\r\n")) {
                assertLinesMatch(
                        List.of("ERROR expected the first line AUTH .*"),
                        exchange(server, first + mint + LOGIN + mint));
            }
            assertEquals("OK 0", group.run("bob", "balance"));
            assertLinesMatch(List.of("REPLY:1 OK .*"), talk(server, mint));
        }
    }

    /** Lines that fill several buffers of the gateway. */
    private static byte[] mints(int count) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(id -> "REQUEST:" + id + " mint 1 bob" + " ".repeat(1_000) + "\n")
                .collect(Collectors.joining("", LOGIN, ""))
                .getBytes(StandardCharsets.UTF_8);
    }

    /** A client that calls the hook before each execution, with that execution's number. */
    private static TextClient hooked(TextGroup group, IntConsumer hook) {
        Client real = group.client("authority");
        AtomicInteger executions = new AtomicInteger();
        Client client = Reflection.newProxy(UntypedClient.class, (proxy, method, arguments) -> {
            if (method.getName().equals("execute")) {
                hook.accept(executions.incrementAndGet());
            }
            return method.invoke(real, arguments);
        });
        return group.over(client, EnumSet.allOf(Verb.class));
    }

    @Test
    void theLinesOfASenderThatHasLeftAreExecutedEvenIfTheGroupMissesOne() throws Exception {
        try (TextGroup group = new TextGroup()) {
            CompletableFuture<Void> left = new CompletableFuture<>();
            TextClient client = hooked(group, execution -> {
                left.join();
                if (execution == 10) {
                    throw new NotSentException("the group is down");
                }
            });
            BlockingQueue<String> log = new LinkedBlockingQueue<>();
            InetSocketAddress anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
            try (LineServer server = new LineServer(client, anyPort, TOKEN, 1, Duration.ofMinutes(1), log::add)) {
                try (Socket socket = connect(server)) {
                    socket.getOutputStream().write(mints(20));
                    socket.getOutputStream().write("REQUEST:21 mint 1 bob 1".getBytes(StandardCharsets.UTF_8));
                }
                left.complete(null);
                assertLinesMatch(List.of("the gateway repeats .* REPLY:10 UNKNOWN .*"), List.of(log.take()));
            }
            assertEquals("OK 20", group.run("bob", "balance"));
            assertLinesMatch(
                    List.of(".* an unterminated line.*", ".* ERROR .*", ".* did not read its last \\d+ replies.*"),
                    List.copyOf(log));
        }
    }

    @Test
    void aClosingGatewayFirstExecutesTheLinesThatHaveArrived() throws Exception {
        try (TextGroup group = new TextGroup()) {
            CompletableFuture<Void> begun = new CompletableFuture<>();
            LineServer server = server(hooked(group, execution -> begun.complete(null)), 1, WAIT_MILLIS);
            try (Socket socket = connect(server)) {
                socket.getOutputStream().write(mints(20));
                begun.join();
                server.close();
                assertEquals(
                        20,
                        new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                                .lines()
                                .count());
            }
            assertEquals("OK 20", group.run("bob", "balance"));
        }
    }

    @Test
    void aPlainAmqpClientGetsTheReplyAtItsDynamicAddress() throws Exception {
        try (TextGroup group = new TextGroup();
                var amqp = org.apache.qpid.protonj2.client.Client.create()) {
            BrokerBridge bridge = new BrokerBridge(group.as("bob"), broker(), "dynamic", 1, System.err::println);
            try (bridge) {
                var connection =
                        amqp.connect("127.0.0.1", URI.create(brokerUrl()).getPort());
                Receiver replies = connection.openDynamicReceiver();
                connection
                        .openSender("dynamic")
                        .send(org.apache.qpid.protonj2.client.Message.create("REQUEST:1 balance")
                                .replyTo(replies.address()));
                Delivery reply = replies.receive(30, TimeUnit.SECONDS);
                assertNotNull(reply, "no reply at the dynamic address");
                assertEquals("REPLY:1 OK 0", reply.message().body());
            }
        }
    }

    @Test
    void theBridgeWaitsForABrokerThatIsNotUpYetAndHasNoTransactions() throws Exception {
        BrokerBridge.Connector absent = BrokerBridge.amqp("amqp://127.0.0.1:1", null, null);
        BrokerBridge.Connector present = broker();
        AtomicInteger attempts = new AtomicInteger();
        BrokerBridge.Connector late = () -> {
            Connection real = (attempts.incrementAndGet() <= 2 ? absent : present).connect();
            return Reflection.newProxy(Connection.class, (proxy, method, arguments) -> {
                Object result = method.invoke(real, arguments);
                assertFalse(result instanceof Session session && session.getTransacted());
                return result;
            });
        };
        try (TextGroup group = new TextGroup()) {
            assertEquals(
                    List.of("REPLY:1 OK 0"), throughQueue(group.as("bob"), late, "late", List.of("REQUEST:1 balance")));
        }
    }

    @Test
    void aRefusedLoginEndsTheStart() throws Exception {
        BrokerBridge.Connector refusing = () -> {
            throw new JMSSecurityException("wrong password");
        };
        try (TextGroup group = new TextGroup();
                BrokerBridge bridge = new BrokerBridge(group.as("bob"), refusing, "refused", 1, line -> {})) {
            assertInstanceOf(
                    JMSSecurityException.class,
                    assertThrows(CompletionException.class, bridge.started()::join)
                            .getCause());
        }
    }

    @Test
    void theGatewayWaitsForAGroupThatIsNotUpYet(@TempDir Path folder) throws Exception {
        assertEquals(
                0,
                CommandRun.of("init", "--dir", folder.toString(), "--port", "1").status());
        ConnectionOptions options = CommandLine.populateCommand(
                new ConnectionOptions(),
                "--config",
                folder.resolve("group.yaml").toString(),
                "--timeout",
                "1");
        List<NotSentException> timeouts = new ArrayList<>();
        Consumer<NotSentException> waitOnce = timeout -> {
            timeouts.add(timeout);
            if (timeouts.size() == 2) {
                Thread.currentThread().interrupt();
            }
        };
        try {
            assertThrows(
                    NotSentException.class, () -> options.connected(EnumSet.of(Verb.BALANCE), waitOnce, client -> 0));
        } finally {
            assertTrue(Thread.interrupted());
        }
        assertEquals(2, timeouts.size());
    }

    @Test
    void connectionsAreLimitedInNumberAndTime() throws Exception {
        try (TextGroup group = new TextGroup();
                LineServer single = server(group.as("bob"), 1, WAIT_MILLIS);
                LineServer hasty = server(group.as("bob"), 1, 50);
                Socket silent = connect(hasty)) {
            Socket first = connect(single);
            try (first) {
                assertLinesMatch(List.of("ERROR all 1 connections .*"), exchange(single, ""));
            }
            assertEquals(-1, silent.getInputStream().read());
        }
    }
}
