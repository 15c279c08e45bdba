package org.kingcobra.sim.internal.model;

import static java.util.Objects.requireNonNull;
import static org.kingcobra.sim.internal.model.CoreRefusal.require;

import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.admin.ClientRequests;
import org.kingcobra.bft.admin.ClientRequests.AssignRole;
import org.kingcobra.bft.admin.ClientRequests.ClientOf;
import org.kingcobra.bft.admin.ClientRequests.DropPermits;
import org.kingcobra.bft.admin.ClientRequests.ListPermits;
import org.kingcobra.bft.admin.ClientRequests.PermitClient;
import org.kingcobra.bft.admin.ClientRequests.PermitOf;
import org.kingcobra.bft.admin.ClientRequests.PermitPage;
import org.kingcobra.bft.admin.ClientRequests.ReinstateClient;
import org.kingcobra.bft.admin.ClientRequests.ReplaceKey;
import org.kingcobra.bft.admin.ClientRequests.RevokeClient;
import org.kingcobra.bft.admin.ClientRequests.SetAllowance;
import org.kingcobra.bft.admin.Permit;
import org.kingcobra.bft.admin.Permit.KeyRecovery;
import org.kingcobra.bft.admin.Permit.Role;
import org.kingcobra.bft.admin.Permit.State;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.util.wire.CoreCommandProto.CommandCase;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.SignatureCheck;
import org.kingcobra.bft.schema.RecordCodec;

/**
 * The model of clients, their keys and their permits (docs/explanation/parties.md). The {@link CoreModel} and the workload
 * {@code consortium} share it. It knows no storage quota.
 */
public final class ModelPermits {

    private static final List<Class<? extends Request<?>>> REQUESTS = List.of(
            PermitClient.class,
            RevokeClient.class,
            ReinstateClient.class,
            ReplaceKey.class,
            AssignRole.class,
            SetAllowance.class,
            DropPermits.class,
            ClientOf.class,
            PermitOf.class,
            ListPermits.class);

    private static final Set<CommandCase> QUESTIONS = EnumSet.of(
            CommandCase.READ,
            CommandCase.RECALL,
            CommandCase.MEMBERSHIP_STATUS,
            CommandCase.LINKS_AFTER,
            CommandCase.FAULT_RECORD,
            CommandCase.REPORTED_REPLICAS,
            CommandCase.EVIDENCE_OF,
            CommandCase.PROPOSALS_AFTER,
            CommandCase.PARTY_USAGE,
            CommandCase.ERASURE);
    private static final int LISTED_MAX = 128;

    private final SignatureCheck signatures;
    private final Consumer<Runnable> undos;

    /** Each version of each record, the newest first. So it also has the former keys. */
    private final ArrayDeque<Permit> versions = new ArrayDeque<>();

    private final Map<ClientId, String> partyKeys = new TreeMap<>();
    private final Map<String, ClientId> partyIds = new TreeMap<>();
    private final Map<String, Long> allowances = new TreeMap<>();
    private final Set<ClientId> replicaKeys = new TreeSet<>();
    private Digest groupId;
    private Configuration newest;
    private Configuration proposed;

    /** @param undos takes the reversal of each change of a permit */
    public ModelPermits(Digest groupId, Configuration first, SignatureCheck signatures, Consumer<Runnable> undos) {
        this.signatures = signatures;
        this.undos = undos;
        this.groupId = groupId;
        this.newest = first;
        this.proposed = first;
        follow(groupId, first);
    }

    /** On a proposed configuration: its keys can no longer become clients' keys. */
    void reserve(Configuration next) {
        proposed = next;
        next.members().values().forEach(member -> replicaKeys.add(member.key()));
    }

    /** On an endorsed configuration, or on the first one of a recovered group. */
    public void follow(Digest group, Configuration next) {
        groupId = group;
        newest = next;
        reserve(next);
        partyKeys.putAll(next.parties());
        next.parties().forEach((key, party) -> partyIds.putIfAbsent(party, key));
    }

    /** The record of the client whose current or former key this is. */
    public Optional<Permit> find(ClientId key) {
        return versions.stream()
                .filter(each -> each.key().equals(key) || each.client().equals(key))
                .findFirst()
                .flatMap(any -> versions.stream()
                        .filter(each -> each.client().equals(any.client()))
                        .findFirst());
    }

