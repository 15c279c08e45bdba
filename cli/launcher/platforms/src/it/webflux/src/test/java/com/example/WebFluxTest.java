package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import com.google.common.io.Closer;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.model.Address;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.Clients;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Replicas;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import reactor.core.publisher.Mono;

class WebFluxTest {
    @SpringBootApplication
    @RestController
    public static class Application {
        @GetMapping("/")
        public Mono<String> hello() {
            return Mono.just("hello");
        }
    }

    @Test
    void itsOwnServerAnswersWhileAGroupRuns() throws Exception {
        assertEquals("Alice was here\nand again\n", Guestbook.signTwice(WebFluxTest::ask));
    }

    /** The transport runs on the Netty that the platform has chosen. */
    @Test
    void replicasAndAClientSpeakTlsBesideItsOwnServer(@TempDir Path folder) throws Exception {
        List<Address> addresses = new ArrayList<>();
        try (Closer held = Closer.create()) {
            while (addresses.size() < 4) {
                ServerSocket free = held.register(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
                addresses.add(new Address("localhost", free.getLocalPort()));
            }
        }
        GroupConfig.create(folder, addresses);
        GroupConfig config = GroupConfig.load(folder.resolve(GroupConfig.FILE_NAME));
        try (Closer running = Closer.create()) {
            for (int id = 0; id < 4; id++) {
                running.register(Replicas.join(config, id, Mount.of(Guestbook::new))::close);
            }
            ClientOptions patient = ClientOptions.DEFAULT.withTimeout(Duration.ofMinutes(2));
            try (Client alice = Clients.connect(config, config.identity(GroupConfig.AUTHORITY), patient)) {
                alice.execute("Alice was here");
                ask();
                assertEquals("Alice was here\nand again\n", alice.execute("and again").text());
            }
        }
    }

    private static void ask() throws Exception {
        try (ConfigurableApplicationContext running = SpringApplication.run(Application.class, "--server.port=0", "--server.address=localhost")) {
            URI address =
                    URI.create("http://localhost:" + running.getEnvironment().getProperty("local.server.port"));
            assertEquals(
                    "hello",
                    HttpClient.newHttpClient()
                            .send(HttpRequest.newBuilder(address).build(), BodyHandlers.ofString())
                            .body());
        }
    }
}
