package org.kingcobra.bft.internal.execution.governance;

import static com.google.common.base.Preconditions.checkArgument;
import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Requester;
import org.kingcobra.bft.admin.Permit;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.internal.storage.state.Accounts;
import org.kingcobra.bft.internal.storage.state.Journal;
import org.kingcobra.bft.internal.storage.state.ReplicatedMap;
import org.kingcobra.bft.internal.storage.state.StateSpace;
import org.kingcobra.bft.internal.storage.store.StorageUsage;
import org.kingcobra.bft.internal.text.CoreReason;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.status.PartyUsage;

/** The client and the party of each key, and each party's ordered bytes and suspension, as replicated state.
 *
 * <p>Signatures, connections and sessions belong to keys, but services know only clients. A client's id is its first key. A party is a
 * client too, whose keys the chain of configurations records. Any key of a client stands for that client here, so a signer must first
 * pass {@link #isCurrent}.
 */
public final class PartyKeys implements Accounts {

    private final Configurations configurations;
    private final PermitTable permits;

    /** The parties' keys and ids from before a recovery, which leaves the chain of configurations behind. */
    private final ReplicatedMap<ClientId, String> inheritedKeys;

    private final ReplicatedMap<String, ClientId> inheritedIds;
    private final ReplicatedMap<String, Long> orderedBytes;
    private final ReplicatedMap<String, Long> disputableBytes;
    private final ReplicatedMap<String, Boolean> suspended;

    // These caches follow from the chain of configurations.
    private final Map<ClientId, String> ownKeys = new TreeMap<>();
    private final Map<String, ClientId> accounts = new TreeMap<>();
    private final Map<String, ClientId> ids = new TreeMap<>();
    private long cachedConfiguration = -1;

    public PartyKeys(StateSpace space, Configurations configurations, PermitTable permits) {
        this.configurations = configurations;
        this.permits = permits;
        this.inheritedKeys = space.map("party-keys", Codec.CLIENT, Codec.STRING);
        this.inheritedIds = space.map("party-ids", Codec.STRING, Codec.CLIENT);
        this.orderedBytes = space.map("ordered-bytes", Codec.STRING, Codec.LONG);
        this.disputableBytes = space.map("disputable-bytes", Codec.STRING, Codec.LONG);
        this.suspended = space.map("suspended-parties", Codec.STRING, RecordCodec.of(Boolean.class));
    }

    /** Takes over the parties of a recovered group. */
    public void inherit(PartyKeys old) {
        Stream.concat(
                        newest().authority().stream().flatMap(all -> all.keys().stream()),
                        newest().members().values().stream().map(Configuration.Member::key))
                .forEach(key -> checkArgument(
                        old.mayHoldOffice(key, newest().parties().getOrDefault(key, "")),
                        "key %s belongs to a client or another party, or was replaced: generate a new one",
                        key.abbreviated()));
        for (String party : newest().parties().values()) {
            checkArgument(
                    !old.isFormer(party),
                    "%s is the name of a former party, whose clients and coins the new one would get: choose another name, or"
                            + " recover without it and then run govern admit --returning",
                    party);
        }
        old.suspended.view().forEach(suspended::put);
        old.ownKeys().forEach(inheritedKeys::put);
        old.ids.forEach(inheritedIds::put);
        clearCache();
    }

    /** Whether a party has had this name, and no longer belongs to the group. */
    public boolean isFormer(String party) {
        return ownKeys().containsValue(party) && !newest().parties().containsValue(party);
    }

    public boolean hasReplacedKeys() {
        return permits.hasSuccessorKeys() || ownKeys().size() > ids.size();
    }

    /** Must follow a restore. */
    public void clearCache() {
        cachedConfiguration = -1;
        permits.clearCache();
    }

    /** Whether a key can govern or run a replica without taking over another client. The party is empty for other offices than its own key. */
    public boolean mayHoldOffice(ClientId key, String party) {
        return isCurrent(key)
                && (party.isEmpty() || ownKeys().getOrDefault(key, party).equals(party))
                && permits.find(key)
                        .map(permit -> party.isEmpty() && permit.party().isEmpty() && permit.replacements() == 0)
                        .orElse(true);
    }

    private Configuration newest() {
        return configurations.chain().newest();
    }

    /** The keys with which the parties govern, or have governed. */
    private Map<ClientId, String> ownKeys() {
        if (cachedConfiguration != newest().number()) {
            cachedConfiguration = newest().number();
            ownKeys.clear();
            ids.clear();
            configurations
                    .chain()
                    .newestFirst()
                    .forEach(each -> each.parties().forEach((key, party) -> {
                        ownKeys.put(key, party);
                        ids.put(party, key);
                    }));
            ownKeys.putAll(inheritedKeys.view());
            ids.putAll(inheritedIds.view());
        }
        return ownKeys;
    }

    /** The id of the client whose current or former key this is. */
    public ClientId clientOf(ClientId key) {
        String party = ownKeys().get(key);
        return party != null
                ? requireNonNull(ids.get(party))
                : permits.find(key).map(Permit::client).orElse(key);
    }

