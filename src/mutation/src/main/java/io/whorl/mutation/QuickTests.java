package io.whorl.mutation;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.pitest.classinfo.ClassByteArraySource;
import org.pitest.help.PitHelpError;
import org.pitest.testapi.AbstractTestUnit;
import org.pitest.testapi.Configuration;
import org.pitest.testapi.Description;
import org.pitest.testapi.ResultCollector;
import org.pitest.testapi.TestGroupConfig;
import org.pitest.testapi.TestPluginFactory;
import org.pitest.testapi.TestSuiteFinder;
import org.pitest.testapi.TestUnit;
import org.pitest.testapi.TestUnitFinder;

/**
 * Gives PIT the JUnit methods that are not tagged {@code slow}. PIT's own plugin for JUnit 5 finds the tests of a class
 * by running them, including the slower ones that {@link TestSelection} leaves out.
 */
public final class QuickTests implements TestPluginFactory, Configuration {
    private final Launcher launcher = LauncherFactory.create();

    @Override
    public TestUnitFinder testUnitFinder() {
        return (type, listener) -> type.getName().endsWith("Test") ? find(type) : List.of();
    }

    private List<TestUnit> find(Class<?> type) {
        TestPlan plan = launcher.discover(request(DiscoverySelectors.selectClass(type)));
        return plan.getRoots().stream()
                .flatMap(root -> plan.getDescendants(root).stream())
                .filter(test -> test.getSource().orElse(null) instanceof MethodSource)
                .map(test -> unit(type, test))
                .toList();
    }

    private TestUnit unit(Class<?> type, TestIdentifier test) {
        return new AbstractTestUnit(new Description(test.getUniqueId(), type)) {
            @Override
            public void execute(ResultCollector results) {
                SummaryGeneratingListener listener = new SummaryGeneratingListener();
                results.notifyStart(getDescription());
                launcher.execute(request(DiscoverySelectors.selectUniqueId(test.getUniqueId())), listener);
                listener.getSummary().getFailures().stream()
                        .findFirst()
                        .ifPresentOrElse(
                                failure -> results.notifyEnd(getDescription(), failure.getException()),
                                () -> results.notifyEnd(getDescription()));
            }
        };
    }

    private static LauncherDiscoveryRequest request(DiscoverySelector selector) {
        return LauncherDiscoveryRequestBuilder.request()
                .selectors(selector)
                .filters(TagFilter.excludeTags("slow"))
                .build();
    }

    @Override
    public TestSuiteFinder testSuiteFinder() {
        return type -> List.of();
    }

    @Override
    public Optional<PitHelpError> verifyEnvironment() {
        return Optional.empty();
    }

    @Override
    public Configuration createTestFrameworkConfiguration(
            TestGroupConfig groups,
            ClassByteArraySource source,
            Collection<String> runners,
            Collection<String> methods) {
        return this;
    }

    @Override
    public String name() {
        return "quick";
    }

    @Override
    public String description() {
        return "Runs the quick tests";
    }
}
