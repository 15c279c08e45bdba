package org.kingcobra.workload.samples;

import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.court.Disputes;
import org.kingcobra.mac.Money;

/**
 * A bureau whose workers, the typists, transcribe recordings. The customer prepays the minutes into the bureau's
 * account, and gets the unused minutes back on delivery. A complaint goes to the court. The first upheld complaint
 * queues the job again, and the second refunds it.
 */
public final class Transcripts {
    /** The mistake that an instance makes. */
    public enum Bug {
        NONE,
        /** The customer can cancel a job on which a typist works. */
        CANCELS_RUNNING_JOB,
        /** The second delivery refunds the unused minutes again. */
        REDO_REFUNDS_TWICE,
        /** The fee of a second delivery goes to the typist whose work was rejected. */
        REDO_PAYS_FIRST_TYPIST,
        /** A split rounds both shares down, so money stays in the bureau's account. */
        SPLIT_LOSES_REMAINDER
    }

    public enum Refusal {
        INVALID_MINUTES,
        UNKNOWN_JOB,
        NOT_YOUR_JOB,
        OWN_JOB,
        WRONG_STATE
    }

    public record OrderTranscript(String recording, int minutes) implements Command<Long> {}

    public record CancelJob(long job) implements Command<Done> {}

    public record TakeJob(long job) implements Command<Done> {}

    public record AbandonJob(long job) implements Command<Done> {}

    public record FinishJob(long job, int minutes) implements Command<Done> {}

    public record ApproveJob(long job) implements Command<Done> {}

    /** Answers with the number of the case. */
    public record RejectJob(long job, String complaint) implements Command<Long> {}

    /** Lists the oldest jobs that are queued or being typed. */
    public record ListWork() implements Query<List<Job>> {}

    public sealed interface State {}

    public record Queued() implements State {}

    public record Typing(ClientId typist) implements State {}

    public record Delivered(ClientId typist) implements State {}

    public record Disputed(ClientId typist) implements State {}

    public record Paid(ClientId typist, long fee) implements State {}

    public record Refunded() implements State {}

    /** The price is the part of the prepayment that the customer has not got back on a delivery. */
    public record Job(
            long id,
            ClientId customer,
            OrderTranscript order,
            long price,
            int abandoned,
            Optional<ClientId> rejectedTypist,
            State state) {
        Job with(State next) {
            return new Job(id, customer, order, price, abandoned, rejectedTypist, next);
        }

        Job deliveredBy(ClientId typist, long billed) {
            return new Job(id, customer, order, billed, abandoned, rejectedTypist, new Delivered(typist));
        }

        Job afterAbandonment() {
            return new Job(id, customer, order, price, abandoned + 1, rejectedTypist, new Queued());
        }

        Job afterRejectionOf(ClientId typist) {
            return new Job(id, customer, order, price, abandoned, Optional.of(typist), new Queued());
        }
    }

    private static final long PRICE_PER_MINUTE = 7;
    private static final int MINUTES_MAX = 600;
    private static final int ABANDONMENTS_MAX = 3;
    private static final int LISTED_JOBS_MAX = 20;

    private final Bug bug;
    private final ClientId account;
    private final ServiceMap<Long, Job> jobs;
    private final Disputes<Long> complaints;

    public Transcripts(Definition service, Bug bug) {
        this.bug = bug;
        account = Money.account(service);
        jobs = service.map("jobs", Long.class, Job.class);
        complaints = Disputes.declare(
                service,
                "poor transcript",
                Long.class,
                (id, verdict, call) -> decided(job(id), verdict.isForClaimant(), call),
                (id, split, call) -> share(job(id), split.claimantPercent(), call));
        service.requires(Money.Pay.class);
        service.command(OrderTranscript.class, this::order);
        service.action(CancelJob.class, (cancel, call) -> cancel(ofCustomer(cancel.job(), call), call));
        service.action(TakeJob.class, (take, call) -> take(job(take.job()), call));
        service.action(AbandonJob.class, (abandon, call) -> abandon(ofTypist(abandon.job(), call), call));
        service.action(FinishJob.class, (finish, call) -> finish(ofTypist(finish.job(), call), finish.minutes(), call));
        service.action(ApproveJob.class, (approve, call) -> approve(ofCustomer(approve.job(), call), call));
        service.command(RejectJob.class, this::reject);
        service.query(ListWork.class, list -> work());
    }

    List<Job> jobs() {
        return jobs.values().toList();
    }

