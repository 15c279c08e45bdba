package org.kingcobra.sim.internal.start;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.internal.node.replica.BootToken;
import org.kingcobra.bft.internal.node.replica.BootstrapProof;
import org.kingcobra.bft.internal.storage.Release;
import org.kingcobra.bft.internal.util.wire.FrameKind;
import org.kingcobra.bft.internal.util.wire.LinkHistory;
import org.kingcobra.bft.internal.util.wire.LinkWitness;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.sim.internal.byzantine.Votes;
import org.kingcobra.sim.random.RandomStream;

/**
 * The Byzantine replicas during a start. They collude, and remember every token and proof that they have seen. Each run
 * selects the kinds of frames that they falsify.
 */
final class ByzantineStartup {
    private static final List<FrameKind> KINDS =
            List.of(FrameKind.BOOT_TOKEN, FrameKind.WITNESS, FrameKind.HISTORY, FrameKind.BOOTSTRAP);

    /**
     * The age of a link until which they send frames that nothing asks for. Later the other behaviors get their turn.
     */
    private static final int UNASKED_TICKS = 24;

    private static final Slot FIRST_SLOT = new Slot(0, 0, 1);
    private static final long FAR_SEQUENCE = 1 << 20;

    private final BootMachines site;
    private final BootstrapOracle oracle;
    private final RandomStream random;
    private final Genesis genesis;
    private final Set<FrameKind> falsified = EnumSet.noneOf(FrameKind.class);

    /** The true tokens of each replica, the newest last. */
    private final Map<Integer, List<ByteString>> tokens = new TreeMap<>();

    private final List<BootstrapProof> proofs = new ArrayList<>();
    private final List<BootstrapProof> heldBack = new ArrayList<>();
    private final List<Vote> votes = new ArrayList<>();
    private final List<ByteString> proposed = new ArrayList<>();
    private Optional<Batch> lastProposal = Optional.empty();

    ByzantineStartup(BootMachines site, BootstrapOracle oracle, RandomStream random) {
        this.site = site;
        this.oracle = oracle;
        this.random = random;
        this.genesis = site.settings(0).genesis();
        KINDS.stream().filter(kind -> random.below(3) > 0).forEach(falsified::add);
    }

    /** A Byzantine replica has got this frame, or its own start has made it. */
    void learn(int from, StartFrame frame) {
        if (frame.kind() == FrameKind.BOOT_TOKEN && oracle.isTokenOf(from, frame.payload())) {
            List<ByteString> known = tokens.computeIfAbsent(from, _ -> new ArrayList<>());
            known.remove(frame.payload());
            known.add(frame.payload());
        } else if (frame.kind() == FrameKind.HISTORY) {
            BootstrapProof.decode(frame.announcement().getBootstrap())
                    .filter(proof -> !proofs.contains(proof) && oracle.proves(proof, proof.historyId()))
                    .filter(proof ->
                            heldBack.stream().noneMatch(old -> old.historyId().equals(proof.historyId())))
                    .ifPresent(proof -> {
                        proofs.add(proof);
                        proofs.addAll(heldBack);
                        heldBack.clear();
                    });
        } else if (frame.kind() == FrameKind.BOOTSTRAP && !site.isByzantine(from)) {
            Message message = MessageCodec.decode(frame.payload()).orElseThrow();
            if (message instanceof Message.VoteMessage sent && !votes.contains(sent.vote())) {
                votes.add(sent.vote());
            } else if (message instanceof Message.Propose propose) {
                proposed.addAll(propose.batch().envelopes());
            }
        }
    }

    /** They show no proof until they see a new history, so that one can be bootstrapped. */
    void holdBackProofs() {
        heldBack.addAll(proofs);
        proofs.clear();
    }

    /** The frames that go to a peer in place of a true one. */
    List<StartFrame> instead(int from, int to, StartFrame frame) {
        if (!falsified.contains(frame.kind()) || random.below(4) == 0) {
            return List.of(frame);
        } else if (random.below(6) == 0) {
            return List.of();
        }
        Optional<Slot> slot = frame.kind() == FrameKind.BOOTSTRAP ? proposal(frame) : Optional.empty();
        return slot.map(led -> propose(from, led)).orElseGet(() -> make(from, to, frame.kind()));
    }

    private static Optional<Slot> proposal(StartFrame frame) {
        Message message = MessageCodec.decode(frame.payload()).orElseThrow();
        return Votes.in(message)
                .filter(vote -> vote.kind() == SignedKind.PROPOSE)
                .map(Vote::slot);
    }

