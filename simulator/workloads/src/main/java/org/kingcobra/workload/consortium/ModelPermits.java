package org.kingcobra.workload.consortium;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Permit;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.wire.AuthorityCommandProto;
import org.kingcobra.bft.membership.Authority;
import org.kingcobra.bft.membership.AuthorityCommands;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.state.Codec;

/** Predicts the parties' records of their client keys. It counts a party's quota anew for each permit. */
final class ModelPermits {
    final int keysPerPartyMax;

    private final ModelJournal journal;
    private final Supplier<ConfigurationChain> chain;
    private final Map<ClientId, Permit> permits = new TreeMap<>();

    ModelPermits(ModelJournal journal, GroupConfig.Rules rules, Supplier<ConfigurationChain> chain) {
        this.journal = journal;
        this.chain = chain;
        this.keysPerPartyMax = rules.clientsMax() / Authority.KEYS_MAX;
    }

    /** Before the chain of a recovered group replaces the old one: ban the parties' former keys. */
    void recovered(Configuration first) {
        chain.get()
                .newestFirst()
                .forEach(each -> each.parties().forEach((key, party) -> {
                    if (!first.isAuthorityKey(key)) {
                        journal.put(
                                permits,
                                key,
                                new Permit(key, party, Permit.State.BANNED, /* hasConsented= */ true, key, 0));
                    }
                }));
    }

    Optional<Permit> get(ClientId key) {
        return Optional.ofNullable(permits.get(key));
    }

    /** The party's permits, in the order of their keys. */
    List<Permit> of(String party) {
        return permits.values().stream()
                .filter(each -> each.party().equals(party))
                .toList();
    }

    long quotaUsedBy(String party) {
        return of(party).stream()
                .filter(each -> each.state() != Permit.State.DROPPED)
                .count();
    }

    /** The present party for which the key acts. */
    Optional<String> partyOf(ClientId key) {
        Map<ClientId, String> parties = chain.get().newest().parties();
        return get(key).filter(permit -> permit.state() == Permit.State.PERMITTED && !hasOffice(key))
                .map(Permit::party)
                .filter(parties::containsValue)
                .or(() -> Optional.ofNullable(parties.get(key)));
    }

    /** The party that has ever governed with this key, or has its consent. */
    Optional<String> ownerOf(ClientId key) {
        return chain.get()
                .newestFirst()
                .flatMap(each -> Stream.ofNullable(each.parties().get(key)))
                .findFirst()
                .or(() -> get(key).filter(Permit::hasConsented).map(Permit::party));
    }

    /** The party that owns the key, or has claimed it. */
    Optional<String> payerOf(ClientId key) {
        return ownerOf(key).or(() -> get(key).map(Permit::party));
    }

    private boolean hasOffice(ClientId key) {
        return chain.get().newestFirst().anyMatch(each -> each.isAuthorityKey(key) || each.replicaIdOf(key) >= 0);
    }

    /** The reply to a party's command about its own clients; empty for any other command. */
    Optional<Reply> editOwn(AuthorityCommandProto command, ModelCall call) {
        if (command.hasPermit()) {
            permit(new ClientId(command.getPermit()), command.getConsent(), call);
            return Optional.of(Reply.DONE);
        } else if (command.hasDropPermitsSince()) {
            List<Permit> dropped = of(call.party()).stream()
                    .filter(each -> each.batch() >= command.getDropPermitsSince()
                            && !each.issuer().equals(call.client()))
                    .filter(each -> each.state() != Permit.State.BANNED && each.state() != Permit.State.DROPPED)
                    .toList();
            dropped.forEach(each -> end(each, Permit.State.DROPPED));
            return Optional.of(Reply.done(Codec.LONG.encode((long) dropped.size())));
        }
        Optional<Permit> revoked = of(call.party()).stream()
                .filter(each -> each.key().key().equals(command.getRevoke()) && each.state() != Permit.State.BANNED)
                .findFirst();
        revoked.filter(each -> each.state() != Permit.State.DROPPED).ifPresent(each -> end(each, Permit.State.REVOKED));
        return revoked.map(unused -> Reply.DONE);
    }

    void end(Permit old, Permit.State how) {
        journal.put(
                permits,
                old.key(),
                new Permit(old.key(), old.party(), how, old.hasConsented(), old.issuer(), old.batch()));
    }

    private void permit(ClientId key, ByteString consent, ModelCall call) {
        boolean consents = !consent.isEmpty();
        require(!consents
                || Ed25519.fastest()
                        .verify(key, AuthorityCommands.consentTo(chain.get().groupId(), call.client()), consent));
        require(!key.equals(ClientId.AUTHORITY) && !hasOffice(key));
        Permit old = permits.get(key);
        if (old != null) {
            require(old.state() != Permit.State.BANNED
                    && (old.party().equals(call.party()) || (consents && !old.hasConsented())));
        }
        long usedBefore = quotaUsedBy(call.party());
        journal.put(
                permits,
                key,
                new Permit(
                        key,
                        call.party(),
                        Permit.State.PERMITTED,
                        consents || (old != null && old.hasConsented()),
                        call.client(),
                        call.sequence()));
        require(quotaUsedBy(call.party()) <= Math.max(usedBefore, keysPerPartyMax));
    }

    private static void require(boolean holds) {
        RefusedException.unless(holds, CoreStatus.RECONFIGURATION_REFUSED);
    }
}
