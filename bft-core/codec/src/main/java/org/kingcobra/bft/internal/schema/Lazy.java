package org.kingcobra.bft.internal.schema;

import com.google.common.base.Suppliers;
import java.util.function.Supplier;

/** Values that are computed at their first use. */
public final class Lazy {
    private Lazy() {}

    /**
     * A thread-safe supplier that asks {@code source} once. It is wrapped, because gRPC brings Guava's edition for Android,
     * whose suppliers are not those of the JDK.
     */
    @SuppressWarnings("UnnecessaryMethodReference") // It is unnecessary only in the edition for the JRE.
    public static <T> Supplier<T> of(Supplier<T> source) {
        return Suppliers.memoize(source::get)::get;
    }
}
