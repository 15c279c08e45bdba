/**
 * The typed way to write a replicated service: records in, records out. A service is a class whose constructor takes a
 * {@link org.kingcobra.bft.service.Definition}. {@link org.kingcobra.bft.service.Services} mounts it, and
 * {@link org.kingcobra.bft.Client#call} calls it. See docs/how-to/write-a-service.md.
 */
@NullMarked
package org.kingcobra.bft.service;

import org.jspecify.annotations.NullMarked;
