package io.whorl.mutation;

import java.util.Collection;
import java.util.List;
import org.pitest.bytecode.analysis.ClassTree;
import org.pitest.mutationtest.build.InterceptorParameters;
import org.pitest.mutationtest.build.InterceptorType;
import org.pitest.mutationtest.build.MutationInterceptor;
import org.pitest.mutationtest.build.MutationInterceptorFactory;
import org.pitest.mutationtest.engine.Mutater;
import org.pitest.mutationtest.engine.MutationDetails;
import org.pitest.plugin.Feature;

/** Keeps only the mutants of changed lines, and announces them to the report. */
public final class ChangedLineFilter implements MutationInterceptorFactory, MutationInterceptor {
    static final ChangedLines CHANGED = new ChangedLines(System.getProperty("since"), MutationMain.patterns("classes"));

    @Override
    public Collection<MutationDetails> intercept(Collection<MutationDetails> mutants, Mutater mutater) {
        List<MutationDetails> changed =
                mutants.stream().filter(CHANGED::contains).toList();
        SurvivorReport.expect(changed);
        return changed;
    }

    /** This type runs last, so that no other filter removes a mutant that the report expects. */
    @Override
    public InterceptorType type() {
        return InterceptorType.REPORT;
    }

    @Override
    public void begin(ClassTree tree) {}

    @Override
    public void end() {}

    @Override
    public MutationInterceptor createInterceptor(InterceptorParameters parameters) {
        return this;
    }

    @Override
    public Feature provides() {
        return Feature.named("changed_lines").withOnByDefault(true).withDescription(description());
    }

    @Override
    public String description() {
        return "Mutates only changed lines";
    }
}
