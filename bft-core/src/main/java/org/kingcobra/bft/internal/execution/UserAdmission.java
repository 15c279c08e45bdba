package org.kingcobra.bft.internal.execution;

import java.util.Optional;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.request.Envelope;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.request.UserRequest;
import org.kingcobra.bft.internal.text.CoreReason;
import org.kingcobra.bft.model.ClientId;

/** Decides whether the request that a portal carries for a user may run, and what checking it costs. */
final class UserAdmission {
    private static final long SIGNATURE_STEPS = 8_192;
    private static final int BYTES_PER_STEP = 16;

    private UserAdmission() {}

    /** The work of {@link UserRequest#verify}, which the portal pays for also if the signature is forged. */
    static long stepsToVerify(RequestedOperation carrier) {
        return SIGNATURE_STEPS + carrier.payload().size() / BYTES_PER_STEP;
    }

    static Reply invalid() {
        return Reply.refused(CoreStatus.CLIENT_NOT_PERMITTED, CoreReason.INVALID_USER_REQUEST.with());
    }

    /** The refusal, unless the request may run now. */
    static Optional<Reply> refusal(UserRequest request, CoreState state) {
        Envelope signed = request.signed();
        ClientId portal = request.portal();
        ClientId user = signed.client();
        long nowMicros = state.time.get().nowMicros();
        if (state.parties.isSuspended(portal)) {
            return Optional.of(state.permitted.refusalOf(portal));
        } else if (!state.permitted.permits(user)
                || state.parties.isSuspended(user)
                || state.configurations.chain().lastWith(user).isPresent()) {
            return Optional.of(state.permitted.refusalOf(user));
        } else if (request.isQuery()) {
            return signed.refusalAt(nowMicros, UserRequest.QUERY_LIFETIME_MICROS);
        }
        // A correct portal sends each signature once. So a spent id was displaced, and the portal asks the user to sign
        // again.
        return signed.refusalAt(nowMicros)
                .or(() -> state.userCommands.isSpent(signed)
                        ? Optional.of(Envelope.untimely(CoreStatus.DEADLINE_EXCEEDED, nowMicros))
                        : Optional.empty());
    }

    /** Records that a command has its final reply, which the portal's session keeps. */
    static void spendId(UserRequest request, CoreState state) {
        if (!request.isQuery()) {
            state.userCommands.add(request.signed(), state.time.get().nowMicros());
        }
    }
}
