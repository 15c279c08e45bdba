package org.kingcobra.bft.internal.runtime;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.kingcobra.bft.internal.wire.SignedReply;
import org.kingcobra.bft.membership.Configuration.Member;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Genesis;

/** The links of an embedded group, from thread to thread, and the configurations that its replicas have reached. */
final class DirectLinks implements Links {
    /** By seat. A removed replica stays here, stopped. */
    final List<SmartReplica> replicas = new CopyOnWriteArrayList<>();

    private volatile ConfigurationChain chain;

    DirectLinks(Genesis genesis) {
        chain = ConfigurationChain.of(genesis);
    }

    ConfigurationChain configurations() {
        return chain;
    }

    @Override
    public void send(int from, int to, Topic topic, ByteString message) {
        deliver(to, new Inbox.Input.Frame(from, Optional.empty(), topic, message));
    }

    @Override
    public void request(int to, ByteString envelope) {
        deliver(to, new Inbox.Input.Request(envelope));
    }

    private void deliver(int to, Inbox.Input input) {
        if (to < replicas.size()) { // A learner may not have been started yet.
            replicas.get(to).receive(input);
        }
    }

    @Override
    public void answer(int from, SignedReply reply, Consumer<SignedReply> client) {
        client.accept(reply);
    }

    @Override
    public synchronized void configured(int replicaId, ConfigurationChain known, SortedMap<Integer, Member> peers) {
        chain = known.newest().number() > chain.newest().number() ? known : chain;
    }

    @Override
    public void retired(int replicaId) {
        replicas.get(replicaId).stop("it has retired from the group");
    }
}
