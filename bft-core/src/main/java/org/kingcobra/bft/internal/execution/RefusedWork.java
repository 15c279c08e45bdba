package org.kingcobra.bft.internal.execution;

import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.text.SafeText;

/**
 * A refusal that no client hears of, such as that of a timer. It is no bug, and is for the log only.
 *
 * @param service the name of its mount
 * @param during the timer or the expiry that was refused
 * @param consequence what is undone, and whether the work is repeated, for people
 */
public record RefusedWork(String service, String during, Reply refusal, String consequence) {
    /** The line for the log. An explanation can hold a client's text. */
    public String message() {
        return "service " + service + " refused " + during + " ("
                + SafeText.line((refusal.statusName() + " " + refusal.explanation()).strip())
                + "): " + consequence;
    }
}
