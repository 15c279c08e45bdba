package org.kingcobra.cli.console;

import static java.net.HttpURLConnection.HTTP_BAD_METHOD;
import static java.net.HttpURLConnection.HTTP_FORBIDDEN;
import static java.net.HttpURLConnection.HTTP_NOT_FOUND;
import static java.net.HttpURLConnection.HTTP_OK;
import static java.net.HttpURLConnection.HTTP_UNAVAILABLE;

import com.google.common.util.concurrent.ThreadFactoryBuilder;
import com.google.protobuf.ByteString;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.kingcobra.bft.ClientException;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.cli.UsageException;
import org.kingcobra.console.ConsolePage;

/**
 * Serves the page and its receipts on loopback. Any web site can make a browser call this address. So the server
 * refuses a foreign Host header, which stops DNS rebinding, and refuses cross-site requests.
 */
final class ConsoleServer implements AutoCloseable {
    private static final int THREADS = 8;

    /** Any port is accepted, because a tunnel may have another one. */
    private static final Pattern OWN_HOST =
            Pattern.compile("(localhost|127\\.0\\.0\\.1|\\[::1])(:\\d{1,5})?", Pattern.CASE_INSENSITIVE);

    private static final Pattern RECEIPT =
            Pattern.compile("(" + ConsolePage.VERDICT_PATH + "|" + ConsolePage.CONVICTION_PATH + ")(\\d{1,18})");

    private record Response(int status, String type, ByteString body) {
        static Response text(int status, String message) {
            return new Response(status, "text/plain; charset=utf-8", ByteString.copyFromUtf8(message + "\n"));
        }
    }

    private final ConsoleFeed feed;
    private final HttpServer server;
    private final ExecutorService threads = Executors.newFixedThreadPool(
            THREADS,
            new ThreadFactoryBuilder()
                    .setDaemon(true)
                    .setNameFormat("kingcobra-console-%d")
                    .build());

    /** The port 0 takes a free one. */
    ConsoleServer(int port, ConsoleFeed feed) throws UsageException {
        this.feed = feed;
        try {
            server = HttpServer.create(
                    new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), port), 0);
        } catch (IOException e) {
            throw new UsageException(
                    "cannot listen on port " + port + ": " + e.getMessage() + "; choose another --port");
        }
        server.setExecutor(threads);
        server.createContext("/", this::handle);
        server.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort() + "/";
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            Response response = respond(exchange);
            Headers headers = exchange.getResponseHeaders();
            headers.set("Content-Type", response.type);
            headers.set("Content-Security-Policy", ConsolePage.LIVE_POLICY + "; frame-ancestors 'none'");
            headers.set("Cross-Origin-Resource-Policy", "same-origin");
            headers.set("X-Content-Type-Options", "nosniff");
            headers.set("Referrer-Policy", "no-referrer");
            headers.set("Cache-Control", "no-store");
            headers.set("Allow", "GET, HEAD");
            if (exchange.getRequestMethod().equals("HEAD")) {
                exchange.sendResponseHeaders(response.status, -1);
            } else {
                exchange.sendResponseHeaders(response.status, response.body.size());
                response.body.writeTo(exchange.getResponseBody());
            }
        }
    }

    private Response respond(HttpExchange exchange) {
        Headers headers = exchange.getRequestHeaders();
        List<String> hosts = headers.getOrDefault("Host", List.of());
        String path = exchange.getRequestURI().getRawPath();
        if (hosts.size() != 1 || !OWN_HOST.matcher(hosts.get(0)).matches()) {
            return Response.text(HTTP_FORBIDDEN, "the host is neither localhost nor 127.0.0.1: open " + url());
        } else if (!List.of("GET", "HEAD").contains(exchange.getRequestMethod())) {
            return Response.text(HTTP_BAD_METHOD, "the console is read-only: use GET or HEAD");
        }
        boolean isForeign =
                !List.of("same-origin", "none").containsAll(headers.getOrDefault("Sec-Fetch-Site", List.of()));
        boolean isLinkToPage = path.equals("/") && "document".equals(headers.getFirst("Sec-Fetch-Dest"));
        if (isForeign && !isLinkToPage) {
            return Response.text(HTTP_FORBIDDEN, "cross-site requests are refused: open " + url());
        }
        return path.equals("/")
                ? new Response(HTTP_OK, "text/html; charset=utf-8", ByteString.copyFromUtf8(feed.page()))
                : receipt(path);
    }

    private Response receipt(String path) {
        Matcher matcher = RECEIPT.matcher(path);
        if (!matcher.matches()) {
            return Response.text(HTTP_NOT_FOUND, "not found: open /, or the link of a receipt");
        }
        long number = Long.parseLong(matcher.group(2));
        try {
            return (path.startsWith(ConsolePage.VERDICT_PATH)
                            ? feed.verdictReceipt(number)
                            : feed.convictionProof(number))
                    .map(file -> new Response(HTTP_OK, "application/cbor", file))
                    .orElse(Response.text(HTTP_NOT_FOUND, "the group keeps no verdict of that number"));
        } catch (ClientException | CompletionException | RefusedException e) {
            return Response.text(HTTP_UNAVAILABLE, "the group returned no receipt; try again: " + OnDemand.describe(e));
        }
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
