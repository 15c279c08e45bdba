package org.kingcobra.sim.internal.actors;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.admin.ClientRequests.AssignRole;
import org.kingcobra.bft.admin.ClientRequests.ClientOf;
import org.kingcobra.bft.admin.ClientRequests.DropPermits;
import org.kingcobra.bft.admin.ClientRequests.ListPermits;
import org.kingcobra.bft.admin.ClientRequests.PermitClient;
import org.kingcobra.bft.admin.ClientRequests.PermitOf;
import org.kingcobra.bft.admin.ClientRequests.ReinstateClient;
import org.kingcobra.bft.admin.ClientRequests.ReplaceKey;
import org.kingcobra.bft.admin.ClientRequests.RevokeClient;
import org.kingcobra.bft.admin.ClientRequests.SetAllowance;
import org.kingcobra.bft.admin.Permit;
import org.kingcobra.bft.admin.Permit.KeyRecovery;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientKey;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.sim.internal.model.ModelPermits;
import org.kingcobra.sim.random.RandomStream;

/**
 * Generates requests that permit clients and replace keys. Most concern the sender's party, and some have a flaw.
 *
 * @param keys the only keys whose clients a request names
 * @param newKey returns a key that it has added to them, or an old one if there are enough
 */
public record ClientRequestGenerator(
        RandomStream random, ModelPermits model, Digest groupId, List<Identity> keys, Supplier<Identity> newKey) {

    private boolean onceIn(int times) {
        return random.below(times) == 0;
    }

    /** A key that mostly has a record with this property. */
    public Identity mostly(Predicate<Permit> property) {
        List<Identity> fitting = keys.stream()
                .filter(key -> model.find(key.id())
                        .filter(permit -> permit.key().equals(key.id()) && property.test(permit))
                        .isPresent())
                .toList();
        return random.pick(fitting.isEmpty() || onceIn(4) ? keys : fitting);
    }

    /** Any request but {@link #drop}. */
    public Request<?> draw(ClientId sender) {
        String party = onceIn(8)
                ? model.ownerOf(random.pick(keys).id()).orElse("unknown")
                : model.ownerOf(sender).orElse("");
        Identity key = mostly(permit -> permit.party().equals(party));
        ClientId client = onceIn(8) ? key.id() : model.clientOf(key.id());
        Digest signed = onceIn(12) ? Digest.ZERO : groupId;
        KeyRecovery recovery = onceIn(4) ? KeyRecovery.NONE : KeyRecovery.BY_PARTY;
        return switch (random.below(13)) {
            case 0, 1, 2 -> PermitClient.signedBy(onceIn(2) ? key : newKey.get(), signed, party, recovery);
            case 3 ->
                onceIn(2)
                        ? new ReinstateClient(client)
                        : new PermitClient(ClientKey.of(key.id()), party, recovery, ByteString.EMPTY);
            case 4, 5 -> new RevokeClient(client);
            case 6, 7 -> ReplaceKey.signedBy(onceIn(6) ? random.pick(keys) : newKey.get(), signed, client);
            case 8 -> ReplaceKey.signedBy(newKey.get(), signed, model.clientOf(sender));
            case 9, 10 -> new AssignRole(client, random.pick(Permit.Role.class));
            case 11 ->
                new SetAllowance(
                        Optional.of(client).filter(any -> !onceIn(4)), random.pick(List.of(0L, 1_023L, 1L << 40)));
            default ->
                random.pick(List.<Request<?>>of(
                        new ClientOf(ClientKey.of(key.id())),
                        new PermitOf(client),
                        new ListPermits(Optional.of(client).filter(any -> onceIn(2)))));
        };
    }

    /** It may also end the permits of other clients than those of the keys. */
    public DropPermits drop() {
        long batch = model.find(random.pick(keys).id()).map(Permit::batch).orElse(0L);
        return new DropPermits(batch + random.below(2), Optional.empty());
    }
}
