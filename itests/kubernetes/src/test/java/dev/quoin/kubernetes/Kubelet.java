package dev.quoin.kubernetes;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Stands in for the kubelets and the cluster's DNS: gives each pod an address and a name, and runs it. */
final class Kubelet implements ResourceEventHandler<Pod>, AutoCloseable {
    private static final int ADDRESSES_MAX = 254;

    private final ControlPlane controlPlane;
    private final Path directory;
    private final List<PodWorker> all = new ArrayList<>();
    private final Map<String, PodWorker> byName = new HashMap<>();
    private final Map<String, String> hosts = new LinkedHashMap<>(Map.of("localhost", "127.0.0.1"));
    private SharedIndexInformer<Pod> informer;

    Kubelet(ControlPlane controlPlane, Path directory) {
        this.controlPlane = controlPlane;
        this.directory = directory;
    }

    void start() throws IOException {
        Path nslookup = Files.createDirectories(directory.resolve("bin")).resolve("nslookup");
        Files.writeString(nslookup, "#!/bin/sh\ngrep -F \" $1\" '" + Programs.HOSTS + "'\n");
        nslookup.toFile().setExecutable(true);
        Files.writeString(directory.resolve("nsswitch.conf"), "hosts: files\n");
        Files.writeString(Programs.HOSTS, "");
        writeHosts();
        informer = controlPlane.client().pods().inAnyNamespace().inform(this);
    }

    @Override
    public synchronized void onAdd(Pod pod) {
        if (all.size() == ADDRESSES_MAX) {
            throw new IllegalStateException("out of pod addresses");
        }
        String address = controlPlane.subnet() + (all.size() + 1);
        if (pod.getSpec().getSubdomain() != null) {
            String host = String.join(
                    ".",
                    pod.getSpec().getHostname(),
                    pod.getSpec().getSubdomain(),
                    pod.getMetadata().getNamespace(),
                    "svc");
            hosts.put(host, address);
            writeHosts();
        }
        Sandbox sandbox = new Sandbox(controlPlane, directory, address);
        PodWorker worker = new PodWorker(controlPlane.client(), pod, sandbox, byName.get(key(pod)));
        byName.put(key(pod), worker);
        all.add(worker);
        worker.start();
    }

    @Override
    public synchronized void onUpdate(Pod previous, Pod pod) {
        if (previous.getMetadata().getUid().equals(pod.getMetadata().getUid())) {
            byName.get(key(pod)).update(pod);
        } else {
            onDelete(previous, true);
            onAdd(pod);
        }
    }

    @Override
    public synchronized void onDelete(Pod pod, boolean missed) {
        byName.get(key(pod)).stop();
    }

    /** The worker of the latest pod of this name. */
    synchronized PodWorker worker(Pod pod) {
        return byName.get(key(pod));
    }

    /** In place and never shorter, because the file is mounted and read at any time. */
    private void writeHosts() {
        StringBuilder text = new StringBuilder();
        hosts.forEach((name, address) -> text.append("%-15s %s\n".formatted(address, name)));
        try {
            Files.writeString(Programs.HOSTS, text, StandardOpenOption.WRITE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String key(Pod pod) {
        return pod.getMetadata().getNamespace() + "/" + pod.getMetadata().getName();
    }

    @Override
    public void close() {
        if (informer != null) {
            informer.close();
        }
        synchronized (this) {
            all.forEach(PodWorker::stop);
            all.forEach(PodWorker::kill);
            all.forEach(PodWorker::awaitEnd);
        }
    }
}
