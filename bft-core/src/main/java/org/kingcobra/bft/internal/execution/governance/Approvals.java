package org.kingcobra.bft.internal.execution.governance;

import com.google.protobuf.ByteString;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.admin.Proposal;
import org.kingcobra.bft.authority.AuthorityCommands.Command;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.storage.state.Journal;
import org.kingcobra.bft.internal.storage.state.ReplicatedCell;
import org.kingcobra.bft.internal.storage.state.ReplicatedMap;
import org.kingcobra.bft.internal.storage.state.StateSpace;
import org.kingcobra.bft.internal.storage.store.RunMap;
import org.kingcobra.bft.internal.storage.store.SortKey;
import org.kingcobra.bft.internal.text.CoreReason;
import org.kingcobra.bft.internal.wire.AuthorityCommandProto;
import org.kingcobra.bft.membership.Authority;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Invariants;
import org.kingcobra.bft.schema.RecordCodec;

/**
 * The proposals of the authority, as replicated state.
 *
 * <p><b>Problem.</b> To change the group, or to act for it, a threshold of the authority's keys must agree. They
 * answer at different times, and an old approval must not be usable for something that its sender no longer wants.
 *
 * <p><b>Steps.</b> For each approval by one of those keys:
 *
 * <ol>
 *   <li>If the proposal with this number or id has run, it answers with that outcome.
 *   <li>It drops expired approvals, those of former keys, and the proposed changes of an earlier configuration.
 *   <li>It adds the approval to the proposal with this command and this number or id, or opens a proposal under the next number.
 *       Different commands under one id are separate proposals, so no key can occupy an id.
 *       It refuses a key whose approval of an equal command without an id is still open.
 *   <li>Below the threshold, it stores the proposal. A change of the group is first tried and undone, so a wrong one is refused early.
 *   <li>At the threshold, it executes the command and ends all proposals with its id. A change of the group also ends all other changes.
 *       If the command is refused, the proposal stays open without the last approval.
 * </ol>
 *
 * <p><b>Invariants.</b> A stored proposal has at least one approval, and at most one of each key. A key has at most
 * {@value #OPEN_PER_KEY_MAX} open approvals, so it cannot crowd out another key. A number or an id takes effect at most once.
 *
 * <p><b>Threads.</b> Only the thread that executes commands calls it. A refused command undoes its changes.
 */
public final class Approvals {
    /** The approvals of one key that may wait for other keys. */
    public static final int OPEN_PER_KEY_MAX = 64;

    /** With 16 keys, all open proposals then take 8 MiB. */
    static final int COMMAND_BYTES_MAX = 8 << 10;

    /** The outcomes that are kept for late approvals. They take at most 4 MiB. */
    static final int OUTCOMES_MAX = 1024;

    private static final int RESULT_BYTES_MAX = 4 << 10;
    private static final int LISTED_MAX = 16;
    private static final int PROPOSAL_STEPS = 256;

    private record Outcome(Digest decision, Reply reply) {}

    /** The number of each executed proposal, by the digest of its id. It never shrinks, so it lies on disk. */
    private final RunMap executedIds;

    private final Configurations configurations;
    private final Journal journal;
    private final ReplicatedMap<Long, Proposal> open;
    /** The decision of each open proposal for a service. It spares each approval the parsing of a rival's large commands. */
    private final ReplicatedMap<Long, ByteString> decisions;

    private final ReplicatedMap<Long, Outcome> outcomes;
    private final ReplicatedCell<Long> lastNumber;

    public Approvals(StateSpace space, Configurations configurations) {
        this.configurations = configurations;
        this.journal = space.journal();
        this.open = space.map("proposals", Codec.LONG, RecordCodec.of(Proposal.class));
        this.decisions = space.map("proposal-decisions", Codec.LONG, Codec.BYTES);
        this.lastNumber = space.cell("last-proposal", Codec.LONG, 0L);
        this.outcomes = space.map("proposal-outcomes", Codec.LONG, RecordCodec.of(Outcome.class));
        this.executedIds = RunMap.in(space, "proposal-ids");
    }

    /** On a recovery: keep what has run, and leave the open proposals behind. */
    public void inherit(Approvals old) {
        lastNumber.set(old.lastNumber.get());
        old.outcomes.view().forEach(outcomes::put);
        executedIds.takeOver(old.executedIds);
    }

