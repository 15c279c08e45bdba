package org.kingcobra.bft.internal.node.client;

import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.kingcobra.bft.internal.request.SignedReplies.Verified;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.Decoded;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;

/** The shell of a {@link ClientCore} in the group of {@link Replies}. */
final class FakeClientIo implements ClientCore.ClientIo<String>, ClientCore.GroupView {
    final Set<Integer> unlinked = new TreeSet<>();
    Configuration configuration = Configuration.first(Replies.GENESIS.replicas());
    boolean drawsAudit;
    int verifications;

    @Override
    public ClientCore.GroupView group() {
        return this;
    }

    @Override
    public Genesis genesis() {
        return Replies.GENESIS;
    }

    @Override
    public Optional<Digest> historyId() {
        return Optional.of(Replies.GENESIS.groupId());
    }

    @Override
    public Configuration configuration() {
        return configuration;
    }

    @Override
    public long freshOperation() {
        return 1;
    }

    @Override
    public long agreedTimeMicros() {
        return 0;
    }

    @Override
    public Decoded<Verified> verify(SignedReply reply) {
        verifications++;
        return Replies.verify(reply);
    }

    @Override
    public boolean isLinked(int replica) {
        return !unlinked.contains(replica);
    }

    @Override
    public int draw(int bound) {
        return drawsAudit ? 0 : 1;
    }

    @Override
    public long pastBytesMax() {
        return 1 << 20;
    }

    @Override
    public String successor(String caller) {
        return caller;
    }

    @Override
    public String nobody() {
        return "nobody";
    }
}
