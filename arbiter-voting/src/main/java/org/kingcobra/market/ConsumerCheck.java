package org.kingcobra.market;

import com.google.protobuf.ByteString;
import org.kingcobra.market.MessagingCommands.Right;

/** The question that the market asks the owner of a declared queue or topic about the current client. No other service can forge or block it. */
sealed interface ConsumerCheck {
    /** The client wants the records of a type, from any service. */
    record Join(String type, ByteString hashes) implements ConsumerCheck {}

    /** The client has used the queue or topic that its owner knows by this name. */
    record Use(String name) implements ConsumerCheck {}

    default Object eventFor(Right right) {
        return right == Right.CLAIM ? new Jobs.WorkerCheck(this) : new ServiceTopic.SubscriberCheck(this);
    }
}
