package org.kingcobra.sim.internal.byzantine;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.List;
import java.util.TreeMap;
import org.kingcobra.bft.internal.execution.CoreCommands;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage;
import org.kingcobra.bft.internal.util.wire.CoreCommandProto;
import org.kingcobra.bft.internal.wire.EnvelopeBody;
import org.kingcobra.bft.internal.wire.Operation;
import org.kingcobra.bft.internal.wire.SignedEnvelope;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.Configuration.Member;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.membership.ConfigurationChain.ChainLink;
import org.kingcobra.bft.model.Limits;

/**
 * A faulty replica shows peers and clients a next configuration that no quorum has signed. While the group changes, it also
 * endorses another configuration than the proposed one.
 */
final class ForgedConfigurations implements Misbehavior {
    private static final int ENDORSEMENTS_MAX = 64;

    /** The replicas in whose name the forger puts its own signature. */
    private enum Signers {
        NOBODY,
        ITSELF,
        ALL_VOTERS,
        /** Itself, and replica ids that the group does not have. */
        OUTSIDERS
    }

    private final BehaviorContext context;
    private long executed;
    private long lastOperation;
    private int endorsements;

    ForgedConfigurations(BehaviorContext context) {
        this.context = context;
    }

    @Override
    public void takeInitiative() {
        if (context.onceIn(4)) {
            context.environment.send(context.anyPeer(), new TransferMessage.FoundLinks(page()));
        }
    }

    @Override
    public List<TransferMessage> insteadOfTransfer(int to, TransferMessage honest) {
        return honest instanceof TransferMessage.FoundLinks && context.onceIn(2)
                ? List.of(new TransferMessage.FoundLinks(page()))
                : List.of(honest);
    }

    private ConfigurationChain chain() {
        return context.environment.membership().chain();
    }

    /** A voter has moved to the forger's address. */
    private Configuration invented() {
        Configuration newest = chain().newest();
        int victim = context.random.pick(newest.voters());
        Member old = newest.holder(victim).orElseThrow();
        return newest.with(
                victim, new Member(old.key(), "forger:1", /* votes= */ true, /* isStandby= */ false, old.party()));
    }

    /** The true links, so that a lagging receiver gets as far as the forged one. */
    private ByteString page() {
        Configuration newest = chain().newest();
        Configuration next = invented();
        ByteString own = context.environment.identity().sign(chain().statement(next));
        TreeMap<Integer, ByteString> signatures = new TreeMap<>();
        Signers signers = context.random.pick(Signers.class);
        if (signers != Signers.NOBODY) {
            signatures.put(context.replicaId(), own);
        }
        if (signers == Signers.ALL_VOTERS) {
            newest.voters().forEach(voter -> signatures.put(voter, own));
        } else if (signers == Signers.OUTSIDERS) {
            newest.voters().forEach(voter -> signatures.put(newest.members().lastKey() + 1 + voter, own));
        }
        return chain().trusting(List.of(new ChainLink(next, signatures))).linksAfter(0);
    }

    @Override
    public void heard(int from, Message message) {
        if (message instanceof Message.VoteMessage cast) {
            executed = cast.vote().slot().sequence();
        }
    }

    /** After a command of the authority or a peer's endorsement, sends a false endorsement before the honest one. */
    @Override
    public void requested(int client, ByteString envelope) {
        if (endorsements < ENDORSEMENTS_MAX && isAboutAChange(envelope)) {
            endorsements++;
            lastOperation = Math.max(lastOperation + 1, Limits.freshOperation(executed));
            ByteString command =
                    CoreCommands.endorse(context.environment.identity().sign(chain().statement(invented())));
            context.environment.request(new EnvelopeSigner(context.environment.group(), context.environment.identity())
                    .sign(lastOperation, lastOperation, List.of(new RequestedOperation(CoreRequests.TAG, command))));
        }
    }

    private static boolean isAboutAChange(ByteString envelope) {
        try {
            ByteString body = SignedEnvelope.parseFrom(envelope).getBody();
            for (Operation operation : EnvelopeBody.parseFrom(body).getOperationsList()) {
                if (operation.getService() == CoreRequests.TAG) {
                    CoreCommandProto command = CoreCommandProto.parseFrom(operation.getPayload());
                    return command.hasAuthority() || command.hasEndorse();
                }
            }
            return false;
        } catch (InvalidProtocolBufferException e) {
            return false;
        }
    }
}
