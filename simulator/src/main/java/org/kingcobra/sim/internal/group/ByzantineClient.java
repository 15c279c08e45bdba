package org.kingcobra.sim.internal.group;

import com.google.common.math.LongMath;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.internal.request.Envelope;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientInstance;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.sim.fault.ClientFaultKind;
import org.kingcobra.sim.internal.event.SimEvent.ClientMisbehaved;
import org.kingcobra.sim.internal.event.SimEvent.Signed;
import org.kingcobra.sim.internal.kernel.DelegatingIdentity;
import org.kingcobra.sim.internal.kernel.SimMessage;
import org.kingcobra.sim.random.RandomStream;

/** Sends the messages of a Byzantine client, instead of its honest envelopes. */
final class ByzantineClient {
    private static final int COPIES = 12;
    private static final int OLD_KEPT = 64;
    private static final int GARBAGE_BYTES_MAX = 300;
    private static final int GAP_MAX = 50;

    private final SimGroup group;
    private final SimClient.Role role;
    private final List<ByteString> old = new ArrayList<>();
    private Optional<ClientFaultKind> current = Optional.empty();
    /** The instance under which it signs at the moment. */
    private long instance;

    ByzantineClient(SimGroup group, SimClient.Role role) {
        this.group = group;
        this.role = role;
    }

    void begin(Optional<ClientFaultKind> how) {
        current = how;
    }

    boolean hasVanished() {
        return current.filter(ClientFaultKind.VANISHING::equals).isPresent();
    }

    /** Keeps an envelope for a later replay. */
    void remember(ByteString envelope) {
        if (old.size() < OLD_KEPT) {
            old.add(envelope);
        } else {
            old.set(random().below(OLD_KEPT), envelope);
        }
    }

    /** Whether it breaks the rules at the moment. */
    boolean isOn() {
        return current.isPresent();
    }

    /** Breaks the rules with these operations, instead of sending them as an honest client does. */
    void instead(long ofInstance, long number, List<RequestedOperation> operations) {
        instance = ofInstance;
        ClientFaultKind how = current.orElseThrow();
        group.log().publish(new ClientMisbehaved(group.nowMicros(), role.node(), how));
        switch (how) {
            case CONFLICTING -> conflict(number, operations);
            case PARTIAL -> sendTo(random().below(replicas()), signed(number, number, operations));
            case FLOODING -> flood(number, operations);
            case REPLAYING -> replay(signed(number, number, operations));
            case FORGING -> sendToAll(forged(number, operations));
            case GARBAGE -> garble(number, operations);
            case VANISHING -> {} // It sends nothing.
            case GAPS -> leaveGaps(number, operations);
            case ABSURD_NUMBERS -> {
                sendToAll(absurd(operations));
                askForTheFuture(operations.get(0));
            }
            case FAR_AHEAD ->
                sendToAll(signed(number + Limits.WINDOW_OPERATIONS - random().below(GAP_MAX), number, operations));
            case CROWD -> comeAsMany(operations);
            case CORE_COMMANDS -> {
                List<RequestedOperation> commands = group.rogueCommands().draw(role.identity());
                sendToAll(signed(number, number, commands.isEmpty() ? operations : commands));
            }
        }
    }

    private void conflict(long number, List<RequestedOperation> operations) {
        ByteString one = signed(number, number, operations);
        List<RequestedOperation> others = new ArrayList<>(role.actor().next());
        if (others.isEmpty()) {
            others.addAll(operations);
            Collections.reverse(others);
        }
        ByteString other = signed(number, number, others);
        for (int replicaId = 0; replicaId < replicas(); replicaId++) {
            sendTo(replicaId, random().below(2) == 0 ? one : other);
        }
    }

    /** Sends copies of one envelope, and further envelopes, all at once. */
    private void flood(long number, List<RequestedOperation> operations) {
        ByteString envelope = signed(number, number, operations);
        for (int copy = 0; copy < COPIES / 2; copy++) {
            sendToAll(envelope);
            sendToAll(signed(number + copy + 1, number, operations.subList(0, 1)));
        }
    }

    private void replay(ByteString envelope) {
        sendToAll(envelope);
        for (int copy = 0; copy < COPIES / 2; copy++) {
            sendTo(random().below(replicas()), random().pick(old));
        }
    }