    /** The reply to a command that cannot count as an approval: a refusal, or the outcome of its executed proposal. */
    public Optional<Reply> refusalOrOutcome(ClientId sender, AuthorityCommandProto command) {
        Configuration newest = configurations.chain().newest();
        if (!newest.isAuthorityKey(sender)) {
            return Optional.of(Reply.refused(CoreStatus.NOT_THE_AUTHORITY));
        } else if (!command.getId().matches("[!-~]{0,128}")) {
            return Optional.of(Reply.malformed(CoreReason.INVALID_PROPOSAL_ID.with()));
        }
        return outcome(command)
                .or(() -> command.getConfiguration() == newest.number()
                        ? Optional.empty()
                        : Optional.of(Reply.refused(
                                CoreStatus.CONFIGURATION_CHANGED,
                                CoreReason.OTHER_CONFIGURATION.with(command.getConfiguration(), newest.number()))));
    }

    /** Whether a proposal has run under an id, or a key has approved one with it. A rival's open proposal does not take the id. */
    public boolean concerns(String id, ClientId key) {
        return executedIds.get(idOf(AuthorityCommandProto.newBuilder().setId(id).build())) != null
                || open.view().values().stream()
                        .anyMatch(each -> each.approvers().contains(key)
                                && each.command().id().equals(id));
    }

    /** A repeated success is not effective, so receipts and histories distinguish it from the execution. */
    private Optional<Reply> outcome(AuthorityCommandProto command) {
        Optional<Long> numberOfId = Optional.ofNullable(executedIds.get(idOf(command)))
                .map(bytes -> bytes.asReadOnlyByteBuffer().getLong());
        boolean isNumberOnly = command.getCommandCase() == AuthorityCommandProto.CommandCase.COMMAND_NOT_SET;
        return outcomes.get(numberOfId.orElse(command.getProposal()))
                .filter(kept -> isNumberOnly || kept.decision().equals(decisionOf(command)))
                .map(Outcome::reply)
                .map(first -> new Reply(!first.isDone(), first.status(), first.result()))
                .or(() -> numberOfId.map(
                        number -> Reply.refused(CoreStatus.PROPOSAL_REFUSED, CoreReason.ID_HAS_RUN.with(number))));
    }

    /**
     * On a command without a {@link #refusalOrOutcome}: count it for the proposal that it names, or open one. On the last approval that
     * is needed: execute the command.
     *
     * <p>A service's command, such as minting, takes effect each time it runs. So it joins a proposal only by number or id.
     * A change of the group is idempotent, and also joins an equal change.
     */
    public Reply approve(Ordered ordered, AuthorityCommandProto command, Supplier<Reply> effect) {
        journal.work().spend((long) PROPOSAL_STEPS * open.size());
        Proposal.Approval own = new Proposal.Approval(ordered.client(), instant(ordered.agreedTimeMicros()));
        update(proposal -> current(proposal, own.time()));
        if (command.hasRetract()) {
            update(proposal -> without(proposal, own.key()));
            return Reply.DONE;
        }

        ByteString encoded = command.toBuilder().clearProposal().build().toByteString();
        Optional<ByteString> decision = Optional.of(decisionOf(command).bytes());
        boolean mayJoin = !command.hasRequest() || !command.getId().isEmpty();
        Proposal found = open.view().values().stream()
                .filter(each -> command.getProposal() == 0 ? mayJoin : each.number() == command.getProposal())
                .filter(each -> isChange(each)
                        ? each.encoded().equals(encoded)
                        : decisions.get(each.number()).equals(decision))
                .findFirst()
                .orElseGet(() -> new Proposal(lastNumber.get() + 1, command.getConfiguration(), encoded, List.of()));
        if (command.getProposal() != 0 && !open.contains(found.number())) {
            return Reply.refused(CoreStatus.PROPOSAL_REFUSED, CoreReason.NO_SUCH_PROPOSAL.with());
        }
        Optional<Proposal> twin = approvedTwin(found, command, own.key(), decision);
        if (twin.isPresent()) {
            return Reply.refused(
                    CoreStatus.PROPOSAL_REFUSED,
                    CoreReason.ALREADY_APPROVED.with(twin.get().number()));
        }
        Proposal approved = with(found, Stream.concat(without(found, own.key()).approvals().stream(), Stream.of(own)));
        if (authority().isMetBy(approved.approvers())
                && (command.hasRequest() || approved.missingParties(authority()).isEmpty())) {
            Reply reply = effect.get();
            if (reply.effective()) {
                finish(approved.number(), command, reply);
            }
            return reply;
        }
        int mark = journal.mark();
        Reply trial = command.hasRequest() ? Reply.DONE : effect.get();
        journal.undoTo(mark);
        return trial.effective() ? keep(approved, own.key()) : trial;
    }

