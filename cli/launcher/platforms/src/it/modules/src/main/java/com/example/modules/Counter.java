package com.example.modules;

import com.google.protobuf.ByteString;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.StateMachine;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Replicas;

public final class Counter implements StateMachine {
    private int count;

    @Override
    public Reply apply(Ordered command) {
        count++;
        return Reply.done(String.valueOf(count));
    }

    @Override
    public ByteString snapshot() {
        return ByteString.copyFromUtf8(String.valueOf(count));
    }

    @Override
    public void restore(ByteString snapshot) {
        count = Integer.parseInt(snapshot.toStringUtf8());
    }

    public static String countToTwo() {
        try (ReplicaGroup group = Replicas.embedded(4, Counter::new);
                Client client = group.client(Identities.generate())) {
            client.execute("one");
            return client.execute("two").text();
        }
    }
}
