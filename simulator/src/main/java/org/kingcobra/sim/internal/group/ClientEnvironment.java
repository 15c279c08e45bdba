package org.kingcobra.sim.internal.group;

import com.google.protobuf.ByteString;
import java.util.Set;
import org.kingcobra.bft.ReplicaFault;
import org.kingcobra.bft.internal.execution.SignedReplies;
import org.kingcobra.bft.internal.execution.SignedReplies.Verified;
import org.kingcobra.bft.internal.wire.SignedReply;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Decoded;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.sim.check.Check.Answered;
import org.kingcobra.sim.check.Check.Read;
import org.kingcobra.sim.check.Check.Signed;
import org.kingcobra.sim.check.Check.Told;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.fault.ClientFaultKind;
import org.kingcobra.sim.internal.kernel.SimMessage;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.sim.report.Mark;

/** A group as its clients see it. */
final class ClientEnvironment {
    private final SimGroup group;
    private final RunLog log;
    private final Set<Integer> notDone;
    private ConfigurationChain chain;

    /** What is given is the group's own, and changes. */
    ClientEnvironment(SimGroup group, RunLog log, Set<Integer> notDone) {
        this.group = group;
        this.log = log;
        this.chain = ConfigurationChain.of(group.identities().genesis());
        this.notDone = notDone;
    }

    Genesis genesis() {
        return group.identities().genesis();
    }

    /** The newest one that this client has verified. */
    Configuration configuration() {
        return chain.newest();
    }

    void learn(int node, ByteString links) {
        chain = chain.extendedBy(links, group.identities().keys());
        group.machines().verifyLearnt(node, chain);
    }

    long nowMicros() {
        return group.nowMicros();
    }

    void after(long delayMicros, Runnable action) {
        group.after(delayMicros, action);
    }

    void send(int from, int to, SimMessage message) {
        group.send(from, to, message);
    }

    /** A reply from a batch or from memory, checked against the group's keys. */
    Decoded<Verified> verify(SignedReply reply) {
        return SignedReplies.verifyAnswer(
                reply, chain.groupId(), configuration(), group.identities().keys());
    }

    void signed(Signed event) {
        log.tell(observer -> observer.asked(event));
    }

    void answered(Answered event, ByteString leaf) {
        log.answered(event, leaf);
    }

    /** A replica has answered an honest one. */
    void told(Told event) {
        log.tell(observer -> observer.told(event));
    }

    void blamed(int node, ReplicaFault fault) {
        log.blamed(node, fault);
    }

    void reach(Mark mark) {
        group.reach(mark);
    }

    RandomStream random(String name) {
        return group.random(name);
    }

    void retried() {
        group.reach(Mark.CLIENT_RETRIED);
    }

    /** A dishonest one has done this instead of asking. */
    void misbehaved(int node, ClientFaultKind how) {
        log.tell(observer -> observer.misbehaved(nowMicros(), node, how));
    }

    /** An honest client believes the answer to a fast read. */
    void read(Read event) {
        group.reach(Mark.READ_FAST);
        log.read(event);
    }

    void believedTooEarly(int node, String why) {
        group.violate(new Violation("I7", nowMicros(), node, 0, "it believes a fast read, but " + why));
    }

    /** A fast read came to nothing and is ordered. */
    void readFailed() {
        group.reach(Mark.READ_IN_ORDER);
    }

    /** The number with which a client may go on that has nothing on its way, as replicas tell it. */
    long freshOperation(ClientId client) {
        long fresh = 1;
        for (int replicaId = 0; replicaId < group.replicaCount(); replicaId++) {
            if (!group.isFaulty(replicaId)) {
                fresh = Math.max(
                        fresh,
                        group.replica(replicaId)
                                .host()
                                .map(host -> host.firstFreeOperation(client))
                                .orElse(1L));
            }
        }
        return fresh;
    }

    /** Somebody with a new key, whom nobody waits for. */
    Identity stranger() {
        return group.identities().keys().identity("stranger");
    }

    /** Nothing of this client is to be waited for any more. */
    void done(int node) {
        notDone.remove(node);
    }
}
