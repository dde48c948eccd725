/**
 * Lets a bundle serve HTTP paths and gRPC services on the member's ports.
 *
 * <p>Register an {@link dev.quoin.api.endpoint.HttpHandler} or an {@code io.grpc.BindableService} as an OSGi service.
 * The {@code endpoint} bundle adds and removes such services while its ports stay open. This handler serves a public
 * page; one that needs the root role checks it with {@link dev.quoin.api.server.AuthRequests#requireRoot}.
 *
 * <pre>{@code
 * HttpHandler handler = (request, responder) -> responder.respond(200, "text/plain", "hello");
 * Dictionary<String, Object> properties = new Hashtable<>();
 * properties.put(HttpHandler.PATHS, new String[] {"/hello"});
 * properties.put(HttpHandler.LISTENERS, new String[] {"client"});
 * bundleContext.registerService(HttpHandler.class, handler, properties);
 * }</pre>
 *
 * <p>A bundle that listens on a port of its own gets the member's TLS from {@link dev.quoin.api.endpoint.ServerTls}.
 */
@Version("1.1.0")
@NullMarked
package dev.quoin.api.endpoint;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.versioning.Version;