    /** The frames of one tick of a link. The last may be the true announcement, so that the peer orders with the sender. */
    List<StartFrame> unasked(int from, int to, int ageTicks, LinkHistory truth) {
        if (ageTicks >= UNASKED_TICKS) {
            return ageTicks == UNASKED_TICKS && random.below(4) > 0 ? List.of(StartFrame.of(truth)) : List.of();
        }
        FrameKind kind = random.pick(KINDS);
        return falsified.contains(kind) && random.below(2) == 0 ? make(from, to, kind) : List.of();
    }

    private List<StartFrame> make(int from, int to, FrameKind kind) {
        return switch (kind) {
            case BOOT_TOKEN -> List.of(new StartFrame(kind, random.below(2) == 0 ? anyToken(from) : falseToken(from)));
            case WITNESS -> List.of(StartFrame.of(witness(from, to)));
            case HISTORY -> List.of(StartFrame.of(announcement(from, to)));
            default -> bootstrap(from);
        };
    }

    private ByteString nonce() {
        return Digest.hasher().add(random.nextLong()).digest().bytes();
    }

    /** A true token: a new one of a Byzantine replica, or one that was seen. Without any, a false one. */
    private ByteString anyToken(int replicaId) {
        List<ByteString> known = tokens.getOrDefault(replicaId, List.of());
        if (site.isByzantine(replicaId) && (known.isEmpty() || random.below(2) == 0)) {
            ByteString token =
                    BootToken.sign(nonce(), genesis, site.settings(replicaId).identity());
            oracle.recordToken(replicaId, token);
            return token;
        }
        return known.isEmpty() ? falseToken(replicaId) : random.pick(known);
    }

    private ByteString newestToken(int replicaId) {
        List<ByteString> known = tokens.getOrDefault(replicaId, List.of());
        return known.isEmpty() ? anyToken(replicaId) : known.getLast();
    }

    /** A token of another replica, one of another group with the same keys, or one with a changed nonce. */
    private ByteString falseToken(int replicaId) {
        int other = (replicaId + 1) % site.machines();
        return switch (random.below(3)) {
            case 0 -> BootToken.sign(nonce(), genesis, site.settings(other).identity());
            case 1 ->
                BootToken.sign(
                        nonce(),
                        new Genesis(nonce(), genesis.replicas()),
                        site.settings(replicaId).identity());
            default ->
                nonce().concat(BootToken.sign(
                                nonce(), genesis, site.settings(replicaId).identity())
                        .substring(Digest.BYTES));
        };
    }

    private LinkWitness witness(int from, int to) {
        ByteString first = switch (random.below(8)) {
            case 0 -> anyToken(to);
            case 1 -> anyToken(from);
            case 2, 3 -> falseToken(to);
            default -> newestToken(to);
        };
        return LinkWitness.newBuilder()
                .setFirstToken(first)
                .setIsComplete(random.below(4) > 0)
                .build();
    }

    private LinkHistory announcement(int from, int to) {
        BootstrapProof proof = proofs.isEmpty() || random.below(2) == 0 ? falseProof(from) : random.pick(proofs);
        LinkHistory.Builder frame =
                LinkHistory.newBuilder().setHistory(proof.historyId().bytes()).setBootstrap(proof.encode());
        switch (random.below(10)) {
            case 0 -> frame.clearBootstrap();
            case 1 -> frame.setHistory(Digest.ZERO.bytes());
            case 2, 3 -> frame.setHistory(Digest.ZERO.bytes()).clearBootstrap(); // All of them name the same one.
            case 4 -> frame.setHistory(nonce().substring(random.below(Digest.BYTES) + 1));
            default -> {}
        }
        if (random.below(2) == 0) {
            Vote own = sign(from, SignedKind.ACCEPT, new Slot(0, 0, FAR_SEQUENCE), Digest.ZERO);
            frame.setYourVote(MessageCodec.encode(Certificate.of(List.of(own, asIfBy(to, own)))));
        }
        return frame.build();
    }

    /** A proof that fails one check: a true decision on other tokens, too few or false signatures, or WRITEs. */
    private BootstrapProof falseProof(int from) {
        ByteString list = proposed.isEmpty() || random.below(2) == 0 ? trueList() : random.pick(proposed);
        if (!proofs.isEmpty() && random.below(3) == 0) {
            return new BootstrapProof(random.pick(proofs).decision(), trueList());
        }
        SignedKind kind = random.below(2) == 0 ? SignedKind.WRITE : SignedKind.ACCEPT;
        Vote own = sign(from, kind, FIRST_SLOT, Batch.of(List.of(list)).digest());
        Map<Integer, Vote> signers = new TreeMap<>();
        if (random.below(2) == 0) {
            IntStream.range(0, genesis.size().n()).forEach(voter -> signers.put(voter, asIfBy(voter, own)));
        }
        signers.put(from, own);
        votes.stream()
                .filter(vote -> asIfBy(vote.replica(), own).equals(withSignature(vote, own.signature())))
                .forEach(vote -> signers.put(vote.replica(), vote));
        return new BootstrapProof(Certificate.of(signers.values()), list);
    }

