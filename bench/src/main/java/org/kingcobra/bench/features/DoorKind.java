package org.kingcobra.bench.features;

import com.google.common.base.Throwables;
import java.io.IOException;
import java.util.Locale;
import org.kingcobra.bench.load.internal.LoadFailedException;

/** The ways in which a user reaches a group. */
public enum DoorKind {
    JAVA,
    HTTP,
    SPRING,
    TYPESCRIPT,
    AMQP,
    MQTT,
    SHELL;

    /** Whether its adapter is in {@code bench/doors}, with libraries that no other module ships. */
    public boolean needsLibraries() {
        return this == SPRING || this == AMQP || this == MQTT;
    }

    Door open(Site site) throws IOException {
        return switch (this) {
            case JAVA -> new JavaDoor(site);
            case HTTP -> HttpDoor.ofGateway(site);
            case TYPESCRIPT -> new TypeScriptDoor(site);
            case SHELL -> new ShellDoor(site);
            case SPRING -> load("SpringDoor", site);
            case AMQP -> load("AmqpDoor", site);
            case MQTT -> load("MqttDoor", site);
        };
    }

    private static Door load(String name, Site site) {
        try {
            return Class.forName("org.kingcobra.doors." + name)
                    .asSubclass(Door.class)
                    .getConstructor(Site.class)
                    .newInstance(site);
        } catch (ReflectiveOperationException e) {
            throw new LoadFailedException(name + " did not start: " + Throwables.getRootCause(e), e);
        }
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
