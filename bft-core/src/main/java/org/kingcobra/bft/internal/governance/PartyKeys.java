package org.kingcobra.bft.internal.governance;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.PartyUsage;
import org.kingcobra.bft.Permit;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Requester;
import org.kingcobra.bft.crypto.SignatureCheck;
import org.kingcobra.bft.internal.envelope.ExecutionLimits;
import org.kingcobra.bft.internal.text.CoreReason;
import org.kingcobra.bft.membership.AuthorityCommands;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.state.Accounts;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.bft.state.ReplicatedMap;
import org.kingcobra.bft.state.StateSpace;
import org.kingcobra.bft.state.StorageBudget;
import org.kingcobra.bft.state.WorkMeter;

/**
 * The party of each key, and each party's ordered bytes and suspension, as replicated state.
 *
 * <p>A party's replica sees the permits of its rivals before they are ordered, so it could claim their keys first. A claim
 * therefore binds a key only if that key has signed it. A claim without this consent yields to one with it, and gives no right to
 * the key's coins. A bound key stays with its party when it is revoked, or another party could bring a stolen key back.
 */
public final class PartyKeys implements Accounts {
    /** A page of this many permits has at most 16 KiB. */
    private static final int LISTED_MAX = 120;

    private static final int DROPPED_MAX = 2_048;
    private static final int SCAN_STEPS = 4;
    private static final int SIGNATURE_STEPS = 8_192;

    private final Configurations configurations;
    private final WorkMeter work;
    private final ReplicatedMap<ClientId, Permit> permits;
    private final ReplicatedMap<String, Long> keysByParty;
    private final ReplicatedMap<String, Long> orderedBytes;
    private final ReplicatedMap<String, Long> disputableBytes;
    private final ReplicatedMap<String, Boolean> suspended;
    private final int keysPerPartyMax;

    // These two caches follow from the chain of configurations.
    private final Map<ClientId, String> ownKeys = new TreeMap<>();
    private final Map<String, ClientId> accounts = new TreeMap<>();
    private long cachedConfiguration = -1;

    public PartyKeys(StateSpace space, Configurations configurations, ExecutionLimits rules) {
        this.configurations = configurations;
        this.work = space.work();
        this.permits = space.map("clients-of-parties", Codec.CLIENT, RecordCodec.of(Permit.class));
        this.keysByParty = space.map("keys-by-party", Codec.STRING, Codec.LONG);
        this.orderedBytes = space.map("ordered-bytes", Codec.STRING, Codec.LONG);
        this.disputableBytes = space.map("disputable-bytes", Codec.STRING, Codec.LONG);
        this.suspended = space.map("suspended-parties", Codec.STRING, RecordCodec.of(Boolean.class));
        this.keysPerPartyMax = rules.keysPerPartyMax();
    }

    /** Takes over the keys of a recovered group. Its chain stays behind, so the parties' former keys become banned permits. */
    public void inherit(PartyKeys old) {
        old.suspended.view().forEach(suspended::put);
        old.permits.view().values().forEach(this::store);
        old.ownKeys().forEach((key, party) -> {
            if (!ownKeys().containsKey(key)) {
                store(new Permit(key, party, Permit.State.BANNED, /* hasConsented= */ true, key, 0));
            }
        });
    }

    private Configuration newest() {
        return configurations.chain().newest();
    }

    /** The keys with which the parties govern, or have governed. */
    private Map<ClientId, String> ownKeys() {
        if (cachedConfiguration != newest().number()) {
            cachedConfiguration = newest().number();
            ownKeys.clear();
            configurations.chain().newestFirst().forEach(each -> ownKeys.putAll(each.parties()));
        }
        return ownKeys;
    }

    /** The party that holds a key, or has permitted it. A party may have claimed a key that the group has since given an office. */
    public Optional<String> partyOf(ClientId key) {
        Map<ClientId, String> parties = newest().parties();
        if (parties.isEmpty() || ownKeys().containsKey(key) || newest().replicaIdOf(key) >= 0) {
            return Optional.ofNullable(parties.get(key));
        }
        return permits.get(key)
                .filter(permit -> permit.state() == Permit.State.PERMITTED)
                .map(Permit::party)
                .filter(parties::containsValue);
    }

