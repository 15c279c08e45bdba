package org.kingcobra.testing;

import com.google.protobuf.ByteString;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.kingcobra.bft.GroupClosedException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.runtime.ForwardingClient;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;

/** A client of the harness whose next command can be made to fail. */
public final class FailingClient extends ForwardingClient {

    /** A test sets another id to simulate another group. */
    public Digest groupId = ServiceHarness.groupId();
    /** The exception that the next command throws before it is sent. */
    public Optional<RuntimeException> refusal = Optional.empty();
    /** The exception with which the next command's future fails. The command is lost. */
    public Optional<RuntimeException> loss = Optional.empty();

    /** Whether the next command is executed, but its answer is lost. */
    public boolean losesAnswer;

    public FailingClient(ServiceHarness harness, Identity identity) {
        super(harness.client(identity));
    }

    @Override
    public Digest groupId() {
        return groupId;
    }

    @Override
    public CompletableFuture<Reply> submit(int service, ByteString payload) {
        RuntimeException refused = refusal.orElse(null);
        RuntimeException lost = loss.orElse(null);
        refusal = Optional.empty();
        if (refused != null) {
            throw refused;
        }
        loss = Optional.empty();
        if (lost != null) {
            return CompletableFuture.failedFuture(lost);
        }
        CompletableFuture<Reply> answer = delegate.submit(service, payload);
        boolean isLost = losesAnswer;
        losesAnswer = false;
        return isLost ? CompletableFuture.failedFuture(new GroupClosedException()) : answer;
    }

    @Override
    public Reply execute(int service, ByteString payload) {
        return delegate.execute(service, payload);
    }

    @Override
    public CompletableFuture<Reply> submitRead(int service, ByteString query) {
        return delegate.submitRead(service, query);
    }
}
