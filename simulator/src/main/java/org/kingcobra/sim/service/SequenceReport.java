package org.kingcobra.sim.service;

import com.google.common.base.Ascii;
import com.google.common.base.CaseFormat;
import com.google.common.collect.Iterables;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.Request;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.service.SequenceStep.Advance;
import org.kingcobra.sim.service.SequenceStep.Lifecycle;
import org.kingcobra.sim.service.SequenceStep.Reference;
import org.kingcobra.sim.service.SequenceStep.Send;

/** Describes a failed command sequence: its violation, the faults that it needs, and all its steps as Java. */
final class SequenceReport {
    private static final String INDENT = "    ";

    /** This many equal statements in a row become a loop. */
    private static final int LOOP_MIN = 4;

    private static final int FINAL_STEPS_SHOWN = 10;

    private static final int ENTRIES_SHOWN = 10;
    private static final int OTHER_ENTRIES_SHOWN = 4;
    private static final int COMMENT_CHARACTERS_MAX = 240;

    private record Statement(String code, String comment) {}

    private final SequenceRun run;
    private final TestSpec test;
    private final StepNotes notes;
    private final Set<Integer> needlessSetUp;
    private final RecordText text;
    private final List<String> participants;
    private final JavaLiterals java;
    /** The variables that hold answers, by the id of their step. */
    private final Map<Integer, String> variables = new TreeMap<>();

    /** The position of the current statement among those of the run, including the set-up. */
    private int statementNumber;

    /** @param needlessSetUp the positions of the set-up requests that the failure does not need */
    SequenceReport(SequenceRun run, TestSpec test, StepNotes notes, Set<Integer> needlessSetUp) {
        this.test = test;
        this.notes = notes;
        this.needlessSetUp = needlessSetUp;
        this.run = run;
        text = test.text();
        participants = test.participantNames();
        java = new JavaLiterals(run.view().clients(), test);
    }

    /** The lines of a violation. The first one continues a sentence whose subject is the sequence. */
    static List<String> describe(Violation violation) {
        List<String> lines = new ArrayList<>();
        lines.add("violates " + violation.invariant() + ": "
                + violation.invariant().statement());
        lines.add(violation.what());
        lines.addAll(violation.details());
        return lines;
    }

    List<String> lines(SequenceRun original) {
        List<String> lines = describe(run.violation().orElseThrow());
        if (lines.contains(Transcript.STATE)) {
            lines.subList(lines.indexOf(Transcript.STATE), lines.size()).clear();
            lines.addAll(state());
        }
        lines.add("faults: " + faults());
        lines.add("requests after the set-up: " + run.requestCount() + ", shrunk from " + original.requestCount());
        lines.add("to keep this case as a regression test, add it at the end of the test:");
        lines.add((needlessSetUp.isEmpty() ? "sim.example" : "sim.exampleAfterSetUp") + "(/* clients= */ "
                + run.view().clients().size() + ", harness -> {");
        lines.addAll(folded(statements()));
        lines.add("});");
        if (!java.imports().isEmpty()) {
            lines.add("it needs: " + String.join(" ", java.imports()));
        }
        return lines;
    }

    /** The entries of the service under test, and a few that the steps have changed in the user's other services. */
    private List<String> state() {
        List<String> lines = Transcript.section(
                Transcript.STATE, run.describeState(test.mount().name()), ENTRIES_SHOWN);
        List<String> others = test.mounts().stream()
                .skip(1)
                .filter(mount -> !Transcript.isStandard(run.services().get(mount.name())))
                .flatMap(mount -> run.describeState(mount.name()).stream())
                .filter(line -> !notes.isFromSetUp(line))
                .toList();
        lines.addAll(Transcript.section("changed in other services:", others, OTHER_ENTRIES_SHOWN));
        return lines;
    }

    private String faults() {
        List<String> faults = new ArrayList<>();
        if (run.hadOutage()) {
            faults.add("the group has an outage");
        }
        if (run.steps().contains(Lifecycle.RESTART)) {
            faults.add("a replica restarts from a snapshot");
        }
        if (run.steps().contains(Lifecycle.UPGRADE)) {
            faults.add("the group is upgraded");
        } else if (run.awaitsUpgrade()) {
            faults.add("a replica still runs the earlier release");
        }
        return faults.isEmpty() ? "none" : String.join(", and ", faults);
    }

    private List<Statement> statements() {
        for (SequenceRun.Result result : run.results()) {
            for (Reference reference : result.step().references().values()) {
                run.find(reference)
                        .filter(part -> !part.needsCast() && (reference.step() >= 0 || needlessSetUp.isEmpty()))
                        .ifPresent(part -> variables.put(reference.step(), ""));
            }
        }
        List<Statement> statements = new ArrayList<>();
        for (Send request : run.setUp()) {
            if (needlessSetUp.isEmpty()) {
                statements.add(statement(run.resultOf(request)));
            } else if (!needlessSetUp.contains(statementNumber++)) {
                statements.add(new Statement(
                        "",
                        "The failure needs this set-up: "
                                + text.operation(run.resultOf(request).operation())));
            }
        }
        int position = 0;
        for (SequenceStep step : Iterables.concat(run.steps(), Iterables.limit(run.finalSteps(), FINAL_STEPS_SHOWN))) {
            switch (step) {
                case Send send -> statements.add(statement(run.resultOf(send)));
                case Advance advance -> statements.add(statement(advance));
                case SequenceStep.Act _ ->
                    run.actResults().get(position).forEach(result -> statements.add(statement(result)));
                case Lifecycle.RESTART ->
                    statements.add(new Statement("harness.restartReplica();", comment(List.of(), List.of())));
                case Lifecycle.UPGRADE ->
                    statements.add(new Statement("harness.upgrade();", comment(List.of(), List.of())));
            }
            position++;
        }
        int omitted = run.finalSteps().size() - FINAL_STEPS_SHOWN;
        if (omitted > 0) {
            statements.add(new Statement("// The test then goes from timer to timer, " + omitted + " more times.", ""));
        }
        return statements;
    }