    private Permit recordOf(ClientId key) {
        return find(key).orElse(Permit.unlisted(key));
    }

    /** The party's permits, in the order of their clients. */
    public List<Permit> of(String party) {
        Map<ClientId, Permit> current = new TreeMap<>();
        versions.forEach(each -> current.putIfAbsent(each.client(), each));
        return current.values().stream().filter(each -> isOf(party, each)).toList();
    }

    private static boolean isOf(String party, Permit permit) {
        return permit.state() != State.UNLISTED && permit.party().equals(party);
    }

    public ClientId clientOf(ClientId key) {
        String party = partyKeys.get(key);
        return party == null ? recordOf(key).client() : requireNonNull(partyIds.get(party));
    }

    /** The key that signs for a client other than a party. */
    public ClientId keyOf(ClientId client) {
        return recordOf(client).key();
    }

    /** False for a replaced key, and for that of a former party. */
    public boolean isCurrent(ClientId key) {
        return partyKeys.containsKey(key)
                ? newest.isAuthorityKey(key)
                : keyOf(key).equals(key);
    }

    /** The party of a key's client, also after a revocation or an expulsion. */
    public Optional<String> ownerOf(ClientId key) {
        return Optional.of(partyKeys.getOrDefault(key, recordOf(key).party())).filter(party -> !party.isEmpty());
    }

    /** The present party for which a key's client acts. */
    public Optional<String> partyOf(ClientId key) {
        return ownerOf(key)
                .filter(party -> partyKeys.containsKey(key) || recordOf(key).state() == State.PERMITTED)
                .filter(party -> !hasLeft(party));
    }

    /** The present party for which a key can sign. */
    public Optional<String> partyOfSigner(ClientId key) {
        return partyOf(key).filter(party -> isCurrent(key));
    }

    /** Whether the group refuses the commands of a key's client because of its role. */
    public boolean isViewer(ClientId key) {
        return recordOf(key).role() == Role.VIEWER && !governs(keyOf(key));
    }

    /** Whether the group refuses this operation because a viewer signs or sends it. */
    public boolean refusesViewer(ClientId key, RequestedOperation operation) {
        return isViewer(key)
                && (operation.service() != CoreRequests.TAG
                        || !QUESTIONS.contains(
                                CoreModel.parse(operation.payload()).getCommandCase()));
    }

    /** The party whose data a key reads. One owner has an empty name. */
    public Optional<String> viewedBy(ClientId key) {
        return governs(key)
                ? Optional.of(governedBy(key))
                : Optional.of(recordOf(key).party()).filter(party -> isViewer(key) && !hasLeft(party));
    }

    private boolean hasLeft(String party) {
        return party.isEmpty() ? !newest.parties().isEmpty() : !newest.parties().containsValue(party);
    }

    /** Whether the group serves a key without an office, unless its party is suspended. */
    boolean admits(ClientId key, boolean isRestricted) {
        Permit permit = recordOf(key);
        return isCurrent(key)
                && ownerOf(key).filter(this::hasLeft).isEmpty()
                && (permit.state() == State.PERMITTED || (permit.state() == State.UNLISTED && !isRestricted));
    }

    /** Whether a key can join the authority without taking over another client. One owner has an empty party. */
    boolean mayGovern(ClientId key, String party) {
        return isCurrent(key)
                && (party.isEmpty()
                        ? recordOf(key).party().isEmpty() && recordOf(key).replacements() == 0
                        : find(key).isEmpty()
                                && partyKeys.getOrDefault(key, party).equals(party));
    }

    /** An owner that gives up its key becomes a client. */
    void keepServing(ClientId key, long batch) {
        put(new Permit(key, key, "", State.PERMITTED, Role.CLIENT, KeyRecovery.NONE, 0, ClientId.AUTHORITY, batch, 0));
    }

    /** The request in a payload, if it is about clients. */
    public static Optional<Request<?>> requestIn(ByteString payload) {
        return NamedRequest.decode(payload)
                .filter(named -> named.name().startsWith(ClientRequests.NAME + "."))
                .flatMap(named -> REQUESTS.stream()
                        .<Request<?>>flatMap(type -> NamedRequest.decode(payload, type).stream())
                        .findFirst());
    }

