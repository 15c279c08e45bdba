package org.kingcobra.bft;

import org.apiguardian.api.API;
import org.kingcobra.bft.schema.RecordCodec;

/**
 * A message from a client to a typed service: either a {@link Command} or a {@link Query}. The group routes a request
 * to its handler by the name of its type.
 *
 * <p>A request is a record or an enum, which the library serializes automatically. {@link RecordCodec} lists the
 * supported field types. Keep requests immutable, so that they are thread-safe.
 *
 * @param <R> the type of the answer
 */
@SuppressWarnings("UnusedTypeParameter") // It ties a request to its answer.
@API(status = API.Status.STABLE)
public sealed interface Request<R> permits Command, Query {}
