package org.kingcobra.bft;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Throwables;
import com.google.common.io.MoreFiles;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.UnrecoverableKeyException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.kingcobra.bft.crypto.KeyFiles;
import org.kingcobra.bft.internal.signer.AgentIdentity;
import org.kingcobra.bft.internal.text.ByteOrderMark;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A folder of named keys. {@code NAME.p12} holds a private key. Without that file, {@code NAME.pub} names a key in the SSH agent
 * at {@code SSH_AUTH_SOCK}, so the private key never enters this process.
 */
public record KeyFolder(Path path) {
    /** The name of the voting key in a party's folder, which is made before the replica has an id. */
    public static final String REPLICA = "replica";

    private static final String BUILT_IN_PASSWORD = "kingcobra";
    private static final String NAME_ENDING = ".id";
    private static final Logger LOG = LoggerFactory.getLogger(GroupConfig.class);

    /** Whether the folder has a key of this name. */
    public boolean has(String name) {
        return Files.exists(keyFile(name)) || isInAgent(name);
    }

    /** The name of a replica's voting key: {@code replica-N}, or {@value #REPLICA} if the folder has only that. */
    public String nameOfReplica(int id) {
        return has(REPLICA) && !has("replica-" + id) ? REPLICA : "replica-" + id;
    }

    private boolean isInAgent(String name) {
        return !Files.exists(keyFile(name)) && Files.exists(path.resolve(name + ".pub"));
    }

    private Identity fromAgent(String name) throws IOException {
        String socket = System.getenv("SSH_AUTH_SOCK");
        if (socket == null) {
            throw new IOException(
                    name + ".pub refers to a key in an SSH agent: start the agent, and set SSH_AUTH_SOCK");
        }
        return AgentIdentity.open(path.resolve(name + ".pub"), Path.of(socket));
    }

    /**
     * The file {@code NAME.p12} in the key folder.
     *
     * @throws IllegalArgumentException if the name has other characters than letters, digits, {@code _}, {@code .} and
     *     {@code -}
     */
    public Path keyFile(String name) {
        checkArgument(name.matches("\\w[\\w.-]*"), "expected a name of letters, digits and hyphens, got '%s'", name);
        return path.resolve(name + ".p12");
    }

    /**
     * Reads a {@link #keyFile}, or finds the key in the agent.
     *
     * @throws GroupStartException if it is missing, the password is wrong, or the agent does not sign
     */
    public Identity identity(String name) {
        try {
            Identity identity = isInAgent(name) ? fromAgent(name) : readKey(keyFile(name));
            passwordWarning(name).ifPresent(LOG::warn);
            return identity;
        } catch (KeyFiles.KeyFileException | IOException e) {
            boolean isLocked =
                    Throwables.getCausalChain(e).stream().anyMatch(UnrecoverableKeyException.class::isInstance);
            throw new GroupStartException(
                    e.getMessage() + (isLocked ? ": pass it in " + GroupConfig.PASSWORD_VARIABLE : ""), e);
        }
    }

    /**
     * Writes a new {@link #keyFile}.
     *
     * @throws GroupStartException if it exists or cannot be written
     */
    public void saveIdentity(String name, Identity identity) {
        try {
            KeyFiles.write(keyFile(name), identity, password());
        } catch (KeyFiles.KeyFileException e) {
            throw new GroupStartException(String.valueOf(e.getMessage()), e);
        }
    }

    /** The warning for a key file that is read or written without a password of its own; empty if there is one. */
    public Optional<String> passwordWarning(String name) {
        return !isInAgent(name) && Arrays.equals(password(), BUILT_IN_PASSWORD.toCharArray())
                ? Optional.of(keyFile(name) + " has no password of its own, so anybody with a copy can sign with it."
                        + " Set one with 'keytool -storepasswd -storepass " + BUILT_IN_PASSWORD
                        + " -keystore FILE', and pass it in "
                        + GroupConfig.PASSWORD_VARIABLE)
                : Optional.empty();
    }

    /**
     * The owner's names for public keys. Each is a file {@code NAME.id} with 64 hexadecimal digits. A name grants no access.
     *
     * @throws GroupStartException if such a file cannot be read, or holds no key
     */
    public SortedMap<String, ClientId> names() {
        SortedMap<String, ClientId> names = new TreeMap<>();
        try {
            for (Path file : Files.isDirectory(path) ? MoreFiles.listFiles(path) : List.<Path>of()) {
                if (file.toString().endsWith(NAME_ENDING)
                        && !String.valueOf(file.getFileName()).startsWith(".")) {
                    String digits = ByteOrderMark.strip(new String(Files.readAllBytes(file), StandardCharsets.UTF_8))
                            .strip();
                    if (!digits.matches("\\p{XDigit}{64}")) {
                        throw new GroupStartException("the public key file " + file
                                + " does not contain 64 hexadecimal digits in UTF-8: correct the file, or delete it");
                    }
                    names.put(MoreFiles.getNameWithoutExtension(file), new ClientId(ByteString.fromHex(digits)));
                }
            }
        } catch (IOException e) {
            throw new GroupStartException("cannot read the key names in " + path + ": " + e, e);
        }
        return names;
    }

    /**
     * Adds one of the {@link #names}, or replaces it atomically.
     *
     * @throws GroupStartException if the folder cannot be written
     */
    public void saveName(String name, ClientId key) {
        Path file = keyFile(name).resolveSibling(name + NAME_ENDING);
        try {
            Path draft = Files.writeString(path.resolve(name + NAME_ENDING + ".new"), key.toHex() + "\n");
            Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new GroupStartException("cannot write " + file + ": " + e, e);
        }
    }

    /** If no password is set, this also tries the empty one, which a file of another tool may have. */
    private static Identity readKey(Path file) throws KeyFiles.KeyFileException {
        try {
            return KeyFiles.read(file, password());
        } catch (KeyFiles.KeyFileException refused) {
            if (Arrays.equals(password(), BUILT_IN_PASSWORD.toCharArray())) {
                try {
                    return KeyFiles.read(file, new char[0]);
                } catch (KeyFiles.KeyFileException e) {
                    refused.addSuppressed(e);
                }
            }
            throw refused;
        }
    }

    private static char[] password() {
        return Optional.ofNullable(System.getenv(GroupConfig.PASSWORD_VARIABLE))
                .filter(given -> !given.isEmpty())
                .orElse(BUILT_IN_PASSWORD)
                .toCharArray();
    }
}
