package org.kingcobra.bft.internal.determinism;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The findings about one service, with at most one error or warning for each line of the user's code. */
final class DeterminismReport {
    private static final int LISTED_MAX = 20;

    private final ClassFiles files;
    private final ReachedCode reached;
    private final Map<String, String> errors = new LinkedHashMap<>();
    private final Map<String, String> warnings = new LinkedHashMap<>();

    DeterminismReport(ClassFiles files, ReachedCode reached) {
        this.files = files;
        this.reached = reached;
    }

    /** Adds a problem, whose advice follows a colon. A problem inside a library belongs to the lines that call it. */
    void add(CodeSite site, String problem, boolean isError) {
        Map<String, String> findings = isError ? errors : warnings;
        List<CodeSite> trace = reached.trace(site);
        int inLibrary =
                (int) trace.stream().takeWhile(each -> !files.isOwn(each)).count();
        if (inLibrary == 0) {
            add(findings, site, problem);
            return;
        }
        String text = "a library reaches " + site.place() + ", where " + problem.replaceFirst(": .*", "");
        MethodCode entry = trace.get(inLibrary - 1).code();
        List<CodeSite> callers = Stream.concat(trace.stream().skip(inLibrary).limit(1), reached.callers(entry).stream())
                .filter(files::isOwn)
                .toList();
        callers.forEach(caller -> add(findings, caller, text));
        if (callers.isEmpty()) {
            findings.putIfAbsent(entry.owner().name, text);
        }
    }

    private void add(Map<String, String> findings, CodeSite site, String problem) {
        StackTraceElement place = site.place();
        String line = place.getFileName() == null || place.getLineNumber() < 0
                ? place.toString()
                : place.getFileName() + ":" + place.getLineNumber();
        String owner = site.code().owner().name;
        findings.computeIfAbsent(
                owner.substring(0, owner.lastIndexOf('/') + 1) + line,
                _ -> line + ": " + problem
                        + reached.trace(site).stream()
                                .filter(files::isOwn)
                                .map(each -> "\n      at " + each.place())
                                .collect(Collectors.joining()));
    }

    /** Logs the warnings, and throws the errors. */
    void publish(String service) {
        warnings.keySet().removeAll(errors.keySet());
        List<String> review = new ArrayList<>(warnings.values());
        review.addAll(files.unchecked());
        if (!review.isEmpty()) {
            // SLF4J would drop the warning in a test or script that has no provider.
            System.getLogger(DeterminismCheck.class.getName())
                    .log(
                            System.Logger.Level.WARNING,
                            "The service " + service + " is not fully checked for determinism. Review this code against"
                                    + " docs/reference/determinism.md:" + listed(review));
        }
        if (!errors.isEmpty()) {
            throw new IllegalArgumentException(
                    "the service " + service + " is not deterministic, so its replicas would diverge:"
                            + listed(errors.values())
                            + "\nIf all replicas still compute the same state and answers, move the call to a method with @DeterminismExemption(\"the reason\"). See docs/reference/determinism.md");
        }
    }

    private static String listed(Collection<String> lines) {
        return lines.stream().limit(LISTED_MAX).collect(Collectors.joining("\n  ", "\n  ", ""))
                + (lines.size() > LISTED_MAX ? "\n  and " + (lines.size() - LISTED_MAX) + " more" : "");
    }
}
