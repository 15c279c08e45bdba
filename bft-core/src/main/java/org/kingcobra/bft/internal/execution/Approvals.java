package org.kingcobra.bft.internal.execution;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.wire.ApprovalsState;
import org.kingcobra.bft.internal.wire.AuthorityCommandProto;
import org.kingcobra.bft.membership.Authority;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.bft.state.Journal;
import org.kingcobra.bft.state.ReplicatedMap;
import org.kingcobra.bft.state.StateSpace;

/**
 * Counts the keys of the authority that have sent a command, as replicated state. Every command of the authority passes
 * here. An approval lasts until any command takes effect, for one configuration, and for a day of agreed time.
 */
final class Approvals {
    /** The approvals of one key that may wait for other keys. */
    static final int OPEN_PER_KEY_MAX = 64;

    static final long LIFETIME_MICROS = TimeUnit.DAYS.toMicros(1);

    private record Approval(Digest command, long approvedMicros) {}

    /** The approvals of one key, oldest first. */
    private record OpenApprovals(long configuration, List<Approval> approvals) {
        static final Codec<OpenApprovals> CODEC =
                Codec.message(ApprovalsState.parser(), OpenApprovals::encode, OpenApprovals::decode);

        private ApprovalsState encode() {
            ApprovalsState.Builder encoded = ApprovalsState.newBuilder().setConfiguration(configuration);
            approvals.forEach(each -> encoded.addCommands(each.command.bytes()).addApprovedMicros(each.approvedMicros));
            return encoded.build();
        }

        private static OpenApprovals decode(ApprovalsState encoded) {
            checkArgument(encoded.getCommandsCount() == encoded.getApprovedMicrosCount(), "expected a time a command");
            return new OpenApprovals(
                    encoded.getConfiguration(),
                    IntStream.range(0, encoded.getCommandsCount())
                            .mapToObj(
                                    i -> new Approval(new Digest(encoded.getCommands(i)), encoded.getApprovedMicros(i)))
                            .toList());
        }
    }

    private final Configurations configurations;
    private final Journal journal;
    private final ReplicatedMap<ClientId, OpenApprovals> byKey;

    Approvals(StateSpace space, Configurations configurations) {
        this.configurations = configurations;
        this.journal = space.journal();
        this.byKey = space.map("approvals", Codec.CLIENT, OpenApprovals.CODEC);
    }

    /**
     * On a command from a key of the authority, if it names the newest configuration: count the approval. On the last
     * approval that is needed: execute the command, and end all open approvals. Otherwise a spare approval of an earlier
     * command would let fewer keys undo this one.
     *
     * @param effect executes the command, and changes replicated collections only. It is tried and undone for each earlier
     *     approval, so that the first key holder learns of a command that does not fit
     */
    Reply approve(Ordered ordered, AuthorityCommandProto command, Supplier<Reply> effect) {
        Configuration newest = configurations.chain().newest();
        if (!newest.isAuthorityKey(ordered.client())) {
            return Reply.refused(CoreStatus.NOT_THE_AUTHORITY);
        } else if (command.getConfiguration() != newest.number()) {
            return Reply.refused(
                    CoreStatus.CONFIGURATION_CHANGED,
                    "the command is for configuration " + command.getConfiguration() + ", and the newest is "
                            + newest.number());
        }
        dropOutdated(newest.number(), ordered.agreedTimeMicros());
        if (command.hasRetract()) {
            store(ordered.client(), List.of());
            return Reply.DONE;
        }
        Digest digest = Digest.of(command.toByteString());
        Authority authority = newest.authority().orElseThrow();
        List<ClientId> approvers = authority.keys().stream()
                .filter(key ->
                        key.equals(ordered.client()) || of(key).stream().anyMatch(each -> each.command.equals(digest)))
                .toList();
        int mark = journal.mark();
        Reply reply = effect.get();
        if (!reply.effective()) {
            return reply;
        } else if (authority.isMetBy(approvers)) {
            List.copyOf(byKey.view().keySet()).forEach(byKey::remove);
            return reply;
        }
        journal.undoTo(mark);
        return record(
                ordered,
                digest,
                approvers.size() + " of the " + authority.threshold() + " keys that are needed have approved this"
                        + " command for configuration " + newest.number());
    }

    /**
     * On a registrar's edit of the list: end the approvals that concern this client. All others stay, because a registrar
     * must not be able to block the command that dismisses it.
     */
    void endAbout(ByteString client) {
        AuthorityCommandProto.Builder edit = AuthorityCommandProto.newBuilder()
                .setConfiguration(configurations.chain().newest().number());
        end(edit.setPermit(client).build());
        end(edit.setRevoke(client).build());
    }

    private void end(AuthorityCommandProto command) {
        Digest digest = Digest.of(command.toByteString());
        for (ClientId key : List.copyOf(byKey.view().keySet())) {
            List<Approval> rest = without(key, digest);
            if (rest.size() < of(key).size()) {
                store(key, rest);
            }
        }
    }

    private Reply record(Ordered ordered, Digest command, String progress) {
        List<Approval> approvals = new ArrayList<>(without(ordered.client(), command));
        if (approvals.size() >= OPEN_PER_KEY_MAX) {
            return Reply.refused(
                    CoreStatus.RECONFIGURATION_REFUSED,
                    "this key has " + OPEN_PER_KEY_MAX + " open approvals: have them completed, or retract them");
        }
        approvals.add(new Approval(command, ordered.agreedTimeMicros()));
        store(ordered.client(), approvals);
        return Reply.ended(CoreStatus.APPROVAL_RECORDED, ByteString.copyFromUtf8(progress));
    }

    /** Afterwards only keys of the newest authority have an entry, which bounds the map. */
    private void dropOutdated(long configuration, long nowMicros) {
        for (ClientId key : List.copyOf(byKey.view().keySet())) {
            boolean isCurrent = byKey.get(key).orElseThrow().configuration == configuration;
            store(
                    key,
                    of(key).stream()
                            .filter(each -> isCurrent && nowMicros - each.approvedMicros < LIFETIME_MICROS)
                            .toList());
        }
    }

    private List<Approval> of(ClientId key) {
        return byKey.get(key).map(OpenApprovals::approvals).orElse(List.of());
    }

    private List<Approval> without(ClientId key, Digest command) {
        return of(key).stream().filter(each -> !each.command.equals(command)).toList();
    }

    private void store(ClientId key, List<Approval> approvals) {
        if (!approvals.isEmpty()) {
            byKey.put(key, new OpenApprovals(configurations.chain().newest().number(), List.copyOf(approvals)));
        } else if (byKey.contains(key)) {
            byKey.remove(key);
        }
    }
}
