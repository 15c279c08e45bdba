import com.google.protobuf.ByteString;
import org.kingcobra.bft.*;
import org.kingcobra.bft.status.ReplicaFault;
import org.kingcobra.bft.verify.OfflineVerifier;
import org.kingcobra.sim.fault.Behavior;
import org.kingcobra.sim.live.FaultyReplicas;

// One replica of four signs false replies. The client gets the right ones, and proof. Needs simulator.

/** Answers each command with its own payload. It has no state. */
static class Echo implements StateMachine {
    @Override
    public Reply apply(Ordered command) {
        return Reply.done(command.payload());
    }

    @Override
    public ByteString snapshot() {
        return ByteString.EMPTY;
    }

    @Override
    public void restore(ByteString snapshot) {}
}

void main() {
    try (FaultyReplicas replicas = FaultyReplicas.start(4, GroupOptions.DEFAULT, Mount.of(Echo::new))) {
        Client client = replicas.group().client(Identities.generate());
        replicas.begin(2, Behavior.FALSE_REPLIES);
        IO.println(client.execute("hello").text()); // prints: hello
        while (client.faults().stream().noneMatch(ReplicaFault::isProof)) {
            client.execute("hello again");
        }
        ReplicaFault fault = client.faults().stream()
                .filter(ReplicaFault::isProof)
                .findFirst()
                .orElseThrow();
        IO.println("replica " + fault.replica() + " is faulty"); // prints: replica 2 is faulty

        // Anybody who knows the group's public keys can check who signed the evidence.
        OfflineVerifier auditor = new OfflineVerifier(replicas.group().genesis());
        int signer = auditor.signerOfNonsense(fault.evidence())
                .orElseGet(
                        () -> auditor.reply(fault.evidence()).orElseThrow().replica());
        IO.println("signed by replica " + signer); // prints: signed by replica 2
    }
}
