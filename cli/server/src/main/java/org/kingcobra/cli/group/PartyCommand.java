package org.kingcobra.cli.group;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.Optional;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.GroupStartException;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.KeyFolder;
import org.kingcobra.bft.admin.PartyCard;
import org.kingcobra.bft.model.Address;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.cli.Subcommand;
import org.kingcobra.cli.UsageException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "party",
        description = {
            "Generates the private keys and the public card of one party. A party is an organization that"
                    + " operates a replica, and governs the group together with the other parties. Its card lists"
                    + " its public keys and its address: send it to the others for init, recover or 'govern admit'.",
            "If the folder already contains authority.p12, or authority.pub for a key in an SSH agent,"
                    + " that key is reused."
        })
public final class PartyCommand extends Subcommand {
    @Parameters(
            paramLabel = "NAME",
            description = "the party's name, which consists of lower-case letters, digits and hyphens")
    private String name;

    @Option(
            names = "--dir",
            required = true,
            paramLabel = "FOLDER",
            description = "the output folder for the keys and the card; existing files are never overwritten")
    private Path folder;

    @Option(
            names = "--host",
            required = true,
            paramLabel = "HOST:PORT",
            description = "the address at which peers and clients reach the party's replica")
    private String host;

    @Option(
            names = "--standby",
            paramLabel = "HOST:PORT",
            description = "also add a standby replica at this address; start it with 'replica --key standby'")
    private Optional<String> standbyHost = Optional.empty();

    @Override
    public Integer call() {
        KeyFolder keys = new KeyFolder(folder);
        if (keys.has(KeyFolder.REPLICA) || Files.exists(folder.resolve(GroupConfig.FILE_NAME))) {
            throw new UsageException(folder + " is in use, and a card serves one group only: choose a new folder");
        }
        boolean hasKey = keys.has(GroupConfig.AUTHORITY);
        Identity key =
                hasKey ? GroupFileOptions.checked(() -> keys.identity(GroupConfig.AUTHORITY)) : Identities.generate();
        Identity replica = Identities.generate();
        Identity standby = Identities.generate();
        PartyCard card = GroupFileOptions.checked(() -> {
            PartyCard plain = PartyCard.sign(name, key, replica, Address.parse(host), Instant.now());
            return standbyHost
                    .map(address -> plain.withStandby(standby, Address.parse(address), key, replica))
                    .orElse(plain);
        });
        Path file = folder.resolve(name + ".card");
        try {
            Files.createDirectories(folder);
            if (!hasKey) {
                keys.saveIdentity(GroupConfig.AUTHORITY, key);
            }
            keys.saveIdentity(KeyFolder.REPLICA, replica);
            standbyHost.ifPresent(address -> keys.saveIdentity("standby", standby));
            keys.saveName(GroupConfig.AUTHORITY, key.id());
            Files.writeString(file, card.text(), StandardOpenOption.CREATE_NEW, StandardOpenOption.SYNC);
        } catch (IOException | GroupStartException e) {
            throw new UsageException("cannot write to " + folder + ": " + RecoverCommand.describe(e));
        }
        out().print("Send " + file + " to the other parties. It holds no secret.\n"
                + (hasKey
                        ? ""
                        : "Keep a copy of " + keys.keyFile(GroupConfig.AUTHORITY)
                                + " on another disk: a recovery needs it.\n"));
        keys.passwordWarning(KeyFolder.REPLICA).ifPresent(this::warn);
        return ExitCode.OK;
    }
}
