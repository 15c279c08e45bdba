package org.kingcobra.bft.internal.typed;

import java.util.Map;
import java.util.function.Function;
import org.kingcobra.bft.Service;
import org.kingcobra.bft.state.StateSpace;

/** A service's factory with the group settings that it was given. An embedded group has no other list of its settings. */
public record ConfiguredFactory(Function<StateSpace, Service> create, Map<String, String> settings)
        implements Function<StateSpace, Service> {
    @Override
    public Service apply(StateSpace space) {
        return create.apply(space);
    }
}
