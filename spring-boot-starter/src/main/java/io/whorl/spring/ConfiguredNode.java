package io.whorl.spring;

import static io.whorl.spring.Settings.set;

import io.whorl.MemoryBudget;
import io.whorl.Tls;
import io.whorl.Whorl;
import io.whorl.WhorlBuilder;
import io.whorl.api.BucketOptions;
import java.util.List;
import java.util.function.BiFunction;
import org.springframework.context.ApplicationContext;

/** Makes a node of the properties. */
final class ConfiguredNode {
    private final WhorlProperties properties;
    private final ApplicationContext context;

    ConfiguredNode(WhorlProperties properties, ApplicationContext context) {
        this.properties = properties;
        this.context = context;
    }

    Whorl start(List<WhorlBuilderCustomizer> customizers) {
        WhorlBuilder builder = builder();
        customizers.forEach(customizer -> customizer.customize(builder));
        Whorl node = builder.start();
        try {
            properties
                    .buckets()
                    .forEach((name, bucket) -> node.createBucket(name, bucket.options(BucketOptions.builder())));
        } catch (RuntimeException | Error e) {
            node.close();
            throw e;
        }
        return node;
    }

    private WhorlBuilder builder() {
        WhorlBuilder builder = Whorl.builder();
        set(properties.clusterName(), builder::clusterName);
        set(properties.listen(), text -> at("whorl.listen", text, builder::listen));
        set(properties.advertise(), text -> at("whorl.advertise", text, builder::advertise));
        if (!properties.contactPoints().isEmpty()) {
            builder.contactPoints(properties.contactPoints().toArray(String[]::new));
        }
        set(properties.foundingNodes(), builder::foundingNodes);
        set(properties.partitions(), builder::partitions);
        set(properties.dataDirectory(), builder::dataDirectory);
        set(properties.requestTimeout(), builder::requestTimeout);
        set(properties.startTimeout(), builder::startTimeout);
        set(properties.maxValueSize(), size -> builder.maxValueSize(Math.toIntExact(size.toBytes())));
        set(properties.lanes(), builder::lanes);
        set(properties.memory(), size -> builder.memory(MemoryBudget.of(size.toBytes())));
        set(properties.hintBytesPerTarget(), size -> builder.hintBytesPerTarget(size.toBytes()));
        set(properties.hintBytes(), size -> builder.hintBytes(size.toBytes()));
        set(properties.zone(), builder::zone);
        set(properties.weight(), builder::weight);
        set(properties.movesAtOnce(), builder::movesAtOnce);
        set(properties.excludeAfter(), builder::excludeAfter);
        set(properties.copyOf(), builder::copyOf);
        set(properties.replaces(), builder::replaces);
        set(properties.removeAfter(), builder::removeAfter);
        set(properties.access(), builder::access);
        set(properties.tls().bundle(), bundle -> builder.tls(tls(bundle)));
        return builder;
    }

    private static void at(String property, String text, BiFunction<String, Integer, WhorlBuilder> target) {
        int colon = text.lastIndexOf(':');
        String port = text.substring(colon + 1);
        if (colon <= 0 || !port.matches("\\d{1,5}")) {
            throw new IllegalArgumentException(
                    property + " was \"" + text + "\"; expected host:port, such as 0.0.0.0:7701");
        }
        target.apply(text.substring(0, colon).replaceAll("^\\[|]$", ""), Integer.valueOf(port));
    }

    private Tls tls(String bundle) {
        Tls tls = SslBundleLoader.tls(bundle, context);
        if (!properties.tls().members().isEmpty()) {
            tls = tls.members(properties.tls().members().toArray(String[]::new));
        }
        return properties.tls().acceptingPlain() ? tls.acceptingPlain() : tls;
    }
}
