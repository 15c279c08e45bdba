package org.kingcobra.bft.internal.execution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.kingcobra.bft.internal.execution.GovernedExecutor.AUTHORITY;
import static org.kingcobra.bft.internal.execution.GovernedExecutor.CHECK;
import static org.kingcobra.bft.internal.execution.GovernedExecutor.GENESIS;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.envelope.ExecutionLimits;
import org.kingcobra.bft.internal.node.client.EnvelopeAnswer;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceCell;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.bft.service.Services;

/**
 * A replica with compiled types skips decodings, and a standard service reuses entries. No handler can tell: it gives the same answers, steps and state as a replica that never
 * compiles, and as one that restarts before each command.
 */
@ParameterizedClass
@ValueSource(booleans = {false, true})
class CompiledServiceTest {
    record Item(String name, List<Long> parts) {
        Item {
            if (parts.size() > 2) {
                throw new IllegalArgumentException("too many parts");
            }
        }
    }

    /** Each decoding changes it, and gives a mutable list. */
    record Odd(int count, List<Long> parts) {
        Odd {
            count++;
            parts = new ArrayList<>(parts);
        }
    }

    record Key(String name, Optional<Long> number) {}

    record Noted(Item item) {}

    record Overwrite() implements Command<String> {}

    record Run(Deed deed) implements Command<String> {}

    /** A handler's action, and its answer. Without an answer, the command fails. */
    enum Deed {
        CHANGES_A_STORED_LIST("[1] [1] [1]"),
        CHANGES_A_READ_LIST("refused [1]"),
        READS_A_WRITE_THAT_WAS_UNDONE("refused [1]"),
        READS_A_TIDIED_VALUE("3 3"),
        CHANGES_THE_LIST_THAT_A_CONSTRUCTOR_HAS_MADE("[]"),
        COMPARES_BY_IDENTITY("false false false false false"),
        REUSES_THE_ARRAY_OF_A_KEY("1 2"),
        CATCHES_A_VALUE_THAT_WOULD_NOT_DECODE("refused [1]"),
        PUTS_A_NULL_FIELD(""),
        PUTS_A_NULL_IN_A_KEY(""),
        PUTS_HALF_A_SURROGATE_PAIR_IN_A_KEY(""),
        PUTS_HALF_A_SURROGATE_PAIR_AS_A_KEY(""),
        SETS_A_NULL_FIELD(""),
        PUBLISHES_A_VALUE_THAT_WOULD_NOT_DECODE("");

        final String answer;

        Deed(String answer) {
            this.answer = answer;
        }
    }

    @SuppressWarnings({"NullAway", "ReferenceEquality"}) // The nulls and the comparisons are the test.
    static final class Store {
        private static final String NAME = "a name";
        private static final Key KEY = new Key(NAME, Optional.of(1L));
        private static final Item ITEM = new Item(NAME, List.of(1L));

        private final ServiceMap<Key, Item> items;
        private final ServiceMap<String, Long> byText;
        private final ServiceMap<ByteString, Long> byBytes;
        private final ServiceMap<String, Odd> odd;
        private final ServiceCell<Item> last;
        private final ServiceCell<Boolean> heardTheOriginal;

        Store(Definition service, boolean isStandard) {
            if (isStandard) {
                service.releasedWithKingCobra();
            }
            items = service.map("items", Key.class, Item.class);
            byText = service.map("by-text", String.class, Long.class);
            byBytes = service.map("by-bytes", ByteString.class, Long.class);
            odd = service.map("odd", String.class, Odd.class);
            last = service.cell("last", Item.class, ITEM);
            heardTheOriginal = service.cell("heard", Boolean.class, false);
            service.event(Noted.class);
            service.on(Noted.class, (noted, call) -> heardTheOriginal.set(noted.item() == ITEM));
            service.command(Overwrite.class, (overwrite, call) -> {
                items.put(KEY, new Item(NAME, List.of(7L)));
                throw new RefusedException(Deed.READS_A_WRITE_THAT_WAS_UNDONE);
            });
            service.command(Run.class, (run, call) -> {
                items.put(KEY, ITEM);
                call.publish("", new Noted(ITEM));
                return run(run.deed(), call);
            });
        }

