package dev.quoin.compat.v2;

import dev.quoin.itests.support.Etcdctl;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** The real {@code etcdctl} with API 2. */
record V2Etcdctl(String endpoint) {

    /** The exit status, a space, and what the command printed. Words are separated by spaces. */
    String run(String command) throws IOException, InterruptedException {
        Process process = start(command);
        String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return process.waitFor() + " " + text;
    }

    Process start(String command) throws IOException {
        String all = "--endpoints=" + endpoint + " --timeout=60s --total-timeout=60s " + command;
        ProcessBuilder builder = Etcdctl.process(all.split(" ", -1));
        builder.environment().put("ETCDCTL_API", "2");
        Process process = builder.start();
        process.getOutputStream().close();
        return process;
    }
}