    /** The key that signs for a client now. It is keyless for a party that has left, whose id may be a stolen key. */
    public ClientId keyOf(ClientId client) {
        String party = ownKeys().get(client);
        if (party == null) {
            return permits.find(client).map(Permit::key).orElse(client);
        }
        return newest().authority().stream()
                .flatMap(all -> all.keys().stream())
                .filter(key -> party.equals(ownKeys.get(key)))
                .findFirst()
                .orElseGet(() -> accountOf(party));
    }

    /** False for a key that was replaced, or whose party has left. */
    public boolean isCurrent(ClientId key) {
        return ownKeys().containsKey(key)
                ? newest().isAuthorityKey(key)
                : keyOf(key).equals(key);
    }

    /** Whether a party or a replica has ever had this key, or the group is about to give it an office. */
    public boolean isPartyOrReplica(ClientId key) {
        return ownKeys().containsKey(key)
                || configurations.chain().lastWith(key).isPresent()
                || configurations.isDesignated(key);
    }

    /** The present party that is this client, or permits it. */
    public Optional<String> partyOf(ClientId client) {
        if (partyCount() == 0 || newest().replicaIdOf(client) >= 0) {
            return Optional.empty();
        }
        return Optional.ofNullable(ownKeys().get(client))
                .or(() -> permits.find(client)
                        .filter(permit -> permit.state() == Permit.State.PERMITTED)
                        .map(Permit::party))
                .filter(party -> newest().parties().containsValue(party));
    }

    /** The party for which a key can sign. */
    public Optional<String> partyOfSigner(ClientId key) {
        return partyOf(key).filter(party -> isCurrent(key));
    }

    /** See {@link Requester#mayView}. */
    public boolean mayView(ClientId reader, ClientId client) {
        return reader.equals(client)
                || reader.equals(ClientId.AUTHORITY)
                || (viewsParty(reader) && (partyCount() == 0 || partyOf(reader).equals(ownerOf(client))));
    }

    /** See {@link Requester#viewsParty}. */
    public boolean viewsParty(ClientId reader) {
        boolean isOfAuthority = newest().isAuthorityKey(keyOf(reader));
        if (reader.equals(ClientId.AUTHORITY) || (isOfAuthority && partyCount() == 0)) {
            return true;
        }
        // A viewer keeps its role after its party or the group's one owner has left, and must then see nothing.
        return (isOfAuthority || isViewer(reader))
                && (partyCount() == 0
                        ? ownerOf(reader).isEmpty()
                        : partyOf(reader).isPresent());
    }

    /** See {@link Requester#isStaffOf}. */
    public boolean isStaffOf(ClientId reader, ClientId client) {
        boolean isStaff = viewsParty(reader)
                || permits.find(reader)
                        .filter(permit ->
                                permit.state() == Permit.State.PERMITTED && permit.role() == Permit.Role.CLIENT)
                        .isPresent();
        return isStaff && (partyCount() == 0 || partyOf(reader).equals(ownerOf(client)));
    }

    /** Whether a client has the role of a viewer. An office in the authority overrides that role. */
    public boolean isViewer(ClientId client) {
        return permits.find(client)
                .filter(permit -> permit.role() == Permit.Role.VIEWER && !newest().isAuthorityKey(permit.key()))
                .isPresent();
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
                .or(() -> ownerOf(key));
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

    public List<PartyUsage> usage(Journal journal, Shares shares) {
        return newest().parties().values().stream()
                .sorted()
                .map(party -> new PartyUsage(
                        party,
                        permits.count(party),
                        StorageUsage.of(journal).heldBy(accountOf(party)),
                        shares.shareOf(party).of(journal.storage().bytesMax()),
                        orderedBytes.getOrDefault(party, 0L),
                        disputableBytes.getOrDefault(party, 0L),
                        suspended.contains(party)))
                .toList();
    }

    public ClientId accountOf(String party) {
        return accounts.computeIfAbsent(party, PartyKeys::deriveAccount);
    }

    static ClientId deriveAccount(String party) {
        return ClientId.keyless(Digest.of(ByteString.copyFromUtf8("kingcobra party " + party)));
    }

    /** The account in whose turn a key is served. A party's own key has a turn of its own, so it can revoke a client that floods. */
    public ClientId turnOf(ClientId key) {
        return newest().parties().containsKey(key)
                ? key
                : partyOfSigner(key).map(this::accountOf).orElse(key);
    }

    @Override
    public int partyCount() {
        return newest().parties().size();
    }

    /** The party of a client, whether or not the group still serves either. */
    public Optional<String> ownerOf(ClientId client) {
        return Optional.ofNullable(ownKeys().get(client))
                .or(() -> permits.find(client).map(Permit::party).filter(party -> !party.isEmpty()));
    }

    /** Whether this was the name of a party, and is not now. */
    public boolean hasLeft(String party) {
        return ownKeys().containsValue(party) && !newest().parties().containsValue(party);
    }

    private static Reply refused(String reason) {
        return Reply.refused(CoreStatus.RECONFIGURATION_REFUSED, reason);
    }
}
