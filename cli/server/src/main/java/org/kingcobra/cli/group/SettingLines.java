package org.kingcobra.cli.group;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Splitter;
import com.google.common.primitives.Ints;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.kingcobra.bft.internal.execution.governance.JavaRelease;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.storage.Release;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.service.ChangeSetting;

/**
 * Lists the changeable settings for an operator, and finds the service of one.
 *
 * @param initial the names of all settings in group.yaml
 */
record SettingLines(List<ChangeSetting.ActiveSetting> settings, Set<String> initial) {
    /** The service name under which the group offers its own settings. */
    private static final String CORE = "host";

    String list() {
        return settings.isEmpty()
                ? "No service has a setting that can change."
                : settings.stream()
                        .map(each -> SafeText.line(each.name() + "=" + each.value()))
                        .collect(Collectors.joining("\n"));
    }

    /** Whether the assignment is about the group's release of KingCobra. */
    boolean isSwitch(String assignment) {
        return assignment.matches("(" + CORE + "\\.)?" + ChangeSetting.RELEASE + "=.*")
                && ofCore(ChangeSetting.JAVA_RELEASE).isPresent();
    }

    /** Whether the assignment names the release that the group has or has ordered. */
    boolean keepsRelease(String assignment) {
        return isSwitch(assignment)
                && ofCore(ChangeSetting.RELEASE)
                        .filter(release -> assignment.endsWith("=" + release))
                        .isPresent();
    }

    private Optional<String> ofCore(String name) {
        return settings.stream()
                .filter(each -> each.service().equals(CORE) && each.name().equals(name))
                .map(ChangeSetting.ActiveSetting::value)
                .findFirst();
    }

    /** The group stops until the named release starts, so only a release that is at hand may be ordered. */
    private static int checkedRelease(String value) {
        Integer release = Ints.tryParse(value);
        checkArgument(
                release != null && release >= Release.FIRST && release <= Release.NUMBER,
                "expected at most release=%s, which 'kingcobra version' shows, got %s. The group stops until the ordered"
                        + " release starts, so install that release, and run this command with its kingcobra. See %s",
                Release.NUMBER,
                value,
                Release.PAGE);
        return release;
    }

    /** Refuses a request that orders a release as {@link #request} would not. */
    static void checkRelease(ByteString request) {
        NamedRequest.decode(request)
                .filter(named -> named.name().equals(CORE + ChangeSetting.COMMAND))
                .flatMap(named -> RecordCodec.of(ChangeSetting.class).tryDecode(named.body()))
                .filter(change -> change.name().equals(ChangeSetting.RELEASE))
                .ifPresent(change -> checkedRelease(change.value()));
    }

    private ByteString switchTo(String value) {
        int release = checkedRelease(value);
        if (ofCore(ChangeSetting.RELEASE).isPresent()) {
            return new ChangeSetting(ChangeSetting.RELEASE, value).requestTo(CORE);
        }
        // Release 1 lacks the setting, and halts only for a change of Java. The migration records the Java release
        // before that one.
        int java = Integer.parseInt(ofCore(ChangeSetting.JAVA_RELEASE).orElseThrow());
        checkArgument(
                release > Release.FIRST,
                "the group runs %s: expected release=%s",
                Release.describe(Release.FIRST),
                Release.NUMBER);
        checkArgument(
                java != Runtime.version().feature() + 1,
                "the switch is ordered already, and the replicas stop within seconds. If the group really runs Java %s,"
                        + " run this command on that Java release",
                java);
        return new ChangeSetting(ChangeSetting.JAVA_RELEASE, Integer.toString(Math.max(java, JavaRelease.OLDEST) + 1))
                .requestTo(CORE);
    }

    ByteString request(String assignment) {
        List<String> parts = Splitter.on('=').limit(2).splitToList(assignment);
        checkArgument(parts.size() == 2, "expected NAME=VALUE, got %s", assignment);
        String name = parts.getFirst();
        if (isSwitch(assignment)) {
            checkArgument(
                    settings.stream()
                            .noneMatch(each ->
                                    each.name().equals(name) && !each.service().equals(CORE)),
                    "a service has a setting named release too. Use %s.release for KingCobra's, or kingcobra govern"
                            + " propose SERVICE.ChangeSetting for the service's",
                    CORE);
            return switchTo(parts.get(1));
        }
        List<String> readers = settings.stream()
                .filter(each -> each.name().equals(name))
                .map(ChangeSetting.ActiveSetting::service)
                .toList();
        checkArgument(
                !readers.isEmpty(),
                "%s is %s. The changeable settings are %s. A service declares one with groupSetting(name, default, parser)",
                name,
                initial.contains(name) ? "fixed" : "unknown or fixed",
                settings.stream().map(ChangeSetting.ActiveSetting::name).toList());
        checkArgument(
                readers.size() == 1,
                "the services %s each keep a value of %s: use kingcobra govern propose SERVICE.ChangeSetting",
                readers,
                name);
        return new ChangeSetting(name, parts.get(1)).requestTo(readers.get(0));
    }
}
