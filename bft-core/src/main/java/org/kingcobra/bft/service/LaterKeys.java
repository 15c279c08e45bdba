package org.kingcobra.bft.service;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Requester;
import org.kingcobra.bft.internal.request.ReadEvents;
import org.kingcobra.bft.internal.storage.state.WorkMeter;
import org.kingcobra.bft.internal.text.CoreReason;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientKey;
import org.kingcobra.bft.model.MalformedStateException;

/**
 * Keeps the later keys of clients out of the {@link ClientId}s of one request, so that no service has to.
 *
 * <p>The first decoding only {@linkplain #note notes} the ids. They are looked up afterwards, because a decoder would take a
 * lost page or exhausted work for a malformed request. If one is a later key, a second decoding puts its client's id in its
 * place, so that each constructor checks the value that the handler gets.
 *
 * <p>Any reader may ask {@code ClientRequests.ClientOf}, so neither the translation nor the refusal discloses anything.
 */
final class LaterKeys {
    /** Replicas differ in the records that they have cached, so a lookup has a fixed charge. */
    private static final int LOOK_UP_STEPS = 128;

    /** The base cost of a request covers these lookups, such as those of a payer and a payee. */
    private static final int COVERED_LOOK_UPS = 2;

    /** Decodes the request again, with each id and key replaced by a function's result. */
    interface Decoder {
        Object decode(UnaryOperator<Object> ids) throws MalformedStateException;
    }

    private final List<ClientId> ids = new ArrayList<>();
    private boolean holdsKey;

    /** Notes an id or a key of the request, and returns it. */
    Object note(Object value) {
        if (!(value instanceof ClientId id)) {
            holdsKey = true;
        } else if (!id.isKeyless()) {
            ids.add(id);
        }
        return value;
    }

    /** The request itself unless it names a client by a later key, and otherwise its translation or a refusal. */
    Object translate(Object request, Decoder again, Requester group, WorkMeter work) {
        Map<ClientId, ClientId> clients = lookUp(group, work);
        if (clients.isEmpty()) {
            return request;
        } else if (holdsKey) {
            throw refusal(CoreReason.LATER_KEY_IN_SIGNED_REQUEST, clients);
        }
        try {
            return again.decode(value -> value instanceof ClientId id ? clients.getOrDefault(id, id) : value);
        } catch (MalformedStateException e) {
            // A set may name one client by two keys, or a constructor may reject the id.
            throw e.getCause() instanceof RefusedException own ? own : refusal(CoreReason.LATER_KEY, clients);
        }
    }

    /** Refuses a command that names no client of the group. Nobody could ever use what the service keeps for that id. */
    void refuseUnknown(Invocation call) {
        for (ClientId id : ids) {
            if (!call.isKnown(call.clientOf(ClientKey.of(id)))) {
                throw new RefusedException(
                        CoreStatus.MALFORMED_COMMAND, CoreReason.UNKNOWN_CLIENT.with(id.abbreviated()));
            }
        }
    }

    /** A follower of a later key would wait for ever. Hints go by the literal subject, so a translation would delay events. */
    static void refuseInSubjects(ReadEvents read, Requester group, WorkMeter work) {
        LaterKeys subjects = new LaterKeys();
        read.topics().forEach(topic -> ReadEvents.idsIn(topic).forEach(subjects::note));
        Map<ClientId, ClientId> clients = subjects.lookUp(group, work);
        if (!clients.isEmpty()) {
            throw refusal(CoreReason.LATER_KEY, clients);
        }
    }

    /** The client of each later key among the ids. */
    private Map<ClientId, ClientId> lookUp(Requester group, WorkMeter work) {
        work.spend((long) LOOK_UP_STEPS * Math.max(0, ids.size() - COVERED_LOOK_UPS));
        Map<ClientId, ClientId> clients = new TreeMap<>();
        for (ClientId id : ids) {
            ClientId client = group.clientOf(ClientKey.of(id));
            if (!client.equals(id)) {
                clients.put(id, client);
            }
        }
        return clients;
    }

    private static RefusedException refusal(CoreReason reason, Map<ClientId, ClientId> clients) {
        Map.Entry<ClientId, ClientId> first = clients.entrySet().iterator().next();
        return new RefusedException(
                CoreStatus.MALFORMED_COMMAND,
                reason.with(first.getKey().abbreviated(), first.getValue().toHex()));
    }
}
