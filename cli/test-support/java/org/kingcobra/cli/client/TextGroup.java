package org.kingcobra.cli.client;

import com.google.common.collect.Maps;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.internal.execution.untyped.Mounts;
import org.kingcobra.bft.internal.storage.state.ReplicatedCell;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.cli.StandardServices;
import org.kingcobra.cli.UsageException;

/** An embedded group with the standard services and a counter. Its keys and its clock are the same every time. */
final class TextGroup implements AutoCloseable {
    private static final long NOW_MILLIS = 1_700_000_000_000L;

    private final AddressBook names = new AddressBook(Maps.toMap(
            StandardServices.CLIENTS, name -> Identities.wellKnown(name).id()));
    private final Map<String, Client> clients = new TreeMap<>();
    private final ReplicaGroup group;

    TextGroup() throws UsageException {
        List<Identity> replicas = IntStream.range(0, 4)
                .mapToObj(replicaId -> Identities.wellKnown("replica " + replicaId))
                .toList();
        Genesis genesis = new Genesis(
                Digest.ZERO.bytes(), replicas.stream().map(Identity::id).toList());
        List<Mount> mounts = new ArrayList<>(StandardServices.mounts(StandardServices.settings(names.keys())));
        mounts.add(Mounts.of(Mount.STATE_MACHINE_TAG, "counter", space -> {
            ReplicatedCell<Long> count = space.cell("count", Codec.LONG, 0L);
            return (command, context) -> {
                count.set(count.get() + 1);
                return Reply.done(count.get() + " " + command.payload().toStringUtf8());
            };
        }));
        GroupOptions options = GroupOptions.DEFAULT
                .withManualClock(() -> Instant.ofEpochMilli(NOW_MILLIS))
                .withGenesis(genesis.nonce(), replicas)
                .withAuthority(Identities.wellKnown("authority").id())
                .withClient(ClientOptions.DEFAULT
                        .withRetryInterval(Duration.ofMinutes(1))
                        .withTimeout(Duration.ofMinutes(1)))
                .withSettings(GroupOptions.EngineSettings.DEFAULT.withLeaderTimeout(Duration.ofMinutes(1)));
        group = Replicas.embedded(4, options, mounts.toArray(Mount[]::new));
    }

    Client client(String name) {
        return clients.computeIfAbsent(name, _ -> group.client(Identities.wellKnown(name)));
    }

    /** A further instance of the key. */
    TextClient asAnotherProcess(String name) {
        return over(group.client(Identities.wellKnown(name)), EnumSet.allOf(Verb.class));
    }

    /** A new one each time, without any memory. */
    TextClient as(String name) {
        return over(client(name), EnumSet.allOf(Verb.class));
    }

    TextClient over(Client client, Set<Verb> allowed) {
        Identity identity = Stream.concat(clients.keySet().stream(), StandardServices.CLIENTS.stream())
                .map(Identities::wellKnown)
                .filter(each -> each.id().equals(client.id()))
                .findFirst()
                .orElseThrow();
        return new TextClient(client, identity, names, allowed);
    }

    String run(String name, String command) {
        return as(name).execute(command, Optional.empty()).toString();
    }

    /** The value at the replica that is furthest ahead. */
    ReplicaGroup.ReplicaStatus status() {
        return IntStream.range(0, 4)
                .mapToObj(group::status)
                .max(Comparator.comparingLong(ReplicaGroup.ReplicaStatus::sequence))
                .orElseThrow();
    }

    @Override
    public void close() {
        group.close();
    }
}
