package org.kingcobra.bench.cost;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.testing.ServiceHarness;

/**
 * The commands of one service, each with the most expensive envelope that a client may send, for {@link CostTable} to
 * measure.
 */
public final class ServiceCosts {
    /** The bytes of an envelope apart from its operations. */
    private static final int ENVELOPE_SPARE_BYTES = 1 << 10;

    /**
     * An envelope.
     *
     * @param service mount tag
     * @param commands the payloads of its operations
     */
    public record Asked(Identity client, int service, List<ByteString> commands) {
        /** One command as often as an envelope holds it. */
        public static Asked often(Identity client, int service, ByteString command) {
            return new Asked(client, service, Collections.nCopies(timesInAnEnvelope(command.size()), command));
        }

        /** One request to a typed service as often as an envelope holds it. */
        public static Asked often(Identity client, Request<?> request) {
            return often(client, NamedRequest.TAG, NamedRequest.payloadOf(request));
        }
    }

    /** A command's name, and a function that prepares a fresh replica for the worst case and builds the envelope. */
    record Case(String service, String command, List<Mount> mounts, Function<ServiceHarness, Asked> worstCase) {}

    private final String service;
    private final List<Mount> mounts;
    private final List<Case> cases = new ArrayList<>();

    public ServiceCosts(String service, Mount... mounts) {
        this.service = service;
        this.mounts = List.of(mounts);
    }

    /** Adds a row to the table. */
    public ServiceCosts add(String command, Function<ServiceHarness, Asked> worstCase) {
        cases.add(new Case(service, command, mounts, worstCase));
        return this;
    }

    List<Case> cases() {
        return List.copyOf(cases);
    }

    /** How many operations of this size fit into one envelope. */
    public static int timesInAnEnvelope(int payloadBytes) {
        int capacityBytes = Limits.ENVELOPE_BYTES_MAX - ENVELOPE_SPARE_BYTES;
        return Math.min(
                Limits.ENVELOPE_OPERATIONS_MAX, capacityBytes / (payloadBytes + Limits.OPERATION_OVERHEAD_BYTES));
    }
}
