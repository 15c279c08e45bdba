package org.kingcobra.sim.internal.group;

import com.google.protobuf.ByteString;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.order.Validation;
import org.kingcobra.bft.model.Digest;

/** A replica's rules for batches, and somebody who is told of each verdict on a sequence. */
record ObservedValidation(Validation rules, Listener listener) implements Validation {
    interface Listener {
        void judged(Batch batch, long sequence, Verdict verdict);
    }

    @Override
    public Verdict judge(Batch batch, long sequence) {
        Verdict verdict = rules.judge(batch, sequence);
        listener.judged(batch, sequence, verdict);
        return verdict;
    }

    @Override
    public boolean isWithinSize(ByteString envelope) {
        return rules.isWithinSize(envelope);
    }

    @Override
    public int forgedEnvelope(Batch batch) {
        return rules.forgedEnvelope(batch);
    }

    @Override
    public Batch proposable(Batch envelopes) {
        return rules.proposable(envelopes);
    }

    @Override
    public Applicant admits(ByteString envelope, Digest digest) {
        return rules.admits(envelope, digest);
    }

    @Override
    public boolean isSpent(ByteString envelope, Digest digest) {
        return rules.isSpent(envelope, digest);
    }
}
