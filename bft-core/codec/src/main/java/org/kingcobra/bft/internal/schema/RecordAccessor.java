package org.kingcobra.bft.internal.schema;

import java.util.function.UnaryOperator;

/** Reads one field of a record by reflection, and also offers the compiled way once there is one. */
public final class RecordAccessor implements UnaryOperator<Object> {
    private final UnaryOperator<Object> reflective;

    /** Threads may race for it, because both ways give the same result. */
    private UnaryOperator<Object> compiled;

    public RecordAccessor(UnaryOperator<Object> reflective) {
        this.reflective = reflective;
        this.compiled = reflective;
    }

    @Override
    public Object apply(Object record) {
        return reflective.apply(record);
    }

    /** For a replica that has switched to the compiled code of this record. */
    public Object applyCompiled(Object record) {
        return compiled.apply(record);
    }

    public void compileTo(UnaryOperator<Object> faster) {
        compiled = faster;
    }
}
