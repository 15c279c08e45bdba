package org.kingcobra.bench.compare;

import com.google.common.reflect.Reflection;
import com.google.protobuf.ByteString;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.runtime.Links;

/** Delays the proposals of replica 0 in the links of an embedded group. Its votes and answers stay timely. */
final class ProposalDelayer implements AutoCloseable {
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

    /** A dynamic proxy also fits the links of another build, whose other methods may differ. */
    Links wrap(Links direct) {
        return Reflection.newProxy(Links.class, (proxy, method, arguments) -> {
            if (method.getName().equals("send")
                    && arguments != null
                    && Integer.valueOf(0).equals(arguments[0])
                    && arguments[2] == Links.Topic.ORDER
                    && arguments[3] instanceof ByteString bytes
                    && isProposal(bytes)) {
                var _ = timer.schedule(
                        () -> method.invoke(direct, arguments), GroupSpec.PROPOSAL_DELAY_MILLIS, TimeUnit.MILLISECONDS);
                return null;
            }
            return method.invoke(direct, arguments);
        });
    }

    private static boolean isProposal(ByteString bytes) {
        return MessageCodec.decode(bytes)
                .filter(message -> message instanceof Message.Propose || message instanceof Message.ProposeDigests)
                .isPresent();
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
