package org.kingcobra.bft.internal.bftsmart;

import bftsmart.consensus.messages.ConsensusMessage;
import bftsmart.tom.core.TOMLayer;
import bftsmart.tom.leaderchange.CertifiedDecision;
import bftsmart.tom.leaderchange.CollectData;
import bftsmart.tom.leaderchange.LCManager;
import bftsmart.tom.leaderchange.LCMessage;
import bftsmart.tom.util.TOMUtil;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InvalidObjectException;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.security.SignedObject;
import java.util.HashSet;
import java.util.Set;
import org.kingcobra.bft.internal.bftsmart.ArtifactBatch.EnvelopeId;
import org.kingcobra.bft.internal.bftsmart.ArtifactBatch.Validity;
import org.kingcobra.bft.model.GroupSize;

/**
 * Decides which STOP, STOPDATA and SYNC messages reach the artifact. A message must be the first of its kind from a
 * permitted sender, complete and within bounds. Its batches must be valid, its decisions proved, and its collected
 * states signed and of this regency.
 */
final class LeaderChangeRules {
    private static final int NOTHING_DECIDED = -1;

    private final TOMLayer layer;
    private final GroupSize size;
    private final int self;
    private final Validity validity;
    private final Certificates certificates;
    private final Set<Seen> seen = new HashSet<>();

    private record Seen(int sender, int type, int regency) {}

    LeaderChangeRules(TOMLayer layer, GroupSize size, Validity validity, Certificates certificates) {
        this.layer = layer;
        this.size = size;
        this.self = layer.controller.getStaticConf().getProcessId();
        this.validity = validity;
        this.certificates = certificates;
    }

    boolean allow(LCMessage message) {
        int installed = manager().getLastReg();
        int regency = message.getReg();
        Seen key = new Seen(message.getSender(), message.getType(), regency);
        boolean due = regency >= Math.max(installed, 1) && regency <= installed + size.n() && !seen.contains(key);
        if (!due || !isSound(message)) {
            return false;
        }
        seen.removeIf(old -> old.regency() < installed);
        return seen.add(key);
    }

    private LCManager manager() {
        return layer.getSynchronizer().getLCManager();
    }

    /** The artifact's leaders take turns, from replica 0 on. */
    private int leaderOf(int regency) {
        return regency % size.n();
    }

    private boolean isSound(LCMessage message) {
        try (LeaderChangePayload payload = new LeaderChangePayload(message.getPayload())) {
            return switch (message.getType()) {
                case TOMUtil.STOP -> isSoundStop(payload);
                case TOMUtil.STOPDATA -> leaderOf(message.getReg()) == self && isSoundStopData(payload, message);
                case TOMUtil.SYNC ->
                    leaderOf(message.getReg()) == message.getSender() && isSoundSync(payload, message.getReg());
                default -> false;
            };
        } catch (IOException | ClassNotFoundException e) {
            return false;
        }
    }

    private boolean isSoundStop(LeaderChangePayload payload) throws IOException, ClassNotFoundException {
        return payload.readBoolean() && validity.holdsFor(payload.read(byte[].class)) && payload.isAtEnd();
    }

    private boolean isSoundStopData(LeaderChangePayload payload, LCMessage message)
            throws IOException, ClassNotFoundException {
        boolean decided = payload.readBoolean();
        if (decided) {
            int instance = payload.readInt();
            byte[] value = payload.read(byte[].class);
            CertifiedDecision last = new CertifiedDecision(
                    message.getSender(), instance, value, payload.readSet(ConsensusMessage.class));
            if (!isProved(last)) {
                return false;
            }
        }
        SignedObject signed = payload.read(SignedObject.class);
        return payload.isAtEnd()
                && signed.getObject() instanceof CollectData collected
                && collected.getPid() == message.getSender()
                && layer.verifySignature(signed, message.getSender())
                && isSound(collected, message.getReg());
    }

