package org.kingcobra.sim.internal.actors;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.internal.util.wire.CoreCommandProto;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.sim.random.RandomStream;

/** The valid pieces that an actor has seen in a run, and may use out of their place. */
public final class ReplayMaterial {
    private static final int KEPT_MAX = 64;

    private final RandomStream random;
    private final List<Vote> votes = new ArrayList<>();
    private final List<SignedReply> replies = new ArrayList<>();
    private final List<ClientId> keys = new ArrayList<>();
    private final Map<CoreCommandProto.CommandCase, List<CoreCommandProto>> commands =
            new EnumMap<>(CoreCommandProto.CommandCase.class);

    public ReplayMaterial(RandomStream random) {
        this.random = random;
    }

    public void add(Vote vote) {
        keep(votes, vote);
    }

    public void add(SignedReply reply) {
        keep(replies, reply);
    }

    /** A key that is no member's, such as a client's. */
    public void add(ClientId key) {
        keep(keys, key);
    }

    /** A command, with the signature, evidence or announcement in it. */
    public void add(CoreCommandProto command) {
        keep(commands.computeIfAbsent(command.getCommandCase(), _ -> new ArrayList<>()), command);
    }

    private <T> void keep(List<T> kept, T piece) {
        if (kept.size() == KEPT_MAX) {
            kept.remove(random.below(KEPT_MAX));
        }
        kept.add(piece);
    }

    /** Recent pieces are selected more often. */
    private <T> Optional<T> any(List<T> kept) {
        return kept.isEmpty()
                ? Optional.empty()
                : Optional.of(kept.get(kept.size() - 1 - random.below(1 + random.below(kept.size()))));
    }

    Optional<Vote> vote() {
        return any(votes);
    }

    Optional<SignedReply> reply() {
        return any(replies);
    }

    Optional<CoreCommandProto> command(CoreCommandProto.CommandCase kind) {
        return any(commands.getOrDefault(kind, List.of()));
    }

    /** The key of a member of any configuration, or another known key. */
    ClientId key(ConfigurationChain chain) {
        return keys.isEmpty() || random.below(3) == 0
                ? random.pick(List.copyOf(configuration(chain).members().values()))
                        .key()
                : random.pick(keys);
    }

    /** Mostly the newest configuration, and sometimes an earlier one. */
    Configuration configuration(ConfigurationChain chain) {
        long newest = chain.newest().number();
        return chain.numbered(random.below(4) > 0 ? newest : random.below((int) newest + 1))
                .orElseThrow();
    }
}
