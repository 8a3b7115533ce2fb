package io.whorl.json;

import com.fasterxml.jackson.annotation.JsonGetter;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.introspect.AccessorNamingStrategy;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.AnnotatedMethod;
import com.fasterxml.jackson.databind.introspect.DefaultAccessorNamingStrategy;

/**
 * Makes Jackson store only the components of a record, and the methods that are annotated as properties. By default
 * Jackson also calls every method that is named like a getter. It would store what {@code isEmpty()} computes, and fail
 * to store a valid record whose {@code getFirst()} throws.
 */
final class RecordComponentNaming extends DefaultAccessorNamingStrategy.Provider {
    private static final long serialVersionUID = 1L;

    @Override
    public AccessorNamingStrategy forRecord(MapperConfig<?> config, AnnotatedClass type) {
        return new DefaultAccessorNamingStrategy.RecordNaming(config, type) {
            @Override
            public String findNameForRegularGetter(AnnotatedMethod method, String name) {
                return _fieldNames.contains(name) || isAnnotated(method)
                        ? super.findNameForRegularGetter(method, name)
                        : null;
            }

            @Override
            public String findNameForIsGetter(AnnotatedMethod method, String name) {
                return isAnnotated(method) ? super.findNameForIsGetter(method, name) : null;
            }
        };
    }

    private static boolean isAnnotated(AnnotatedMethod method) {
        return method.hasAnnotation(JsonProperty.class) || method.hasAnnotation(JsonGetter.class);
    }
}
