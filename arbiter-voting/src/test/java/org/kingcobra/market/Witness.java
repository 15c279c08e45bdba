package org.kingcobra.market;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Services;
import org.kingcobra.market.ServiceRequest.RequestState;

/** A service above the market that records all events, and can refuse one kind of event. */
final class Witness {
    static final int TAG = 90;
    static final Mount MOUNT = Services.mount(TAG, "witness", Witness::new);

    private final List<Object> heard = new ArrayList<>();
    private Optional<Class<?>> vetoed = Optional.empty();

    private Witness(Definition service) {
        service.on(Object.class, (event, call) -> {
            call.require(vetoed.filter(kind -> kind.isInstance(event)).isEmpty(), CoreStatus.RESULT_TOO_LARGE);
            heard.add(event);
        });
    }

    void veto(Class<?> kind) {
        vetoed = Optional.of(kind);
    }

    /** The requests that have ended in this state. */
    List<RequestId> ended(RequestState state) {
        return heard(MarketService.RequestEnded.class).stream()
                .map(MarketService.RequestEnded::request)
                .filter(request -> request.state() == state)
                .map(ServiceRequest::id)
                .toList();
    }

    <E> List<E> heard(Class<E> kind) {
        return heard.stream().filter(kind::isInstance).map(kind::cast).toList();
    }
}
