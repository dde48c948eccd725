/**
 * gRPC's client API in types of the JDK alone. The application's gRPC and the relocated copy in the shaded jar meet at these
 * interfaces, so that no source file names a relocated class. A method does what gRPC's method of the same name does.
 */
@NullMarked
package dev.quoin.client.transport.bridge;

import org.jspecify.annotations.NullMarked;
