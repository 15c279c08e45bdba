package org.kingcobra.sim.workload;

import com.google.common.collect.ImmutableList;
import java.util.List;
import java.util.function.LongSupplier;
import org.kingcobra.bft.crypto.SignatureCheck;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;

/**
 * Where a workload runs.
 *
 * @param clients by number, as many as the workload's size says
 * @param signers the same clients with their keys, if the workload {@link Workload#signsDocuments signs documents}; else nobody
 * @param signatures how signatures of envelopes are checked in this run
 * @param passedMicros the virtual time that has passed
 * @param clockMicros how often replicas tell their clocks; 0 if never
 */
public record Setting(
        Genesis genesis,
        List<ClientId> clients,
        List<Identity> signers,
        SignatureCheck signatures,
        LongSupplier passedMicros,
        long clockMicros) {
    public Setting {
        clients = ImmutableList.copyOf(clients);
        signers = ImmutableList.copyOf(signers);
    }

    /** Where nobody looks at a clock. */
    public Setting(Genesis genesis, List<ClientId> clients, SignatureCheck signatures) {
        this(genesis, clients, List.of(), signatures, () -> 0, 0);
    }
}
