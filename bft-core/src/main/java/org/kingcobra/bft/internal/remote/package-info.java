/**
 * Replicas and clients of a group on several machines, which talk over {@link org.kingcobra.bft.internal.net}.
 * Start with {@code NetworkReplica} and {@code ClientEndpoint}.
 */
@NullMarked
package org.kingcobra.bft.internal.remote;

import org.jspecify.annotations.NullMarked;
