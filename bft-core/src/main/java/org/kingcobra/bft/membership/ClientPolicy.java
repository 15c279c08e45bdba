package org.kingcobra.bft.membership;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import java.util.Optional;
import org.kingcobra.bft.internal.wire.ClientPolicyProto;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.state.Codec;

/**
 * The rule for the clients that a group serves (docs/explanation/reconfiguration.md). It always serves its authority, its replicas,
 * the registrar and the clients on its list.
 *
 * @param restricted false serves everybody
 * @param registrar may edit the list, as the authority may
 * @param depositService the tag of the service that reports deposits; 0 if no deposit admits a client
 * @param depositMin the least deposit, in the units of that service
 */
public record ClientPolicy(boolean restricted, Optional<ClientId> registrar, int depositService, long depositMin) {
    /** Serves every client. Each group begins with this policy. */
    public static final ClientPolicy OPEN = new ClientPolicy(false, Optional.empty(), 0, 0);

    /** Serves the clients that the authority has permitted. */
    public static final ClientPolicy LISTED = new ClientPolicy(true, Optional.empty(), 0, 0);

    /** The policy's encoding in the replicated state. */
    public static final Codec<ClientPolicy> CODEC = Codec.message(
            ClientPolicyProto.parser(),
            ClientPolicy::encode,
            encoded -> new ClientPolicy(
                    encoded.getRestricted(),
                    Optional.of(encoded.getRegistrar())
                            .filter(key -> !key.isEmpty())
                            .map(ClientId::new),
                    encoded.getDepositService(),
                    encoded.getDepositMin()));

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

    /** A list that a second key keeps, so that the authority's key can stay offline. */
    public static ClientPolicy listedBy(ClientId registrar) {
        return new ClientPolicy(true, Optional.of(registrar), 0, 0);
    }

    /**
     * Serves listed clients, and every client whose {@code deposit} in a service is at least {@code least}, in that
     * service's units.
     */
    public static ClientPolicy withDeposit(int service, long least) {
        return new ClientPolicy(true, Optional.empty(), service, least);
    }

    ClientPolicyProto encode() {
        return ClientPolicyProto.newBuilder()
                .setRestricted(restricted)
                .setRegistrar(registrar.map(ClientId::key).orElse(ByteString.EMPTY))
                .setDepositService(depositService)
                .setDepositMin(depositMin)
                .build();
    }
}
