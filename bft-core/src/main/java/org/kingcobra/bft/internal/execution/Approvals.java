package org.kingcobra.bft.internal.execution;

import com.google.protobuf.ByteString;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Proposal;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.text.CoreReason;
import org.kingcobra.bft.internal.wire.AuthorityCommandProto;
import org.kingcobra.bft.membership.Authority;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Invariants;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.bft.state.Journal;
import org.kingcobra.bft.state.ReplicatedCell;
import org.kingcobra.bft.state.ReplicatedMap;
import org.kingcobra.bft.state.StateSpace;

/**
 * The open proposals of the authority, as replicated state.
 *
 * <p><b>Problem.</b> To change the group, or to act for it, a threshold of the authority's keys must agree. They
 * answer at different times, and an old approval must not be usable for something that its sender no longer wants.
 *
 * <p><b>Steps.</b> For each approval by one of those keys:
 *
 * <ol>
 *   <li>It drops the approvals that have expired, or belong to an earlier configuration.
 *   <li>It finds the proposal with exactly this command, or opens one under the next number, and adds the sender's approval.
 *   <li>Below the threshold, it stores the proposal. A change of the group is first tried and undone, so a wrong one is refused early.
 *   <li>At the threshold, it executes the command and ends the proposal. A change of the group also ends all other proposed changes.
 *       If the command is refused, the proposal stays open without the last approval.
 * </ol>
 *
 * <p><b>Invariants.</b> A stored proposal has at least one approval, and at most one of each key. A key has at most
 * {@value #OPEN_PER_KEY_MAX} open approvals, so it cannot crowd out another key. A proposal takes effect at most once.
 *
 * <p><b>Threads.</b> Only the thread that executes commands calls it. A refused command undoes its changes.
 */
final class Approvals {
    /** The approvals of one key that may wait for other keys. */
    static final int OPEN_PER_KEY_MAX = 64;

    /** With 16 keys, all open proposals then take 8 MiB. */
    static final int COMMAND_BYTES_MAX = 8 << 10;

    private static final int LISTED_MAX = 16;
    private static final int PROPOSAL_STEPS = 256;

    private final Configurations configurations;
    private final Journal journal;
    private final ReplicatedMap<Long, Proposal> open;
    private final ReplicatedCell<Long> lastNumber;

    Approvals(StateSpace space, Configurations configurations) {
        this.configurations = configurations;
        this.journal = space.journal();
        this.open = space.map("proposals", Codec.LONG, RecordCodec.of(Proposal.class));
        this.lastNumber = space.cell("last-proposal", Codec.LONG, 0L);
    }

    /** The refusal, unless the sender is a key of the authority and names the newest configuration. */
    Optional<Reply> refusal(ClientId sender, AuthorityCommandProto command) {
        Configuration newest = configurations.chain().newest();
        if (!newest.isAuthorityKey(sender)) {
            return Optional.of(Reply.refused(CoreStatus.NOT_THE_AUTHORITY));
        }
        return command.getConfiguration() == newest.number()
                ? Optional.empty()
                : Optional.of(Reply.refused(
                        CoreStatus.CONFIGURATION_CHANGED,
                        CoreReason.OTHER_CONFIGURATION.with(command.getConfiguration(), newest.number())));
    }

    /**
     * On a command without a {@link #refusal}: count it for the proposal that holds it, or open one. On the last approval that
     * is needed: execute the command.
     *
     * <p>A service's command may be wanted twice, such as minting. So an equal command after the last approval opens a new proposal.
     * An approval that names its proposal's number never does.
     */
    Reply approve(Ordered ordered, AuthorityCommandProto command, Supplier<Reply> effect) {
        journal.work().spend((long) PROPOSAL_STEPS * open.size());
        Proposal.Approval own = new Proposal.Approval(ordered.client(), instant(ordered.agreedTimeMicros()));
        update(proposal -> current(proposal, own.time()));
        if (command.hasRetract()) {
            update(proposal -> without(proposal, own.key()));
            return Reply.DONE;
        }

        ByteString encoded = command.toBuilder().clearProposal().build().toByteString();
        Proposal found = open.view().values().stream()
                .filter(each -> each.encoded().equals(encoded)
                        && (command.getProposal() == 0 || each.number() == command.getProposal()))
                .findFirst()
                .orElseGet(() -> new Proposal(lastNumber.get() + 1, command.getConfiguration(), encoded, List.of()));
        if (command.getProposal() != 0 && !open.contains(found.number())) {
            return Reply.refused(CoreStatus.PROPOSAL_REFUSED, CoreReason.NO_SUCH_PROPOSAL.with());
        }
        Proposal approved = with(found, Stream.concat(without(found, own.key()).approvals().stream(), Stream.of(own)));
        return command.hasRequest()
                ? approveRequest(approved, own.key(), effect)
                : approveChange(approved, own.key(), effect);
    }

