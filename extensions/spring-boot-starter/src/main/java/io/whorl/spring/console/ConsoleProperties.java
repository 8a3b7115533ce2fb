package io.whorl.spring.console;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties {@code whorl.console.*}.
 *
 * @param enabled Whether to serve the console, a read-only view of the cluster in the browser. The log names the file
 *     that has its address. Requires the module io.whorl:whorl-console.
 * @param host Address that the console listens on.
 * @param port Port that the console listens on, or 0 for any free port.
 * @param showValues Whether the console shows values, and not only keys, sizes and versions.
 * @param hostNames Further host names by which a browser may address the console, such as the name of a reverse proxy.
 * @param addressFile File that receives the console's address, which contains its secret token. By default, a new file in
 *     the temporary directory.
 */
@ConfigurationProperties("whorl.console")
public record ConsoleProperties(
        @DefaultValue("false") boolean enabled,
        @DefaultValue("127.0.0.1") String host,
        @DefaultValue("0") int port,
        @DefaultValue("false") boolean showValues,
        @DefaultValue List<String> hostNames,
        @Nullable String addressFile) {}