    private static Vote asIfBy(int replicaId, Vote vote) {
        return new Vote(vote.kind(), vote.slot(), vote.digest(), replicaId, vote.signature());
    }

    private static Vote withSignature(Vote vote, ByteString signature) {
        return new Vote(vote.kind(), vote.slot(), vote.digest(), vote.replica(), signature);
    }

    private Vote sign(int from, SignedKind kind, Slot slot, Digest digest) {
        return oracle.voters().sign(from, site.settings(from).identity(), kind, slot, digest);
    }

    private List<StartFrame> bootstrap(int from) {
        BootstrapProof proof = proofs.isEmpty() || random.below(2) == 0 ? falseProof(from) : random.pick(proofs);
        return switch (random.below(6)) {
            case 0 -> List.of(new StartFrame(FrameKind.BOOTSTRAP, nonce()));
            case 1, 2 ->
                List.of(StartFrame.of(new Message.Decided(proof.decision(), Batch.of(List.of(proof.tokens())))));
            default -> propose(from, FIRST_SLOT);
        };
    }

    /** Proposes a list, and votes for it at once. Peers often get the same list, so that a false one could be decided. */
    private List<StartFrame> propose(int from, Slot slot) {
        if (lastProposal.isEmpty() || random.below(4) == 0) {
            lastProposal = Optional.of(random.below(2) == 0 ? Batch.of(List.of(trueList())) : falseBatch());
            proposed.addAll(lastProposal.get().envelopes());
        }
        Batch batch = lastProposal.get();
        return List.of(
                StartFrame.of(new Message.Propose(sign(from, SignedKind.PROPOSE, slot, batch.digest()), batch)),
                StartFrame.of(new Message.VoteMessage(sign(from, SignedKind.WRITE, slot, batch.digest()))),
                StartFrame.of(new Message.VoteMessage(sign(from, SignedKind.ACCEPT, slot, batch.digest()))));
    }

    /** The entries of Q random voters, by ascending id. A few have old tokens. */
    private List<ByteString> entries() {
        List<Integer> ids = new ArrayList<>(oracle.voters().voters());
        while (ids.size() > genesis.size().quorum()) {
            ids.remove(/* index */ random.below(ids.size()));
        }
        List<ByteString> entries = new ArrayList<>();
        for (int replicaId : ids) {
            boolean isAny = site.isByzantine(replicaId) || random.below(8) == 0;
            entries.add(entry(replicaId, isAny ? anyToken(replicaId) : newestToken(replicaId)));
        }
        return entries;
    }

    private static ByteString entry(int replicaId, ByteString token) {
        return ByteString.copyFrom(new byte[] {(byte) replicaId}).concat(token);
    }

    private ByteString trueList() {
        return list(entries(), Release.NUMBER);
    }

    /** The lists of release 1 name no release. */
    private static ByteString list(List<ByteString> entries, int release) {
        ByteString tokens = ByteString.copyFrom(entries);
        return release == Release.FIRST ? tokens : tokens.concat(ByteString.copyFrom(new byte[] {(byte) release}));
    }

    /** A batch that fails one check of a list of tokens. */
    private Batch falseBatch() {
        List<ByteString> entries = entries();
        int last = entries.size() - 1;
        int any = random.below(entries.size());
        int spare = site.machines() - 1;
        int release = Release.NUMBER;
        switch (random.below(9)) {
            case 0 -> entries.remove(any);
            case 1 -> entries.set(last, entries.get(0));
            case 2 -> entries.add(entries.remove(0));
            case 3 -> entries.set(last, entry(genesis.size().n(), anyToken(spare)));
            case 4 -> {
                return random.below(2) == 0 ? Batch.EMPTY : Batch.of(List.of(trueList(), trueList()));
            }
            case 5 -> release += random.below(2) == 0 ? -1 : 1;
            default -> {
                int replicaId = entries.get(any).byteAt(0);
                entries.set(any, entry(replicaId, falseToken(replicaId)));
            }
        }
        return Batch.of(List.of(list(entries, release)));
    }
}
