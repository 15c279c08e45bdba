package org.kingcobra.demo;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.Optional;
import java.util.function.Consumer;
import org.kingcobra.bft.internal.runtime.Links;
import org.kingcobra.bft.internal.wire.EnvelopeReply;
import org.kingcobra.bft.internal.wire.Leaf;
import org.kingcobra.bft.internal.wire.OperationResult;
import org.kingcobra.bft.internal.wire.SignedReply;
import org.kingcobra.sim.byzantine.FalseAnswer;

/** A replica that executes everything correctly and signs something else. */
final class FaultyReplica implements Links {
    private static final ByteString INVENTED = ByteString.copyFromUtf8("invented");

    private final Cast cast;
    private final Company company;
    private final Links direct;

    FaultyReplica(Cast cast, Company company, Links direct) {
        this.cast = cast;
        this.company = company;
        this.direct = direct;
    }

    @Override
    public void send(int from, int to, Topic topic, ByteString message) {
        direct.send(from, to, topic, message);
    }

    @Override
    public void request(int to, ByteString envelope) {
        direct.request(to, envelope);
    }

    @Override
    public void answer(int from, SignedReply reply, Consumer<SignedReply> client) {
        ByteString said = falsify(from, reply.getLeaf());
        boolean isTrue = said.equals(reply.getLeaf());
        SignedReply answer = isTrue
                ? reply
                : FalseAnswer.of(company.genesis(), from, company.replicas().get(from), said, Optional.of(reply));
        direct.answer(from, answer, client);
    }

    private ByteString falsify(int replica, ByteString leaf) {
        String name = Cast.replicas().get(replica);
        if (cast.isHonest(name)) {
            return leaf;
        }
        try {
            Leaf truth = Leaf.parseFrom(leaf);
            return truth.hasReply() ? falsify(name, truth.getReply()).toByteString() : leaf;
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError("the replica's own leaf must parse", e);
        }
    }

    private Leaf falsify(String name, EnvelopeReply truth) {
        EnvelopeReply.Builder lie = truth.toBuilder().clearResults();
        for (OperationResult result : truth.getResultsList()) {
            lie.addResults(
                    cast.does(name, Cast.Lie.REPLICA_DENIES_SERVICE)
                            ? result.toBuilder().setEffective(false).setStatus(result.getStatus() + 1)
                            : result.toBuilder().setResult(result.getResult().concat(INVENTED)));
        }
        return Leaf.newBuilder().setReply(lie).build();
    }
}
