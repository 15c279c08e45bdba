package org.kingcobra.bft.internal.execution;

import com.google.protobuf.ByteString;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.kingcobra.bft.ReplicaFault;
import org.kingcobra.bft.RequestedOperation;
import org.kingcobra.bft.crypto.SignatureCheck;
import org.kingcobra.bft.internal.message.Admission;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Evidence;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.order.Validation;
import org.kingcobra.bft.internal.order.Validation.Verdict;
import org.kingcobra.bft.internal.wire.HostCommand;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Limits;

/**
 * External validity by the rules of a replica's host (rule 2). Two replicas give one verdict for a batch at a sequence,
 * whichever of the states between s-W and s-1 each is in.
 */
public final class BatchValidation implements Validation {
    private final CheckedEnvelopes envelopes;
    private final Supplier<BatchExecutor> host;

    /** @param host the one of now, as a transferred state may bring another */
    public BatchValidation(CheckedEnvelopes envelopes, Supplier<BatchExecutor> host) {
        this.envelopes = envelopes;
        this.host = host;
    }

    @Override
    public Verdict judge(Batch batch, long sequence) {
        boolean isValid = true;
        Set<Digest> digests = new LinkedHashSet<>();
        Set<ClientId> clocks = new LinkedHashSet<>();
        for (int i = 0; i < batch.envelopes().size(); i++) {
            ByteString bytes = batch.envelopes().get(i);
            Optional<Envelope> envelope = envelopes.read(bytes, batch.digests().get(i));
            if (envelope.isEmpty() && envelopes.isForged(bytes, batch.digests().get(i))) {
                return Verdict.HOLDS_A_FORGED_ENVELOPE;
            }
            isValid = isValid
                    && envelope.filter(valid -> digests.add(valid.digest())
                                    && valid.isPossibleAt(sequence)
                                    && fitsRole(valid)
                                    && tellsNoClockTwice(valid, clocks)
                                    && !host.get().wasSpentFor(sequence, valid))
                            .isPresent();
        }
        return isValid ? Verdict.VALID : Verdict.INVALID;
    }

    /**
     * A replica's envelopes pass the limits of admission and the client policy, so they hold its own commands only, and are
     * small. A request, a FORWARD and a PROPOSE all meet this rule, and that of {@link EnvelopeCheck} on the size.
     */
    private boolean fitsRole(Envelope envelope) {
        return !host.get().isReplica(envelope.client())
                || (envelope.sender().id() == 0
                        && envelope.bytes().size() <= Limits.REPLICA_ENVELOPE_BYTES_MAX
                        && envelope.operations().size() <= Limits.REPLICA_ENVELOPE_OPERATIONS_MAX
                        && envelope.operations().stream().allMatch(CoreCommands::isReplicaCommand)
                        && tellsNoClockTwice(envelope, new TreeSet<>()));
    }

    /** At most one reading a replica and batch, so that no leader can play with their order (rule 12). */
    private boolean tellsNoClockTwice(Envelope envelope, Set<ClientId> clocks) {
        boolean isOnce = true;
        if (host.get().isReplica(envelope.client())) {
            for (RequestedOperation operation : envelope.operations()) {
                isOnce = isOnce
                        && (CoreCommands.kindOf(operation) != HostCommand.CommandCase.CLOCK_READING
                                || clocks.add(envelope.client()));
            }
        }
        return isOnce;
    }

    @Override
    public Batch proposable(Batch waiting) {
        Set<Digest> digests = new LinkedHashSet<>();
        Set<ClientId> clocks = new LinkedHashSet<>();
        return waiting.only(i -> envelopes
                .read(waiting.envelopes().get(i), waiting.digests().get(i))
                .filter(valid -> isOpen(valid)
                        && fitsRole(valid)
                        && digests.add(valid.digest())
                        && tellsNoClockTwice(valid, clocks))
                .isPresent());
    }

    /** Whether it can be in the next batch. */
    private boolean isOpen(Envelope envelope) {
        return !host.get().isSpent(envelope) && envelope.isPossibleAt(host.get().sequence() + 1);
    }

    @Override
    public boolean isWithinSize(ByteString envelope) {
        return envelopes.isWithinSize(envelope);
    }

    @Override
    public int forgedEnvelope(Batch batch) {
        for (int i = 0; i < batch.envelopes().size(); i++) {
            if (envelopes.isForged(batch.envelopes().get(i), batch.digests().get(i))) {
                return i;
            }
        }
        throw new IllegalArgumentException("expected a batch that holds a forged envelope");
    }

    @Override
    public Applicant admits(ByteString envelope, Digest digest) {
        return envelopes.check(envelope, digest).match(this::admits, Applicant::refused);
    }

    private Applicant admits(Envelope valid) {
        if (host.get().isSpent(valid)) {
            return Applicant.refused("every operation was executed before, or has expired");
        } else if (!isOpen(valid)) {
            return Applicant.refused(
                    "expected operation numbers that a client can have reached by now, got up to " + (valid.end() - 1));
        } else if (!fitsRole(valid)) {
            return Applicant.refused(
                    "expected a replica's key to sign only a few of its own commands, and one clock reading at most,"
                            + " as instance 0");
        }
        return new Applicant(Optional.of(valid.client()), "", !host.get().permits(valid.client()));
    }

    @Override
    public boolean isSpent(ByteString envelope, Digest digest) {
        // A client's envelope can never be ordered once its key has become a replica's.
        return envelopes
                .parse(envelope, digest)
                .filter(known -> host.get().isSpent(known) || !fitsRole(known))
                .isPresent();
    }

    /** The remembered answer for a client that repeats a spent envelope. One that was just taken is not hashed again. */
    public Optional<ByteString> answerToSpent(ByteString envelope, Admission admission) {
        if (admission.outcome() == Admission.Outcome.TAKEN || admission.equals(Admission.ANSWERED)) {
            return Optional.empty();
        }
        return envelopes
                .read(envelope, Digest.of(envelope))
                .filter(host.get()::isSpent)
                .map(host.get()::answerToSpent);
    }

    /** Whether evidence convicts whom it accuses: it is signed, and an envelope that it calls forged is. */
    public static boolean proves(Evidence evidence, Membership membership, EnvelopeCheck check) {
        return evidence.isSigned(membership)
                && (!(evidence instanceof Evidence.ForgedEnvelope forged)
                        || check.isForged(forged.batch().envelopes().get(forged.index())));
    }

    /** The offence that evidence is about. */
    public static ReplicaFault.Kind kindOf(Evidence evidence) {
        if (evidence instanceof Evidence.HiddenLock) {
            return ReplicaFault.Kind.HID_A_LOCK;
        }
        return evidence instanceof Evidence.Equivocation
                ? ReplicaFault.Kind.VOTED_TWICE
                : ReplicaFault.Kind.PROPOSED_A_FORGERY;
    }

    /** The key that encoded evidence convicts: the one that had the seat when it signed. */
    public static Optional<ClientId> convicted(ByteString bytes, ConfigurationChain chain, SignatureCheck signatures) {
        Optional<Membership> signers =
                MessageCodec.historyOf(bytes, chain.groupId()).map(Membership.first(chain, signatures)::inHistory);
        return MessageCodec.decodeEvidence(bytes)
                .filter(evidence -> signers.isPresent()
                        && proves(evidence, signers.get(), new EnvelopeCheck(chain.groupId(), signatures)))
                .flatMap(evidence -> evidence.accusedKey(chain));
    }
}
