package org.kingcobra.sim.internal.actors;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.request.EnvelopeCheck;
import org.kingcobra.bft.internal.wire.AuthorityCommandProto;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.sim.random.RandomStream;

class AuthorityCommandGeneratorTest {
    private static ClientId newKey() {
        return Identities.generate().id();
    }

    /** A faulty replica of a running group generates its commands from a copy of the state without services. */
    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"REQUEST", "FREE_STORAGE"})
    void eachCommandIsGeneratedForAGroupWithoutServices(AuthorityCommandProto.CommandCase verb) {
        Genesis genesis = new Genesis(
                Identities.nonce(),
                Stream.generate(AuthorityCommandGeneratorTest::newKey).limit(4).toList());
        BatchExecutor group =
                new BatchExecutor(genesis, new EnvelopeCheck(genesis.groupId(), Ed25519.fastest()), List.of());
        RandomStream random = RandomStream.named(1, "commands");
        AuthorityCommandGenerator generator = new AuthorityCommandGenerator(
                random, new ReplayMaterial(random), AuthorityCommandGeneratorTest::newKey);

        assertEquals(verb, generator.draw(verb, group.state()).getCommandCase());
    }
}
