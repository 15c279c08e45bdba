package org.kingcobra.sim.internal.group;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.sim.internal.actors.CoreCommandGenerator;
import org.kingcobra.sim.internal.actors.ReplayMaterial;
import org.kingcobra.sim.internal.byzantine.Votes;
import org.kingcobra.sim.internal.event.Observer;
import org.kingcobra.sim.internal.event.SimEvent;
import org.kingcobra.sim.internal.event.SimEvent.Executed;
import org.kingcobra.sim.internal.event.SimEvent.ReplyReceived;
import org.kingcobra.sim.internal.event.SimEvent.Sent;
import org.kingcobra.sim.internal.kernel.SimMessage;
import org.kingcobra.sim.internal.model.CoreModel;
import org.kingcobra.sim.random.RandomStream;

/**
 * Generates the core commands of Byzantine replicas and clients. From their first command on they see every vote, reply
 * and core command of the run, and may use it. Each signs with its own key only.
 */
public final class ByzantineCommandGenerator implements Observer {
    private static final int COMMANDS_MAX = 3;

    private final SimGroup group;
    private final RandomStream random;
    private final ReplayMaterial material;
    private final CoreCommandGenerator generator;
    private boolean isWatching;
    private long seenSequence;

    ByzantineCommandGenerator(SimGroup group) {
        this.group = group;
        this.random = group.random("core commands");
        this.material = new ReplayMaterial(random);
        this.generator = new CoreCommandGenerator(
                random,
                material,
                group.identities()::membership,
                () -> new ClientId(
                        Digest.hasher().add(random.nextLong()).digest().bytes()));
    }

    @Override
    public void on(SimEvent event) {
        if (!isWatching) {
            return;
        }
        switch (event) {
            case Sent(var _, var _, var _, SimMessage.Ordering(var message)) ->
                Votes.in(message).ifPresent(material::add);
            case ReplyReceived received -> material.add(received.reply());
            case Executed executed
            when executed.sequence() > seenSequence -> {
                seenSequence = executed.sequence();
                executed.envelopes().stream()
                        .flatMap(bytes -> group.identities().envelopes().check(bytes).toOptional().stream())
                        .flatMap(envelope -> envelope.operations().stream())
                        .filter(operation -> operation.service() == CoreRequests.TAG)
                        .map(operation -> CoreModel.parse(operation.payload()))
                        .filter(command -> !command.hasRead())
                        .forEach(material::add);
            }
            default -> {}
        }
    }

    /** The operations of one envelope; none while all replicas are down. */
    public List<RequestedOperation> draw(Identity sender) {
        isWatching = true;
        List<RequestedOperation> operations = new ArrayList<>();
        group.progress().newestState(replicaId -> true).ifPresent(executor -> {
            for (int i = random.below(COMMANDS_MAX); i >= 0; i--) {
                operations.add(new RequestedOperation(
                        CoreRequests.TAG, generator.any(sender, executor).toByteString()));
            }
        });
        return operations;
    }

    /** An envelope of a replica. It mostly holds only the commands that a replica's key may sign, or none is ordered. */
    public Optional<ByteString> envelopeOf(Identity replica) {
        boolean fitsRole = random.below(8) > 0;
        List<RequestedOperation> operations = draw(replica).stream()
                .filter(operation -> !fitsRole || CoreModel.isOfReplicas(operation))
                .toList();
        long number = group.progress().freshOperation(replica.id());
        return operations.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        new EnvelopeSigner(group.identities().groupId(), replica).sign(number, number, operations));
    }
}