    /** An envelope in the name of a replica, signed with the client's own key. */
    private ByteString forged(long number, List<RequestedOperation> operations) {
        ClientId victim = random().pick(group.identities().genesis().replicas());
        Identity posing = new DelegatingIdentity(victim, role.identity()::sign);
        return new EnvelopeSigner(group.identities().genesis().groupId(), posing).sign(number, number, operations);
    }

    private void garble(long number, List<RequestedOperation> operations) {
        byte[] noise = new byte[random().below(GARBAGE_BYTES_MAX)];
        for (int i = 0; i < noise.length; i++) {
            noise[i] = (byte) random().below(256);
        }
        sendToAll(ByteString.copyFrom(noise));
        ByteString whole = signed(number, number, operations);
        sendToAll(whole.substring(0, random().below(whole.size())));
        RequestedOperation unreadable =
                new RequestedOperation(operations.get(0).service(), ByteString.copyFromUtf8("?"));
        RequestedOperation unknown = new RequestedOperation(77, ByteString.copyFrom(noise));
        sendToAll(signed(number, number, List.of(unreadable, unknown)));
    }

    private void leaveGaps(long number, List<RequestedOperation> operations) {
        long first = Math.max(1, number + random().below(2 * GAP_MAX) - GAP_MAX);
        long floor = 1L + random().below((int) Math.min(first, Limits.WINDOW_OPERATIONS));
        sendToAll(signed(first, Math.min(first, floor), operations));
    }

    /** A crowd has new keys, or consists of new instances of one key. An old envelope follows it. */
    private void comeAsMany(List<RequestedOperation> operations) {
        boolean isOwnKey = random().below(2) == 0;
        for (int copy = 0; copy < COPIES / 2; copy++) {

            Identity outsider =
                    isOwnKey ? role.identity() : group.identities().keys().identity("stranger");
            instance = random().nextLong();
            long number = group.progress().freshOperation(outsider.id()) + random().below(GAP_MAX);
            sendToAll(signed(outsider, number, number, operations));
        }
        sendToAll(random().pick(old));
    }

    private ByteString absurd(List<RequestedOperation> operations) {
        List<Long> firsts = List.of(
                0L, -1L, Long.MIN_VALUE, Long.MAX_VALUE, Long.MAX_VALUE - operations.size(), 1L << 40, 1L << 32);
        long first = random().pick(firsts);
        return signed(first, random().below(2) == 0 ? first : 1, operations);
    }

    /** Sends a read that no replica will ever be able to answer. */
    private void askForTheFuture(RequestedOperation operation) {
        for (int replicaId = 0; replicaId < replicas(); replicaId++) {
            group.transport()
                    .send(
                            role.node(),
                            replicaId,
                            new SimMessage.Read(random().nextLong(), Long.MAX_VALUE, Optional.of(operation)));
        }
    }

    private ByteString signed(long first, long floor, List<RequestedOperation> operations) {
        return signed(role.identity(), first, floor, operations);
    }

    private ByteString signed(Identity who, long first, long floor, List<RequestedOperation> operations) {
        ByteString bytes = new EnvelopeSigner(group.identities().genesis().groupId(), who, instance)
                .at(group.progress().agreedTimeMicros())
                .sign(first, floor, operations);
        boolean canBeOrdered =
                first >= 1 && first <= Long.MAX_VALUE - operations.size() && floor >= 1 && floor <= first;
        if (canBeOrdered) {
            remember(bytes);
            Envelope envelope = new Envelope(
                    bytes,
                    Digest.of(bytes),
                    new ClientInstance(who.id(), instance),
                    first,
                    floor,
                    LongMath.saturatedAdd(group.progress().agreedTimeMicros(), Limits.ENVELOPE_LIFETIME_MICROS),
                    operations);
            group.log().publish(new Signed(group.nowMicros(), role.node(), envelope, false));
        }
        return bytes;
    }

    private void sendToAll(ByteString bytes) {
        for (int replicaId = 0; replicaId < replicas(); replicaId++) {
            sendTo(replicaId, bytes);
        }
    }

    private void sendTo(int replicaId, ByteString bytes) {
        group.transport().send(role.node(), replicaId, new SimMessage.Request(bytes));
    }

    private int replicas() {
        return group.identities().genesis().size().n();
    }

    private RandomStream random() {
        return role.random();
    }
}
