package io.whorl.examples.service;

import io.whorl.StopReason;
import io.whorl.Whorl;
import io.whorl.WhorlBuilder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Optional;

/**
 * One instance of the service, from its start to its exit. It reads these environment variables:
 *
 * <ul>
 * <li>{@code NOTES_HOST}: this machine's address; by default 127.0.0.1
 * <li>{@code NOTES_HTTP_PORT} and {@code NOTES_NODE_PORT}: by default 8080 and 7701
 * <li>{@code NOTES_CONTACT_POINTS}: addresses, separated by commas; without them, the instance starts a cluster
 * <li>{@code NOTES_FOUNDING_NODES}: how many instances bootstrap the cluster together
 * <li>{@code NOTES_DATA}: the data directory; without it, the data is in memory
 * <li>{@code NOTES_EPHEMERAL}: true if deployments replace instances instead of restarting them
 * </ul>
 */
public final class ServiceMain {
    private ServiceMain() {}

    /** Runs until SIGTERM, or until the node stops itself. */
    public static void main(String[] args) throws IOException {
        String host = setting("HOST").orElse("127.0.0.1");

        InetSocketAddress http = new InetSocketAddress(host, number("HTTP_PORT").orElse(8080));

        Whorl node = builder(host).start();
        NoteService service = new NoteService(node, http);
        Runtime.getRuntime().addShutdownHook(new Thread(service::stop));
        node.stopped().thenAccept(ServiceMain::exit);
        service.becomeReady();
        System.out.println("Ready at http://" + host + ":" + service.port());
    }

    private static WhorlBuilder builder(String host) {
        WhorlBuilder builder = Whorl.builder()
                .clusterName("notes")
                .listen(host, number("NODE_PORT").orElse(7701));
        setting("CONTACT_POINTS").ifPresent(addresses -> builder.contactPoints(addresses.split(",")));
        number("FOUNDING_NODES").ifPresent(builder::foundingNodes);
        setting("DATA").map(Path::of).ifPresent(builder::dataDirectory);
        setting("EPHEMERAL").map(Boolean::parseBoolean).ifPresent(builder::ephemeral);
        return builder;
    }

    /** Ends the process, so that its supervisor can restart it after a failure. */
    private static void exit(StopReason reason) {
        System.out.println("The node has stopped: " + reason.message());
        boolean orderly = reason.kind() == StopReason.Kind.CLOSED || reason.kind() == StopReason.Kind.LEFT;
        System.exit(orderly ? 0 : 1);
    }

    private static Optional<Integer> number(String name) {
        return setting(name).map(Integer::valueOf);
    }

    private static Optional<String> setting(String name) {
        return Optional.ofNullable(System.getenv("NOTES_" + name));
    }
}
