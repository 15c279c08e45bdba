package org.kingcobra.bft.internal.governance;

import com.google.protobuf.ByteString;
import java.util.Optional;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.crypto.SignatureCheck;
import org.kingcobra.bft.internal.text.CoreReason;
import org.kingcobra.bft.internal.wire.AuthorityCommandProto;
import org.kingcobra.bft.internal.wire.ClientPolicyProto;
import org.kingcobra.bft.membership.ClientPolicy;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.bft.state.ReplicatedCell;
import org.kingcobra.bft.state.ReplicatedMap;
import org.kingcobra.bft.state.StateSpace;

/** The {@link ClientPolicy} and its list, as replicated state. */
public final class PermittedClients {
    /** The most keys that the authority as a whole may permit. Such a key leaves no entry when it is revoked. */
    static final int LISTED_MAX = 1 << 20;

    private final Configurations configurations;
    private final ReplicatedCell<ClientPolicyProto> policy;

    /** The sequence of each key's permit. */
    private final ReplicatedMap<ClientId, Long> listed;

    /** The keys of the authorities before a recovery, each with a configuration that had it. */
    private final ReplicatedMap<ClientId, Long> formerAuthority;

    private final PartyKeys parties;

    public PermittedClients(StateSpace space, Configurations configurations, PartyKeys parties) {
        this.parties = parties;
        this.configurations = configurations;
        this.policy = space.cell(
                "client-policy",
                Codec.message(ClientPolicyProto.parser(), same -> same, same -> same),
                ClientPolicyProto.newBuilder()
                        .setRestricted(
                                !configurations.chain().newest().parties().isEmpty())
                        .build());
        this.listed = space.map("permitted-clients", Codec.CLIENT, Codec.LONG);
        this.formerAuthority = space.map("former-authority", Codec.CLIENT, Codec.LONG);
    }

    /** Takes over the policy and the list of a recovered group. */
    public void inherit(PermittedClients old) {
        policy.set(old.policy.get());
        old.listed.view().forEach(listed::put);
        old.formerAuthority.view().forEach(formerAuthority::put);
        old.configurations
                .chain()
                .newestFirst()
                .forEach(each -> each.authority()
                        .ifPresent(
                                authority -> authority.keys().forEach(key -> formerAuthority.put(key, each.number()))));
    }

    public boolean hasLeftAuthority(ClientId key) {
        return !configurations.chain().newest().isAuthorityKey(key)
                && (formerAuthority.contains(key)
                        || configurations.chain().newestFirst().anyMatch(each -> each.isAuthorityKey(key)));
    }

    public boolean permits(ClientId client) {
        boolean isServed =
                !policy.get().getRestricted() || parties.partyOf(client).isPresent();
        return (isServed && !parties.isSuspended(client))
                || listed.contains(client)
                || configurations.chain().newest().isAuthorityKey(client)
                || configurations.chain().newest().replicaIdOf(client) >= 0;
    }

    /** The reply to a key that has no permit, or whose party is suspended. */
    public Reply refusalOf(ClientId key) {
        return parties.isSuspended(key)
                ? Reply.refused(CoreStatus.CLIENT_NOT_PERMITTED, CoreReason.PARTY_SUSPENDED.with())
                : Reply.refused(CoreStatus.CLIENT_NOT_PERMITTED);
    }

    /**
     * Whether a key was a party's, and acts for none any more. In an open group any party could claim and revoke an
     * unrelated client's key, so only a bound key counts there.
     */
    public boolean isRevoked(ClientId key) {
        return (parties.ownerOf(key).isPresent()
                        || (parties.isClaimed(key) && policy.get().getRestricted()))
                && parties.partyOf(key).isEmpty()
                && !listed.contains(key)
                && !configurations.chain().newest().isAuthorityKey(key);
    }

    /** On a party's command about its own clients: apply it at once. Empty if the command needs approvals. */
    public Optional<Reply> editOwn(Ordered ordered, AuthorityCommandProto command, SignatureCheck signatures) {
        String party = configurations.chain().newest().parties().get(ordered.client());
        ByteString key = command.hasPermit() ? command.getPermit() : command.getRevoke();
        if (party != null && command.hasDropPermitsSince()) {
            return Optional.of(Reply.done(Codec.LONG.encode(parties.dropSince(party, command.getDropPermitsSince()))));
        } else if (party == null || key.size() != ClientId.BYTES) {
            return Optional.empty();
        }
        ClientId client = new ClientId(ByteString.copyFrom(key.asReadOnlyByteBuffer()));
        if (!command.hasPermit()) {
            return parties.revoke(party, client) ? Optional.of(Reply.DONE) : Optional.empty();
        }
        return Optional.of(
                listed.contains(client)
                        ? Reply.refused(CoreStatus.RECONFIGURATION_REFUSED, CoreReason.KEY_OF_THE_GROUP.with())
                        : parties.permit(ordered, client, command.getConsent(), signatures));
    }

    public Reply serve(ClientPolicyProto wanted) {
        policy.set(ClientPolicyProto.newBuilder()
                .setRestricted(wanted.getRestricted())
                .build());
        return Reply.DONE;
    }

    public Reply edit(Ordered command, ByteString key, boolean permits) {
        if (key.size() != ClientId.BYTES) {
            return Reply.malformed(CoreReason.INVALID_KEY_SIZE.with(key.size()));
        }
        ClientId client =
                new ClientId(ByteString.copyFrom(key.asReadOnlyByteBuffer())); // A slice would keep its envelope.
        if (!permits && parties.isClaimed(client)) {
            parties.ban(client);
            if (listed.contains(client)) {
                listed.remove(client);
            }
            return Reply.DONE;
        } else if (!listed.contains(client) && (!permits || listed.size() >= LISTED_MAX)) {
            return Reply.refused(
                    CoreStatus.RECONFIGURATION_REFUSED,
                    permits
                            ? CoreReason.CLIENT_LIST_FULL.with()
                            : CoreReason.CLIENT_NOT_LISTED.with(client.abbreviated()));
        }
        if (permits) {
            listed.put(client, command.sequence());
        } else {
            listed.remove(client);
        }
        return Reply.DONE;
    }
}