    /** The key's approval of an equal command without an id. It would let one decision run twice. */
    private Optional<Proposal> approvedTwin(
            Proposal proposal, AuthorityCommandProto command, ClientId key, Optional<ByteString> decision) {
        return open.view().values().stream()
                .filter(each ->
                        each.number() != proposal.number() && command.getId().isEmpty())
                .filter(each -> decisions.get(each.number()).equals(decision)
                        && each.approvers().contains(key))
                .findFirst();
    }

    /** A change ends all other changes. Otherwise a spare approval of an earlier one would let fewer keys undo it. */
    private void finish(long number, AuthorityCommandProto command, Reply reply) {
        boolean hasId = !command.getId().isEmpty();
        if (hasId) {
            lastNumber.set(Math.max(lastNumber.get(), number));
            executedIds.write(idOf(command), null, Codec.LONG.encode(number));
        }
        // An outcome may repeat data that an erasure must remove.
        while (outcomes.size() > (command.hasErase() ? 0 : OUTCOMES_MAX - 1)) {
            outcomes.remove(outcomes.view().firstKey());
        }
        if ((hasId || open.contains(number)) && reply.result().size() <= RESULT_BYTES_MAX) {
            outcomes.put(number, new Outcome(decisionOf(command), reply));
        }
        Predicate<Proposal> ends = other -> other.number() == number
                || (hasId && other.command().id().equals(command.getId()))
                || (!command.hasRequest() && isChange(other));
        update(other -> ends.test(other) ? with(other, Stream.empty()) : other);
    }

    private boolean isChange(Proposal proposal) {
        return !decisions.contains(proposal.number());
    }

    private static SortKey idOf(AuthorityCommandProto command) {
        return SortKey.of(Digest.of(command.getIdBytes()).bytes());
    }

    /** Covers the id and the command. A request is its name and its body, however a client frames it. */
    private static Digest decisionOf(AuthorityCommandProto command) {
        return decisionOf(Command.decode(command.toByteString()));
    }

    private static Digest decisionOf(Command command) {
        Optional<NamedRequest> request = command.request().flatMap(NamedRequest::decode);
        return Digest.hasher()
                .addSized(ByteString.copyFromUtf8(
                        command.id() + " " + request.map(NamedRequest::name).orElse("")))
                .add(request.map(NamedRequest::body)
                        .orElseGet(() -> command.approving(0).in(0)))
                .digest();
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
        if (!open.contains(proposal.number()) && proposal.command().request().isPresent()) {
            decisions.put(proposal.number(), decisionOf(proposal.command()).bytes());
        }
        store(proposal);
        return Reply.ended(
                CoreStatus.APPROVAL_RECORDED,
                ByteString.copyFromUtf8(CoreReason.APPROVALS_SO_FAR.with(
                        proposal.number(),
                        proposal.approvals().size(),
                        Math.max(authority().threshold(), proposal.approvals().size() + 1))));
    }

    /** The next open proposals. */
    public Reply listAfter(long number, long nowMicros) {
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
        Configuration newest = configurations.chain().newest();
        boolean isCurrent = proposal.configuration() == newest.number() || !isChange(proposal);
        return with(
                proposal,
                proposal.approvals().stream()
                        .filter(each -> isCurrent && newest.isAuthorityKey(each.key()))
                        .filter(each -> now.isBefore(each.time().plus(Proposal.APPROVAL_LIFETIME))));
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
            if (!isChange(proposal)) {
                decisions.remove(proposal.number());
            }
        }
    }

    private static Instant instant(long micros) {
        return Instant.EPOCH.plus(micros, ChronoUnit.MICROS);
    }
}
