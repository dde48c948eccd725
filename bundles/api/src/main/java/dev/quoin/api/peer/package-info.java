/**
 * Communication between members: Raft messages, snapshots and plain HTTP requests.
 *
 * <p>The {@code peer} bundle provides this API with etcd's rafthttp protocol, and {@code server} uses it. Other paths
 * of the peer port, such as {@code /members} and {@code /leases}, are served by
 * {@link dev.quoin.api.endpoint.HttpHandler} services of {@code server}. A member uses the transport like this, and
 * closes it when it stops:
 *
 * <pre>{@code
 * PeerTransport transport = transports.open(localPeer, receiver);
 * transport.putPeer(otherId, List.of("http://10.0.0.2:2380"));
 * transport.send(messages);
 * }</pre>
 */
@Version("1.1.1")
@NullMarked
package dev.quoin.api.peer;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.versioning.Version;
