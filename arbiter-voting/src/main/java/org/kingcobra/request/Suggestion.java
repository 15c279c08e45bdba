package org.kingcobra.request;

import static com.google.common.base.Preconditions.checkArgument;

import org.kingcobra.bft.model.ClientId;

/** An enhancement that somebody asks for and a human decides on (M-REQ-09): open, then accepted or declined for good. */
public record Suggestion(long number, ClientId author, String text, State state, String reason) {
    /** Where a suggestion stands. */
    public enum State {
        OPEN,
        ACCEPTED,
        DECLINED
    }

    public Suggestion {
        MarketArguments.number("suggestion", number);
        MarketArguments.text("suggestion", text);
        if (state == State.OPEN) {
            checkArgument(reason.isEmpty(), "expected no reason yet");
        } else {
            MarketArguments.text("reason", reason);
        }
    }

    Suggestion decided(State decision, String why) {
        return new Suggestion(number, author, text, decision, why);
    }
}