    Job job(long id) {
        return jobs.require(id, Refusal.UNKNOWN_JOB);
    }

    private List<Job> work() {
        return jobs.values()
                .filter(job -> job.state() instanceof Queued || job.state() instanceof Typing)
                .limit(LISTED_JOBS_MAX)
                .toList();
    }

    private long order(OrderTranscript order, Invocation call) {
        call.require(order.minutes() >= 1 && order.minutes() <= MINUTES_MAX, Refusal.INVALID_MINUTES);
        long price = order.minutes() * PRICE_PER_MINUTE;
        call.call(new Money.Pay(account, price));
        long id = call.nextId();
        save(new Job(id, call.client(), order, price, 0, Optional.empty(), new Queued()));
        return id;
    }

    private void cancel(Job job, Invocation call) {
        call.require(
                job.state() instanceof Queued || (job.state() instanceof Typing && bug == Bug.CANCELS_RUNNING_JOB),
                Refusal.WRONG_STATE);
        refund(job, call);
    }

    private void take(Job job, Invocation call) {
        call.require(!call.client().equals(job.customer()), Refusal.OWN_JOB);
        call.require(job.state() instanceof Queued, Refusal.WRONG_STATE);
        save(job.with(new Typing(call.client())));
    }

    private void abandon(Job job, Invocation call) {
        Job queued = job.afterAbandonment();
        if (queued.abandoned() < ABANDONMENTS_MAX) {
            save(queued);
        } else {
            refund(queued, call);
        }
    }

    /** A second delivery cannot cost more than the first. */
    private void finish(Job job, int minutes, Invocation call) {
        call.require(minutes >= 1 && minutes <= job.order().minutes(), Refusal.INVALID_MINUTES);
        long billed = Math.min(job.price(), minutes * PRICE_PER_MINUTE);
        long prepaid = bug == Bug.REDO_REFUNDS_TWICE ? job.order().minutes() * PRICE_PER_MINUTE : job.price();
        pay(job.customer(), prepaid - billed, call);
        save(job.deliveredBy(call.client(), billed));
    }

    private void approve(Job job, Invocation call) {
        payTypist(job, delivererOf(job), job.price(), call);
    }

    private long reject(RejectJob rejection, Invocation call) {
        Job job = ofCustomer(rejection.job(), call);
        ClientId typist = delivererOf(job);
        save(job.with(new Disputed(typist)));
        return complaints.open(call, job.id(), typist, "Is the transcript unusable?", rejection.complaint());
    }

    private void decided(Job job, boolean isUpheld, Invocation call) {
        ClientId typist = ((Disputed) job.state()).typist();
        if (!isUpheld) {
            payTypist(job, typist, job.price(), call);
        } else if (job.rejectedTypist().isEmpty()) {
            save(job.afterRejectionOf(typist));
        } else {
            refund(job, call);
        }
    }

    private void share(Job job, int customerPercent, Invocation call) {
        long back = job.price() * customerPercent / 100;
        long fee = bug == Bug.SPLIT_LOSES_REMAINDER ? job.price() * (100 - customerPercent) / 100 : job.price() - back;
        pay(job.customer(), back, call);
        payTypist(job, ((Disputed) job.state()).typist(), fee, call);
    }

    private void payTypist(Job job, ClientId typist, long fee, Invocation call) {
        pay(bug == Bug.REDO_PAYS_FIRST_TYPIST ? job.rejectedTypist().orElse(typist) : typist, fee, call);
        save(job.with(new Paid(typist, fee)));
    }

    private void refund(Job job, Invocation call) {
        pay(job.customer(), job.price(), call);
        save(job.with(new Refunded()));
    }

    private static void pay(ClientId payee, long amount, Invocation call) {
        if (amount > 0) {
            call.call(new Money.Payout(payee, amount));
        }
    }

    private void save(Job job) {
        jobs.put(job.id(), job);
    }

    private Job ofCustomer(long id, Invocation call) {
        Job job = job(id);
        call.require(call.client().equals(job.customer()), Refusal.NOT_YOUR_JOB);
        return job;
    }

    private Job ofTypist(long id, Invocation call) {
        Job job = job(id);
        call.require(job.state().equals(new Typing(call.client())), Refusal.NOT_YOUR_JOB);
        return job;
    }

    private static ClientId delivererOf(Job job) {
        if (job.state() instanceof Delivered delivered) {
            return delivered.typist();
        }
        throw new RefusedException(Refusal.WRONG_STATE, "no transcript awaits an answer");
    }
}
