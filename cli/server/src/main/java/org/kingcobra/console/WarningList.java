package org.kingcobra.console;

import java.util.List;

/** The warnings at the top of the overview. They have none of the colors of evidence, because they accuse nobody. */
record WarningList(ShareSection shares, ServiceHealth health, KeyNames names) {
    private static final int SHOWN = 2;

    Html html() {
        return Html.of(
                "<div id='warnings'>{}{}</div>",
                shares.warnings(),
                health.warningsByKind().entrySet().stream().map(each -> card(each.getKey(), each.getValue())));
    }

    private Html card(ServiceWarning.Kind kind, List<ServiceWarning> warnings) {
        String id = Html.words(kind).replace(' ', '-');
        return Html.of(
                "<div class='warning' id='{}'><div><h3>{}</h3><div>{}</div><small>{}</small></div></div>",
                id,
                health.headline(kind, warnings.size()),
                Html.capped(
                        id + "-more",
                        warnings,
                        SHOWN,
                        some -> Html.of("<ul>{}</ul>", some.stream().map(this::line))),
                health.advice(kind));
    }

    private Html line(ServiceWarning warning) {
        Html subject = switch (warning.kind()) {
            case STALE_CHANNEL, DETECTION_OFF -> names.link(ChannelPage.path(warning.subject()), warning.name());
            case TYPE_WITHOUT_SELLERS -> Html.of("type {} {}", warning.subject(), Html.quoted(warning.name()));
            case SILENT_ARBITER -> names.of(KeyNames.parse(warning.subject()));
            default -> Html.of("{}", warning.name());
        };
        return Html.of(
                "<li>{}: {}{}</li>",
                subject,
                warning.reason(),
                Html.when(warning.owner() != ServiceWarning.Owner.NAMED, " <span class='badge'>unnamed owner</span>"));
    }
}
