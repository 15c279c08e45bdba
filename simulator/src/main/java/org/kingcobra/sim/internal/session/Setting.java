package org.kingcobra.sim.internal.session;

import com.google.common.collect.ImmutableList;
import java.util.List;
import java.util.function.LongSupplier;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.ExecutorOptions;
import org.kingcobra.bft.internal.request.Envelope.EnvelopeReader;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.SignatureCheck;
import org.kingcobra.sim.workload.Workload;

/**
 * The facts about a run that a workload needs.
 *
 * @param size the result of {@link Workload#sizeFor}
 * @param clients the clients by number, as many as the size says
 * @param signers the same clients with their keys, if the workload {@link Workload#signsDocuments signs documents};
 *     otherwise empty
 * @param signatures verifies the signatures of envelopes in this run
 * @param passedMicros the virtual time that has passed
 * @param clockMicros the period of the replicas' clock readings; 0 for none
 */
public record Setting(
        Genesis genesis,
        Size size,
        List<ClientId> clients,
        List<Identity> signers,
        SignatureCheck signatures,
        LongSupplier passedMicros,
        long clockMicros) {
    public Setting {
        clients = ImmutableList.copyOf(clients);
        signers = ImmutableList.copyOf(signers);
    }

    /** A setting without clocks and signers. */
    public Setting(Genesis genesis, Size size, List<ClientId> clients, SignatureCheck signatures) {
        this(genesis, size, clients, List.of(), signatures, () -> 0, 0);
    }

    /** An executor for the batches of this run's group, in the state before the first one. */
    public BatchExecutor newExecutor(EnvelopeReader envelopes, List<Mount> mounts, ExecutorOptions.Builder options) {
        return new BatchExecutor(
                genesis, envelopes, mounts, options.verifyingWith(signatures).build());
    }
}
