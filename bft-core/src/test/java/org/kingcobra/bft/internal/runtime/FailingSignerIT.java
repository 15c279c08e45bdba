package org.kingcobra.bft.internal.runtime;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.NotSentException;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.service.Services;

/** A signer in Kotlin throws checked exceptions without declaring them. */
class FailingSignerIT {
    record Next() implements Command<Long> {}

    @SuppressWarnings("unchecked") // The cast hides a checked exception from the compiler.
    private static <T extends Throwable> void raise(Throwable failure) throws T {
        throw (T) failure;
    }

    @Test
    void aCallEndsWhateverItsSignerThrows() {
        Identity key = Identities.generate();
        AtomicReference<Optional<Throwable>> next = new AtomicReference<>(Optional.empty());
        Identity signer = new Identity() {
            @Override
            public ClientId id() {
                return key.id();
            }

            @Override
            public ByteString sign(ByteString message) {
                requireNonNull(next.getAndSet(Optional.empty())).ifPresent(FailingSignerIT::<RuntimeException>raise);
                return key.sign(message);
            }
        };
        Mount counter = Services.mount("counter", service -> {
            service.command(Next.class, (command, call) -> call.nextId());
            return service;
        });
        try (ReplicaGroup group = Replicas.embedded(4, GroupOptions.DEFAULT, counter);
                Client client = group.client(signer)) {
            for (Throwable failure : List.of(new IOException("no vault"), new LinkageError("no driver"))) {
                next.set(Optional.of(failure));
                var call = client.submit(new Next());
                assertInstanceOf(
                        NotSentException.class,
                        assertThrows(ExecutionException.class, () -> call.get(1, TimeUnit.MINUTES))
                                .getCause());
            }
            assertEquals(1, client.call(new Next()));
        }
    }
}
