package org.kingcobra.console;

/**
 * Something that keeps a service from working, although the replicas are well. It accuses nobody.
 *
 * @param subject the channel's name, the type's number or the arbiter's key in hexadecimal
 * @param name the subject for people. A client may have chosen it
 * @param isOwnerNamed whether the operator has named the key that made the subject. Anybody can make channels and types
 */
public record ServiceWarning(Kind kind, String subject, String name, boolean isOwnerNamed, String reason) {
    /** The kinds of warnings. Their names are labels of a metric. */
    public enum Kind {
        STALE_CHANNEL("Check the sensors and their bridge."),
        TYPE_WITHOUT_SELLERS("Orders are refused: start a seller, or delete the type."),
        SILENT_ARBITER("Disputes need them: run kingcobra arbiter.");

        private final String advice;

        Kind(String advice) {
            this.advice = advice;
        }

        /** The operator's next step. */
        public String advice() {
            return advice;
        }
    }
}
