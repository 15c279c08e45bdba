package org.kingcobra.bft.internal.request;

import com.google.protobuf.ByteString;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Request;

/**
 * A serialized request together with its target service. Instances are immutable and thread-safe.
 *
 * @param service the tag of the service's {@link Mount}, or {@link NamedRequest#TAG} for a typed request
 * @param payload the serialized request
 */
public record RequestedOperation(int service, ByteString payload) {
    /**
     * Serializes a typed request.
     *
     * @param request a {@link Request} or a generated Protocol Buffers message
     * @return an operation that the group routes by the request's type
     * @throws IllegalArgumentException if the request cannot be serialized; the message identifies the field
     */
    public static RequestedOperation of(Object request) {
        return new RequestedOperation(NamedRequest.TAG, NamedRequest.payloadOf(request));
    }
}
