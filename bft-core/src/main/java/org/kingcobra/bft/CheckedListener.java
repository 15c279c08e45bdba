package org.kingcobra.bft;

import static org.kingcobra.bft.internal.untyped.UntypedClient.untyped;

import com.google.protobuf.ByteString;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.text.TypeCheck;
import org.kingcobra.bft.schema.RecordCodec;

/** Decodes events for a listener, once the group has compared the event's type with its own. */
final class CheckedListener<E> implements Consumer<Client.TopicEvent> {
    private static final long WAIT_SECONDS = 2;

    private final Client client;
    private final RecordCodec<E> codec;
    private final Consumer<? super E> listener;

    /** Null until the group has answered. */
    private volatile @Nullable Reply check;

    private CheckedListener(Client client, RecordCodec<E> codec, Consumer<? super E> listener) {
        this.client = client;
        this.codec = codec;
        this.listener = listener;
    }

    /** Throws a {@link RefusedException} if the group answers soon, and has other types. */
    static <E> CheckedListener<E> of(Client client, RecordCodec<E> codec, Consumer<? super E> listener) {
        CheckedListener<E> checked = new CheckedListener<>(client, codec, listener);
        checked.check = checked.ask()
                .copy()
                .orTimeout(WAIT_SECONDS, TimeUnit.SECONDS)
                .exceptionally(askAgainLater -> null)
                .join();
        Optional.ofNullable(checked.check).ifPresent(checked::requireFit);
        return checked;
    }

    private CompletableFuture<Reply> ask() {
        NamedRequest question =
                new NamedRequest(TypeCheck.QUESTION + codec.name(), ByteString.EMPTY, codec.hashes(), ByteString.EMPTY);
        return untyped(client).submitRead(NamedRequest.TAG, question.encode());
    }

    private void requireFit(Reply reply) {
        if (reply.is(CoreStatus.TYPES_DIFFER)) {
            String difference = TypeCheck.explain(reply.text(), (event, layout) -> codec.differenceFrom(layout));
            throw new RefusedException(CoreStatus.TYPES_DIFFER, difference, /* hasStack= */ true);
        }
    }

    @Override
    public void accept(Client.TopicEvent event) {
        Reply known = check;
        Reply reply = known == null ? ask().join() : known;
        check = reply;
        requireFit(reply);
        listener.accept(Answer.decode(event.payload(), codec));
    }
}
