package dev.quoin.compat.cluster;

import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Debian's nginx and HAProxy in front of a member, with nothing but the settings that they need. Each serves the member at its root
 * and below {@code /etcd/}.
 */
enum ReverseProxy {
    /** It sends the member's address as {@code Host}. */
    NGINX,
    /** With {@code Host $host}, which lacks the port. */
    NGINX_WITH_HOST,
    HAPROXY;

    private static final String NGINX_SETTINGS = """
            daemon off; master_process off; pid pid; events {}
            http {
              access_log off; client_body_temp_path temp; proxy_temp_path temp;
              fastcgi_temp_path temp; uwsgi_temp_path temp; scgi_temp_path temp;
              server {
                listen 127.0.0.1:PORT; HOST
                location / { proxy_pass http://MEMBER; }
                location /etcd/ { proxy_pass http://MEMBER/; }
              }
            }
            """;

    /** The times are those of Debian's file. */
    private static final String HAPROXY_SETTINGS = """
            defaults
              mode http
              timeout connect 5000
              timeout client 50000
              timeout server 50000
            listen console
              bind 127.0.0.1:PORT
              http-request replace-path ^/etcd(/.*) \\1
              server member MEMBER
            """;

    Program start(Path directory, int port, Server member) throws IOException {
        Path own = Files.createDirectories(directory.resolve("proxy-" + port)).toAbsolutePath();
        String settings = (this == HAPROXY ? HAPROXY_SETTINGS : NGINX_SETTINGS)
                .replace("PORT", Integer.toString(port))
                .replace("MEMBER", "127.0.0.1:" + member.clientPort())
                .replace("HOST", this == NGINX_WITH_HOST ? "proxy_set_header Host $host;" : "");
        String file = Files.writeString(own.resolve("settings"), settings).toString();
        ProcessBuilder command = this == HAPROXY
                ? new ProcessBuilder("/usr/sbin/haproxy", "-db", "-n", "200", "-f", file)
                : new ProcessBuilder("/usr/sbin/nginx", "-p", own.toString(), "-e", "stderr", "-c", file);
        return Program.start(command, own.resolve("log"));
    }
}
