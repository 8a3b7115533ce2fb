package io.whorl.examples.spring;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * What stands for the addresses and volumes of a Kubernetes cluster: ports of this machine, and folders.
 *
 * @param nodes where each pod's node listens
 * @param volumes where the folders are
 */
record Places(List<String> nodes, Path volumes) {

    static Places find(int pods, Path volumes) throws IOException {
        List<String> nodes = new ArrayList<>();
        for (int port : freePorts(pods)) {
            nodes.add("127.0.0.1:" + port);
        }
        return new Places(nodes, volumes);
    }

    /** All are held at once, so that they differ. */
    static List<Integer> freePorts(int count) throws IOException {
        List<Integer> ports = new ArrayList<>();
        List<ServerSocket> sockets = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
            sockets.add(socket);
            ports.add(socket.getLocalPort());
        }
        for (ServerSocket socket : sockets) {
            socket.close();
        }
        return ports;
    }

    Path volume(int pod) {
        return volumes.resolve("volume-" + pod);
    }

    /** A pod's environment, as the manifest has it but for these places. */
    Map<String, Object> environment(Manifest manifest, int pod) {
        Map<String, Object> environment = manifest.environment("shop-" + pod);
        environment.replace("MANAGEMENT_SERVER_PORT", "0");
        environment.replaceAll((name, value) -> {
            String text = value.toString()
                    .replace("0.0.0.0:7701", nodes.get(pod))
                    .replaceFirst("^/data", volume(pod).toString());
            for (int i = 0; i < nodes.size(); i++) {
                text = text.replace("shop-" + i + ".shop-nodes:7701", nodes.get(i));
            }
            return text;
        });
        return environment;
    }
}
