package dev.quoin.peer.http;

import dev.quoin.api.endpoint.MemberUrl;
import dev.quoin.gocompat.net.Address;
import java.net.URISyntaxException;

/** Parses the peer URLs of other members. */
public final class PeerAddresses {
    private PeerAddresses() {}

    public static MemberUrl parse(String text) throws URISyntaxException {
        Address address = Address.parse(text, "");
        return new MemberUrl(address.scheme(), address.authority());
    }
}
