package org.kingcobra.bft.internal.order;

/** A decision that this replica may have missed: its certificate proves it, whoever sends it. */
final class DecidedHandler {
    private final OrderState state;

    DecidedHandler(OrderState state) {
        this.state = state;
    }

    void handle(Message.Decided message) {
        Certificate certificate = message.certificate();
        if (!state.instances.isOpen(certificate.sequence())
                || !certificate.digest().equals(message.batch().digest())) {
            return;
        }
        Instance instance = state.instances.at(certificate.sequence());
        if (instance.isDecided() || state.verifies(certificate, SignedKind.ACCEPT)) {
            instance.decide(instance.decision().orElse(certificate));
            if (instance.needs(message.batch().digest())) {
                instance.hold(message.batch());
            }
        }
    }
}
