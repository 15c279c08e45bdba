package org.kingcobra.bft.internal.runtime.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Maps;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.GroupStartException;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.admin.Backups;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.internal.archive.backup.StoredGroup;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.service.Services;

/** An embedded group has the rules of a consortium, in memory and in a folder. */
class EmbeddedPartiesTest {
    private static final Identity ADA = Identities.wellKnown("ada");

    record NameParty() implements Command<String> {}

    record Ping() implements Query<Boolean> {}

    private final Mount mount = Services.mount("names", service -> {
        service.command(NameParty.class, (command, call) -> call.party().orElseThrow());
        service.query(Ping.class, query -> true);
        return service;
    });

    private static GroupOptions withParties(GroupOptions options, int threshold) {
        List<String> names = List.of("acme", "bolt", "cedar");
        return options.withParties(
                Maps.toMap(names, name -> Identities.wellKnown(name).id()), threshold);
    }

    private static void permitAda(ReplicaGroup group) {
        new GroupAuthority(group.client(Identities.wellKnown("bolt"))).permit(ADA);
    }

    private static void assertServesOnlyAda(ReplicaGroup group) {
        assertEquals("bolt", group.client(ADA).call(new NameParty()));
        Client unlisted = group.client(Identities.generate());
        for (Request<?> request : List.<Request<?>>of(new Ping(), new NameParty())) {
            assertTrue(assertThrows(RefusedException.class, () -> unlisted.call(request))
                    .is(CoreStatus.CLIENT_NOT_PERMITTED));
        }
    }

    @Test
    void aServiceSeesThePartyOfEachPermittedClient() {
        AtomicReference<Instant> now = new AtomicReference<>(Instant.parse("2040-01-01T00:00:00Z"));
        GroupOptions options = withParties(GroupOptions.DEFAULT.withManualClock(now::get), 2);
        assertThrows(IllegalArgumentException.class, () -> Replicas.embedded(4, options, mount));
        try (ReplicaGroup group = Replicas.embedded(3, options.withStandbys(1), mount)) {
            permitAda(group);
            now.set(Instant.parse("2040-01-10T00:00:00Z"));
            group.syncClocks();

            assertServesOnlyAda(group);
            assertEquals(
                    List.of("acme", "bolt", "cedar", "acme"),
                    group.genesis().charter().operators());
        }
    }

    @Test
    @Tag("full")
    void partiesAndPermitsSurviveARestartAndARecovery(@TempDir Path folder, @TempDir Path next) throws IOException {
        GroupOptions plain = GroupOptions.in(folder);
        try (ReplicaGroup group = Replicas.embedded(1, withParties(plain, 2), mount)) {
            permitAda(group);
        }
        assertThrows(GroupStartException.class, () -> Replicas.embedded(1, withParties(plain, 3), mount));
        assertThrows(GroupStartException.class, () -> Replicas.embedded(1, plain.withAuthority(ADA.id()), mount));
        try (ReplicaGroup group = Replicas.embedded(1, withParties(plain, 2), mount)) {
            assertServesOnlyAda(group);
        }

        assertThrows(IOException.class, () -> Backups.recover(folder, 1, GroupOptions.in(next), mount));
        Backups.Recovery recovery = Backups.recover(folder, 1, withParties(GroupOptions.in(next), 2), mount);
        assertEquals(recovery.genesis(), new StoredGroup(next).group().genesis());
        try (ReplicaGroup group = Replicas.embedded(1, GroupOptions.in(next), mount)) {
            assertServesOnlyAda(group);
        }
    }
}