    /** Whether it is a ban, or a command of a single owner's authority. */
    public boolean needsApprovals(ClientId sender, Request<?> request) {
        String party = newest.parties().get(sender);
        return party == null
                ? newest.isAuthorityKey(sender) && !(request instanceof Query)
                : request instanceof RevokeClient revoke
                        && find(revoke.client())
                                .filter(other -> !isOf(party, other))
                                .isPresent();
    }

    /** As {@link #apply}, with a refusal as a reply that lacks its reason. */
    public Reply answer(ClientId sender, Request<?> request, long batch) {
        try {
            return Reply.done(apply(sender, request, batch));
        } catch (CoreRefusal.BrokenRule broken) {
            return Reply.refused(broken.refusal.status());
        }
    }

    /** Executes a request of a current key or of {@link ClientId#AUTHORITY}, and returns its result. */
    ByteString apply(ClientId sender, Request<?> request, long batch) {
        switch (request) {
            case PermitClient permit -> {
                return encode(permit, permit(sender, permit, batch));
            }
            case ClientOf query -> {
                return encode(query, clientOf(query.key().asId()));
            }
            case PermitOf query -> {
                return encode(query, find(query.client()).filter(permit -> sees(sender, permit)));
            }
            case ListPermits list -> {
                return encode(
                        list, page(viewedBy(sender).orElseGet(() -> governedBy(sender)), list.after(), any -> true));
            }
            case DropPermits drop -> {
                PermitPage dropped = page(
                        governedBy(sender),
                        drop.after(),
                        each -> each.batch() >= drop.sinceBatch() && afterDrop(each) != each.state());
                dropped.permits()
                        .forEach(
                                each -> change(each, afterDrop(each), roleAfterEnd(each), each.issuer(), each.batch()));
                return encode(drop, dropped);
            }
            case RevokeClient revoke -> revoke(sender, recordOf(revoke.client()), batch);
            case ReinstateClient reinstate -> reinstate(sender, recordOf(reinstate.client()), batch);
            case AssignRole assign -> {
                Permit old = recordOf(assign.client());
                require(
                        isOf(governedBy(sender), old) && old.state() == State.PERMITTED,
                        CoreRefusal.CLIENT_IS_NOT_LISTED);
                change(old, old.state(), assign.role(), sender, batch);
            }
            case SetAllowance set -> setAllowance(governedBy(sender), set);
            default -> replace(sender, (ReplaceKey) request, batch);
        }
        return RecordCodec.of(Answer.Done.class).encode(Answer.Done.DONE);
    }

    @SuppressWarnings("unchecked") // The codec is that of the request's answer.
    private static <A> ByteString encode(Request<A> request, A answer) {
        return ((RecordCodec<A>) NamedRequest.answerCodec(request.getClass())).encode(answer);
    }

    private ClientId permit(ClientId sender, PermitClient request, long batch) {
        ClientId key = request.key().asId();
        String party = request.party();
        Permit old = recordOf(key);
        boolean isApproved = sender.equals(ClientId.AUTHORITY);
        require(isApproved || hasRole(sender, party, Role.REGISTRAR), CoreRefusal.PERMIT_OF_NO_REGISTRAR);
        require(party.isEmpty() || !hasLeft(party), CoreRefusal.PERMIT_FOR_NO_PARTY);
        boolean returns = isOf(party, old) && old.state() != State.PERMITTED;
        Digest statement = PermitClient.statement(groupId, party, request.recovery());
        require(returns || signatures.verify(key, statement, request.consent()), CoreRefusal.PERMIT_WITHOUT_CONSENT);
        require(party.isEmpty() ? !isReserved(key) : !isOfGroup(key), CoreRefusal.PERMIT_OF_THE_GROUPS_KEY);
        require(old.key().equals(key), CoreRefusal.PERMIT_OF_A_FORMER_KEY);
        require(isApproved || old.state() != State.BANNED, CoreRefusal.CLIENT_IS_BANNED);
        require(!returns || (governs(sender) && request.consent().isEmpty()), CoreRefusal.PERMIT_OF_A_REVOKED_CLIENT);
        boolean mayMove = hasLeft(old.party()) && (isApproved || old.state() == State.PERMITTED);
        require(old.state() == State.UNLISTED || isOf(party, old) || mayMove, CoreRefusal.PERMIT_OF_ANOTHERS_KEY);
        require(
                old.state() == State.UNLISTED || old.recovery() == request.recovery(),
                CoreRefusal.PERMIT_CHANGES_THE_RECOVERY);
        if (returns) {
            change(old, State.PERMITTED, old.role(), sender, batch);
        } else if (!isOf(party, old)) {
            long count = old.replacements();
            Role role = governs(sender) ? Role.CLIENT : Role.CUSTOMER;
            put(new Permit(
                    old.client(), key, party, State.PERMITTED, role, request.recovery(), 0, sender, batch, count));
        } else if (governs(sender) && old.role() == Role.CUSTOMER && !isOfGroup(old.issuer())) {
            change(old, State.PERMITTED, Role.CLIENT, sender, batch);
        }
        return old.client();
    }

