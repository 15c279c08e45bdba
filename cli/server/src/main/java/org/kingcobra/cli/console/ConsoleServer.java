package org.kingcobra.cli.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Maps;
import com.google.common.net.InetAddresses;
import com.google.protobuf.ByteString;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.kingcobra.bft.ClientException;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.cli.monitor.HttpPort;
import org.kingcobra.console.ConsolePage;
import org.kingcobra.console.ConsoleSite;
import org.kingcobra.console.Finding;
import org.kingcobra.court.CourtCommands.LookUpVerdict;
import org.kingcobra.mac.Asset;
import org.kingcobra.mac.LedgerQueries.PaymentOf;

/**
 * Serves the pages and their receipts on loopback, to callers that have the token. Any web site can make a browser call
 * this address. So the server also refuses a foreign Host header, which stops DNS rebinding, and refuses cross-site requests.
 */
final class ConsoleServer implements AutoCloseable {
    private static final int WORKERS = 8;
    private static final String NO_TOKEN =
            "the token is missing or wrong: open the whole address that 'kingcobra console' has printed";

    /** Any port is accepted, because a tunnel may have another one. */
    private static final Pattern OWN_HOST =
            Pattern.compile("(localhost|127\\.0\\.0\\.1|\\[::1])(:\\d{1,5})?", Pattern.CASE_INSENSITIVE);

    private static final Pattern RECEIPT = Pattern.compile("(" + ConsolePage.VERDICT_PATH + "|"
            + ConsolePage.CONVICTION_PATH + "|" + ConsolePage.PAYMENT_PATH + ")(\\d{1,18})");

    private final ConsoleFeed feed;
    private final ConsoleLogin login;
    private final HttpPort port;

    /** The port 0 takes a free one. */
    ConsoleServer(int port, ConsoleFeed feed, ConsoleLogin login) {
        this.login = login;
        this.feed = feed;
        this.port = new HttpPort(
                new InetSocketAddress(InetAddresses.forString("127.0.0.1"), port),
                WORKERS,
                this::handle,
                request -> false);
    }

    /** The address without the token, which any caller may learn. */
    String url() {
        return "http://127.0.0.1:" + port.port() + "/";
    }

    private FullHttpResponse handle(HttpRequest request) {
        FullHttpResponse response;
        try {
            response = respond(request);
        } catch (ClientException | CompletionException | RefusedException e) {
            response = text(
                    HttpResponseStatus.SERVICE_UNAVAILABLE, Finding.ofFailure(e).reason());
        }
        response.headers()
                .set("Content-Security-Policy", ConsolePage.LIVE_POLICY + "; frame-ancestors 'none'")
                .set("Cross-Origin-Resource-Policy", "same-origin")
                .set("X-Content-Type-Options", "nosniff")
                .set("Referrer-Policy", "no-referrer")
                .set("Cache-Control", "no-store")
                .set("Allow", "GET, HEAD");
        return response;
    }

    private FullHttpResponse respond(HttpRequest request) {
        HttpHeaders headers = request.headers();
        List<String> hosts = headers.getAll("Host");
        if (hosts.size() != 1 || !OWN_HOST.matcher(hosts.getFirst()).matches()) {
            return text(HttpResponseStatus.FORBIDDEN, "the host is neither localhost nor 127.0.0.1: open " + url());
        } else if (!List.of(HttpMethod.GET, HttpMethod.HEAD).contains(request.method())) {
            return text(HttpResponseStatus.METHOD_NOT_ALLOWED, "the console is read-only: use GET or HEAD");
        }
        String folder = login.folderOf(request.uri());
        QueryStringDecoder address = new QueryStringDecoder(request.uri().substring(folder.length()));
        Matcher receipt = RECEIPT.matcher(address.rawPath());
        boolean isForeign = !List.of("same-origin", "none").containsAll(headers.getAll("Sec-Fetch-Site"));
        boolean isLinkToPage = !receipt.matches() && "document".equals(headers.get("Sec-Fetch-Dest"));
        if (isForeign && !isLinkToPage) {
            return text(HttpResponseStatus.FORBIDDEN, "cross-site requests are refused: open " + url());
        }
        Map<String, String> parameters;
        try {
            parameters = Maps.transformValues(address.parameters(), values -> values.getFirst());
        } catch (IllegalArgumentException e) {
            return text(HttpResponseStatus.BAD_REQUEST, "the address has a malformed % escape: open " + url());
        }
        boolean logsIn = login.isIn(parameters);
        if (!logsIn && !login.isIn(headers)) {
            FullHttpResponse refusal = request.uri().equals("/") && isLinkToPage
                    ? html(HttpResponseStatus.UNAUTHORIZED, ConsolePage.entrance(NO_TOKEN))
                    : text(HttpResponseStatus.UNAUTHORIZED, NO_TOKEN);
            refusal.headers().set("WWW-Authenticate", "Bearer");
            return refusal;
        }
        FullHttpResponse response = receipt.matches()
                ? receipt(receipt.group(1), Long.parseLong(receipt.group(2)))
                : page(
                        folder,
                        address.rawPath(),
                        Maps.filterKeys(parameters, name -> !name.equals(ConsoleLogin.PARAMETER)));
        if (logsIn) {
            login.remember(request, response);
        }
        return response;
    }

    private FullHttpResponse page(String folder, String path, Map<String, String> parameters) {
        ConsoleSite.Page page = feed.page(path, parameters);
        HttpResponseStatus status = switch (page.outcome()) {
            case FOUND -> HttpResponseStatus.OK;
            case NOT_FOUND -> HttpResponseStatus.NOT_FOUND;
            case UNAVAILABLE -> HttpResponseStatus.SERVICE_UNAVAILABLE;
        };
        return html(status, page.html().replaceAll(" (href|action)='(?=/)", "$0" + folder)); // Text has no bare quotes.
    }

    private static FullHttpResponse html(HttpResponseStatus status, String html) {
        return HttpPort.response(status, "text/html; charset=utf-8", html.getBytes(UTF_8));
    }

    private FullHttpResponse receipt(String path, long number) {
        Optional<ByteString> file = switch (path) {
            case ConsolePage.VERDICT_PATH -> feed.receipt(new LookUpVerdict(number));
            case ConsolePage.PAYMENT_PATH -> feed.receipt(new PaymentOf(number).in(Asset.ANY));
            default -> feed.convictionProof(number);
        };
        return file.map(bytes -> HttpPort.response(HttpResponseStatus.OK, "application/cbor", bytes.toByteArray()))
                .orElseGet(() -> text(
                        HttpResponseStatus.NOT_FOUND,
                        "the group keeps no record of that number that this key may see"));
    }

    private static FullHttpResponse text(HttpResponseStatus status, String message) {
        return HttpPort.text(status, message + "\n");
    }

    @Override
    public void close() {
        port.close();
    }
}
