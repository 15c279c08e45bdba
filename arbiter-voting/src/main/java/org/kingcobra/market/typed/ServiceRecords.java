package org.kingcobra.market.typed;

import static com.google.common.base.Preconditions.checkState;

import java.util.List;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.market.MessagingCommands.JoinAsConsumer;
import org.kingcobra.market.MessagingCommands.ListJoinedNames;
import org.kingcobra.market.MessagingCommands.Right;

/** Finds the queue or topic that a service has declared for a type of record. */
final class ServiceRecords {
    private ServiceRecords() {}

    /** Asks the services to admit the client, and returns the name of the one queue or topic that does. */
    static String join(Client client, Right right, Class<?> type) {
        RecordCodec<?> codec = RecordCodec.of(type);
        client.call(new JoinAsConsumer(codec.name(), right, codec.hashes()));
        List<String> names = client.call(new ListJoinedNames(codec.name(), right));
        checkState(
                !names.isEmpty(),
                "no service admits this client to records of %s: check the type and the rule in %s.declare, and this client's key",
                codec.name(),
                right == Right.CLAIM ? "Jobs" : "ServiceTopic");
        checkState(
                names.size() == 1,
                "%s all have records of %s for this client: declare each with its own type",
                names,
                codec.name());
        return names.getFirst();
    }
}
