package org.kingcobra.request;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.Context;
import org.kingcobra.bft.Context.DomainEvent;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Service;
import org.kingcobra.request.ServiceRequest.RequestState;

/** A service above the market that records all events, and can refuse one kind of event. */
final class Witness implements Service {
    static final int TAG = 9;
    static final Mount MOUNT = new Mount(TAG, "witness", state -> new Witness());

    private final List<DomainEvent> heard = new ArrayList<>();
    private Optional<Class<? extends DomainEvent>> vetoed = Optional.empty();

    @Override
    public Reply apply(Ordered command, Context context) {

        return Reply.DONE;
    }

    @Override
    public Reply on(DomainEvent event, Ordered cause, Context context) {
        if (vetoed.filter(kind -> kind.isInstance(event)).isPresent()) {
            return Reply.refused(CoreStatus.RESULT_TOO_LARGE);
        }
        heard.add(event);
        return Reply.DONE;
    }

    void veto(Class<? extends DomainEvent> kind) {
        vetoed = Optional.of(kind);
    }

    /** The requests that have ended in this state. */
    List<RequestId> ended(RequestState state) {
        return heard(RequestService.RequestEnded.class).stream()
                .map(RequestService.RequestEnded::request)
                .filter(request -> request.state() == state)
                .map(ServiceRequest::id)
                .toList();
    }

    <E extends DomainEvent> List<E> heard(Class<E> kind) {
        return heard.stream().filter(kind::isInstance).map(kind::cast).toList();
    }
}
