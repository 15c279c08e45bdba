package org.kingcobra.bft.membership;

import static com.google.common.base.Preconditions.checkArgument;

import org.kingcobra.bft.internal.wire.ClientPolicyProto;
import org.kingcobra.bft.state.Codec;

/**
 * The rule for the clients that a group serves (docs/explanation/reconfiguration.md). It always serves its authority, its replicas
 * and the clients on its list.
 *
 * @param restricted false serves everybody
 * @param depositService the tag of the service that reports deposits; 0 if no deposit admits a client
 * @param depositMin the least deposit, in the units of that service
 */
public record ClientPolicy(boolean restricted, int depositService, long depositMin) {
    /** Serves every client. A group of one owner begins with this policy. */
    public static final ClientPolicy OPEN = new ClientPolicy(false, 0, 0);

    /** Serves the clients that are permitted. A group of parties begins with this policy. */
    public static final ClientPolicy LISTED = new ClientPolicy(true, 0, 0);

    /** The policy's encoding in the replicated state. */
    public static final Codec<ClientPolicy> CODEC = Codec.message(
            ClientPolicyProto.parser(),
            ClientPolicy::encode,
            encoded -> new ClientPolicy(encoded.getRestricted(), encoded.getDepositService(), encoded.getDepositMin()));

    /**
     * Checks the policy.
     *
     * @throws IllegalArgumentException unless the deposit's tag and minimum are both 0 or both positive
     */
    public ClientPolicy {
        checkArgument(
                depositService == 0 ? depositMin == 0 : depositService > 0 && depositMin > 0,
                "expected a service tag and a deposit of at least 1, got %s and %s",
                depositService,
                depositMin);
    }

    /**
     * Serves listed clients, and every client whose {@code deposit} in a service is at least {@code least}, in that
     * service's units.
     */
    public static ClientPolicy withDeposit(int service, long least) {
        return new ClientPolicy(true, service, least);
    }

    ClientPolicyProto encode() {
        return ClientPolicyProto.newBuilder()
                .setRestricted(restricted)
                .setDepositService(depositService)
                .setDepositMin(depositMin)
                .build();
    }
}
