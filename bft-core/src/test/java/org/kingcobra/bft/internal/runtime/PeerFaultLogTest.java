package org.kingcobra.bft.internal.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.reflect.Reflection;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.message.Evidence;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.Refusal;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.membership.Configuration.Member;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.membership.ConfigurationChain.ChainLink;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.slf4j.Logger;

class PeerFaultLogTest {
    private final List<String> levels = new ArrayList<>();
    private final Identity old = Identities.wellKnown("old");
    private final ConfigurationChain first = ConfigurationChain.of(
            Digest.ZERO, List.of(Identities.wellKnown("own").id(), old.id()));
    private final ReplicaMonitor monitor = new ReplicaMonitor(0, () -> 0);
    private final PeerFaultLog log =
            new PeerFaultLog(monitor, first, Reflection.newProxy(Logger.class, (proxy, method, values) -> {
                levels.add(method.getName());
                return true;
            }));

    @Test
    void proofAgainstARetiredKeyDoesNotCountAgainstTheNextHolderOfItsId() {
        Membership then = Membership.first(first, Ed25519.fastest());
        Function<Digest, Vote> vote = digest -> then.sign(1, old, SignedKind.WRITE, then.slot(0, 1), digest);
        Evidence evidence = new Evidence.Equivocation(vote.apply(Digest.ZERO), vote.apply(Digest.of(new byte[1])));
        Member next = new Member(Identities.wellKnown("next").id(), "", true);

        log.report(
                evidence,
                then.knowing(
                        first.trusting(List.of(ChainLink.unsigned(first.newest().with(1, next))))));
        assertEquals("retired replica 1", log.proofs().get(0).accused().name());
        assertEquals(List.of(), monitor.distrustedPeers());

        log.report(evidence, then);
        assertEquals(List.of(1), monitor.distrustedPeers());
    }

    @Test
    void aPeerThatKeepsChangingItsHistoryGetsOneWarningOfEachKind() {
        for (int i = 0; i < 1_000; i++) {
            log.foreign(1, Digest.ZERO, Digest.hasher().add(i).digest());
            log.refused(1, Refusal.INVALID_PROOF);
        }
        assertEquals(2, Collections.frequency(levels, "warn"));

        log.foreign(2, Digest.ZERO, Digest.hasher().add(0).digest());

        assertEquals(3, Collections.frequency(levels, "warn"));
    }
}
