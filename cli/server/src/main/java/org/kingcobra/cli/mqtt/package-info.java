/**
 * Bridges an MQTT broker to the sensor fusion service, so that devices can take part without a KingCobra client.
 *
 * <p>The bridge subscribes to the devices' topics, submits their values to the group, and publishes the fused results.
 * Start reading at {@link MqttBridge}, which owns the threads and connections. {@code ChannelBridge} handles one sensor
 * channel with a thread for each direction, and {@link MqttOptions} defines the gateway's options.
 *
 * <p>See {@code docs/how-to/bridge-mqtt.md}. This package is not a library API.
 */
@NullMarked
package org.kingcobra.cli.mqtt;

import org.jspecify.annotations.NullMarked;
