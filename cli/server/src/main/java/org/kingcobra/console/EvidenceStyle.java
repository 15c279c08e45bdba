package org.kingcobra.console;

import java.util.Locale;
import org.kingcobra.bft.service.EvidenceClass;

/** The look and the words of the three kinds of evidence. Each has a color and a shape of its own. */
enum EvidenceStyle {
    PROOF("Proof", "Code has verified the evidence."),
    STATISTICS("Statistics", "A statistical test raised an alarm, which can be false."),
    TESTIMONY("Testimony", "An observer has reported it, without proof.");

    final String title;
    final String meaning;

    EvidenceStyle(String title, String meaning) {
        this.title = title;
        this.meaning = meaning;
    }

    static EvidenceStyle of(EvidenceClass evidence) {
        return evidence == EvidenceClass.PROOF ? PROOF : evidence == EvidenceClass.STATISTICAL ? STATISTICS : TESTIMONY;
    }

    String cssClass() {
        return name().toLowerCase(Locale.ROOT);
    }

    Html badge() {
        return Html.of("<span class='badge kind {}'>{}</span>", cssClass(), cssClass());
    }
}
