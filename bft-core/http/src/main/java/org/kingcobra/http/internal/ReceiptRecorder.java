package org.kingcobra.http.internal;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Describe;
import org.kingcobra.bft.NamedRequest;
import org.kingcobra.bft.NoReceiptException;
import org.kingcobra.bft.OperationId;
import org.kingcobra.bft.Receipt;
import org.kingcobra.bft.ReplicaFault;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.typed.Explain;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;

/** A client for one verb of the command line. It gathers a receipt for each call, and keeps that of the last one. */
public final class ReceiptRecorder implements Client {
    private final Client client;
    private final boolean recordsQueries;
    private Optional<Receipt<ByteString>> receipt = Optional.empty();
    private String obstacle = "the command ended before the group was asked";
    private int queries;

    /**
     * Wraps a client.
     *
     * @param recordsQueries false for a verb whose queries only prepare its command
     */
    public ReceiptRecorder(Client client, boolean recordsQueries) {
        this.client = client;
        this.recordsQueries = recordsQueries;
    }

    /** The receipt of the call that decided the verb's outcome, if there is one. */
    public Optional<Receipt<ByteString>> last() {
        return receipt;
    }

    /** The reason why {@link #last} is empty. */
    public String obstacle() {
        return obstacle;
    }

    @Override
    public Reply execute(int service, ByteString payload) {
        return record(() -> client.receipt(service, payload));
    }

    @Override
    public CompletableFuture<Reply> submit(int service, ByteString payload) {
        return CompletableFuture.completedFuture(execute(service, payload));
    }

    @Override
    public CompletableFuture<Reply> submitRead(int service, ByteString query) {
        boolean isNeverOrdered = service == NamedRequest.TAG
                && (NamedRequest.decode(query, Describe.class).isPresent()
                        || NamedRequest.decode(query, Explain.class).isPresent());
        if (!recordsQueries || isNeverOrdered) {
            return client.submitRead(service, query);
        } else if (++queries > 1) {
            receipt = Optional.empty();
            obstacle = "this answer is made of several queries. Ask for each with 'query NAME JSON'";
            return client.submitRead(service, query);
        }
        return CompletableFuture.completedFuture(record(() -> client.readReceipt(service, query)));
    }

    private Reply record(Supplier<Receipt<ByteString>> call) {
        receipt = Optional.empty();
        obstacle = "the group has not answered";
        try {
            receipt = Optional.of(call.get());
            return receipt.get().reply();
        } catch (NoReceiptException e) {
            obstacle = String.valueOf(e.getMessage());
            return e.reply();
        }
    }

    @Override
    public ClientId id() {
        return client.id();
    }

    @Override
    public Digest groupId() {
        return client.groupId();
    }

    @Override
    public CompletableFuture<Reply> retry(OperationId operation) {
        return client.retry(operation);
    }

    @Override
    public Subscription subscribe(String topic, Consumer<TopicEvent> listener) {
        return client.subscribe(topic, listener);
    }

    @Override
    public List<ReplicaFault> faults() {
        return client.faults();
    }

    @Override
    public void close() {
        client.close();
    }
}
