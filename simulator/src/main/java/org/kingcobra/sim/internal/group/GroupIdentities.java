package org.kingcobra.sim.internal.group;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.internal.archive.backup.GroupRecord;
import org.kingcobra.bft.internal.execution.envelope.CheckedEnvelopes;
import org.kingcobra.bft.internal.execution.envelope.ExecutionLimits;
import org.kingcobra.bft.internal.execution.governance.Memberships.MembershipChange;
import org.kingcobra.bft.internal.message.Evidence;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.Envelope;
import org.kingcobra.bft.internal.request.EnvelopeCheck;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.EvidenceCheck;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.request.SignedReplies;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.membership.Authority;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Charter;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.sim.internal.kernel.Keys;
import org.kingcobra.sim.internal.kernel.Keys.RealKeys;
import org.kingcobra.sim.internal.kernel.Keys.SimKeys;
import org.kingcobra.sim.internal.session.Setting;
import org.kingcobra.sim.internal.session.Size;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.sim.workload.Workload;

/** The keys of a simulated group's replicas, clients and authority, with its genesis, membership and limits. */
public final class GroupIdentities {
    /** Small, so that every state has several pages. */
    private static final int PAGE_BYTES = 1024;

    /** The client table has few spare entries, so that a crowd of clients fills it. */
    private static final int SPARE_CLIENT_ENTRIES = 4;

    private static final long REMEMBERED_BYTES_MAX = 256L << 20;

    /** Only a group with a storage limit has the settings for its releases. */
    private static final long STORED_BYTES_MAX = 1L << 30;

    private final Keys keys;
    private final List<Identity> replicas = new ArrayList<>();
    private final List<Identity> clients = new ArrayList<>();
    private final List<Identity> signers = new ArrayList<>();
    private final Genesis genesis;
    private final List<Identity> authority;
    private final Set<ClientId> replicaKeys = new TreeSet<>();
    private Membership membership;
    private final CheckedEnvelopes envelopes;
    private final ExecutionLimits rules;
    private final Map<Long, List<Integer>> skipped = new TreeMap<>();
    private final Map<ByteString, Digest> digests = new HashMap<>(); // never iterated

    GroupIdentities(long seed, SimGroup.Shape shape) {
        RandomStream random = RandomStream.named(seed, "keys");
        keys = shape.deployment().signsForReal() ? new RealKeys(random) : new SimKeys(random);
        for (int replicaId = 0; replicaId < shape.replicas(); replicaId++) {
            replicas.add(keys.identity("replica " + replicaId));
        }
        for (int number = 0; number < shape.size().clients(); number++) {
            String name = "client " + (shape.replicas() + number);
            clients.add(shape.workload()
                    .identity(number, shape.size())
                    .map(keys::known)
                    .orElseGet(() -> client(name, shape.workload(), random)));
        }
        int spares = shape.deployment().spareReplicas();
        int voters = replicas.size() - spares - shape.deployment().standbys();
        List<ClientId> ids = replicas.stream().map(Identity::id).toList();
        Optional<Authority> own = shape.workload()
                .authority(clients.stream().map(Identity::id).toList(), RandomStream.named(seed, "authority"))
                .filter(any -> !shape.deployment().reconfigures());
        boolean needsAuthority = shape.deployment().reconfigures()
                || shape.workload().isUpgraded()
                || shape.workload().switchesRelease()
                || shape.workload().hasCustomers()
                || shape.workload().hasRunawayHandlers();
        authority = own.map(held -> clients.stream()
                        .filter(client -> held.includes(client.id()))
                        .toList())
                .orElseGet(() -> needsAuthority ? List.of(keys.identity("authority")) : List.of());
        replicas.forEach(replica -> replicaKeys.add(replica.id()));
        genesis = new Genesis(
                        Digest.hasher().add(seed).digest().bytes(),
                        ids.subList(0, voters),
                        authority.stream().map(Identity::id).toList(),
                        own.map(Authority::threshold).orElse(authority.size()))
                .withCharter(own.map(held -> charter(held, voters)).orElse(Charter.NONE))
                .withStandbys(ids.subList(voters, ids.size() - spares));
        membership = Membership.first(ConfigurationChain.of(genesis), keys);
        envelopes = new CheckedEnvelopes(new EnvelopeCheck(genesis.groupId(), keys));
        int entries = clients.size() * shape.pace().instances()
                + SPARE_CLIENT_ENTRIES
                + 2 * spares
                + shape.deployment().standbys();
        rules = new ExecutionLimits(
                shape.settings().window(),
                shape.settings().checkpointInterval(),
                entries,
                REMEMBERED_BYTES_MAX,
                PAGE_BYTES,
                shape.workload().switchesRelease() ? STORED_BYTES_MAX : Long.MAX_VALUE);
    }

