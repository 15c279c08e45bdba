package org.kingcobra.sim.internal.workload;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Splitter;
import com.google.common.reflect.Reflection;
import com.google.protobuf.ByteString;
import java.lang.reflect.InvocationTargetException;
import java.util.List;
import java.util.function.Function;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.internal.execution.typed.Dispatcher;
import org.kingcobra.bft.internal.execution.untyped.Mounts;
import org.kingcobra.bft.internal.execution.untyped.Service;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Services;

/** Operations as words, for people who read a failing run. */
final class TextOperations {
    /** The tag of a workload's only service. */
    static final int TAG = Mount.FIRST_TAG;

    private static final Splitter WORDS = Splitter.on(' ');

    private TextOperations() {}

    static RequestedOperation operation(String words) {
        return new RequestedOperation(TAG, ByteString.copyFromUtf8(words));
    }

    /**
     * Mounts a service that keeps typed state, but takes its commands as words. The library refuses any command without a
     * name for a typed service, so this mount passes those to the author's object. All other calls reach the library.
     */
    static Mount mountTyped(String name, Function<Definition, Service> factory) {
        Mount typed = Services.mount(TAG, name, factory);
        return Mounts.of(TAG, name, space -> takingWords((Dispatcher) Mounts.instantiate(typed, space)))
                .withVersions(typed.oldestVersion(), typed.newestVersion());
    }

    private static Dispatcher takingWords(Dispatcher typed) {
        return Reflection.newProxy(Dispatcher.class, (_, method, arguments) -> {
            try {
                return method.invoke(method.getName().equals("apply") ? typed.implementation() : typed, arguments);
            } catch (InvocationTargetException e) {
                throw requireNonNull(e.getCause());
            }
        });
    }

    static List<String> words(ByteString payload) {
        return WORDS.splitToList(payload.toStringUtf8());
    }

    static List<String> words(Ordered command) {
        return words(command.payload());
    }
}
