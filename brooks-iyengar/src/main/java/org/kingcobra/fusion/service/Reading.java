package org.kingcobra.fusion.service;

/**
 * A sensor's interval {@code [lo, hi]} for one round, in whole units of the channel. The service checks it against the
 * channel's limits.
 */
public record Reading(long round, long lo, long hi) {}
