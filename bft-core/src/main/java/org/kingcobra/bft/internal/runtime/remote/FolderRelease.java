package org.kingcobra.bft.internal.runtime.remote;

import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.GroupStartException;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.archive.backup.LogOwner;
import org.kingcobra.bft.internal.archive.backup.SwitchProof;
import org.kingcobra.bft.internal.execution.governance.Platform;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.node.replica.ReleaseGate;
import org.kingcobra.bft.internal.runtime.ReplicaHandle.Self;
import org.kingcobra.bft.internal.storage.log.LogSalvage;
import org.kingcobra.bft.internal.storage.log.ReadOnlyStorage;
import org.kingcobra.bft.internal.storage.log.Storage;

/** Connects the {@link ReleaseGate} to a replica's folder and its peers. It runs before anything writes to that folder. */
final class FolderRelease {
    private static final Duration LINK_TIMEOUT = Duration.ofSeconds(5);

    private FolderRelease() {}

    /** @throws GroupStartException if this release must not open the folder */
    static void check(GroupConfig config, Self member, Path data) {
        if (!Files.isDirectory(data)) {
            return;
        }
        Storage folder = new ReadOnlyStorage(data);
        try {
            ReleaseGate.refusal(folder, Platform.own(), () -> hasGroupSwitched(config, member, folder))
                    .ifPresent(reason -> {
                        throw new GroupStartException("replica " + member.replicaId() + " does not start: " + reason);
                    });
        } catch (UncheckedIOException e) {
            throw new GroupStartException(
                    "replica " + member.replicaId() + " cannot use the folder " + data + ": " + e.getCause(), e);
        }
    }

    private static boolean hasGroupSwitched(GroupConfig config, Self member, Storage folder) {
        List<LogOwner> owners = new LogSalvage(folder)
                .owners().stream()
                        .flatMap(owner -> LogOwner.decode(owner).stream())
                        .toList();
        try (ClientEndpoint links = ClientEndpoint.linkedMonitor(config, member.identity(), LINK_TIMEOUT)) {
            Membership group =
                    Membership.first(config.withChain(links.configurations()).chain(), Ed25519.fastest());
            List<Integer> peers = group.chain().newest().members().keySet().stream()
                    .filter(peer -> peer != member.replicaId())
                    .toList();
            for (LogOwner owner : owners) {
                if (new SwitchProof(group.inHistory(owner.historyId()), links::askForBackup, Platform.own())
                        .isShownByAnyOf(peers)) {
                    return true;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return false;
    }
}
