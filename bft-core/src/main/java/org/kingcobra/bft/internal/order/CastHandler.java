package org.kingcobra.bft.internal.order;

/** WRITE and ACCEPT: one more vote for a sequence, or proof that its replica votes twice. Of a PROPOSE, whether it is the same. */
final class CastHandler {
    private final OrderState state;
    private final LeaderChange leaderChange;
    private final ProposeHandler proposals;

    CastHandler(OrderState state, LeaderChange leaderChange, ProposeHandler proposals) {
        this.state = state;
        this.leaderChange = leaderChange;
        this.proposals = proposals;
    }

    /** @param from who has sent it, which is mostly who has signed it */
    void handle(int from, Message.Cast message) {
        Vote vote = message.vote();
        if (vote.kind() == SignedKind.PROPOSE) {
            proposals.compare(vote);
        }
        boolean isVote = vote.kind() == SignedKind.WRITE || vote.kind() == SignedKind.ACCEPT;
        if (isVote && state.instances.isOpen(vote.slot().sequence())) {
            take(from, vote, state.instances.at(vote.slot().sequence()));
        }
    }

    private void take(int from, Vote vote, Instance instance) {
        VoteBox box = vote.kind() == SignedKind.WRITE ? instance.writes : instance.accepts;
        long installed = state.regencies.installed();
        if (!box.isNews(vote, installed)) {
            return;
        }
        if (isUnneeded(vote, instance, box)) {
            if (from == vote.replica()) {
                box.keepUnverified(vote); // should the same replica vote otherwise as well
            }
        } else if (state.membership.verifies(vote)) {
            box.add(vote, installed)
                    .or(() -> box.unverifiedAgainst(vote).filter(state.membership::verifies))
                    .ifPresent(first -> leaderChange.accuse(new Evidence.Equivocation(first, vote)));
        }
    }

    /** Whether it says once more what a quorum has said, and contradicts nothing: a signature that proves nothing new is not checked. */
    private boolean isUnneeded(Vote vote, Instance instance, VoteBox box) {
        boolean isDecided = instance.decision()
                .filter(made -> made.digest().equals(vote.digest()))
                .isPresent();
        boolean isCertified = isDecided
                || box.certificateIn(vote.slot().regency(), state.quorum())
                        .filter(made ->
                                made.slot().equals(vote.slot()) && made.digest().equals(vote.digest()))
                        .isPresent();
        return isCertified && box.of(vote.replica()).stream().noneMatch(vote::contradicts);
    }
}
