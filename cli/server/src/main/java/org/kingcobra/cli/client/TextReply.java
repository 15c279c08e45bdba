package org.kingcobra.cli.client;

/**
 * The answer to a command in text. Its rows are separated by newlines.
 *
 * @param remark for people: fields that the JSON of the answer has no place for
 */
record TextReply(Kind kind, String text, String remark) {
    TextReply(Kind kind, String text) {
        this(kind, text, "");
    }

    /** The outcome of the command, as far as the caller can know it. */
    enum Kind {
        /** It took effect, or the query was answered. */
        OK,
        /** It had no effect. Under a request id, it never will. */
        REFUSED,
        /** It had no effect, and its request id stays open. A repeat under that id may take effect. */
        NOT_YET,
        /** Its approval was recorded, and it runs once enough other keys approve. */
        PENDING,
        /** It ended with an error, and its changes stand. */
        FAILED,
        /** This attempt was not understood or not allowed, and had no effect. */
        INVALID,
        /** The group did not answer. It may have taken effect: repeat it under the same id. */
        UNKNOWN,
        /** The group no longer knows whether it took effect. This attempt had no effect. */
        FORGOTTEN
    }

    /** Formats the reply as one line. In an answer, a semicolon occurs only within JSON strings, and must not end a row. */
    @Override
    public String toString() {
        return kind + " " + (kind == Kind.OK ? text.replace(";", "\\u003b") : text).replace("\n", "; ");
    }
}
