package org.kingcobra.cli.group;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Splitter;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.service.ChangeSetting;

/**
 * Lists the changeable settings for an operator, and finds the service of one.
 *
 * @param initial the names of all settings in group.yaml
 */
record SettingLines(List<ChangeSetting.ActiveSetting> settings, Set<String> initial) {
    String list() {
        return settings.isEmpty()
                ? "No service has a setting that can change."
                : settings.stream()
                        .map(each -> SafeText.line(each.name() + "=" + each.value()))
                        .collect(Collectors.joining("\n"));
    }

    ByteString request(String assignment) {
        List<String> parts = Splitter.on('=').limit(2).splitToList(assignment);
        checkArgument(parts.size() == 2, "expected NAME=VALUE, got %s", assignment);
        String name = parts.get(0);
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
