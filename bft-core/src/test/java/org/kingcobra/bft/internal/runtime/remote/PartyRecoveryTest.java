package org.kingcobra.bft.internal.runtime.remote;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.admin.PartyCard;
import org.kingcobra.bft.membership.Authority;
import org.kingcobra.bft.model.Address;
import org.kingcobra.bft.model.ClientId;

class PartyRecoveryTest {
    private static final Authority OLD = Authority.ofParties(Map.of("a", key("a"), "b", key("b"), "c", key("c")), 2);

    private static ClientId key(String name) {
        return Identities.wellKnown(name).id();
    }

    private static List<PartyCard> cards(String... keys) {
        return Stream.of(keys)
                .map(key -> PartyCard.sign(
                        key.substring(0, 1),
                        Identities.wellKnown(key),
                        Identities.wellKnown("replica of " + key),
                        new Address(key, 1),
                        Instant.EPOCH))
                .toList();
    }

    private static void assertRefused(String reason, List<PartyCard> cards, Map<String, Optional<ClientId>> changes) {
        Exception refusal = assertThrows(IOException.class, () -> PartyRecovery.checkParties(OLD, cards, changes));
        assertTrue(refusal.toString().contains(reason), refusal.toString());
    }

    @Test
    void aRecoveryTakesOnlyTheConfirmedKey() throws IOException {
        Map<String, Optional<ClientId>> rotation = Map.of("c", Optional.of(key("c-new")));
        PartyRecovery.checkParties(OLD, cards("a", "b", "c"), Map.of());
        PartyRecovery.checkParties(OLD, cards("a", "b", "c-new"), rotation);
        assertRefused("c has an unexpected key", cards("a", "b", "c-new"), Map.of());
        assertRefused("c has an unexpected key", cards("a", "b", "c-forged"), rotation);
        assertRefused("c has an unexpected key", cards("a", "b", "c"), rotation);
    }

    @Test
    void nobodyJoinsOrLeavesInARecoveryUnnoticed() throws IOException {
        PartyRecovery.checkParties(
                OLD, cards("a", "b", "d"), Map.of("c", Optional.empty(), "d", Optional.of(key("d"))));
        assertRefused("d has an unexpected key", cards("a", "b", "c", "d"), Map.of());
        assertRefused("[c] are missing", cards("a", "b"), Map.of());
        assertRefused("c has an unexpected key", cards("a", "b", "c"), Map.of("c", Optional.empty()));
    }
}
