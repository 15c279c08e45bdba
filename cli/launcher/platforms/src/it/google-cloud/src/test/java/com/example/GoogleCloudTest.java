package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import com.google.pubsub.v1.PubsubMessage;
import org.junit.jupiter.api.Test;

class GoogleCloudTest {
    @Test
    void aGroupRunsBesideMessagesOfTheCloud() throws Exception {
        assertEquals("Alice was here\nand again\n", Guestbook.signTwice(() -> {
            PubsubMessage message = PubsubMessage.newBuilder()
                    .setData(ByteString.copyFromUtf8("hello"))
                    .putAttributes("from", "Alice")
                    .build();
            assertEquals(message, PubsubMessage.parseFrom(message.toByteString()));
        }));
    }
}
