package org.kingcobra.sim.service;

import static com.google.common.base.Preconditions.checkState;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.admin.ClientRequests.PermitClient;
import org.kingcobra.bft.admin.Permit;
import org.kingcobra.bft.authority.AuthorityCommands;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.sim.internal.check.GovernedCommands;

/**
 * The parties of one schedule, or its one owner. Their keys are clients of the simulated group, so their commands meet the
 * same faults as all others.
 *
 * <ol>
 *   <li>Each party permits its clients.
 *   <li>A client sends a governed command, which the group refuses as {@code NOT_THE_AUTHORITY}.
 *   <li>The first party proposes that command, and the next ones approve it until it runs.
 * </ol>
 *
 * <p>A proposal stays open if the service refuses its command, and a key may have only 64 open approvals. So the parties
 * decide one command at a time, and each retracts its old approval when it gives a new one.
 */
final class Parties {

    private record Wish(RequestedOperation command, Consumer<Reply> then) {}

    /** All sequences of a test have the same group and keys, so each client signs its consent only once. */
    private static final Cache<List<Object>, PermitClient> CONSENTS =
            CacheBuilder.newBuilder().maximumSize(1_000).build();

    private final List<ScriptedClient> keys;
    private final List<String> names;
    /** The name of each party, by its own key. */
    private final Map<ClientId, String> charter;

    private final boolean isAuthority;
    private final Map<ClientId, PermitClient> permitsByClient = new TreeMap<>();
    /** The first one is being decided. */
    private final ArrayDeque<Wish> wishes = new ArrayDeque<>();

    private int permitsAwaited;

    Parties(Genesis genesis, List<ClientId> ownKeys, int generatingCount, List<Identity> participants) {
        List<Identity> clients = Stream.concat(
                        IntStream.range(0, generatingCount).mapToObj(ServiceWorkload::client), participants.stream())
                .toList();
        charter = genesis.charter().parties();
        keys = ownKeys.stream().map(key -> new ScriptedClient()).toList();
        names = ownKeys.stream().filter(charter::containsKey).map(charter::get).toList();
        isAuthority = genesis.authorityKeys().containsAll(ownKeys);
        if (!names.isEmpty()) {
            consent(ServiceWorkload.OPERATOR, genesis, names.getFirst());
            for (int number = 0; number < clients.size(); number++) {
                consent(clients.get(number), genesis, names.get(number % names.size()));
            }
        }
    }

    private void consent(Identity client, Genesis genesis, String party) {
        permitsByClient.put(
                client.id(),
                CONSENTS.asMap()
                        .computeIfAbsent(
                                List.of(client.id(), genesis.groupId(), party),
                                _ -> PermitClient.signedBy(client, genesis.groupId(), party, Permit.KeyRecovery.NONE)));
    }

    ScriptedClient key(int number) {
        return keys.get(number);
    }

    List<String> names() {
        return names;
    }

    Optional<String> of(ClientId client) {
        return Optional.ofNullable(permitsByClient.get(client))
                .map(PermitClient::party)
                .or(() -> Optional.ofNullable(charter.get(client)));
    }

    void permitClients(Runnable then) {
        for (int number = 0; number < names.size(); number++) {
            String party = names.get(number);
            List<RequestedOperation> permits = permitsByClient.values().stream()
                    .filter(permit -> permit.party().equals(party))
                    .map(RequestedOperation::of)
                    .toList();
            if (!permits.isEmpty()) {
                permitsAwaited++;
                keys.get(number).send(permits, reply -> permitted(reply, then));
            }
        }
        if (havePermitted()) {
            then.run();
        }
    }

    private void permitted(Reply reply, Runnable then) {
        checkState(reply.isDone(), "expected the group to accept a party's permit, got %s", reply);
        permitsAwaited--;
        if (havePermitted()) {
            then.run();
        }
    }

    boolean havePermitted() {
        return permitsAwaited == 0;
    }

    /** Whether a client's command was refused because it is governed, so that the parties will decide it. */
    boolean takeUp(RequestedOperation command, Reply reply) {
        return isAuthority && command.service() == NamedRequest.TAG && reply.is(CoreStatus.NOT_THE_AUTHORITY);
    }

    /** Passes on the final reply to a client's command. A governed command gets its approvals first. */
    void settle(RequestedOperation command, Reply reply, Consumer<Reply> then) {
        if (!takeUp(command, reply)) {
            then.accept(reply);
            return;
        }
        wishes.add(new Wish(command, then));
        if (wishes.size() == 1) {
            propose();
        }
    }

    private void propose() {
        if (!wishes.isEmpty()) {
            approve(0, AuthorityCommands.request(wishes.element().command().payload()));
        }
    }

    private void approve(int key, AuthorityCommands.Command command) {
        RequestedOperation approval = operation(command);
        keys.get(key).send(List.of(operation(AuthorityCommands.retract()), approval), reply -> {
            if (GovernedCommands.decidedBy(approval, reply).isPresent()) {
                Wish decided = wishes.remove();
                propose();
                decided.then().accept(reply);
            } else if (reply.is(CoreStatus.APPROVAL_RECORDED) && key + 1 < keys.size()) {
                approve(key + 1, command.approving(reply.proposal().orElseThrow()));
            } else {
                propose(); // Under fast clocks, the first approvals may expire before the last one arrives.
            }
        });
    }

    private static RequestedOperation operation(AuthorityCommands.Command command) {
        return new RequestedOperation(AuthorityCommands.TAG, command.in(0));
    }
}
