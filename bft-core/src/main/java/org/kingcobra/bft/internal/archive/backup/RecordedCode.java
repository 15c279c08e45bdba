package org.kingcobra.bft.internal.archive.backup;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.internal.execution.untyped.CheckedFactory;
import org.kingcobra.bft.internal.execution.untyped.Mounts;
import org.kingcobra.bft.internal.util.wire.ServiceRecordProto;
import org.kingcobra.bft.model.Digest;

/**
 * The code that has executed the commands of a {@code StateMachine}, as a {@link GroupRecord} notes it.
 *
 * <p>A replay sees only the answers of a state machine, and not its writes. Other code could therefore rewrite the state
 * unnoticed, so the code itself is compared.
 */
public final class RecordedCode {
    private RecordedCode() {}

    /** Adds the code of a state machine that has been through the determinism check. */
    static ServiceRecordProto.Builder note(Mount mount, ServiceRecordProto.Builder service) {
        stateMachine(mount)
                .ifPresent(checked -> service.setCode(codeOf(checked)).setNewestVersion(mount.newestVersion()));
        return service;
    }

    private static Optional<CheckedFactory> stateMachine(Mount mount) {
        return CheckedFactory.of(mount).filter(checked -> Mounts.isStateMachine(checked.original()));
    }

    private static ByteString codeOf(CheckedFactory checked) {
        return Digest.of(ByteString.copyFromUtf8(checked.codeId() + checked.arguments()))
                .bytes();
    }

    /**
     * Why a mount must not replay the commands that the recorded services have executed. It is empty if any of them has
     * the same code and arguments, if none has noted its code, or if the mount has a new version or declares identical behavior.
     */
    public static Optional<String> objection(Mount mount, List<ServiceRecordProto> recorded) {
        List<ServiceRecordProto> noted = recorded.stream()
                .filter(each -> each.getTag() == mount.tag() && !each.getCode().isEmpty())
                .toList();
        return stateMachine(mount)
                .filter(own -> !noted.isEmpty() && !mount.identicalCodeIds().contains(own.codeId()))
                .filter(own -> noted.stream()
                        .noneMatch(each ->
                                each.getCode().equals(codeOf(own)) || each.getNewestVersion() < mount.newestVersion()))
                .map(own -> "The service " + mount.name() + " has other code or arguments than when it executed the"
                        + " commands after the last checkpoint, so their replay could change its state. If it behaves"
                        + " identically, declare that with mount.withIdenticalBehavior(\"" + own.codeId() + "\").");
    }
}
