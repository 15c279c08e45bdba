package org.kingcobra.bft.internal.determinism;

import org.objectweb.asm.tree.AbstractInsnNode;

/** An instruction that a service reaches. */
record CodeSite(MethodCode code, ValueFlow flow, AbstractInsnNode instruction) {
    /** Another instruction of the same method. */
    CodeSite at(AbstractInsnNode other) {
        return new CodeSite(code, flow, other);
    }

    String place() {
        return code.place(instruction);
    }
}
