package io.whorl.spring;

import io.whorl.Whorl;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.condition.ConditionEvaluationReport;
import org.springframework.boot.autoconfigure.condition.ConditionEvaluationReport.ConditionAndOutcomes;
import org.springframework.cache.interceptor.CacheAspectSupport;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.ClassUtils;

/**
 * Logs one line at startup that says what the starter shares between the instances, and how to share the rest. An
 * auto-configuration backs off in silence, and a local cache looks like a shared one until a second instance runs.
 *
 * <p>The report finds the auto-configurations that apply by their bean names. It thus creates no lazy bean, and is not
 * misled by a wrapper around one.
 */
record SharingReport(Whorl node, ConfigurableApplicationContext context) implements SmartInitializingSingleton {
    private static final Logger LOG = LoggerFactory.getLogger(SharingReport.class);
    private static final String CACHE_PACKAGE = "io.whorl.spring.cache";
    private static final String CACHES = CACHE_PACKAGE + ".WhorlCacheAutoConfiguration";
    private static final String SESSIONS = "io.whorl.spring.session.SessionRepositoryFactory";

    /** @param bean the name of a bean that exists only if the feature is shared */
    private record SharedFeature(String name, String bean, Supplier<String> remedy) {}

    @Override
    public void afterSingletonsInstantiated() {
        LOG.info("{}", text());
    }

    String text() {
        List<String> shared = new ArrayList<>();
        List<String> others = new ArrayList<>();
        for (SharedFeature feature : features()) {
            if (context.containsBean(feature.bean())) {
                shared.add(feature.name());
            } else {
                others.add(feature.name() + " (" + feature.remedy().get() + ")");
            }
        }
        shared.add("the application's own buckets");
        String text = "Whorl shares: " + String.join(", ", shared) + ".";
        if (!others.isEmpty()) {
            text += " Whorl does not share: " + String.join(", ", others) + ".";
        }
        // The address is null if a test has replaced the node with a mock.
        if (String.valueOf(node.address()).endsWith(":0")) {
            text += " The node does not listen (whorl.listen), so no other instance can reach it.";
        }
        return text;
    }

    private List<SharedFeature> features() {
        List<SharedFeature> features = new ArrayList<>();
        features.add(new SharedFeature("caches", CACHES, this::cacheRemedy));
        if (isWebApplication()) {
            features.add(new SharedFeature("HTTP sessions", SESSIONS, this::sessionRemedy));
        }
        if (ClassUtils.isPresent("net.javacrumbs.shedlock.core.LockProvider", context.getClassLoader())) {
            features.add(new SharedFeature("ShedLock's locks", "whorlLockProvider", () -> removeOwn("LockProvider")));
        }
        if (ClassUtils.isPresent(
                "org.springframework.integration.support.locks.LockRegistry", context.getClassLoader())) {
            features.add(new SharedFeature(
                    "Spring Integration's locks", "whorlLockRegistry", () -> removeOwn("LockRegistry")));
        }
        return features;
    }

    /** Recognizes WebFlux by a bean, because the type of its context differs between the versions of Spring Boot. */
    private boolean isWebApplication() {
        return context.getBeanFactory().getRegisteredScope("session") != null || context.containsBean("webHandler");
    }

    private String cacheRemedy() {
        if (context.getBeanNamesForType(CacheAspectSupport.class, true, false).length == 0) {
            return "add @EnableCaching";
        }
        ConditionAndOutcomes conditions = ConditionEvaluationReport.get(context.getBeanFactory())
                .getConditionAndOutcomesBySource()
                .get(CACHES);
        // An application that was processed ahead of time evaluates no conditions.
        if (conditions == null || !context.getEnvironment().getProperty("whorl.cache.enabled", Boolean.class, true)) {
            return "set whorl.cache.enabled=true";
        }
        return conditions.stream()
                .filter(entry -> !entry.getOutcome().isMatch())
                .filter(entry ->
                        entry.getCondition().getClass().getPackageName().equals(CACHE_PACKAGE))
                .map(entry -> entry.getOutcome().getMessage())
                .findFirst()
                .orElse(removeOwn("CacheManager or cacheResolver"));
    }

    private String sessionRemedy() {
        return context.getEnvironment().getProperty("whorl.session.enabled", Boolean.class, false)
                ? removeOwn("session repository")
                : "set whorl.session.enabled=true";
    }

    private static String removeOwn(String bean) {
        return "remove the application's own " + bean;
    }
}
