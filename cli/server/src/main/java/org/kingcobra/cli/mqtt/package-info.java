/** The gateway's bridge between an MQTT broker and sensor channels. */
@NullMarked
package org.kingcobra.cli.mqtt;

import org.jspecify.annotations.NullMarked;
