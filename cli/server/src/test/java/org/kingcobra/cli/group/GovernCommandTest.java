package org.kingcobra.cli.group;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.status.BreakerStatus;
import org.kingcobra.bft.status.GroupStatus;
import org.kingcobra.bft.status.ServiceStatus;
import org.kingcobra.bft.status.Split;
import org.kingcobra.cli.UsageException;

class GovernCommandTest {
    @Test
    void aVoterAndItsStandbyCannotRedirectAnUpgrade() throws UsageException {
        GroupStatus status = new GroupStatus(IntStream.range(0, 5)
                .mapToObj(id -> reporting(id, id == 0 || id == 4 ? 9 : 1))
                .toList());
        assertEquals(1, GovernCommand.tagOf("shop", status));
    }

    private static GroupStatus.MemberStatus reporting(int id, int tag) {
        GroupStatus.SelfReport report = new GroupStatus.SelfReport(
                7,
                Digest.ZERO,
                0,
                3,
                Instant.EPOCH,
                Optional.empty(),
                List.of(),
                List.of(),
                List.of(),
                0,
                0,
                0,
                List.of(new ServiceStatus(tag, "shop", 1, 2, 1, 0, List.of())),
                new TreeMap<>(),
                new TreeMap<>(),
                Map.of(),
                Split.Trace.NONE,
                Optional.empty(),
                BreakerStatus.NONE,
                2);
        return new GroupStatus.MemberStatus(
                id,
                Identities.generate().id(),
                "",
                "host:1",
                id < 4,
                id == 4,
                Optional.empty(),
                Optional.of(report),
                "");
    }
}
