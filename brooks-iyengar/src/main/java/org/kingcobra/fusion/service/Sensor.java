package org.kingcobra.fusion.service;

import org.kingcobra.bft.model.ClientId;

/**
 * A sensor of a channel.
 *
 * @param id the key that signs its readings
 * @param name for people: 1 to 64 characters of {@code A-Z a-z 0-9 _ . : -}, as the name of a channel
 */
public record Sensor(ClientId id, String name) {
    public Sensor {
        LegalNames.check(name);
    }
}
