package org.kingcobra.bft;

import com.google.protobuf.ByteString;
import org.apiguardian.api.API;

/**
 * One operation as a client asks for it: the arguments of {@link Client#submit(int, ByteString)}.
 *
 * @param service the tag of a {@link Mount}, or {@link NamedRequest#TAG}
 */
@API(status = API.Status.STABLE)
public record RequestedOperation(int service, ByteString payload) {
    /**
     * The operation of a {@link Request} or of a generated protobuf message.
     *
     * @throws IllegalArgumentException if it cannot be encoded; the message names the field
     */
    public static RequestedOperation of(Object request) {
        return new RequestedOperation(NamedRequest.TAG, NamedRequest.payloadOf(request));
    }
}
