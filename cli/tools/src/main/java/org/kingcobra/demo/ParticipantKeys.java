package org.kingcobra.demo;

import com.google.common.collect.ImmutableSortedMap;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.Minted;
import org.kingcobra.mac.MacClient;

/** The keys and clients of all participants, by name. One thread uses it. */
final class ParticipantKeys {
    static final String AUTHORITY = "authority";

    private final Population population;
    private final ServiceHost host;
    private final Map<String, Identity> identities = new TreeMap<>();
    private final Map<ClientId, String> names = new TreeMap<>();
    private final Map<String, Client> clients = new TreeMap<>();
    private final Map<String, Long> minted = new TreeMap<>();

    ParticipantKeys(Population population, ServiceHost host) {
        this.population = population;
        this.host = host;
    }

    /** Anybody can derive these keys, so they are only fit for a demonstration. */
    static Identity identity(Population population, String name) {
        return Identities.wellKnown("demo " + population.seed() + " " + name);
    }

    Identity identity(String name) {
        return identities.computeIfAbsent(name, _ -> {
            Identity identity = identity(population, name);
            names.put(identity.id(), name);
            return identity;
        });
    }

    ClientId id(String name) {
        return identity(name).id();
    }

    String name(ClientId key) {
        return names.getOrDefault(key, key.toString());
    }

    Map<ClientId, String> names() {
        return ImmutableSortedMap.copyOf(names);
    }

    Client client(String name) {
        return clients.computeIfAbsent(name, _ -> host.clients().apply(identity(name)));
    }

    /** The authority is also the mint. */
    CompletableFuture<Answer<Minted>> mint(long denomination, int count, String receiver) {
        minted.merge(receiver, denomination * count, Long::sum);
        return client(AUTHORITY).submit(new Mint(denomination, count, id(receiver)));
    }

    /** The value that was minted for a participant. */
    long minted(String name) {
        return minted.getOrDefault(name, 0L);
    }

    long balance(String name) {
        return new MacClient(client(name)).balance(id(name)).join().orThrow();
    }

    /** Starts an action for each item, and then waits for all. Use it only where the order cannot change the outcome. */
    static <T, R> List<R> together(Collection<T> items, Function<T, CompletableFuture<R>> action) {
        List<CompletableFuture<R>> started = items.stream().map(action).toList();
        return started.stream().map(CompletableFuture::join).toList();
    }

    /** As {@link #together}, for requests that must be done. */
    static <T, R> List<R> allDone(Collection<T> items, Function<T, CompletableFuture<Answer<R>>> request) {
        return together(items, request).stream().map(Answer::orThrow).toList();
    }
}
