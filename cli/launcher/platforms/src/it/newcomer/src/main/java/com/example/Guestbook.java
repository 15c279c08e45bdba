package com.example;

import com.google.protobuf.ByteString;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.StateMachine;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Replicas;

/** A small state machine. The other applications use it from this project's jar. */
public final class Guestbook implements StateMachine {
    private String entries = "";

    @Override
    public Reply apply(Ordered command) {
        entries += command.payload().toStringUtf8() + "\n";
        return Reply.done(entries);
    }

    @Override
    public ByteString snapshot() {
        return ByteString.copyFromUtf8(entries);
    }

    @Override
    public void restore(ByteString snapshot) {
        entries = snapshot.toStringUtf8();
    }

    /** Starts a group, lets somebody sign, does something else beside the running group, and lets them sign again. */
    public static String signTwice(Beside beside) throws Exception {
        try (ReplicaGroup group = Replicas.embedded(4, Guestbook::new);
                Client alice = group.client(Identities.generate())) {
            alice.execute("Alice was here");
            beside.run();
            return alice.execute("and again").text();
        }
    }

    public interface Beside {
        void run() throws Exception;
    }
}
