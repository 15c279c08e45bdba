package org.kingcobra.workload.market;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.market.MessagingCommands.AnswerQueueItem;
import org.kingcobra.market.MessagingCommands.ClaimItems;
import org.kingcobra.market.MessagingCommands.LookUpQueue;
import org.kingcobra.workload.market.ActivityCounts.Kind;
import org.kingcobra.workload.market.TaskService.AddTask;
import org.kingcobra.workload.market.TaskService.FinishTask;
import org.kingcobra.workload.market.TaskService.ListEndedTasks;

/** A reference model of the {@link TaskService}: a job stays in its queue until it ends once, by the answer of its last delivery or as a dead letter. */
final class TaskModel {
    private final List<String> wrong;
    private final ActivityCounts tally;
    private final List<Long> answered = new ArrayList<>();
    /** The token of each item's last delivery. */
    private final Map<Long, Long> tokens = new TreeMap<>();

    private Optional<ClientId> worker = Optional.empty();
    private long added;
    private long delayed;

    /** @param wrong receives the wrong answers */
    TaskModel(List<String> wrong, ActivityCounts tally) {
        this.wrong = wrong;
        this.tally = tally;
    }

    /** Returns false for a command that concerns something else. */
    boolean answered(ByteString payload, ClientId signer, Reply reply) {
        Optional<ClaimItems> claim = NamedRequest.decode(payload, ClaimItems.class);
        claim.filter(command -> command.queue().equals(TaskService.QUEUE))
                .flatMap(command -> NamedRequest.answer(command, reply).value())
                .ifPresent(batch -> {
                    batch.items().forEach(item -> tokens.put(item.number(), batch.token()));
                    worker = Optional.of(signer);
                });
        if (reply.isDone()) {
            NamedRequest.decode(payload, AddTask.class).ifPresent(add -> {
                added++;
                delayed += add.delay().isPositive() ? 1 : 0;
            });
            NamedRequest.decode(payload, AnswerQueueItem.class)
                    .ifPresent(answer ->
                            answered(answer, NamedRequest.answer(answer, reply).orThrow()));
        }
        return NamedRequest.decode(payload)
                .filter(request -> request.body().toStringUtf8().contains(TaskService.QUEUE))
                .isPresent();
    }

    private void answered(AnswerQueueItem answer, boolean hasEffect) {
        if (!hasEffect) {
            tally.count(Kind.LATE_ANSWERS);
        } else if (tokens.remove(answer.number(), answer.token())) {
            answered.add(
                    RecordCodec.of(FinishTask.class).readBack(answer.body()).id());
            tally.count(Kind.ANSWERED_JOBS);
        } else {
            wrong.add(answer + " has taken effect, but the last deliveries are " + tokens);
        }
    }

    void compare(GroupState state) {
        worker.ifPresent(reader -> MoneyTrailModel.read(new ListEndedTasks(/* isAnswered= */ true), reader, state)
                .ifPresent(heard -> {
                    List<Long> failed = MoneyTrailModel.read(new ListEndedTasks(/* isAnswered= */ false), reader, state)
                            .orElseThrow();
                    Set<Long> ended = new TreeSet<>(heard);
                    ended.addAll(failed);
                    if (!heard.equals(answered) || ended.size() != heard.size() + failed.size()) {
                        wrong.add("the service has the answers " + heard + " instead of " + answered
                                + ", and the dead letters " + failed);
                    }
                    MoneyTrailModel.read(new LookUpQueue(TaskService.QUEUE), reader, state)
                            .ifPresent(backlog -> {
                                long missing = added - ended.size() - backlog.depth() - backlog.deadLetters();
                                if (missing < 0 || missing > delayed) {
                                    wrong.add("of " + added + " jobs, " + ended.size()
                                            + " have ended, and the queue has " + backlog);
                                }
                            });
                }));
    }
}