    private Statement statement(Advance advance) {
        String time = java.parsed(Instant.EPOCH.plus(advance.epochMicros(), ChronoUnit.MICROS));
        List<String> phrases = new ArrayList<>(advance.isOutage() ? List.of("an outage") : List.of());
        phrases.addAll(run.dueWorkOf(advance));
        return new Statement(
                (advance.isOutage() ? "harness.advanceTo(" : "harness.runTo(") + time + ");",
                comment(phrases, List.of()));
    }

    /** Ends the current statement, and returns these phrases, followed by its changes. */
    private String comment(List<String> first, List<ValuePart> request) {
        List<String> phrases = new ArrayList<>(first);
        phrases.addAll(notes.phrases(statementNumber++, request));
        return Ascii.truncate(String.join("; ", phrases), COMMENT_CHARACTERS_MAX, "...");
    }

    /** The answer, unless it only confirms the command or repeats its changes. A check may be about the last answer, so that stays. */
    private List<String> answerOf(SequenceRun.Result result) {
        String answer = text.answer(result.operation(), result.reply());
        if (result.answer().isEmpty()) {
            return List.of(answer);
        }
        ValuePart value = result.answer().get();
        boolean isLast = run.finalSteps().isEmpty()
                && !run.steps().isEmpty()
                && run.steps().getLast().equals(result.step());
        boolean isSimulated =
                result.step().client() < Send.OUTSIDER || result.step().isScripted();
        boolean isRedundant = value.value() instanceof Answer.Done
                || (value.hasFields() && notes.hasStored(statementNumber, value.value()))
                || (!isLast
                        && (isSimulated
                                || (value.hasFields()
                                        && !notes.phrases(statementNumber, List.of())
                                                .isEmpty())));
        return isRedundant ? List.of() : List.of("returns " + answer);
    }

    /** It calls {@code submit} where it can, so that the case passes if the fixed service refuses a request. */
    private Statement statement(SequenceRun.Result result) {
        Send send = result.step();
        String client = "harness.client(\"" + send.clientName(participants) + "\")";
        String comment = comment(answerOf(result), send.parts());
        boolean isOrderedQuery = send.request() instanceof Query<?> && send.isScripted();
        if (!(send.request() instanceof Request<?>) || isOrderedQuery) {
            variables.remove(send.id());
            String payload = java.bytes(result.operation().payload());
            return new Statement(
                    (result.isGoverned()
                                    ? "harness.govern("
                                    : client + ".execute(" + result.operation().service() + ", ")
                            + payload + ");",
                    text.operation(result.operation()) + (comment.isEmpty() ? "" : ": " + comment));
        }
        Map<String, String> ids = new TreeMap<>();
        send.references().forEach((path, reference) -> {
            if (variables.containsKey(reference.step())
                    && !run.find(reference).orElseThrow().needsCast()) {
                ids.put(path, variables.get(reference.step()) + reference.path());
            }
        });
        String request = "(" + java.of(ValuePart.ofRequest(send.request()), ids) + ")";
        if (!variables.containsKey(send.id())) {
            return new Statement(
                    (result.isGoverned() ? "harness.govern" : client + ".submit") + request + ";", comment);
        }
        String call = result.isGoverned() ? "harness.govern" + request + ".orThrow()" : client + ".call" + request;
        return new Statement("var " + declareVariable(result) + " = " + call + ";", comment);
    }

    private String declareVariable(SequenceRun.Result result) {
        Object answer = result.answer().orElseThrow().value();
        String noun = answer instanceof Record
                ? CaseFormat.UPPER_CAMEL.to(
                        CaseFormat.LOWER_CAMEL, answer.getClass().getSimpleName())
                : "answer";
        String name = noun
                + (1
                        + variables.values().stream()
                                .filter(other -> other.startsWith(noun))
                                .count());
        variables.put(result.step().id(), name);
        return name;
    }

    private static List<String> folded(List<Statement> statements) {
        List<String> lines = new ArrayList<>();
        int at = 0;
        while (at < statements.size()) {
            Statement first = statements.get(at);
            int equal = (int) statements.stream()
                    .skip(at)
                    .takeWhile(next -> next.code().equals(first.code()))
                    .count();
            if (equal >= LOOP_MIN && !first.code().isEmpty()) {
                lines.add(INDENT + "for (int i = 0; i < " + equal + "; i++) {");
                lines.add(INDENT + INDENT + first.code());
                lines.add(INDENT + "}");
                at += equal;
            } else {
                // Java reads a Unicode escape even in a comment.
                lines.add(INDENT
                        + first.code()
                        + (first.comment().isEmpty()
                                ? ""
                                : (first.code().isEmpty() ? "// " : " // ")
                                        + first.comment().replace("\\", "\\\\")));
                at++;
            }
        }
        return lines;
    }
}
