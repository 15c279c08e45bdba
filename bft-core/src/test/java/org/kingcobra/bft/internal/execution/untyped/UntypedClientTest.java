package org.kingcobra.bft.internal.execution.untyped;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.reflect.Reflection;
import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.StateMachine;
import org.kingcobra.bft.internal.request.UntypedClient;
import org.kingcobra.bft.testing.ServiceHarness;

class UntypedClientTest {
    private final Client client = ServiceHarness.with(Mount.of(Appender::new)).client("alice");

    private static final class Appender implements StateMachine {
        private ByteString bytes = ByteString.EMPTY;

        @Override
        public Reply apply(Ordered command) {
            bytes = bytes.concat(command.payload());
            return Reply.done(bytes);
        }

        @Override
        public Reply read(ByteString query) {
            return Reply.done(bytes);
        }

        @Override
        public ByteString snapshot() {
            return bytes;
        }

        @Override
        public void restore(ByteString snapshot) {
            bytes = snapshot;
        }
    }

    @Test
    void aStateMachineIsCalledWithBytesAndWithoutATag() {
        assertEquals(Reply.done(ByteString.fromHex("ff")), client.execute(ByteString.fromHex("ff")));
        assertEquals(
                Reply.done(ByteString.fromHex("fffe")),
                client.submit(ByteString.fromHex("fe")).join());
        assertEquals(Reply.done(ByteString.fromHex("fffe")), client.read(ByteString.fromHex("fd")));
    }

    @Test
    void aClientOfAnApplicationIsRefusedWithAdvice() {
        Class<Client> api = Client.class;
        Client wrapper = Reflection.newProxy(api, (proxy, method, arguments) -> method.invoke(client, arguments));

        String message =
                String.valueOf(assertThrows(IllegalArgumentException.class, () -> UntypedClient.untyped(wrapper)));

        assertTrue(message.endsWith("pass the client that it wraps"), message);
    }
}