    public Requester requester(ClientId key) {
        return Requester.of(key, partyOf(key));
    }

    /** The party that pays for a key or an account. It also pays for its replicas, and for the timers and leases of revoked keys. */
    public Optional<String> payerOf(ClientId key) {
        if (partyCount() == 0) {
            return Optional.empty();
        } else if (key.isKeyless()) {
            return newest().parties().values().stream()
                    .filter(party -> accountOf(party).equals(key))
                    .findFirst();
        }
        return newest().holder(newest().replicaIdOf(key))
                .map(Configuration.Member::party)
                .or(() -> ownerOf(key))
                .or(() -> permits.get(key).map(Permit::party));
    }

    @Override
    public ClientId of(ClientId key) {
        return partyCount() == 0 || newest().replicaIdOf(key) >= 0
                ? key
                : payerOf(key).map(this::accountOf).orElse(key);
    }

    @Override
    public boolean isSuspended(ClientId key) {
        return suspended.size() > 0 && payerOf(key).filter(suspended::contains).isPresent();
    }

    /** On the authority's command. It may name a former party, whose timers still recur. */
    public Reply setSuspended(String party, boolean suspends) {
        if (!newest().parties().containsValue(party) && !hasLeft(party)) {
            return refused(CoreReason.NO_SUCH_PARTY.with(
                    String.join(", ", newest().parties().values())));
        } else if (suspends == suspended.contains(party)) {
            return refused((suspends ? CoreReason.ALREADY_SUSPENDED : CoreReason.NOT_SUSPENDED).with(party));
        } else if (suspends) {
            suspended.put(party, true);
        } else {
            suspended.remove(party);
        }
        return Reply.DONE;
    }

    public void countOrdered(String party, int bytes, boolean isDisputable) {
        orderedBytes.put(party, orderedBytes.getOrDefault(party, 0L) + bytes);
        if (isDisputable) {
            disputableBytes.put(party, disputableBytes.getOrDefault(party, 0L) + bytes);
        }
    }

    public List<PartyUsage> usage(StorageBudget storage) {
        return newest().parties().values().stream()
                .sorted()
                .map(party -> new PartyUsage(
                        party,
                        keyCount(party),
                        keysPerPartyMax,
                        storage.heldBy(accountOf(party)),
                        orderedBytes.getOrDefault(party, 0L),
                        disputableBytes.getOrDefault(party, 0L),
                        suspended.contains(party)))
                .toList();
    }

    public ClientId accountOf(String party) {
        return accounts.computeIfAbsent(
                party, name -> ClientId.keyless(Digest.of(ByteString.copyFromUtf8("kingcobra party " + name))));
    }

    /** The account in whose turn a key is served. A party's own key has a turn of its own, so it can revoke a client that floods. */
    public ClientId turnOf(ClientId key) {
        return newest().parties().containsKey(key)
                ? key
                : partyOf(key).map(this::accountOf).orElse(key);
    }

    @Override
    public int partyCount() {
        return newest().parties().size();
    }

    /** The party to which a key is bound for good, whether or not the group still serves either. */
    public Optional<String> ownerOf(ClientId key) {
        return Optional.ofNullable(ownKeys().get(key))
                .or(() -> permits.get(key).filter(Permit::hasConsented).map(Permit::party));
    }

    public boolean isBoundClient(ClientId key) {
        return permits.get(key).filter(Permit::hasConsented).isPresent();
    }

    /** Whether this was the name of a party, and is not now. */
    public boolean hasLeft(String party) {
        return (ownKeys().containsValue(party) || keysByParty.contains(party))
                && !newest().parties().containsValue(party);
    }

    boolean isClaimed(ClientId key) {
        return permits.contains(key);
    }

    private long keyCount(String party) {
        return keysByParty.getOrDefault(party, 0L);
    }

