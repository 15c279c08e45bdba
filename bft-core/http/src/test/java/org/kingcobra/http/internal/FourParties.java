package org.kingcobra.http.internal;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Clients;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.ReplicaOptions;
import org.kingcobra.bft.admin.Consortium;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.admin.PartyCard;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.http.HttpGateway;
import org.kingcobra.testing.FreeAddresses;
import org.kingcobra.testing.LoopbackGroup;

/** Four parties whose replicas run {@link Notes} on loopback. Each party's key is the well-known one of its name. */
final class FourParties implements AutoCloseable {
    static final String TOKEN = "sixteen-or-more-characters";

    private static final List<String> NAMES = List.of("acme", "bank", "cargo", "depot");

    final GroupConfig config;
    private final LoopbackGroup group;
    private final Deque<Runnable> closing = new ArrayDeque<>();
    private final Map<String, Client> clients = new HashMap<>();

    FourParties(Path folder) {
        List<PartyCard> cards = NAMES.stream()
                .map(name -> PartyCard.sign(
                        name, Identities.wellKnown(name), voter(name), FreeAddresses.next(), Instant.now()))
                .toList();
        config = new Consortium(cards, 3).found(GroupConfig.Rules.defaults(), Map.of(), folder);
        group = new LoopbackGroup(config)
                .start(id -> ReplicaOptions.DEFAULT.withIdentity(voter(NAMES.get(id))), Notes.mounts());
    }

    private static Identity voter(String party) {
        return Identities.wellKnown("the replica of " + party);
    }

    Client party(String name) {
        return clients.computeIfAbsent(name, _ -> connect(Identities.wellKnown(name)));
    }

    Client connect(Identity key) {
        Client client = Clients.connect(config, key, LoopbackGroup.PATIENT);
        closing.push(client::close);
        return client;
    }

    /** A new key that the party has permitted. */
    Identity keyOf(String party) {
        Identity key = Identities.generate();
        new GroupAuthority(party(party)).permit(key);
        return key;
    }

    /** Starts a gateway, and returns its URL. */
    String gateway(Client client, boolean isRelay, String... services) throws IOException {
        HttpGateway.Builder builder = HttpGateway.builder("127.0.0.1", 0).services(List.of(services));
        HttpGateway gateway = (isRelay ? builder.relay(true) : builder.token(TOKEN)).start(client);
        closing.push(gateway::close);
        return gateway.url();
    }

    @Override
    public void close() {
        closing.forEach(Runnable::run);
        group.close();
    }
}
