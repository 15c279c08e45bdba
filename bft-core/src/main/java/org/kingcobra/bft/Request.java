package org.kingcobra.bft;

import org.apiguardian.api.API;
import org.kingcobra.bft.schema.RecordCodec;

/**
 * A client's request to a typed service: a {@link Command} or a {@link Query}. It is a record or an enum of the types that
 * {@link RecordCodec} lists. The group routes it by its name.
 *
 * @param <R> the type of the answer
 */
@SuppressWarnings("UnusedTypeParameter") // It ties a request to its answer.
@API(status = API.Status.STABLE)
public sealed interface Request<R> permits Command, Query {}
