package io.whorl.spring;

import java.util.List;
import java.util.Locale;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * Warns if only a wildcard exposes {@link WhorlEndpoint} over HTTP, and no property sets its access. The wildcard is
 * usually older than the dependency on Whorl, so its author has not decided that a request may remove a node.
 */
record EndpointExposureCheck(Environment environment) implements InitializingBean {
    private static final Logger LOG = LoggerFactory.getLogger(EndpointExposureCheck.class);
    private static final List<String> ACCESS_PROPERTIES = List.of(
            "management.endpoint.whorl.access",
            "management.endpoint.whorl.enabled",
            "management.endpoints.access.default",
            "management.endpoints.access.max-permitted",
            "management.endpoints.enabled-by-default");

    @Override
    public void afterPropertiesSet() {
        if (isExposedOnlyByWildcard() && ACCESS_PROPERTIES.stream().noneMatch(environment::containsProperty)) {
            LOG.warn("management.endpoints.web.exposure.include=* also exposes POST /actuator/whorl/leave, which"
                    + " permanently removes this node from its cluster, and does not authenticate the caller."
                    + " To close that route, set management.endpoint.whorl.access=read-only."
                    + " If only operators can reach it, set that property to unrestricted");
        }
    }

    private boolean isExposedOnlyByWildcard() {
        List<String> included = endpoints("management.endpoints.web.exposure.include");
        List<String> excluded = endpoints("management.endpoints.web.exposure.exclude");
        return included.contains("*")
                && !included.contains("whorl")
                && !excluded.contains("*")
                && !excluded.contains("whorl")
                && environment.getProperty("management.server.port", Integer.class, 0) >= 0;
    }

    private List<String> endpoints(String property) {
        return Binder.get(environment).bind(property, Bindable.listOf(String.class)).orElse(List.of()).stream()
                .map(id -> id.toLowerCase(Locale.ROOT))
                .toList();
    }
}
