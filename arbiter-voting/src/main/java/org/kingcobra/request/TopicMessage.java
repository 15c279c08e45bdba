package org.kingcobra.request;

import com.google.protobuf.ByteString;
import org.kingcobra.bft.OperationId;

/**
 * One message of a topic.
 *
 * @param number counted within the topic from 1, without a gap
 * @param source who published it by which operation; the operations of one instance rise within a topic
 */
public record TopicMessage(long number, OperationId source, ByteString body) {
    public TopicMessage {
        MarketArguments.number("message", number);
        MarketArguments.body(body);
    }
}
