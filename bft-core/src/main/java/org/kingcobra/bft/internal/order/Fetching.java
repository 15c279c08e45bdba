package org.kingcobra.bft.internal.order;

import java.util.Optional;
import java.util.stream.Stream;
import org.kingcobra.bft.model.Digest;

/**
 * What a replica asks of others to get what it has missed: by STATUS whatever they have said and it lacks, and single batches under
 * a certificate. States are another protocol's business.
 */
final class Fetching {
    private final OrderState state;
    /** While this replica goes on, what it lacks is on its way: but for what a SYNC has chosen, which nobody proposes. */
    private long executedWhenAsked;

    Fetching(OrderState state) {
        this.state = state;
    }

    /** Tells all others where this replica stands, and asks for the batches that keep it from going on. */
    void ask() {
        state.broadcast(status());
        boolean standsStill = state.instances.executed() == executedWhenAsked;
        executedWhenAsked = state.instances.executed();
        for (Instance instance : state.instances.behind(state.instances.executed())) {
            missing(instance)
                    .filter(certificate -> standsStill || instance.chosen().isPresent())
                    .ifPresent(certificate -> askSigners(instance, certificate));
        }
    }

    /** Where this replica stands. */
    Message.Status status() {
        Regencies regencies = state.regencies;
        return new Message.Status(
                state.membership.id(),
                regencies.installed(),
                regencies.isSynced(),
                regencies.stopped(),
                state.instances.executed(),
                state.instances.stableSequence());
    }

    private void askSigners(Instance instance, Certificate certificate) {
        for (int signer : certificate.signatures().keySet()) {
            state.send(signer, new Message.FetchBatch(instance.sequence, certificate.digest()));
        }
    }

    /** Whether this is the batch that is asked for. */
    boolean isMissing(Instance instance, Digest digest) {
        return missing(instance)
                .filter(certificate -> certificate.digest().equals(digest))
                .isPresent();
    }

    /** A value that this replica is to vote for, or has seen decided, and whose batch it lacks. */
    private Optional<Certificate> missing(Instance instance) {
        return Stream.of(instance.decision(), instance.writes.anyCertificate(state.quorum()), instance.chosen())
                .flatMap(Optional::stream)
                .filter(certificate -> instance.batch(certificate.digest()).isEmpty())
                .findFirst();
    }
}
