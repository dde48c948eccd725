package com.example;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;

/** Two different URLs on which nothing listens. */
record Loopback(String clientUrl, String peerUrl) {
    static Loopback free() throws IOException {
        try (ServerSocket client = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                ServerSocket peer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return new Loopback("http://127.0.0.1:" + client.getLocalPort(), "http://127.0.0.1:" + peer.getLocalPort());
        }
    }
}
