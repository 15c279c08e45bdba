package org.kingcobra.bft.internal.replica;

import java.util.function.Function;
import java.util.function.Supplier;
import org.kingcobra.bft.internal.execution.ReplicaHost;
import org.kingcobra.bft.internal.order.OrderSettings;
import org.kingcobra.bft.internal.order.OrderingReplica.Replica;
import org.kingcobra.bft.internal.order.Validation;
import org.kingcobra.bft.internal.transfer.TransferSettings;

/**
 * What a replica is put together from.
 *
 * @param newHost makes a host in the state of the genesis
 * @param validation the rules for batches, by the state of whichever host is the replica's at the time
 */
public record ReplicaConfig(
        Replica replica,
        OrderSettings order,
        TransferSettings transfer,
        Supplier<ReplicaHost> newHost,
        Function<Supplier<ReplicaHost>, Validation> validation) {}
