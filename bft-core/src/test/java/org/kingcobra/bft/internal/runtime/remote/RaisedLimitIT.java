package org.kingcobra.bft.internal.runtime.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.request.UntypedClient.untyped;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.admin.Backups;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.idempotency.IdempotencyService;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.runtime.HeapShares;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.service.ChangeSetting;
import org.kingcobra.bft.service.ChangeSetting.ActiveSetting;
import org.kingcobra.testing.FreeAddresses;
import org.kingcobra.testing.LoopbackGroup;

/** A raised limit outlasts a restart, a backup and a recovery. */
class RaisedLimitIT {
    private static final Mount IDS = IdempotencyService.mount();
    private static final String LIMIT = ChangeSetting.STORED_MEBIBYTES_MAX;

    @Test
    void theAuthorityRaisesTheLimitsOfAGroupOnANetwork(@TempDir Path folder) throws Exception {
        GroupConfig config = LoopbackGroup.createOpen(
                folder.resolve("old"), FreeAddresses.of(1), GroupConfig.Rules.forHeap(128 << 20));
        Identity authority = config.identity(GroupConfig.AUTHORITY);
        try (LoopbackGroup group = new LoopbackGroup(config).start(IDS).awaitReady()) {
            Client client = group.client(authority);
            new GroupAuthority(client).proposeRequest(new ChangeSetting(LIMIT, "2560").requestTo("host"));
            new GroupAuthority(client)
                    .proposeRequest(new ChangeSetting("requestIdSeconds", "3600").requestTo(IdempotencyService.NAME));
            assertTrue(ChangeSetting.active(client)
                    .containsAll(List.of(
                            new ActiveSetting("host", LIMIT, "2560"),
                            new ActiveSetting(IdempotencyService.NAME, "requestIdSeconds", "3600"))));
            Backups.take(config, authority, folder.resolve("backup"));
        }
        Path next = folder.resolve("new");
        Backups.recover(
                List.of(folder.resolve("backup")),
                Backups.OldGroup.of(config, authority),
                new Backups.NewGroup(next, List.of()),
                IDS);
        assertEquals(
                2_560,
                GroupConfig.load(next.resolve(GroupConfig.FILE_NAME)).rules().storedMebibytesMax());

        List<String> warnings = Backups.recover(
                        List.of(folder.resolve("backup")),
                        Backups.OldGroup.of(config, authority),
                        new Backups.NewGroup(folder.resolve("small"), List.of(), Optional.of(config.rules())),
                        IDS)
                .warnings();
        assertTrue(warnings.toString().contains("limit falls from 2560 to 1280 MiB"), warnings::toString);
    }

    @Test
    void oneCallRaisesTheLimitOfAnEmbeddedGroupUpToItsHeap(@TempDir Path folder) throws Exception {
        int most = HeapShares.ofThisMachine(4).storableMebibytes(/* isOnDisk= */ true);
        GroupOptions options = GroupOptions.in(folder.resolve("old"));
        try (ReplicaGroup group = Replicas.embedded(4, options, IDS)) {
            RefusedException tooHigh =
                    assertThrows(RefusedException.class, () -> group.changeSetting(LIMIT, Integer.toString(most + 1)));
            assertTrue(String.valueOf(tooHigh.getMessage()).contains("need a heap of"), tooHigh::getMessage);
            assertThrows(RefusedException.class, () -> group.changeSetting("storedMegabytes", "1"));
            group.crash(0);
            group.changeSetting(LIMIT, Integer.toString(most));
            group.restart(0);
        }
        try (ReplicaGroup group = Replicas.embedded(4, options, IDS)) {
            assertEquals(most, limitOf(group));
            Backups.take(group, folder.resolve("backup"));
        }
        GroupOptions recovered = GroupOptions.in(folder.resolve("new"));
        Backups.recover(folder.resolve("backup"), 4, recovered, IDS);
        try (ReplicaGroup group = Replicas.embedded(4, recovered, IDS)) {
            assertEquals(most, limitOf(group));
        }
    }

    private static int limitOf(ReplicaGroup group) {
        try (Client client = group.client(Identities.generate())) {
            NamedRequest list = new NamedRequest("host" + ChangeSetting.QUERY, ByteString.EMPTY);
            return Integer.parseInt(RecordCodec.of(ChangeSetting.Settings.class)
                    .tryDecode(untyped(client)
                            .read(NamedRequest.TAG, list.encode())
                            .orThrow()
                            .result())
                    .orElseThrow()
                    .settings()
                    .get(0)
                    .value());
        }
    }
}
