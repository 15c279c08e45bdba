package org.kingcobra.sim.junit;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Set;
import java.util.TreeSet;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceMap;

/** A workflow with a quorum, a loop and composite keys. Two reviewers approve a change, and the project's owner rolls it out. */
final class Rollouts {
    enum Bug {
        NONE,
        AMENDING_KEEPS_APPROVALS,
        PROMOTES_A_FAILED_CANARY,
        REVERTS_TO_ITSELF
    }

    record ChangeId(String project, long serial) {}

    record Found(String name, Set<ClientId> reviewers) implements Command<Done> {}

    record Propose(String project, String patch) implements Command<ChangeId> {}

    record Amend(ChangeId change, String patch) implements Command<Done> {}

    record Vote(ChangeId change, boolean approves) implements Command<Done> {}

    record Merge(ChangeId change) implements Command<Done> {}

    record StartCanary(ChangeId change, int percent) implements Command<Done> {}

    record Judge(ChangeId change, Health health) implements Command<Done> {}

    record Promote(ChangeId change) implements Command<Done> {}

    record Revert(ChangeId change) implements Command<Done> {}

    record Abandon(ChangeId change) implements Command<Done> {}

    enum Health {
        UNKNOWN,
        GOOD,
        BAD
    }

    enum Stage {
        OPEN,
        REJECTED,
        MERGED,
        CANARY,
        LIVE,
        REVERTED
    }

    enum Refusal {
        INVALID,
        NO_SUCH_THING,
        DENIED,
        TOO_EARLY_OR_LATE
    }

    record Project(ClientId owner, Set<ClientId> reviewers, long live) {}

    record Review(String patch, String approvedPatch, Set<ClientId> approvals) {}

    record Change(ClientId author, Review review, Stage stage, Health health, long replaced) {
        Change in(Stage next) {
            return new Change(author, review, next, health, replaced);
        }

        Change with(Review changed) {
            return new Change(author, changed, stage, health, replaced);
        }
    }

    private final ServiceMap<String, Project> projects;
    private final ServiceMap<ChangeId, Change> changes;

    Rollouts(Definition service, Bug bug) {
        projects = service.map("projects", String.class, Project.class);
        changes = service.map("changes", ChangeId.class, Change.class);
        service.action(Found.class, (found, call) -> {
            call.require(
                    !projects.contains(found.name())
                            && found.reviewers().size() >= 2
                            && !found.reviewers().contains(call.client()),
                    Refusal.INVALID);
            projects.put(found.name(), new Project(call.client(), found.reviewers(), 0));
        });
        service.command(Propose.class, (propose, call) -> {
            call.require(projects.contains(propose.project()), Refusal.NO_SUCH_THING);
            ChangeId id = new ChangeId(propose.project(), call.nextId());
            changes.put(
                    id,
                    new Change(
                            call.client(), new Review(propose.patch(), "", Set.of()), Stage.OPEN, Health.UNKNOWN, 0));
            return id;
        });
        service.action(Amend.class, (amend, call) -> {
            Change change = at(amend.change(), Stage.OPEN, call);
            call.require(call.client().equals(change.author()), Refusal.DENIED);
            Set<ClientId> kept =
                    bug == Bug.AMENDING_KEEPS_APPROVALS ? change.review().approvals() : Set.of();
            changes.put(
                    amend.change(),
                    change.with(new Review(amend.patch(), change.review().approvedPatch(), kept)));
        });
        service.action(Vote.class, (vote, call) -> {
            Change change = at(vote.change(), Stage.OPEN, call);
            call.require(
                    projectOf(vote.change()).reviewers().contains(call.client())
                            && !call.client().equals(change.author()),
                    Refusal.DENIED);
            Set<ClientId> approvals = new TreeSet<>(change.review().approvals());
            approvals.add(call.client());
            String patch = change.review().patch();
            changes.put(
                    vote.change(),
                    vote.approves() ? change.with(new Review(patch, patch, approvals)) : change.in(Stage.REJECTED));
        });
        service.action(Abandon.class, (abandon, call) -> {
            call.require(
                    call.client().equals(at(abandon.change(), Stage.OPEN, call).author()), Refusal.DENIED);
            changes.remove(abandon.change());
        });
        declareRollout(service, bug);
    }

