package org.kingcobra.cli.history;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.stream.Stream;
import org.kingcobra.bft.Requester;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.internal.execution.ServiceEffect;
import org.kingcobra.bft.internal.execution.untyped.DueWork;
import org.kingcobra.cli.JsonOutput;

/** Lists the wanted commands and runs of a replay. It holds one batch, until the replay has verified that. */
final class Listing {
    private record OwnedRun(ServiceEffect.Run run, Requester owner) {}

    private record Operation(List<ServiceEffect> effects, List<OwnedRun> runs) {}

    private final CallDecoder decoder;
    private final CallFilter.Selection wanted;
    private final Consumer<ListedLine> printer;
    private final List<Operation> operations = new ArrayList<>();

    /** The kinds of runs without effects that were listed since the last other line. */
    private final Set<String> idleRuns = new HashSet<>();

    private final Map<String, Long> omittedRuns = new TreeMap<>();
    private Optional<GroupState> state = Optional.empty();
    private boolean hasMatch;

    Listing(CallDecoder decoder, CallFilter.Selection wanted, Consumer<ListedLine> printer) {
        this.decoder = decoder;
        this.wanted = wanted;
        this.printer = printer;
    }

    /** Notes the party of each run's client now, because a later command of the batch may change it. */
    void operationExecuted(GroupState groupState, List<ServiceEffect> effects) {
        state = Optional.of(groupState);
        Operation operation = new Operation(new ArrayList<>(), new ArrayList<>());
        for (ServiceEffect effect : effects) {
            switch (effect) {
                case ServiceEffect.Run run -> {
                    Requester owner = Requester.of(
                            run.client(), groupState.requester(run.client()).party());
                    operation.runs.add(new OwnedRun(run, owner));
                }
                case ServiceEffect.Event _, ServiceEffect.Call _ -> operation.effects.add(effect);
            }
        }
        operations.add(operation);
    }

    void batchVerified(long batch, List<AuditedCall> audited) {
        for (int i = 0; i < audited.size(); i++) {
            add(audited.get(i), operations.get(i).effects);
            operations.get(i).runs.forEach(each -> add(batch, each.run, each.owner));
        }
        operations.clear();
    }

    private void add(AuditedCall call, List<ServiceEffect> effects) {
        if (wanted.admits(call.signed().caller(), call.time())
                && (wanted.showsCore() || call.kind() != AuditedCall.Kind.CORE || !effects.isEmpty())) {
            boolean isOwn = wanted.isOwn(call, state.orElseThrow());
            if (isOwn || concernsWanted(effects)) {
                select(decoder.show(call), effects, isOwn).ifPresent(this::printAfterIdleRuns);
            }
        }
    }

    private void add(long batch, ServiceEffect.Run run, Requester owner) {
        boolean isIdle = run.reply().isDone() && run.effects().isEmpty();
        boolean isOwn = wanted.isOwn(run.client());
        if (!wanted.admits(owner, AuditedCall.instant(run.timeMicros()))
                || (isIdle && run.work() instanceof DueWork.Migration && !wanted.showsCore())
                || (!isOwn && !concernsWanted(run.effects()))) {
            return;
        }
        select(decoder.show(batch, run, owner), run.effects(), isOwn).ifPresent(line -> {
            String name = run.service() + " " + line.cause().type();
            if (!run.reply().isDone() || !line.effects().isEmpty() || !wanted.omitsIdleRuns()) {
                printAfterIdleRuns(line);
            } else if (idleRuns.add(name)) {
                print(line);
            } else {
                omittedRuns.merge(name, 1L, Long::sum);
            }
        });
    }

    /** Another client's line shows only what concerns the wanted ones, because one run may bill a thousand clients. */
    private Optional<ListedLine> select(ListedLine.Cause cause, List<ServiceEffect> effects, boolean isOwn) {
        List<ServiceEffect> kept = effects.stream()
                .filter(each -> isOwn
                        || concernsWanted(List.of(each))
                        || clientsOf(each).findAny().isEmpty())
                .toList();
        return Optional.of(new ListedLine(cause, decoder.show(kept), effects.size() - kept.size()))
                .filter(line -> line.types().anyMatch(wanted::admitsType));
    }

    private boolean concernsWanted(List<ServiceEffect> effects) {
        return effects.stream().flatMap(this::clientsOf).anyMatch(wanted::wants);
    }

    /** The clients in the subjects of an effect's events. A call without events, such as a hold, concerns those in its request. */
    private Stream<String> clientsOf(ServiceEffect effect) {
        return switch (effect) {
            case ServiceEffect.Event event -> clientsIn(CallDecoder.subjectOf(event));
            case ServiceEffect.Call call
            when call.reply().isDone() -> {
                List<String> inner =
                        call.effects().stream().flatMap(this::clientsOf).toList();
                yield inner.isEmpty()
                        ? decoder.show(List.of(effect)).stream()
                                .flatMap(shown -> clientsIn(JsonOutput.of(shown.json())))
                        : inner.stream();
            }
            case ServiceEffect.Call _, ServiceEffect.Run _ -> Stream.empty();
        };
    }

    private static Stream<String> clientsIn(String text) {
        return ListedLine.CLIENT.matcher(text).results().map(MatchResult::group);
    }

    private void printAfterIdleRuns(ListedLine line) {
        idleRuns.clear();
        print(line);
    }

    private void print(ListedLine line) {
        hasMatch = true;
        printer.accept(line);
    }

    boolean hasMatch() {
        return hasMatch;
    }

    /** One sentence for each kind of run that the list has omitted. */
    List<String> notes() {
        return omittedRuns.entrySet().stream()
                .map(each -> "Omitted " + each.getValue() + " further runs of " + each.getKey()
                        + ", which had no event or call: add --core to list them.")
                .toList();
    }
}
