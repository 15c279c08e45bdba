package org.kingcobra.bft.service;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.ObjectArrays;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.Requester;
import org.kingcobra.bft.internal.execution.typed.Constraints;

/** The handlers of one typed service by name. A name has one handler for each version that changes its rule. */
final class HandlerTable {
    /** The condition of a command that always requires the authority's approval. */
    static final BiPredicate<Object, Invocation> ALWAYS = (command, call) -> true;

    /** The function gets an {@link Invocation}, unless it answers a query. */
    record Handler(
            Declaration declaration,
            BiFunction<Object, Requester, ?> function,
            Optional<BiPredicate<Object, Invocation>> needsApproval,
            Constraints constraints) {
        /** The service itself makes the values of its timers, so they are not validated. */
        Handler(
                Declaration declaration,
                BiFunction<Object, Requester, ?> function,
                Optional<BiPredicate<Object, Invocation>> needsApproval) {
            this(
                    declaration,
                    function,
                    needsApproval,
                    declaration.kind() == Declaration.Kind.TIMER
                            ? Constraints.NONE
                            : Constraints.of(declaration.type()));
        }
    }

    /** The newest version comes first. */
    private final Map<String, Handler[]> byName = new LinkedHashMap<>();

    void add(Handler handler) {
        Declaration declaration = handler.declaration();
        Handler[] others = byName.getOrDefault(declaration.name(), new Handler[0]);
        for (Handler other : others) {
            checkArgument(
                    other.declaration().since() != declaration.since(),
                    "%s has two handlers in version %s",
                    declaration.name(),
                    declaration.since());
        }
        Handler[] all = ObjectArrays.concat(others, handler);
        Arrays.sort(all, Comparator.comparingInt(each -> -each.declaration().since()));
        byName.put(declaration.name(), all);
    }

    /** The names that any version has. */
    Set<String> names() {
        return Collections.unmodifiableSet(byName.keySet());
    }

    /** Null if the version has no such handler. */
    @Nullable
    Handler find(String name, int version) {
        Handler[] handlers = byName.get(name);
        for (int i = 0; handlers != null && i < handlers.length; i++) {
            if (handlers[i].declaration().since() <= version) {
                return handlers[i];
            }
        }
        return null;
    }
}