    /** If the service refuses the command, its proposal stays open without the last approval. */
    private Reply approveRequest(Proposal proposal, ClientId sender, Supplier<Reply> effect) {
        if (!authority().isMetBy(proposal.approvers())) {
            return keep(proposal, sender);
        }
        store(with(proposal, Stream.empty()));
        return effect.get();
    }

    /**
     * A change of the group is tried and undone for each early approval, so its proposer learns whether it fits. Once it takes
     * effect, all other changes end. Otherwise a spare approval of an earlier one would let fewer keys undo it.
     */
    private Reply approveChange(Proposal proposal, ClientId sender, Supplier<Reply> effect) {
        int mark = journal.mark();
        Reply reply = effect.get();
        if (!reply.effective()) {
            return reply;
        } else if (authority().isMetBy(proposal.approvers())) {
            update(other -> other.command().request().isPresent() ? other : with(other, Stream.empty()));
            return reply;
        }
        journal.undoTo(mark);
        return keep(proposal, sender);
    }

    private Reply keep(Proposal proposal, ClientId sender) {
        long others = open.view().values().stream()
                .filter(each ->
                        each.number() != proposal.number() && each.approvers().contains(sender))
                .count();
        if (others >= OPEN_PER_KEY_MAX) {
            return Reply.refused(CoreStatus.PROPOSAL_REFUSED, CoreReason.TOO_MANY_APPROVALS.with(OPEN_PER_KEY_MAX));
        } else if (proposal.encoded().size() > COMMAND_BYTES_MAX) {
            return Reply.refused(CoreStatus.PROPOSAL_REFUSED, CoreReason.PROPOSAL_TOO_LARGE.with(COMMAND_BYTES_MAX));
        }
        lastNumber.set(Math.max(lastNumber.get(), proposal.number()));
        store(proposal);
        return Reply.ended(
                CoreStatus.APPROVAL_RECORDED,
                ByteString.copyFromUtf8(CoreReason.APPROVALS_SO_FAR.with(
                        proposal.number(),
                        proposal.approvals().size(),
                        authority().threshold())));
    }

    /** The next open proposals. They may hold confidential commands, so only the authority reads them. */
    Reply listAfter(long number, ClientId reader, long nowMicros) {
        if (!configurations.chain().newest().isAuthorityKey(reader)) {
            return Reply.refused(CoreStatus.NOT_THE_AUTHORITY);
        }
        journal.work().count((long) PROPOSAL_STEPS * open.size());
        return Reply.done(RecordCodec.of(Proposal.Listing.class)
                .encode(new Proposal.Listing(open.view().tailMap(number, false).values().stream()
                        .map(each -> current(each, instant(nowMicros)))
                        .filter(each -> !each.approvals().isEmpty())
                        .limit(LISTED_MAX)
                        .toList())));
    }

    private Authority authority() {
        return configurations.chain().newest().authority().orElseThrow();
    }

    private Proposal current(Proposal proposal, Instant now) {
        boolean isCurrent =
                proposal.configuration() == configurations.chain().newest().number();
        return with(
                proposal,
                proposal.approvals().stream()
                        .filter(each -> isCurrent && now.isBefore(each.time().plus(Proposal.APPROVAL_LIFETIME))));
    }

    private static Proposal without(Proposal proposal, ClientId key) {
        return with(
                proposal,
                proposal.approvals().stream().filter(each -> !each.key().equals(key)));
    }

    private static Proposal with(Proposal proposal, Stream<Proposal.Approval> approvals) {
        return new Proposal(proposal.number(), proposal.configuration(), proposal.encoded(), approvals.toList());
    }

    private void update(UnaryOperator<Proposal> change) {
        for (Proposal before : List.copyOf(open.view().values())) {
            Proposal after = change.apply(before);
            if (!after.equals(before)) {
                store(after);
            }
        }
    }

    private void store(Proposal proposal) {
        Invariants.check(
                proposal.approvers().stream().distinct().count()
                        == proposal.approvals().size(),
                "expected at most one approval of each key");
        if (!proposal.approvals().isEmpty()) {
            open.put(proposal.number(), proposal);
        } else if (open.contains(proposal.number())) {
            open.remove(proposal.number());
        }
    }

    private static Instant instant(long micros) {
        return Instant.EPOCH.plus(micros, ChronoUnit.MICROS);
    }
}
