package org.kingcobra.console;

import com.google.common.collect.Maps;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.kingcobra.advice.Qos;
import org.kingcobra.advice.ReportingTree;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.console.ConsolePage.Section;
import org.kingcobra.console.ConsoleSnapshot.CourtState;
import org.kingcobra.court.MemberRecord;

/** The reporting tree, as rings around its root and as a list that unfolds. */
final class TreeSection {
    private static final double RADIUS = 200;

    private final List<ClientId> tree;
    private final Map<ClientId, MemberRecord> records;
    private final KeyNames names;
    private final double[] angles;
    private final int depth;
    private final int memberCount;
    private int leavesPlaced;

    TreeSection(CourtState court, KeyNames names) {
        this.names = names;
        tree = court.tree();
        memberCount = court.memberCount();
        records = Maps.uniqueIndex(court.members(), MemberRecord::key);
        angles = new double[tree.size()];
        depth = depth(tree.size() - 1);
    }

    Section section() {
        return new Section(
                "tree",
                "Tree",
                "Members with a better QoS move towards the root once a day, and suspended ones sink. A parent hears of"
                        + " its children's verdicts, and has no power over them."
                        + (memberCount > tree.size() ? " This is the top of the tree." : ""),
                Html.of(
                        "<div class='card tree{}'><figure>{}</figure><div class='branches'>{}</div></div>",
                        depth <= 1 ? " small" : "",
                        picture(),
                        branch(0)));
    }

    private Html picture() {
        layOut(0);
        return Html.of(
                """
                <svg viewBox='-2200 -2200 4400 4400' role='img' aria-label='The reporting tree, with its root in the center'><path class='edges' d='{}'/>{}</svg>
                <figcaption><span class='kind plain'>not suspended</span> <span class='kind proof'>proof</span> <span class='kind statistics'>statistics</span></figcaption>""",
                IntStream.range(1, tree.size())
                        .mapToObj(child -> "M" + point(ReportingTree.parent(child)) + "L" + point(child)),
                IntStream.range(0, tree.size()).mapToObj(this::node));
    }

    /** Each leaf gets an equal angle, and a parent stands in the middle of its leaves. */
    private void layOut(int position) {
        int first = leavesPlaced;
        children(position).forEach(this::layOut);
        leavesPlaced = Math.max(leavesPlaced, first + 1);
        angles[position] = (first + leavesPlaced - 1) / 2.0;
    }

    /** In tenths of the picture's unit. */
    private String point(int position) {
        double angle = 2 * Math.PI * angles[position] / leavesPlaced;
        double distance = 10 * RADIUS * depth(position) / Math.max(1, depth);
        return Math.round(distance * StrictMath.sin(angle)) + "," + Math.round(-distance * StrictMath.cos(angle));
    }

    private Html node(int position) {
        Optional<EvidenceStyle> style = sentence(position);
        double room = 10 * Math.PI * RADIUS / leavesPlaced;
        long size = Math.round(
                children(position).findAny().isPresent() ? Math.min(130, 2.2 * room) : Math.min(110, 0.9 * room));
        String shape = style.map(kind -> kind == EvidenceStyle.PROOF ? "M-1,-1h2v2h-2z" : "M0,-1.3L1.3,1h-2.6z")
                .orElse("M-1,0a1,1 0 0 0 2,0a1,1 0 0 0 -2,0");
        return Html.of(
                "<path class='node {}' transform='translate({})scale({})' d='{}'><title>{}</title></path>",
                style.map(EvidenceStyle::cssClass),
                point(position),
                Math.max(size, style.isPresent() ? 30 : 8),
                shape,
                names.text(tree.get(position)));
    }

    private Html branch(int position) {
        ClientId key = tree.get(position);
        long suspended =
                descendants(position).filter(each -> sentence(each).isPresent()).count();
        long below = descendants(position).count();
        Html line = Html.of(
                "{} {} <small>{}{}{}</small>",
                names.of(key),
                sentence(position).map(EvidenceStyle::badge),
                Optional.ofNullable(records.get(key))
                        .map(record -> "QoS "
                                + Html.share((double) record.availability().qosMillionths() / Qos.MAX_MILLIONTHS)),
                Html.when(below > 0, " · {} below", Html.number(below)),
                Html.when(suspended > 0, ", {} suspended", Html.number(suspended)));
        return below == 0 || position >= Html.LISTED_MAX / ReportingTree.FAN_OUT
                ? Html.of("<div class='leaf'>{}</div>", line)
                : Html.of(
                        "<details id='branch-{}'{}><summary>{}</summary>{}</details>",
                        position,
                        position == 0 ? " open" : "",
                        line,
                        children(position).mapToObj(this::branch));
    }

    private Optional<EvidenceStyle> sentence(int position) {
        return Optional.ofNullable(records.get(tree.get(position)))
                .flatMap(record -> record.integrity().sentence())
                .map(sentence -> EvidenceStyle.of(sentence.evidenceClass()));
    }

    private IntStream children(int position) {
        int first = ReportingTree.FAN_OUT * position + 1;
        return IntStream.range(first, Math.min(tree.size(), first + ReportingTree.FAN_OUT));
    }

    private IntStream descendants(int position) {
        return children(position).flatMap(child -> IntStream.concat(IntStream.of(child), descendants(child)));
    }

    private static int depth(int position) {
        return position <= 0 ? 0 : 1 + depth(ReportingTree.parent(position));
    }
}