    /** On a party's permit. The consent is empty, or the key's signature. */
    Reply permit(Ordered command, ClientId key, ByteString consent, SignatureCheck signatures) {
        String party = partyOf(command.client()).orElseThrow();
        if (!consent.isEmpty()) {
            work.spend(SIGNATURE_STEPS);
            if (!signatures.verify(
                    key, AuthorityCommands.consentTo(configurations.chain().groupId(), command.client()), consent)) {
                return refused(CoreReason.INVALID_CONSENT.with(party));
            }
        }
        Optional<Permit> known = permits.get(key);
        Optional<Permit> own = known.filter(permit -> permit.party().equals(party));
        if (key.isKeyless()
                || configurations.hasUsed(key)
                || known.filter(permit -> permit.state() == Permit.State.BANNED).isPresent()) {
            return refused(CoreReason.KEY_OF_THE_GROUP.with());
        } else if (own.isEmpty() && known.isPresent() && (known.get().hasConsented() || consent.isEmpty())) {
            return refused(
                    known.get().hasConsented()
                            ? CoreReason.KEY_OF_OTHER_PARTY.with(known.get().party())
                            : CoreReason.KEY_NEEDS_CONSENT.with(known.get().party()));
        } else if (own.filter(permit -> permit.state() != Permit.State.DROPPED).isEmpty()
                && keyCount(party) >= keysPerPartyMax) {
            return refused(CoreReason.TOO_MANY_CLIENT_KEYS.with(party, keysPerPartyMax));
        }
        store(new Permit(
                key,
                party,
                Permit.State.PERMITTED,
                !consent.isEmpty() || own.filter(Permit::hasConsented).isPresent(),
                command.client(),
                command.sequence()));
        return Reply.DONE;
    }

    private static Reply refused(String reason) {
        return Reply.refused(CoreStatus.RECONFIGURATION_REFUSED, reason);
    }

    /** Revokes a party's own client, and returns false for any other key. */
    boolean revoke(String party, ClientId key) {
        Optional<Permit> own = permits.get(key)
                .filter(permit -> permit.party().equals(party) && permit.state() != Permit.State.BANNED);
        own.filter(permit -> permit.state() == Permit.State.PERMITTED)
                .ifPresent(permit -> end(permit, Permit.State.REVOKED));
        return own.isPresent();
    }

    void ban(ClientId key) {
        permits.get(key).ifPresent(permit -> end(permit, Permit.State.BANNED));
    }

    private void end(Permit permit, Permit.State state) {
        store(new Permit(permit.key(), permit.party(), state, permit.hasConsented(), permit.issuer(), permit.batch()));
    }

    /**
     * Takes back some permits that a party's former keys have given from a batch on, and returns their number. They stay in the record,
     * so each renewal, which the other parties approve, lets it grow by one quota at most.
     */
    long dropSince(String party, long batch) {
        work.count((long) SCAN_STEPS * permits.size());
        List<Permit> dropped = permits.view().values().stream()
                .filter(permit -> permit.party().equals(party)
                        && permit.batch() >= batch
                        && !newest().isAuthorityKey(permit.issuer()))
                .filter(permit -> permit.state() == Permit.State.PERMITTED || permit.state() == Permit.State.REVOKED)
                .limit(DROPPED_MAX)
                .toList();
        dropped.forEach(permit -> end(permit, Permit.State.DROPPED));
        return dropped.size();
    }

    /** The party's next permits after a key, or its first ones. */
    public Permit.Listing listAfter(String party, Optional<ClientId> last) {
        List<Permit> page = new ArrayList<>();
        Iterator<Permit> rest = last.map(key -> permits.view().tailMap(key, false))
                .orElse(permits.view())
                .values()
                .iterator();
        while (rest.hasNext() && page.size() < LISTED_MAX) {
            work.count(SCAN_STEPS);
            Optional.of(rest.next())
                    .filter(permit -> permit.party().equals(party))
                    .ifPresent(page::add);
        }
        return new Permit.Listing(page);
    }

    private void store(Permit permit) {
        permits.get(permit.key()).ifPresent(old -> count(old, -1));
        permits.put(permit.key(), permit);
        count(permit, 1);
    }

    private void count(Permit permit, int keys) {
        keysByParty.put(permit.party(), keyCount(permit.party()) + (permit.state() == Permit.State.DROPPED ? 0 : keys));
    }
}
