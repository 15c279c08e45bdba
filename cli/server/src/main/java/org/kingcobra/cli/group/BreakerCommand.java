package org.kingcobra.cli.group;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.internal.archive.backup.BreakerPoll;
import org.kingcobra.bft.internal.runtime.remote.AuthorityLinks;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.internal.util.wire.BackupRequest;
import org.kingcobra.bft.internal.util.wire.BackupResponse;
import org.kingcobra.bft.membership.Authority;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.cli.Subcommand;
import org.kingcobra.cli.UsageException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

@Command(
        name = "breaker",
        description = "Decides on a circuit breaker when a handler has hung or exhausted the heap, and not all voters"
                + " have voted for that breaker. It works although the group cannot order anything. Without"
                + " --confirm, it only shows the votes and the premise of the decision.")
final class BreakerCommand extends Subcommand {
    @ParentCommand
    private GovernCommand govern;

    @Option(
            names = "--confirm",
            paramLabel = "BATCH",
            description = "confirm the premise for this batch, and sign the decision; each approving key holder runs"
                    + " the same command")
    private Optional<Long> confirmedBatch = Optional.empty();

    @Option(names = "--all-clients", description = "let the handler fail for all clients, and not only for that one")
    private boolean isForAllClients;

    @Option(names = "--retry", description = "open no breaker, but run the batch again with ten times the limit")
    private boolean isRetry;

    @Option(
            names = "--distrust",
            paramLabel = "ID",
            description = "open the breaker although this replica claims to have finished the batch. Repeatable")
    private List<Integer> distrusted = List.of();

    @Override
    public Integer call() {
        if (isRetry && (isForAllClients || !distrusted.isEmpty())) {
            throw new UsageException("--retry opens no breaker: use it without --all-clients and --distrust");
        }
        GroupConfig config = govern.config();
        Identity key = govern.signingKey(config);
        try (AuthorityLinks links = new AuthorityLinks(config, key)) {
            Configuration newest = links.chain().newest();
            if (!newest.isAuthorityKey(key.id())) {
                warn("the key " + key.id().abbreviated() + " does not govern the group: choose another with --as");
                return ExitCode.FOUND_WRONG;
            }
            Map<Integer, BackupResponse> responses =
                    links.askAll(BackupRequest.newBuilder().setConfiguration(newest.number()));
            // The newest configuration may have been ordered, but not have begun.
            Optional<BreakerPoll> poll = links.chain()
                    .newestFirst()
                    .limit(2)
                    .flatMap(group -> BreakerPoll.of(group, responses).stream())
                    .findFirst()
                    .filter(found ->
                            config.historyId().stream().allMatch(found.round().historyId()::equals));
            return poll.isPresent() ? decide(poll.get(), links, key) : explainNoVote(newest, responses);
        }
    }

    private int explainNoVote(Configuration group, Map<Integer, BackupResponse> responses) {
        long answering = group.voters().stream()
                .filter(voter -> responses
                        .getOrDefault(voter, BackupResponse.getDefaultInstance())
                        .hasHead())
                .count();
        warn("nothing to decide: " + answering + " of " + group.size().n() + " voters answer, and fewer than "
                + group.size().oneCorrect() + " of them wait for a circuit breaker in this group's history."
                + " A replica votes only after its restart. Run 'kingcobra status'");
        return answering < group.size().quorum() ? ExitCode.GROUP_FAILED : ExitCode.FOUND_WRONG;
    }

    private int decide(BreakerPoll poll, AuthorityLinks links, Identity key) {
        BreakerDecision.Outcome outcome = isForAllClients
                ? BreakerDecision.Outcome.ALL_CLIENTS
                : isRetry ? BreakerDecision.Outcome.RETRY : BreakerDecision.Outcome.BREAKER;
        BreakerDecision decision = new BreakerDecision(poll, outcome, distrusted);
        decision.votes().forEach(line -> show(SafeText.line(line)));
        if (decision.refusal().isPresent()) {
            warn("nothing was signed: " + decision.refusal().get());
            return ExitCode.FOUND_WRONG;
        }
        decision.premises().forEach(line -> show(SafeText.line(line)));
        long batch = poll.round().batch();
        if (!confirmedBatch.equals(Optional.of(batch))) {
            warn("nothing was signed: if the premise holds, run this command again with --confirm " + batch);
            return ExitCode.FOUND_WRONG;
        }
        return approve(decision, links, key);
    }

    private int approve(BreakerDecision decision, AuthorityLinks links, Identity key) {
        Map<Integer, BackupResponse> responses = links.askAll(BackupRequest.newBuilder()
                .setConfiguration(links.chain().newest().number())
                .setApproval(decision.ruling().signedBy(key).encode()));
        Authority authority = decision.poll().group().authority().orElseThrow();
        int approvals = decision.approvals(responses);
        if (approvals == 0) {
            warn(
                    "too few replicas have confirmed this approval. Run 'kingcobra status', and repeat this command if they still wait");
            return ExitCode.GROUP_FAILED;
        }
        show("approved by " + approvals + " of " + authority.threshold() + " required keys");
        if (approvals < authority.threshold()) {
            warn(
                    "nothing has changed yet: other key holders must run the same command. A replica that restarts forgets the approvals");
            return ExitCode.APPROVALS_NEEDED;
        }
        show(decision.ruling()
                .breaker()
                .map(breaker -> "done: the circuit breaker is open. To lift it, " + breaker.remedy())
                .orElse("done: the replicas run the batch again"));
        return ExitCode.OK;
    }
}
