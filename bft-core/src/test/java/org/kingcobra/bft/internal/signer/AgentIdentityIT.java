package org.kingcobra.bft.internal.signer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.NotSentException;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.idempotency.IdempotencyService;
import org.kingcobra.bft.internal.runtime.remote.ChronicleGroup;
import org.kingcobra.bft.membership.ClientPolicy;
import org.kingcobra.bft.model.Identity;

/** Runs OpenSSH's agent. */
class AgentIdentityIT {
    private static ProcessBuilder shell(Path folder, String line) {
        return new ProcessBuilder("sh", "-c", "export SSH_AUTH_SOCK=agent; " + line)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD);
    }

    @Test
    void aKeyInTheAgentGovernsAndItsClientOutlastsARefusal(@TempDir Path folder)
            throws IOException, InterruptedException {
        assumeTrue(
                shell(folder, "command -v ssh-agent && ssh-keygen -t ed25519 -N '' -f key")
                                .start()
                                .waitFor()
                        == 0,
                "install OpenSSH's client to run this test");
        Process agent = shell(folder, "exec ssh-agent -D -a agent").start();
        try {
            ChronicleGroup.await(() -> shell(folder, "ssh-add key").start().waitFor() == 0);
            Path copied = Files.writeString(
                    folder.resolve("copied.pub"), "\uFEFF" + Files.readString(folder.resolve("key.pub")));
            Identity key = AgentIdentity.open(copied, folder.resolve("agent"));
            try (ReplicaGroup group =
                    Replicas.embedded(4, GroupOptions.DEFAULT.withAuthority(key.id()), IdempotencyService.mount())) {
                GroupAuthority authority = new GroupAuthority(group.client(key));
                authority.serve(ClientPolicy.LISTED);

                assertEquals(0, shell(folder, "ssh-add -D").start().waitFor());
                assertTrue(assertThrows(NotSentException.class, authority::resume)
                        .toString()
                        .contains("ssh-add"));
                assertEquals(0, shell(folder, "ssh-add key").start().waitFor());
                authority.resume();
            }
        } finally {
            agent.destroyForcibly().waitFor();
        }
        assertThrows(IOException.class, () -> AgentIdentity.open(folder.resolve("key.pub"), folder.resolve("agent")));
    }
}
