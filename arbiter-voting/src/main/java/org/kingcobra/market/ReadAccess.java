package org.kingcobra.market;

import com.google.common.base.Splitter;
import com.google.common.io.BaseEncoding;
import com.google.protobuf.ByteString;
import org.apiguardian.api.API;
import org.kingcobra.bft.Requester;
import org.kingcobra.bft.model.ClientId;

/** The access control for trades and cases. */
@API(status = API.Status.INTERNAL)
public record ReadAccess(ClientId administrator) {
    private static final BaseEncoding HEX = BaseEncoding.base16().lowerCase();

    /** True for a service, for the group's authority, and for an administrator that belongs to no party. */
    public boolean seesAll(Requester reader) {
        return reader.callerName().isPresent()
                || reader.mayView(ClientId.AUTHORITY)
                || (reader.party().isEmpty() && reader.hasRoleOf(administrator));
    }

    public boolean sees(Requester reader, ClientId client) {
        return reader.mayView(client) || seesAll(reader);
    }

    /** The guard of an event whose subject lists the clients that it concerns, separated by hyphens. */
    public boolean seesSubject(String subject, Requester reader) {
        return Splitter.on('-')
                .splitToStream(subject)
                .filter(id -> id.length() == 2 * ClientId.BYTES && HEX.canDecode(id))
                .anyMatch(id -> sees(reader, new ClientId(ByteString.copyFrom(HEX.decode(id)))));
    }
}