    private boolean isSoundSync(LeaderChangePayload payload, int regency) throws IOException, ClassNotFoundException {
        CertifiedDecision last = payload.read(CertifiedDecision.class);
        Set<SignedObject> signed = payload.readSet(SignedObject.class);
        byte[] proposal = payload.read(byte[].class);
        payload.readInt();
        int instance = last.getCID() + 1;
        return payload.isAtEnd()
                && isProved(last)
                && areSound(signed, instance, regency)
                && validity.holdsFor(proposal)
                && mayAcceptTheOutcome(signed, proposal, instance, regency);
    }

    private boolean isProved(CertifiedDecision last) {
        return last.getCID() == NOTHING_DECIDED
                ? last.getDecision() == null && last.getConsMessages() == null
                : last.getCID() >= 0 && certificates.proves(last) && validity.holdsFor(last.getDecision());
    }

    private boolean areSound(Set<SignedObject> signed, int instance, int regency)
            throws IOException, ClassNotFoundException {
        Set<Integer> replicas = new HashSet<>();
        for (SignedObject one : signed) {
            boolean sound = one.getObject() instanceof CollectData collected
                    && collected.getPid() >= 0
                    && collected.getPid() < size.n()
                    && collected.getCid() <= instance // Otherwise a later decision than the named one is known.
                    && layer.verifySignature(one, collected.getPid())
                    && isSound(collected, regency)
                    && replicas.add(collected.getPid());
            if (!sound) {
                return false;
            }
        }
        return replicas.size() >= size.responsive();
    }

    /** Whether the collected state is of this regency, and lists each value once. */
    private boolean isSound(CollectData collected, int regency) {
        if (collected.getEts() != regency || collected.getQuorumWrites() == null || collected.getWriteSet() == null) {
            return false;
        }
        int locked = collected.getQuorumWrites().getTimestamp();
        Set<EnvelopeId> values = new HashSet<>();
        return locked >= 0
                && locked < regency
                && collected.getWriteSet().stream()
                        .allMatch(written -> written.getTimestamp() >= 0
                                && written.getTimestamp() < regency
                                && values.add(EnvelopeId.of(written.getValue(), 0, written.getValue().length))
                                && validity.holdsFor(written.getValue()));
    }

    /** The value that the artifact will choose from a SYNC must not contradict this replica's earlier ACCEPT. */
    private boolean mayAcceptTheOutcome(Set<SignedObject> signed, byte[] proposal, int instance, int regency) {
        HashSet<CollectData> collected = manager().selectCollects(new HashSet<>(signed), instance, regency);
        byte[] bound = manager().getBindValue(collected);
        return certificates.mayAccept(instance, EnvelopeId.sha256(bound == null ? proposal : bound));
    }

    /** The body of a leader-change message: objects in Java's serial form, read here with a list of the few classes that may occur. */
    static final class LeaderChangePayload extends ObjectInputStream {
        private static final ObjectInputFilter EXPECTED =
                ObjectInputFilter.Config.createFilter("maxdepth=16;maxrefs=100000;"
                        + "bftsmart.consensus.TimestampValuePair;bftsmart.consensus.messages.ConsensusMessage;"
                        + "bftsmart.communication.SystemMessage;bftsmart.tom.leaderchange.CertifiedDecision;"
                        + "java.security.SignedObject;java.util.HashMap;java.util.HashSet;java.util.Map$Entry;"
                        + "java.lang.Integer;java.lang.Number;!*");

        LeaderChangePayload(byte[] bytes) throws IOException {
            super(new ByteArrayInputStream(bytes));
            setObjectInputFilter(EXPECTED);
        }

        <T> T read(Class<T> expected) throws IOException, ClassNotFoundException {
            Object object = readObject();
            if (!expected.isInstance(object)) {
                throw new InvalidObjectException("expected " + expected);
            }
            return expected.cast(object);
        }

        <T> Set<T> readSet(Class<T> expected) throws IOException, ClassNotFoundException {
            Set<T> elements = new HashSet<>();
            for (Object element : read(HashSet.class)) {
                if (!expected.isInstance(element)) {
                    throw new InvalidObjectException("expected a set of " + expected);
                }
                elements.add(expected.cast(element));
            }
            return elements;
        }

        boolean isAtEnd() throws IOException {
            return read() < 0;
        }
    }
}
