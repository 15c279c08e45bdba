package org.kingcobra.sim;

import com.google.protobuf.ByteString;
import java.util.Set;
import org.kingcobra.bft.ReplicaFault;
import org.kingcobra.bft.internal.execution.SignedReplies;
import org.kingcobra.bft.internal.execution.SignedReplies.Verified;
import org.kingcobra.bft.internal.wire.SignedReply;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Decoded;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.sim.check.Check.Answered;
import org.kingcobra.sim.check.Check.Read;
import org.kingcobra.sim.check.Check.Signed;
import org.kingcobra.sim.check.Check.Told;
import org.kingcobra.sim.fault.ClientFaultKind;

/** A group as its clients see it. */
final class GroupWorld implements SimClient.World {
    private final SimGroup group;
    private final RunLog log;
    private final Set<Integer> notDone;

    /** What is given is the group's own, and changes. */
    GroupWorld(SimGroup group, RunLog log, Set<Integer> notDone) {
        this.group = group;
        this.log = log;
        this.notDone = notDone;
    }

    @Override
    public Genesis genesis() {
        return group.parties().genesis();
    }

    @Override
    public long nowMicros() {
        return group.nowMicros();
    }

    @Override
    public void after(long delayMicros, Runnable action) {
        group.after(delayMicros, action);
    }

    @Override
    public void send(int from, int to, SimMessage message) {
        group.send(from, to, message);
    }

    @Override
    public Decoded<Verified> verify(SignedReply reply) {
        return SignedReplies.verifyAnswer(
                reply, group.parties().genesis(), group.parties().keys());
    }

    @Override
    public void signed(Signed event) {
        log.tell(observer -> observer.asked(event));
    }

    @Override
    public void answered(Answered event, ByteString leaf) {
        log.answered(event, leaf);
    }

    @Override
    public void told(Told event) {
        log.tell(observer -> observer.told(event));
    }

    @Override
    public void blamed(int node, ReplicaFault fault) {
        log.blamed(node, fault);
    }

    @Override
    public void retried() {
        group.reach(Mark.CLIENT_RETRIED);
    }

    @Override
    public void misbehaved(int node, ClientFaultKind how) {
        log.tell(observer -> observer.misbehaved(nowMicros(), node, how));
    }

    @Override
    public void read(Read event) {
        group.reach(Mark.READ_FAST);
        log.read(event);
    }

    @Override
    public void readFailed() {
        group.reach(Mark.READ_IN_ORDER);
    }

    @Override
    public long freshOperation(ClientId client) {
        long fresh = 1;
        for (int seat = 0; seat < group.seats(); seat++) {
            if (!group.isFaulty(seat)) {
                fresh = Math.max(
                        fresh,
                        group.replica(seat)
                                .host()
                                .map(host -> host.firstFreeOperation(client))
                                .orElse(1L));
            }
        }
        return fresh;
    }

    @Override
    public Identity stranger() {
        return group.parties().keys().identity("stranger");
    }

    @Override
    public void done(int node) {
        notDone.remove(node);
    }
}
