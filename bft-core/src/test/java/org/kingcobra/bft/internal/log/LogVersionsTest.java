package org.kingcobra.bft.internal.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.GroupStartException;
import org.kingcobra.bft.internal.log.ReplicaLog.LogSettings;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.model.FormatVersion;

class LogVersionsTest extends LogScene {
    private static final LogSettings OLD = Entries.SETTINGS.writing(FormatVersion.V1);
    private static final LogRecord[] FIRST = {Entries.wrote(1), Entries.accepted(1), Entries.decided(1)};
    private static final LogRecord[] SECOND = {Entries.wrote(2), Entries.accepted(2), Entries.decided(2)};

    private void upgradeBetweenTwoDecisions() {
        log = ReplicaLog.open(storage, OLD).log();
        live();
        append(FIRST);
        syncAll();
        assertEquals(List.of(FIRST), ReplicaLog.open(storage, OLD).recovered().records());
        recover();
        append(SECOND);
        syncAll();
    }

    @Test
    void anUpgradedReplicaKeepsTheVotesOfBothVersions() {
        upgradeBetweenTwoDecisions();

        assertEquals(
                Stream.of(FIRST, SECOND).flatMap(Stream::of).toList(), recover().records());
    }

    @Test
    void anOlderVersionRefusesANewerLogAndChangesNoFile() {
        upgradeBetweenTwoDecisions();
        Map<String, ByteString> before = Maps.toMap(storage.files(), storage::read);

        String message = assertThrows(GroupStartException.class, () -> ReplicaLog.open(storage, OLD))
                .toString();

        assertTrue(
                message.matches(".* log-\\S+ has format version 2, and this replica reads version 1 or older.*"),
                message);
        assertEquals(before, Maps.toMap(storage.files(), storage::read));
    }
}
