package org.kingcobra.bft.internal.execution.typed;

import java.util.Map;
import org.kingcobra.bft.internal.execution.untyped.Mounts.ServiceFactory;
import org.kingcobra.bft.internal.execution.untyped.Service;
import org.kingcobra.bft.internal.storage.state.StateSpace;

/** A service's factory with the group settings that it was given. An embedded group has no other list of its settings. */
public record ConfiguredFactory(ServiceFactory factory, Map<String, String> settings) implements ServiceFactory {
    @Override
    public Service create(StateSpace space) {
        return factory.create(space);
    }
}
