package org.kingcobra.mac;

import static com.google.common.base.Preconditions.checkState;
import static java.util.Objects.requireNonNull;

import com.google.common.base.Throwables;
import com.google.common.collect.MapMaker;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentMap;
import java.util.function.BiFunction;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientException;
import org.kingcobra.bft.ClientMemory;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.NamedRequest;
import org.kingcobra.bft.NotSentException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.ResultForgottenException;
import org.kingcobra.mac.wire.PurseEntry;

/**
 * Tracks a client's payments and orders that are still in flight, so that no coin is used for two payments at once. All
 * payments through one {@link Client} share a wallet. This class is thread-safe.
 *
 * <p>With a {@link ClientMemory}, the wallet stores each command durably before sending it. After a crash, call
 * {@link MacClient#settle} to complete those commands instead of paying a second time.
 *
 * <p>Devices that share a key have separate wallets. If two of them spend the same coin, the ledger refuses the second
 * payment but does not treat it as fraud.
 */
public final class Wallet {
    /** The memory is compacted once it holds more than this many bytes of answered commands. */
    private static final int ANSWERED_BYTES_MAX = 1 << 20;
    /** The overhead of an entry beside its command and its coins, rounded up. */
    private static final int ENTRY_BYTES = 96;

    private static final ConcurrentMap<Client, Wallet> WALLETS =
            new MapMaker().weakKeys().makeMap();

    private final ClientMemory memory;
    /** The group's id and the client's key. */
    private final ByteString owner;
    /** Commands without an answer, by number. */
    private final TreeMap<Long, PurseEntry> sent = new TreeMap<>();
    /** The command that uses each coin. */
    private final TreeMap<CoinId, Object> inUse = new TreeMap<>();

    /** Answered commands that the memory still lists as unanswered. */
    private final List<Long> answered = new ArrayList<>();

    /** The commands that this program has recorded, and has submitted only once. */
    private final TreeSet<Long> submittedOnce = new TreeSet<>();

    private long lastNumber;
    private long answeredBytes;

    private Wallet(Client client, ClientMemory memory) {
        this.memory = memory;
        this.owner = client.groupId().bytes().concat(client.id().key());
        for (ByteString bytes : memory.read()) {
            PurseEntry entry = parse(bytes);
            checkState(
                    entry.getOwner().equals(owner),
                    "the wallet's memory belongs to another client or group than %s in group %s, so nothing was sent: "
                            + "open the wallet with another folder, one for each client and group",
                    client.id(),
                    client.groupId().abbreviated());
            lastNumber = entry.getNumber();
            if (!entry.getCommand().isEmpty()) {
                sent.put(lastNumber, entry);
            }
            entry.getAnsweredList().forEach(sent::remove);
        }
        sent.forEach((number, entry) -> coins(entry).forEach(coin -> inUse.put(coin, number)));
    }

    private static PurseEntry parse(ByteString bytes) {
        try {
            return PurseEntry.parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException(
                    "the wallet's memory holds a damaged entry: restore its folder from a backup", e);
        }
    }

    private static List<CoinId> coins(PurseEntry entry) {
        return entry.getCoinsList().stream().map(CoinId::new).toList();
    }

    /**
     * Returns the client's wallet. Unless {@link #open} was called first, its contents are lost when the program ends.
     */
    public static Wallet of(Client client) {
        return WALLETS.computeIfAbsent(client, opener -> new Wallet(client, ClientMemory.NONE));
    }

    /**
     * Opens the client's wallet from its memory, and may block while it reads. A memory belongs to one client in one
     * group. In another group the same coins and hops are other money, so an old payment would be made again there.
     *
     * @throws IllegalStateException if the client already has a wallet, or the memory belongs to another client or
     *     group. Nothing is sent, and the memory is unchanged
     */
    public static Wallet open(Client client, ClientMemory memory) {
        Wallet wallet = new Wallet(client, memory);
        checkState(
                WALLETS.putIfAbsent(client, wallet) == null,
                "the client already has a wallet: open the wallet before the client is used for payments");
        return wallet;
    }

    /**
     * Records a command that uses coins, and sends it. Until its outcome is known, it stays recorded and its coins stay
     * in use. If its only attempt ends as not sent, the record is removed and the coins are free again.
     *
     * <p>If an equal command for a service other than the ledger is already recorded, that one is sent again. Such a
     * service must recognise repeated orders.
     *
     * @param client the owner of this wallet
     * @throws IllegalStateException if another command uses one of the coins
     * @throws ClientException if nothing was sent and nothing will be; the coins are free again
     * @throws IllegalArgumentException if the command is too large for the group; the coins are free again
     */
    public CompletableFuture<Reply> send(Client client, int service, Collection<CoinId> coins, ByteString command) {
        Optional<Long> before = service == Ledger.TAG ? Optional.empty() : find(service, command);
        if (before.isPresent()) {
            return submit(client, before.get(), service, command);
        }
        long number = sign(service, coins, command);
        try {
            return track(number, client.submit(service, command));
        } catch (ClientException | IllegalArgumentException nothingWasSent) {
            takeBack(number, nothingWasSent);
            throw nothingWasSent;
        }
    }

    /**
     * Sends all unanswered commands for a service again, unchanged.
     *
     * @param client the owner of this wallet
     * @param outcome maps a command and its reply to an element of the result
     */
    public <T> CompletableFuture<List<T>> settle(Client client, int service, BiFunction<ByteString, Reply, T> outcome) {
        List<CompletableFuture<T>> settling = new ArrayList<>();
        unanswered(service)
                .forEach((number, command) -> settling.add(
                        submit(client, number, service, command).thenApply(reply -> outcome.apply(command, reply))));
        return all(settling);
    }