        private String run(Deed deed, Invocation call) {
            List<Long> parts = new ArrayList<>(List.of(1L));
            Item own = new Item(NAME, parts);
            switch (deed) {
                case CHANGES_A_STORED_LIST -> {
                    Item stored = items.update(KEY, ITEM, _ -> own);
                    last.set(own);
                    parts.add(2L);
                    return stored.parts() + " " + read().parts() + " "
                            + last.get().parts();
                }
                case CHANGES_A_READ_LIST -> {
                    return attempt(() -> read().parts().add(2L));
                }
                case READS_A_WRITE_THAT_WAS_UNDONE -> {
                    odd.put("warm", new Odd(0, List.of()));
                    return attempt(() -> call.call(new Overwrite()));
                }
                case READS_A_TIDIED_VALUE -> {
                    Odd stored = odd.update("a", new Odd(1, List.of()), same -> same);
                    return stored.count() + " " + odd.get("a").orElseThrow().count();
                }
                case CHANGES_THE_LIST_THAT_A_CONSTRUCTOR_HAS_MADE -> {
                    odd.put("a", new Odd(1, List.of()));
                    odd.get("a").orElseThrow().parts().add(1L);
                    return odd.get("a").orElseThrow().parts().toString();
                }
                case COMPARES_BY_IDENTITY -> {
                    last.set(ITEM);
                    Item first = read();
                    return (first == read()) + " " + (read().name() == NAME) + " "
                            + (items.update(KEY, ITEM, _ -> ITEM) == ITEM) + " " + (last.get() == ITEM) + " "
                            + heardTheOriginal.get();
                }
                case REUSES_THE_ARRAY_OF_A_KEY -> {
                    byte[] array = {1};
                    ByteString view = UnsafeByteOperations.unsafeWrap(array);
                    byBytes.put(view, 1L);
                    array[0] = 2;
                    byBytes.put(view, 2L);
                    return byBytes.getOrDefault(ByteString.fromHex("01"), 0L) + " " + byBytes.getOrDefault(view, 0L);
                }
                case CATCHES_A_VALUE_THAT_WOULD_NOT_DECODE -> {
                    parts.addAll(List.of(2L, 3L));
                    return attempt(() -> items.put(KEY, own));
                }
                case PUTS_A_NULL_FIELD -> items.put(KEY, new Item(null, List.of()));
                case PUTS_A_NULL_IN_A_KEY -> items.put(new Key(null, Optional.empty()), ITEM);
                case PUTS_HALF_A_SURROGATE_PAIR_IN_A_KEY -> items.put(new Key("\ud800", Optional.empty()), ITEM);
                case PUTS_HALF_A_SURROGATE_PAIR_AS_A_KEY -> byText.put("\ud800", 1L);
                case SETS_A_NULL_FIELD -> last.set(new Item(null, List.of()));
                case PUBLISHES_A_VALUE_THAT_WOULD_NOT_DECODE -> {
                    parts.addAll(List.of(2L, 3L));
                    call.publish("", new Noted(own));
                }
            }
            return "accepted";
        }

        private Item read() {
            return items.get(KEY).orElseThrow();
        }

        private String attempt(Runnable change) {
            try {
                change.run();
                return "accepted";
            } catch (IllegalArgumentException | UnsupportedOperationException | RefusedException _) {
                return "refused " + read().parts();
            }
        }
    }

    private final BatchExecutor compiling;
    private final BatchExecutor plain;
    private final boolean isStandard;

    /** A replica compiles only a few types after each batch. */
    CompiledServiceTest(boolean isStandard) throws MalformedStateException {
        this.isStandard = isStandard;
        compiling = replica(1);
        plain = replica(Integer.MAX_VALUE);
        for (int batch = 0; batch < 6; batch++) {
            runOnAll(Deed.READS_A_WRITE_THAT_WAS_UNDONE);
        }
    }

    private BatchExecutor replica(int usesToCompile) {
        return new BatchExecutor(
                GENESIS,
                CHECK,
                List.of(Services.mount(service -> new Store(service, isStandard))),
                ExecutorOptions.preset(ExecutionLimits.SEQUENTIAL)
                        .compilingCodecsAfter(usesToCompile)
                        .build());
    }

    private Reply runOnAll(Deed deed) throws MalformedStateException {
        BatchExecutor restarted = replica(1);
        restarted.restore(compiling.snapshot());
        long number = plain.state().sequence() + 1;
        RequestedOperation operation = new RequestedOperation(NamedRequest.TAG, NamedRequest.payloadOf(new Run(deed)));
        DecidedBatch batch = new DecidedBatch(
                number,
                List.of(new EnvelopeSigner(GENESIS.groupId(), AUTHORITY)
                        .at(0)
                        .sign(number, number, List.of(operation))));
        BatchOutcome expected = plain.apply(batch);
        for (BatchExecutor other : List.of(compiling, restarted)) {
            BatchOutcome actual = other.apply(batch);
            assertEquals(expected.leaves(), actual.leaves());
            assertEquals(expected.steps(), actual.steps());
            assertEquals(expected.checksums(), actual.checksums());
            assertEquals(plain.snapshot().summary(), other.snapshot().summary());
        }
        return EnvelopeAnswer.parse(expected.leaves().getFirst().leaf())
                .orElseThrow()
                .replies()
                .getFirst();
    }

    @ParameterizedTest
    @EnumSource
    void allReplicasAgreeAndOnlyTheCommandItselfFails(Deed deed) throws MalformedStateException {
        assumeFalse(isStandard && deed == Deed.COMPARES_BY_IDENTITY, "a standard service reuses its objects");
        Reply reply = runOnAll(deed);

        if (deed.answer.isEmpty()) {
            GovernedExecutor.expect(CoreStatus.SERVICE_FAILED, reply);
        } else {
            assertEquals(deed.answer, NamedRequest.answer(new Run(deed), reply).orThrow());
        }
        runOnAll(Deed.CHANGES_A_STORED_LIST).orThrow();
    }
}
