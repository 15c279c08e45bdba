package org.kingcobra.cli.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.common.base.Ticker;
import com.google.common.reflect.Reflection;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.admin.Describe;
import org.kingcobra.bft.internal.request.UntypedClient;
import org.kingcobra.http.internal.HttpApi;

/** How often the verb {@code call} reads the group's schema. */
class RecentSchemaTest {
    private static final List<String> MINT =
            List.of("mac.MintAmount", "{\"amount\":1,\"receiver\":\"" + "ab".repeat(32) + "\"}");

    private long nanos;
    private int reads;

    private TypedVerbs verbsOver(Client real) {
        Client watched = Reflection.newProxy(UntypedClient.class, (_, method, arguments) -> {
            if (method.getName().equals("submit") && arguments[0].equals(new Describe(0))) {
                reads++;
            }
            return method.invoke(real, arguments);
        });
        return new TypedVerbs(watched, new AddressBook(Map.of()), new Ticker() {
            @Override
            public long read() {
                return nanos;
            }
        });
    }

    @Test
    void callsShareTheSchemaUntilItExpiresOrARequestDoesNotFit() {
        try (TextGroup group = new TextGroup()) {
            TypedVerbs verbs = verbsOver(group.client("authority"));
            for (int i = 0; i < 5; i++) {
                assertEquals("mac.MintAmount", verbs.call(MINT, true).text());
            }
            assertEquals(1, reads);
            nanos += HttpApi.SCHEMA_LIFETIME.toNanos();
            var _ = verbs.call(MINT, true);
            assertEquals(2, reads);
            assertThrows(IllegalArgumentException.class, () -> verbs.call(List.of("mac.OfALaterVersion"), true));
            assertEquals(3, reads);
        }
    }
}
