package org.kingcobra.http.internal;

import com.google.protobuf.ByteString;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.NoReceiptException;
import org.kingcobra.bft.Receipt;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.admin.Describe;
import org.kingcobra.bft.internal.request.Explain;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.runtime.ForwardingClient;

/** A client for one verb of the command line. It gathers a receipt for each call, and keeps that of the last one. */
public final class ReceiptRecorder extends ForwardingClient {
    private boolean recordsQueries;
    private Optional<Receipt<ByteString>> receipt = Optional.empty();
    private String obstacle = "the command ended before the group was asked";
    private int queries;

    /**
     * Wraps a client.
     *
     * @param recordsQueries false for a verb whose queries only prepare its command
     */
    public ReceiptRecorder(Client client, boolean recordsQueries) {
        super(client);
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
        recordsQueries = false; // Later ones only explain this command's answer.
        return record(() -> delegate.receipt(service, payload));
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
            return delegate.submitRead(service, query);
        } else if (++queries > 1) {
            receipt = Optional.empty();
            obstacle = "this answer is made of several queries. Ask for each with 'query NAME JSON'";
            return delegate.submitRead(service, query);
        }
        return CompletableFuture.completedFuture(record(() -> delegate.readReceipt(service, query)));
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
}