    /** Each replica has a placeholder until its key is {@linkplain #install installed}. */
    GroupIdentities(GroupSetup setup, SimGroup.Shape shape) {
        GroupConfig config = setup.config();
        keys = setup.keys();
        replicas.addAll(Collections.nCopies(shape.replicas(), keys.identity("vacant")));
        authority = List.of();
        genesis = config.genesis();
        membership = Membership.first(config.chain(), keys)
                .inHistory(config.historyId().orElseThrow());
        envelopes = new CheckedEnvelopes(
                new EnvelopeCheck(genesis.groupId(), keys, config.rules().envelopeBytesMax()));
        rules = GroupRecord.executionLimits(config.rules());
    }

    /** A party runs one voter at most. With fewer parties than replicas, one operator runs them all. */
    private static Charter charter(Authority authority, int replicas) {
        List<String> parties = List.copyOf(authority.parties().values());
        List<String> operators = parties.size() < replicas ? List.of() : parties.subList(0, replicas);
        return new Charter(authority.parties(), operators, new TreeMap<>(), Optional.empty());
    }

    private Identity client(String name, Workload workload, RandomStream random) {
        if (!workload.signsDocuments()) {
            return keys.identity(name);
        }
        Identity real = new RealKeys(random).identity(name);
        signers.add(real);
        return keys.known(real);
    }

    public Keys keys() {
        return keys;
    }

    public Genesis genesis() {
        return genesis;
    }

    public Digest groupId() {
        return membership.group();
    }

    public Digest historyId() {
        return membership.historyId();
    }

    public Identity authority() {
        return authority.get(0);
    }

    /** As many keys of the first authority as a change needs. */
    public List<Identity> approvers() {
        return authority.subList(0, genesis.authorityThreshold());
    }

    public Identity newReplicaKey() {
        Identity identity = keys.identity("replica key " + replicaKeys.size());
        replicaKeys.add(identity.id());
        return identity;
    }

    /** The replica uses this key from its next start. */
    public void install(int replicaId, Identity identity) {
        replicas.set(replicaId, identity);
    }

    /** Verifies a replica's chain as an outsider would. Returns whether it is proven and agrees with all others. */
    boolean learn(ConfigurationChain chain) {
        ConfigurationChain known = membership.chain();
        if (chain.newest().number() > known.newest().number()) {
            membership = membership.knowing(
                    known.extendedBy(chain.linksAfter(known.newest().number()), keys));
        }
        return chain.newest().number() == 0
                || membership.chain().numbered(chain.newest().number()).equals(Optional.of(chain.newest()));
    }

    /** Notes which voters a membership skips as leaders. */
    void learn(MembershipChange ordered) {
        skipped.putIfAbsent(ordered.id(), ordered.skipped());
    }

    public List<Integer> skipped(long membershipId) {
        return skipped.getOrDefault(membershipId, List.of());
    }

    /** The first membership, with all configurations that any replica has reached. */
    public Membership membership() {
        return membership;
    }

    public Identity replica(int replicaId) {
        return replicas.get(replicaId);
    }

    public Identity client(int number) {
        return clients.get(number);
    }

    /** The facts about the run that a workload gets. */
    Setting setting(Size size, LongSupplier passedMicros, long clockMicros) {
        List<ClientId> ids = clients.stream().map(Identity::id).toList();
        return new Setting(genesis, size, ids, signers, keys, passedMicros, clockMicros);
    }

    /** Checks envelopes. The result is the same for all replicas, so they share it. */
    public CheckedEnvelopes envelopes() {
        return envelopes;
    }

    /** Decodes an envelope that must be valid. */
    public Envelope read(ByteString envelope) {
        return envelopes.check(envelope).toOptional().orElseThrow();
    }

    /** A replica's envelope with one core command. */
    public ByteString sign(int replicaId, long operation, ByteString command) {
        return new EnvelopeSigner(groupId(), replica(replicaId))
                .sign(operation, operation, List.of(new RequestedOperation(CoreRequests.TAG, command)));
    }

    /** The cached digest of an envelope. Invariants need it after every batch. */
    Digest digest(ByteString envelope) {
        return digests.computeIfAbsent(envelope, Digest::of);
    }

    public ExecutionLimits rules() {
        return rules;
    }

    public boolean proves(Evidence evidence) {
        return EvidenceCheck.proves(evidence, membership, new EnvelopeCheck(genesis.groupId(), keys));
    }

    /** Whether the replica has signed the answer. */
    public boolean isSignedBy(int replica, SignedReply reply) {
        return SignedReplies.verify(reply, groupId(), membership.chain().newest(), keys)
                .toOptional()
                .filter(signed -> signed.replica() == replica)
                .isPresent();
    }

    /**
     * The envelope, if a replica's key has signed it. Correct replicas sign only core commands; faulty ones sign
     * anything.
     */
    public Optional<Envelope> signedByReplica(ByteString bytes) {
        return envelopes.check(bytes).toOptional().filter(envelope -> replicaKeys.contains(envelope.client()));
    }
}