    private void reinstate(ClientId sender, Permit old, long batch) {
        boolean isApproved = sender.equals(ClientId.AUTHORITY);
        require(old.state() != State.UNLISTED && !hasLeft(old.party()), CoreRefusal.CLIENT_IS_NOT_LISTED);
        require(isApproved || manages(sender, old), CoreRefusal.REVOCATION_OF_NO_REGISTRAR);
        require(isApproved || old.state() != State.BANNED, CoreRefusal.CLIENT_IS_BANNED);
        if (old.state() != State.PERMITTED) {
            change(old, State.PERMITTED, old.role(), sender, batch);
        }
    }

    /** Whether services treat a client as revoked. */
    public boolean isRevoked(ClientId client) {
        return isViewer(client)
                || ((hasEnded(recordOf(client))
                                || ownerOf(client).filter(this::hasLeft).isPresent())
                        && !governs(keyOf(client)));
    }

    private static boolean hasEnded(Permit permit) {
        return permit.state() != State.PERMITTED && permit.state() != State.UNLISTED;
    }

    /** How often the revocation of a client has ended. */
    public long reinstatements(ClientId client) {
        List<Permit> newestFirst =
                versions.stream().filter(each -> each.client().equals(client)).toList();
        return IntStream.range(1, newestFirst.size())
                .filter(i -> hasEnded(newestFirst.get(i)) && !hasEnded(newestFirst.get(i - 1)))
                .count();
    }

    /** Whether a party has had this name, and no longer belongs to the group. */
    boolean isFormer(String party) {
        return partyIds.containsKey(party) && hasLeft(party);
    }

    private static Role roleAfterEnd(Permit old) {
        return old.role() == Role.CUSTOMER ? Role.CUSTOMER : Role.CLIENT;
    }

    private void setAllowance(String party, SetAllowance request) {
        require(request.bytes() == 0 || request.bytes() >= 1_024, CoreRefusal.ALLOWANCE_TOO_SMALL);
        if (request.client().isPresent()) {
            Permit old = recordOf(request.client().get());
            require(isOf(party, old), CoreRefusal.CLIENT_IS_NOT_LISTED);
            put(old.withAllowance(request.bytes()));
        } else {
            long before = allowances.getOrDefault(party, 0L);
            allowances.put(party, request.bytes());
            undos.accept(() -> allowances.put(party, before));
        }
    }

    /** The allowance that a client's party has set, or 0 for the default. It is empty for a client without one. */
    public Optional<Long> allowanceOf(ClientId client) {
        Permit permit = recordOf(client);
        return permit.allowanceBytes() > 0
                ? Optional.of(permit.allowanceBytes())
                : Optional.of(allowances.getOrDefault(permit.party(), 0L)).filter(any -> permit.isCustomer());
    }

    private void revoke(ClientId sender, Permit old, long batch) {
        boolean bans = sender.equals(ClientId.AUTHORITY) && !old.party().isEmpty();
        require(old.state() != State.UNLISTED, CoreRefusal.CLIENT_IS_NOT_LISTED);
        require(bans || manages(sender, old), CoreRefusal.REVOCATION_OF_NO_REGISTRAR);
        if (bans) {
            change(old, State.BANNED, roleAfterEnd(old), sender, batch);
        } else if (old.state() == State.PERMITTED) {
            change(old, State.REVOKED, roleAfterEnd(old), old.issuer(), old.batch());
        }
    }

