package dev.quoin.compat.process;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;

/**
 * Accepts sockets whose writes never fail. A TLS client that refuses a certificate sends its alert and closes while the
 * server is still writing its handshake. The JDK would report the failed write, and never read the alert.
 */
final class AlertReadingServerSocket extends ServerSocket {
    AlertReadingServerSocket(int backlog) throws IOException {
        super(0, backlog, InetAddress.getLoopbackAddress());
    }

    @Override
    public Socket accept() throws IOException {
        Socket socket = new Socket() {
            @Override
            public OutputStream getOutputStream() throws IOException {
                return new FilterOutputStream(super.getOutputStream()) {
                    @Override
                    public void write(byte[] bytes, int offset, int length) throws IOException {
                        try {
                            out.write(bytes, offset, length);
                        } catch (SocketException closed) {
                            // The next read returns what the client sent before it closed.
                        }
                    }
                };
            }
        };
        implAccept(socket);
        return socket;
    }
}