    private void declareRollout(Definition service, Bug bug) {
        service.action(Merge.class, (merge, call) -> {
            Change change = owned(merge.change(), Stage.OPEN, call);
            call.require(change.review().approvals().size() >= 2, Refusal.TOO_EARLY_OR_LATE);
            changes.put(merge.change(), change.in(Stage.MERGED));
        });
        service.action(StartCanary.class, (start, call) -> {
            call.require(start.percent() >= 1 && start.percent() <= 50, Refusal.INVALID);
            changes.put(
                    start.change(), owned(start.change(), Stage.MERGED, call).in(Stage.CANARY));
        });
        service.action(Judge.class, (judge, call) -> {
            Change change = at(judge.change(), Stage.CANARY, call);
            call.require(change.review().approvals().contains(call.client()), Refusal.DENIED);
            changes.put(judge.change(), new Change(change.author(), change.review(), Stage.CANARY, judge.health(), 0));
        });
        service.action(Promote.class, (promote, call) -> {
            Change change = owned(promote.change(), Stage.CANARY, call);
            call.require(
                    bug == Bug.PROMOTES_A_FAILED_CANARY
                            ? change.health() != Health.UNKNOWN
                            : change.health() == Health.GOOD,
                    Refusal.TOO_EARLY_OR_LATE);
            long replaced = bug == Bug.REVERTS_TO_ITSELF
                    ? promote.change().serial()
                    : projectOf(promote.change()).live();
            changes.put(
                    promote.change(),
                    new Change(change.author(), change.review(), Stage.LIVE, change.health(), replaced));
            serve(promote.change(), promote.change().serial());
        });
        service.action(Revert.class, (revert, call) -> {
            Change change = owned(revert.change(), Stage.LIVE, call);
            call.require(projectOf(revert.change()).live() == revert.change().serial(), Refusal.TOO_EARLY_OR_LATE);
            changes.put(revert.change(), change.in(Stage.REVERTED));
            serve(revert.change(), change.replaced());
        });
    }

    private Project projectOf(ChangeId id) {
        return projects.require(id.project(), Refusal.NO_SUCH_THING);
    }

    private void serve(ChangeId id, long serial) {
        Project project = projectOf(id);
        projects.put(id.project(), new Project(project.owner(), project.reviewers(), serial));
    }

    private Change at(ChangeId id, Stage stage, Invocation call) {
        Change change = changes.require(id, Refusal.NO_SUCH_THING);
        call.require(change.stage() == stage, Refusal.TOO_EARLY_OR_LATE);
        return change;
    }

    private Change owned(ChangeId id, Stage stage, Invocation call) {
        call.require(call.client().equals(projectOf(id).owner()), Refusal.DENIED);
        return at(id, stage, call);
    }

    static void describe(Sim sim, Bug bug) {
        sim.service(service -> new Rollouts(service, bug))
                .always(all -> all.changes.keys().forEach(id -> {
                    Change change = all.changes.get(id).orElseThrow();
                    assertTrue(
                            change.stage() != Stage.MERGED
                                    || change.review()
                                            .patch()
                                            .equals(change.review().approvedPatch()),
                            "AMENDING_KEEPS_APPROVALS");
                    assertTrue(
                            change.stage() != Stage.LIVE || change.health() == Health.GOOD, "PROMOTES_A_FAILED_CANARY");
                    assertFalse(
                            change.stage() == Stage.REVERTED
                                    && all.projectOf(id).live() == id.serial(),
                            "REVERTS_TO_ITSELF");
                }));
    }
}
