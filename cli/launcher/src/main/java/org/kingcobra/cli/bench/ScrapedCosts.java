package org.kingcobra.cli.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.primitives.Doubles;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.kingcobra.bench.load.internal.ExecutionTotals;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.cli.UsageException;

/**
 * The execution time of each type of request, from the Prometheus metrics of running replicas.
 *
 * <p>These sums reveal the activity of all parties, so no client can ask the group for them. The monitor port of a replica is open
 * only to its operator, who can read all data anyway.
 */
final class ScrapedCosts implements ExecutionTotals.Source, AutoCloseable {
    private static final int TIMEOUT_SECONDS = 10;
    private static final long BYTES_MAX = 32 << 20;
    private static final Pattern SAMPLE =
            Pattern.compile("(?m)^kingcobra_request_duration_seconds_(count|sum)\\{([^}\n]*)} (\\S+)");
    private static final Pattern LABEL = Pattern.compile("(?:^|,)(kind|service|request)=\"([^\"]*)\"");

    private final List<URI> urls;
    private final Consumer<String> notices;
    private final HttpClient http = HttpClient.newHttpClient();

    ScrapedCosts(List<URI> urls, Consumer<String> notices) {
        this.urls = urls;
        this.notices = notices;
    }

    /** Fails before the run if a URL is wrong. */
    void check() {
        for (URI url : urls) {
            try {
                var _ = fetch(url);
            } catch (IOException e) {
                throw new UsageException(SafeText.line("cannot read --metrics " + url + ": " + e.getMessage()
                        + ". Start the replica with --monitor HOST:PORT, and pass http://HOST:PORT/metrics"));
            }
        }
    }

    @Override
    public Map<String, Map<String, ExecutionTotals>> read() {
        Map<String, Map<String, ExecutionTotals>> byReplica = new TreeMap<>();
        for (URI url : urls) {
            try {
                byReplica.put(url.toString(), parse(fetch(url)));
            } catch (IOException e) {
                notices.accept("this step lacks the execution times of " + url + ": " + e.getMessage());
            }
        }
        return byReplica;
    }

    /** The timeout of a request would end with the headers, so this waits for the whole body instead. */
    private String fetch(URI url) throws IOException {
        CompletableFuture<HttpResponse<String>> pending = http.sendAsync(
                HttpRequest.newBuilder(url).version(HttpClient.Version.HTTP_1_1).build(),
                BodyHandlers.limiting(BodyHandlers.ofString(UTF_8), BYTES_MAX));
        try {
            HttpResponse<String> response = pending.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            if (response.statusCode() != 200 || !response.body().contains("kingcobra_")) {
                throw new IOException("the answer (status " + response.statusCode() + ") has no metrics of KingCobra");
            }
            return response.body();
        } catch (ExecutionException e) {
            throw new IOException(String.valueOf(e.getCause()), e);
        } catch (TimeoutException e) {
            throw new IOException("no answer within " + TIMEOUT_SECONDS + " seconds", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        } finally {
            pending.cancel(true);
        }
    }

    static Map<String, ExecutionTotals> parse(String metrics) {
        Map<String, ExecutionTotals> byRequest = new TreeMap<>();
        for (Matcher sample = SAMPLE.matcher(metrics); sample.find(); ) {
            Map<String, String> labels = new TreeMap<>();
            LABEL.matcher(sample.group(2))
                    .results()
                    .forEach(label -> labels.put(label.group(1), SafeText.line(label.group(2), 100)));
            Double value = Doubles.tryParse(sample.group(3));
            if (value != null && Double.isFinite(value) && value >= 0 && labels.containsKey("request")) {
                byRequest.merge(
                        ExecutionTotals.rowName(
                                "background".equals(labels.get("kind")),
                                labels.getOrDefault("service", ""),
                                labels.getOrDefault("request", "")),
                        sample.group(1).equals("count")
                                ? new ExecutionTotals(Math.round(value), 0, 0, 0, 0)
                                : new ExecutionTotals(0, Math.round(value * 1e9), 0, 0, 0),
                        ExecutionTotals::plus);
            }
        }
        return byRequest;
    }

    @Override
    public void close() {
        http.shutdownNow();
    }
}
