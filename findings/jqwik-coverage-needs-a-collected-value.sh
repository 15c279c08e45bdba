#!/usr/bin/env bash
# jqwik 1.9.3: a property fails with "Entries must not be empty" if it registers a coverage check for a label that has collected nothing.
# All tries pass, and so does the check. The error comes from the statistics report, and names neither the label nor the cause.
# Why it matters: a label for a rare outcome, such as "at most 5 refusals", fails exactly in the runs in which that outcome never occurs.
source "$(dirname "$0")/common.bash"
libraries net.jqwik:jqwik:1.9.3 org.junit.platform:junit-platform-launcher:1.13.1
cat >"$folder/Shown.java" <<'JAVA'
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.statistics.Statistics;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

class Shown {
    @Property(tries = 3)
    void fewRefusals(@ForAll int amount) {
        Statistics.label("refusals").coverage(coverage -> coverage.check("refused").count(count -> count <= 5));
    }

    public static void main(String[] arguments) {
        var listener = new SummaryGeneratingListener();
        var request = LauncherDiscoveryRequestBuilder.request().selectors(DiscoverySelectors.selectClass(Shown.class));
        LauncherFactory.create().execute(request.build(), listener);
        listener.getSummary().getFailures().forEach(failure -> System.out.println("failed: " + failure.getException()));
    }
}
JAVA
expect 'failed: java.lang.IllegalArgumentException: Entries must not be empty' \
    "$(cd "$folder" && java -cp "$libraries" Shown.java | grep '^failed: ')"