    /** As {@link #send(Client, int, Collection, ByteString)}, for a typed service that executes an equal command only once. */
    public <R> CompletableFuture<Answer<R>> send(Client client, Collection<CoinId> coins, Command<R> command) {
        return send(client, NamedRequest.TAG, coins, NamedRequest.payloadOf(command))
                .thenApply(reply -> NamedRequest.answer(command, reply));
    }

    /** As {@link #settle(Client, int, BiFunction)}, for the typed commands of one class. */
    public <C extends Command<R>, R, T> CompletableFuture<List<T>> settle(
            Client client, Class<C> type, BiFunction<C, Answer<R>, T> outcome) {
        List<CompletableFuture<T>> settling = new ArrayList<>();
        unanswered(NamedRequest.TAG)
                .forEach((number, payload) -> NamedRequest.decode(payload, type)
                        .ifPresent(command -> settling.add(submit(client, number, NamedRequest.TAG, payload)
                                .thenApply(reply -> outcome.apply(command, NamedRequest.answer(command, reply))))));
        return all(settling);
    }

    private static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> futures) {
        return CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new))
                .thenApply(
                        unused -> futures.stream().map(CompletableFuture::join).toList());
    }

    private CompletableFuture<Reply> submit(Client client, long number, int service, ByteString command) {
        synchronized (this) {
            submittedOnce.remove(number);
        }
        return track(number, client.submit(service, command));
    }

    /** A cancelled stage skips its action, so the caller gets a further one. */
    private CompletableFuture<Reply> track(long number, CompletableFuture<Reply> call) {
        return call.whenComplete((reply, failure) -> {
                    if (failure == null || failure instanceof ResultForgottenException) { // The command was executed.
                        answered(number);
                    } else if (Throwables.getRootCause(failure) instanceof NotSentException reason) {
                        takeBackUnlessRepeated(number, reason);
                    }
                })
                .thenApply(reply -> reply);
    }

    private synchronized void takeBackUnlessRepeated(long number, NotSentException reason) {
        if (submittedOnce.contains(number)) {
            takeBack(number, reason);
        }
    }

    /** Reserves coins for a command, so that no other command uses them before {@link #release}. */
    synchronized void take(Collection<CoinId> coins, Object command) {
        for (CoinId coin : coins) {
            checkState(
                    inUse.getOrDefault(coin, command).equals(command),
                    "%s is in a payment that has no answer yet: wait for the answer, or pay with another coin",
                    coin);
        }
        coins.forEach(coin -> inUse.put(coin, command));
    }

    synchronized void release(Collection<CoinId> coins, Object command) {
        coins.forEach(coin -> inUse.remove(coin, command));
    }

    synchronized boolean isInUse(CoinId coin) {
        return inUse.containsKey(coin);
    }

    /**
     * Records a command that is about to be sent, and returns its number. The same entry records which earlier commands
     * were answered. So a program that crashes gets the last answers again, in case it had missed them.
     */
    synchronized long sign(int service, Collection<CoinId> coins, ByteString command) {
        long number = lastNumber + 1;
        take(coins, number);
        PurseEntry entry = PurseEntry.newBuilder()
                .setNumber(number)
                .setOwner(owner)
                .setService(service)
                .setCommand(command)
                .addAllCoins(coins.stream().map(CoinId::serial).toList())
                .addAllAnswered(answered)
                .build();
        boolean isWritten = false;
        try {
            write(entry);
            isWritten = true;
        } finally {
            if (!isWritten) { // A command that cannot be recorded is not sent.
                release(coins, number);
            }
        }
        sent.put(number, entry.toBuilder().clearAnswered().build());
        submittedOnce.add(number);
        return number;
    }

    /** Withdraws a command that was not sent. This is recorded at once, because another payment may never follow. */
    private synchronized void takeBack(long number, RuntimeException reason) {
        answered.add(number);
        try {
            write(PurseEntry.newBuilder()
                    .setNumber(lastNumber + 1)
                    .setOwner(owner)
                    .addAllAnswered(answered)
                    .build());
        } catch (UncheckedIOException e) { // The command will be sent when the program settles.
            answered.remove(number);
            e.addSuppressed(reason);
            throw e;
        }
        forget(number);
    }

    private void write(PurseEntry entry) {
        if (answeredBytes <= ANSWERED_BYTES_MAX) {
            memory.append(entry.toByteString());
        } else {
            List<ByteString> left = new ArrayList<>();
            sent.values().forEach(unanswered -> left.add(unanswered.toByteString()));
            left.add(entry.toByteString());
            memory.replace(left);
            answeredBytes = 0;
        }
        lastNumber = entry.getNumber();
        answered.clear();
    }

    synchronized void answered(long number) {
        if (sent.containsKey(number)) { // Otherwise this is its second answer.
            answered.add(number);
            forget(number);
        }
    }

    private void forget(long number) {
        submittedOnce.remove(number);
        PurseEntry entry = requireNonNull(sent.remove(number));
        release(coins(entry), number);
        answeredBytes += entry.getSerializedSize() + ENTRY_BYTES;
    }

    private synchronized Optional<Long> find(int service, ByteString command) {
        return unanswered(service).entrySet().stream()
                .filter(entry -> entry.getValue().equals(command))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    /** Commands to a service that have no answer, by number. */
    synchronized Map<Long, ByteString> unanswered(int service) {
        Map<Long, ByteString> commands = new TreeMap<>();
        sent.forEach((number, entry) -> {
            if (entry.getService() == service) {
                commands.put(number, entry.getCommand());
            }
        });
        return commands;
    }
}
