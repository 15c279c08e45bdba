package org.kingcobra.cli.client;

import com.google.common.util.concurrent.Uninterruptibles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientNotPermittedException;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.Clients;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.NotSentException;
import org.kingcobra.bft.admin.ClientRequests.ClientOf;
import org.kingcobra.bft.model.ClientKey;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.cli.UsageException;
import org.kingcobra.cli.group.GroupFileOptions;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that name the group and the signing key. */
final class ConnectionOptions {
    private static final Duration LOCK_POLL = Duration.ofMillis(50);

    @Mixin
    private GroupFileOptions group;

    @Option(
            names = "--as",
            paramLabel = "NAME",
            description = "sign requests with the key file NAME.p12; a query of 'client' defaults to authority, if that"
                    + " key is in the key folder")
    @Nullable
    String signer;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            description = "how long to wait for the group, in seconds (default: 60)")
    private int timeoutSeconds = 60;

    private UnaryOperator<Client> decorator = UnaryOperator.identity();

    /** Wraps the client of each later connection. */
    void decorate(UnaryOperator<Client> wrapper) {
        decorator = wrapper;
    }

    /** Work that needs a connection; returns an exit status. */
    interface Work {
        int run(TextClient client) throws IOException;
    }

    GroupConfig config() {
        return group.load();
    }

    /** Each key has its own token, so the callers of one gateway cannot use the key of another. */
    Path tokenFile() {
        GroupConfig config = config();
        String name = signer;
        if (name != null && !GroupFileOptions.checked(() -> config.keys().has(name))) {
            var _ = identity(config, name); // It explains an unknown name, which must leave no file behind.
        }
        return config.keyFolder().resolve((name == null ? "anonymous" : name) + ".token");
    }

    /** Does the work, or throws {@link NotSentException} if the group does not answer within the timeout. */
    int connected(Set<Verb> allowed, Work work) throws IOException {
        return connected(
                allowed,
                absent -> {
                    throw absent;
                },
                work);
    }

    /**
     * Without {@code --as}, a party signs with its own key, and a single owner reads with its own. A gateway must not
     * call this, because it signs for other people.
     */
    void preferOwnKey(boolean onlyReads) {
        if (signer == null && Files.exists(group.file())) {
            signer = onlyReads && config().keys().has(GroupConfig.AUTHORITY)
                    ? GroupConfig.AUTHORITY
                    : config().partyKeyName().orElse(null);
        }
    }

    /** Waits for the group. The listener is called after each timeout, and ends the wait by throwing. */
    int connected(Set<Verb> allowed, Consumer<NotSentException> onTimeout, Work work) throws IOException {
        UsageException.checkRange("--timeout", timeoutSeconds, 1, 86_400, " seconds");
        GroupConfig config = config();
        Identity identity = signer == null ? Identities.generate() : identity(config, signer);
        ClientOptions options = ClientOptions.DEFAULT.withTimeout(Duration.ofSeconds(timeoutSeconds));
        try (Client client = decorator.apply(Clients.connect(config, identity, options))) {
            awaitGroup(client, onTimeout);
            AddressBook names = new AddressBook(
                    config.keys().names(), key -> Interpreter.value(client.submit(new ClientOf(ClientKey.of(key)))));
            return work.run(new TextClient(client, identity, names, allowed));
        } catch (ClientNotPermittedException e) {
            if (signer == null) {
                throw new UsageException(
                        "the group serves only permitted keys: specify one with --as NAME, after 'kingcobra govern permit NAME'");
            }
            throw e;
        }
    }

    private static void awaitGroup(Client client, Consumer<NotSentException> onTimeout) {
        while (true) {
            try {
                client.awaitConnected();
                return;
            } catch (NotSentException e) {
                if (Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                onTimeout.accept(e);
            }
        }
    }

    static Identity identity(GroupConfig config, String name) {
        return GroupFileOptions.checked(() -> config.identity(name));
    }

    /** Lets processes take turns at a file. A read-only folder has no locks. */
    Closeable lock(Path folder, String name) throws IOException {
        if (!Files.isWritable(folder)) {
            return () -> {};
        }
        FileChannel channel =
                FileChannel.open(folder.resolve(name), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        for (long polls = Duration.ofSeconds(timeoutSeconds).dividedBy(LOCK_POLL); channel.tryLock() == null; polls--) {
            if (polls <= 0) {
                channel.close();
                throw new UsageException(
                        "another process holds " + folder.resolve(name) + ": stop that process, or try again");
            }
            Uninterruptibles.sleepUninterruptibly(LOCK_POLL);
        }
        return channel;
    }
}