    private void replace(ClientId sender, ReplaceKey request, long batch) {
        Permit old = recordOf(request.client());
        ClientId key = request.newKey().asId();
        boolean isOwn = sender.equals(old.key());
        require(clientOf(request.client()).equals(request.client()), CoreRefusal.REPLACEMENT_FOR_A_LATER_KEY);
        require(!isOfGroup(old.key()), CoreRefusal.REPLACEMENT_OF_THE_GROUPS_KEY);
        require(isOwn || manages(sender, old), CoreRefusal.REPLACEMENT_OF_NO_REGISTRAR);
        require(old.state() != State.BANNED, CoreRefusal.CLIENT_IS_BANNED);
        require(isOwn || old.recovery() == KeyRecovery.BY_PARTY, CoreRefusal.REPLACEMENT_NOT_AGREED);
        require(
                signatures.verify(key, ReplaceKey.statement(groupId, old.client()), request.proof()),
                CoreRefusal.REPLACEMENT_WITHOUT_PROOF);
        if (!key.equals(old.key())) {
            require(find(key).isEmpty() && !isOfGroup(key), CoreRefusal.REPLACEMENT_BY_A_USED_KEY);
            State state = old.state() == State.DROPPED ? State.REVOKED : old.state();
            put(new Permit(
                    old.client(),
                    key,
                    old.party(),
                    state,
                    old.role(),
                    old.recovery(),
                    old.allowanceBytes(),
                    isOwn ? old.issuer() : sender,
                    isOwn ? old.batch() : batch,
                    old.replacements() + 1));
        }
    }

    private PermitPage page(String party, Optional<ClientId> named, Predicate<Permit> filter) {
        Optional<ClientId> after = named.map(this::clientOf);
        List<Permit> found = of(party).stream()
                .filter(each -> after.isEmpty() || each.client().compareTo(after.get()) > 0)
                .filter(filter)
                .limit(LISTED_MAX)
                .toList();
        Optional<ClientId> next = found.stream()
                .skip(LISTED_MAX - 1)
                .map(Permit::client)
                .filter(last -> versions.stream().anyMatch(each -> each.client().compareTo(last) > 0))
                .findFirst();
        return new PermitPage(found, next);
    }

    private State afterDrop(Permit permit) {
        ClientId key = permit.issuer();
        Permit issuer = recordOf(key);
        if (governs(key)
                || (issuer.isRegistrar() && (issuer.key().equals(key) || issuer.batch() < permit.batch()))
                || List.of(State.BANNED, State.DROPPED).contains(permit.state())) {
            return permit.state();
        }
        boolean isApproved = permit.party().isEmpty() || isOfGroup(key) || issuer.state() == State.BANNED;
        return isApproved ? State.DROPPED : State.REVOKED;
    }

    private boolean sees(ClientId reader, Permit permit) {
        return clientOf(reader).equals(permit.client())
                || hasRole(reader, permit.party(), Role.REGISTRAR)
                || viewedBy(reader)
                        .filter(party -> party.isEmpty() || party.equals(permit.party()))
                        .isPresent();
    }

    private boolean manages(ClientId sender, Permit client) {
        return hasRole(sender, client.party(), Role.RECOVERY_REGISTRAR)
                && (client.role() == Role.CUSTOMER || governs(sender));
    }

    private boolean hasRole(ClientId sender, String party, Role least) {
        Permit own = recordOf(sender);
        return (governs(sender) && governedBy(sender).equals(party))
                || (isOf(party, own)
                        && own.role() != Role.VIEWER
                        && own.role().compareTo(least) >= 0
                        && !hasLeft(party));
    }

    private boolean governs(ClientId key) {
        return key.equals(ClientId.AUTHORITY) || newest.isAuthorityKey(key);
    }

    private String governedBy(ClientId sender) {
        require(governs(sender), CoreRefusal.REQUEST_OF_NO_PARTY);
        return newest.parties().getOrDefault(sender, "");
    }

    private boolean isOfGroup(ClientId key) {
        return governs(key) || isReserved(key);
    }

    private boolean isReserved(ClientId key) {
        return partyKeys.containsKey(key)
                || replicaKeys.contains(key)
                || proposed.parties().containsKey(key)
                || (proposed.isAuthorityKey(key) && !governs(key));
    }

    private void change(Permit old, State state, Role role, ClientId issuer, long batch) {
        put(old.with(state, role).issuedBy(issuer, batch));
    }

    private void put(Permit next) {
        versions.push(next);
        undos.accept(versions::pop);
    }
}
