package org.kingcobra.market;

/** The key of a message in a topic, or of an item in a queue. */
record NamedPosition(String name, long number) {}
