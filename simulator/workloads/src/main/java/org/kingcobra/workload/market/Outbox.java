package org.kingcobra.workload.market;

import com.google.common.collect.ImmutableList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.idempotency.RequestIds;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.MacCoin;
import org.kingcobra.sim.random.RandomStream;

/** The unanswered commands on each of a participant's two devices, by request id. They survive crashes. */
final class Outbox {
    enum Use {
        PAYMENT,
        SLIP
    }

    /** Both devices share this record, as an honest payer must. A slip promises only a new coin, so later hops need no entry. */
    private final Map<CoinId, Use> uses = new TreeMap<>();

    private final ImmutableList<Map<String, Command<?>>> devices = ImmutableList.of(new TreeMap<>(), new TreeMap<>());
    private Map<String, Command<?>> unanswered = devices.get(0);
    private long lastId;

    /** Records the use of a coin. Returns false if it has the other use, because both together are a double spend. */
    boolean assign(MacCoin coin, Use use) {
        return coin.hop() > 0 || uses.computeIfAbsent(coin.id(), id -> use) == use;
    }

    void startOnAnyDevice(RandomStream random) {
        unanswered = random.pick(devices);
    }

    <R> CompletableFuture<Answer<R>> send(Client client, Command<R> command) {
        return send(client, Long.toString(++lastId), command);
    }

    /** Sends the running device's commands of one type again. */
    <R> List<CompletableFuture<Answer<R>>> retry(Client client, Class<? extends Command<R>> type) {
        Map<String, Command<?>> stored = new TreeMap<>(unanswered);
        return stored.entrySet().stream()
                .filter(entry -> type.isInstance(entry.getValue()))
                .map(entry -> send(client, entry.getKey(), type.cast(entry.getValue())))
                .toList();
    }

    private <R> CompletableFuture<Answer<R>> send(Client client, String id, Command<R> command) {
        unanswered.put(id, command);
        return RequestIds.submit(client, id, command).thenApply(answer -> {
            unanswered.remove(id);
            return answer;
        });
    }
}
