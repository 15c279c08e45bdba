package org.kingcobra.bft.internal.execution.governance;

import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Requester;
import org.kingcobra.bft.admin.Permit;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.internal.storage.state.ReplicatedCell;
import org.kingcobra.bft.internal.storage.state.ReplicatedMap;
import org.kingcobra.bft.internal.storage.state.StateSpace;
import org.kingcobra.bft.internal.text.CoreReason;
import org.kingcobra.bft.internal.wire.ClientPolicyProto;
import org.kingcobra.bft.membership.ClientPolicy;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Genesis;

/** Decides which keys the group serves. It keeps the {@link ClientPolicy} as replicated state. */
public final class PermittedClients {

    private final Configurations configurations;
    private final ReplicatedCell<ClientPolicyProto> policy;

    private final PermitTable permits;

    /** The keys of the authorities before a recovery, each with a configuration that had it. */
    private final ReplicatedMap<ClientId, Long> formerAuthority;

    private final PartyKeys parties;

    private final Genesis genesis;

    public PermittedClients(
            Genesis genesis, StateSpace space, Configurations configurations, PartyKeys parties, PermitTable permits) {
        this.genesis = genesis;
        this.parties = parties;
        this.configurations = configurations;
        this.policy = space.cell(
                "client-policy",
                Codec.message(ClientPolicyProto.parser(), same -> same, same -> same),
                ClientPolicyProto.newBuilder()
                        .setRestricted(genesis.listsClients()
                                || !genesis.charter().parties().isEmpty())
                        .build());
        this.permits = permits;
        this.formerAuthority = space.map("former-authority", Codec.CLIENT, Codec.LONG);
    }

    /** Takes over the policy of a recovered group, unless the new genesis lists the clients. */
    public void inherit(PermittedClients old) {
        policy.set(genesis.listsClients() ? policy.get() : old.policy.get());

        old.formerAuthority.view().forEach(formerAuthority::put);
        old.configurations
                .chain()
                .newestFirst()
                .forEach(each -> each.authority()
                        .ifPresent(
                                authority -> authority.keys().forEach(key -> formerAuthority.put(key, each.number()))));
    }

    /** See {@link Requester#hasRoleOf}. */
    public ClientId roleHolder(ClientId key) {
        return hasLeftAuthority(key) ? ClientId.AUTHORITY : parties.clientOf(key);
    }

    private boolean hasLeftAuthority(ClientId key) {
        return !configurations.chain().newest().isAuthorityKey(parties.keyOf(key))
                && (formerAuthority.contains(key)
                        || configurations.chain().newestFirst().anyMatch(each -> each.isAuthorityKey(key)));
    }

    /** Whether the group accepts what this key signs. */
    public boolean permits(ClientId key) {
        return hasOffice(key)
                || (parties.isCurrent(key) && isAdmitted(key) && !isRevoked(key) && !parties.isSuspended(key));
    }

    /** Whether the group serves only the clients that have a permit. */
    public boolean isRestricted() {
        return policy.get().getRestricted();
    }

    private boolean hasOffice(ClientId key) {
        Configuration newest = configurations.chain().newest();
        return newest.isAuthorityKey(key) || newest.replicaIdOf(key) >= 0;
    }

    private boolean isAdmitted(ClientId client) {
        return !isRestricted()
                || parties.ownerOf(client).isPresent()
                || permits.find(client)
                        .filter(permit -> permit.state() != Permit.State.UNLISTED)
                        .isPresent();
    }

    /** See {@code Invocation.isKnown}. */
    public boolean isKnown(ClientId client) {
        return parties.clientOf(client).equals(client)
                && (isAdmitted(client)
                        || client.equals(ClientId.AUTHORITY)
                        || configurations.chain().newest().isAuthorityKey(client));
    }

    /** The reply to a key that has no permit, was replaced, or whose party is suspended. */
    public Reply refusalOf(ClientId key) {
        if (!parties.isCurrent(key) && !parties.keyOf(key).isKeyless()) {
            return Reply.refused(CoreStatus.CLIENT_NOT_PERMITTED, CoreReason.KEY_REPLACED.with());
        }
        return parties.isSuspended(key)
                ? Reply.refused(CoreStatus.CLIENT_NOT_PERMITTED, CoreReason.PARTY_SUSPENDED.with())
                : Reply.refused(CoreStatus.CLIENT_NOT_PERMITTED);
    }

    /** Whether a client has lost its permit, or its party has left. */
    public boolean isRevoked(ClientId client) {
        boolean hasEnded = permits.find(client)
                .map(Permit::state)
                .filter(state -> state != Permit.State.PERMITTED && state != Permit.State.UNLISTED)
                .isPresent();
        return (hasEnded || parties.ownerOf(client).filter(parties::hasLeft).isPresent())
                && !hasOffice(parties.keyOf(client));
    }

    public Reply serve(ClientPolicyProto wanted) {
        policy.set(ClientPolicyProto.newBuilder()
                .setRestricted(wanted.getRestricted())
                .build());
        return Reply.DONE;
    }

    /** An owner that gives up its key becomes a client, so that it learns the outcome. Its command is its consent. */
    public void keepServing(Ordered handover) {
        permits.put(Permit.unlisted(handover.client())
                .with(Permit.State.PERMITTED, Permit.Role.CLIENT)
                .issuedBy(ClientId.AUTHORITY, handover.sequence()));
    }
}
