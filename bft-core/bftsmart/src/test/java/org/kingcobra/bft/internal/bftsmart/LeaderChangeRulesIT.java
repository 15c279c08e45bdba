package org.kingcobra.bft.internal.bftsmart;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import bftsmart.consensus.TimestampValuePair;
import bftsmart.tom.leaderchange.CertifiedDecision;
import bftsmart.tom.leaderchange.CollectData;
import bftsmart.tom.leaderchange.LCMessage;
import bftsmart.tom.util.TOMUtil;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.security.SignedObject;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.bftsmart.ArtifactBatch.Validity;
import org.kingcobra.bft.model.GroupSize;

/** The leader-change messages that replica 2 lets through. The keys of a running group sign them. */
class LeaderChangeRulesIT {
    private static final int SELF = 2;
    private static final GroupSize SIZE = new GroupSize(4);
    private static final byte[] VALUE = TestGroup.batch("an admitted envelope");

    private static TestGroup group;
    private LeaderChangeRules rules;

    @BeforeAll
    static void startGroup() throws Exception {
        group = TestGroup.ofFour();
    }

    @AfterAll
    static void closeGroup() {
        group.close();
    }

    @BeforeEach
    void freshRules() {
        ArtifactPool pool = new ArtifactPool(
                ArtifactPool.ReplicaAccess.of(group.layer(SELF), System::nanoTime),
                new ArtifactPool.Limits(10_000, 10, 10_000, 100),
                bytes -> true);
        Validity validity = new Validity(new ArtifactBatch.Limits(400, 10_000), pool, group.recorder(SELF)::admits);
        Certificates certificates = new Certificates(SIZE, SELF);
        certificates.linked(group.layer(SELF).getCommunication().getServersConn());
        rules = new LeaderChangeRules(group.layer(SELF), SIZE, validity, certificates);
    }

    private static SignedObject collect(int signer, int replica, int regency, TimestampValuePair... written) {
        TimestampValuePair locked = new TimestampValuePair(0, new byte[0]);
        return group.layer(signer)
                .sign(new CollectData(replica, 0, regency, locked, new HashSet<>(Arrays.asList(written))));
    }

    private static byte[] stopData(SignedObject collected) throws IOException {
        return serialized(false, collected);
    }

    private static byte[] sync() throws IOException {
        CertifiedDecision nothingDecided = new CertifiedDecision(1, -1, null, null);
        HashSet<SignedObject> collected = new HashSet<>(List.of(collect(0, 0, 1), collect(1, 1, 1), collect(3, 3, 1)));
        return serialized(nothingDecided, collected, VALUE, 1);
    }

    private static byte[] serialized(Object... collaborators) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
            for (Object part : collaborators) {
                if (part instanceof Boolean flag) {
                    out.writeBoolean(flag);
                } else if (part instanceof Integer number) {
                    out.writeInt(number);
                } else {
                    out.writeObject(part);
                }
            }
        }
        return bytes.toByteArray();
    }

    /** Replica 2 leads in regency 2. */
    private boolean allowsStopData(byte[] payload) {
        return rules.allow(new LCMessage(3, TOMUtil.STOPDATA, 2, payload));
    }

    /** Replica 1 leads in regency 1. */
    private boolean allowsSync(byte[] payload) {
        return rules.allow(new LCMessage(1, TOMUtil.SYNC, 1, payload));
    }

    @Test
    void aSoundMessageIsAllowedOnce() throws Exception {
        byte[] stopData = stopData(collect(3, 3, 2, new TimestampValuePair(1, VALUE)));
        assertTrue(allowsStopData(stopData));
        assertFalse(allowsStopData(stopData));
        assertTrue(allowsSync(sync()));
        assertTrue(rules.allow(new LCMessage(3, TOMUtil.STOP, 1, serialized(true, VALUE))));
    }

    @Test
    void aStateThatItsSenderDidNotSignIsRefused() throws Exception {
        assertFalse(allowsStopData(stopData(collect(1, 3, 2))));
        assertFalse(allowsStopData(stopData(collect(1, 1, 2))));
    }

    @Test
    void aTruncatedMessageIsRefused() throws Exception {
        byte[] stopData = stopData(collect(3, 3, 2));
        byte[] sync = sync();
        for (int length = 0; length < stopData.length; length++) {
            assertFalse(allowsStopData(Arrays.copyOf(stopData, length)));
        }
        for (int length = 0; length < sync.length; length += 7) {
            assertFalse(allowsSync(Arrays.copyOf(sync, length)));
        }
    }

    @Test
    void noiseIsRefused() {
        Random random = new Random(1);
        for (int length = 0; length < 300; length++) {
            byte[] noise = new byte[length];
            random.nextBytes(noise);
            assertFalse(allowsStopData(noise));
            assertFalse(allowsSync(noise));
        }
    }
}
