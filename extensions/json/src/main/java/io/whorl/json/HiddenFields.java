package io.whorl.json;

import com.fasterxml.jackson.annotation.JacksonAnnotation;
import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonIgnoreType;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.PropertyName;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.introspect.AnnotatedField;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.AnnotatedMethod;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.util.SimpleBeanPropertyDefinition;
import java.io.IOException;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Makes a mapper also write the fields that are not properties, such as a private field without a getter. Its output is
 * never stored. {@link RoundTripCheck} compares it, and so rejects a value only if such a field has other content after
 * reading. A field that a constructor or a setter derives from the properties passes.
 *
 * <p>A lazy cache looks like lost content while only one of the two objects has filled it. With the attribute
 * {@link #FILL_CACHES}, the mapper first calls the methods that would fill it. It does not call arbitrary methods, which
 * may have side effects, so any other cache must be transient or have "cache" in its name.
 */
final class HiddenFields extends BeanSerializerModifier {
    static final Object FILL_CACHES = new Object();

    private static final long serialVersionUID = 1L;
    private static final Set<Object> UNFILLED = Set.of(false, 0, 0L, 0f, 0d, -1, -1L, -1d, Double.NaN);

    @Override
    public List<BeanPropertyWriter> changeProperties(
            SerializationConfig config, BeanDescription type, List<BeanPropertyWriter> properties) {
        if (type.getBeanClass().isRecord() || type.getClassInfo().hasAnnotation(JsonAutoDetect.class)) {
            return properties;
        }
        Set<String> propertyNames = new HashSet<>();
        properties.forEach(property -> propertyNames.add(property.getName()));
        List<BeanPropertyWriter> all = new ArrayList<>(properties);
        List<HiddenField> hidden = new ArrayList<>();
        for (AnnotatedField member : type.getClassInfo().fields()) {
            Field field = member.getAnnotated();
            List<Method> accessors = accessors(type, field);
            if (!propertyNames.contains(field.getName())
                    && !isExempt(field, accessors)
                    && !isUntypedProperty(type, field)) {
                hidden.add(new HiddenField(field, accessors));
                BeanPropertyDefinition definition =
                        SimpleBeanPropertyDefinition.construct(config, member, PropertyName.construct(field.getName()));
                all.add(new HiddenFieldWriter(config, type, definition, field, hidden));
            }
        }
        return all;
    }

    /** Returns the methods that are named after the field. */
    private static List<Method> accessors(BeanDescription type, Field field) {
        List<Method> accessors = new ArrayList<>();
        for (AnnotatedMethod method : type.getClassInfo().memberMethods()) {
            if (Stream.of("", "get", "is", "set")
                    .anyMatch(prefix -> method.getName().equalsIgnoreCase(prefix + field.getName()))) {
                accessors.add(method.getAnnotated());
            }
        }
        return accessors;
    }

    /** With any annotation of Jackson, the application has decided how the field is stored. */
    private static boolean isExempt(Field field, List<Method> accessors) {
        return field.getName().toLowerCase(Locale.ROOT).contains("cache")
                || field.getType().isAnnotationPresent(JsonIgnoreType.class)
                || hasJacksonAnnotation(field)
                || accessors.stream().anyMatch(HiddenFields::hasJacksonAnnotation)
                || !FieldContent.isReadable(field);
    }

    /**
     * Returns true if the field holds {@code Object}s, and a getter of another name seems to return it. Its content is
     * compared as that property, and rightly comes back as other classes.
     */
    private static boolean isUntypedProperty(BeanDescription type, Field field) {
        Stream<AnnotatedMember> gettersWithoutField = type.findProperties().stream()
                .filter(property -> !property.hasField())
                .map(BeanPropertyDefinition::getGetter);
        return field.getGenericType().getTypeName().contains(Object.class.getName())
                && Stream.concat(gettersWithoutField, Stream.ofNullable(type.findAnyGetter()))
                        .anyMatch(
                                getter -> getter != null && getter.getRawType().isAssignableFrom(field.getType()));
    }

    private static boolean hasJacksonAnnotation(AnnotatedElement member) {
        return Arrays.stream(member.getAnnotations())
                .anyMatch(annotation -> annotation.annotationType().isAnnotationPresent(JacksonAnnotation.class));
    }

    private record HiddenField(Field field, List<Method> accessors) {
        void fillIfEmpty(Object bean) throws IllegalAccessException {
            Object content = field.get(bean);
            if (content != null && !(field.getType().isPrimitive() && UNFILLED.contains(content))) {
                return;
            }
            for (Method accessor : accessors) {
                if (accessor.getParameterCount() == 0 && accessor.getReturnType() != void.class) {
                    callIfPossible(accessor, bean);
                }
            }
            for (Method method : Object.class.getMethods()) {
                if (method.getName().equals("hashCode") || method.getName().equals("toString")) {
                    callIfPossible(method, bean);
                }
            }
        }

        private static void callIfPossible(Method method, Object bean) {
            try {
                method.trySetAccessible();
                method.invoke(bean);
            } catch (ReflectiveOperationException ignored) {
                // The field stays as it is, and the comparison decides.
            }
        }
    }

    private static final class HiddenFieldWriter extends BeanPropertyWriter {
        private static final long serialVersionUID = 1L;

        private final transient Field field;
        private final transient List<HiddenField> allOfBean;

        HiddenFieldWriter(
                SerializationConfig config,
                BeanDescription type,
                BeanPropertyDefinition definition,
                Field field,
                List<HiddenField> allOfBean) {
            super(
                    definition,
                    definition.getPrimaryMember(),
                    type.getClassAnnotations(),
                    config.constructType(Object.class),
                    null,
                    null,
                    null,
                    false,
                    null,
                    null);
            this.field = field;
            this.allOfBean = allOfBean;
        }

        private HiddenFieldWriter(HiddenFieldWriter original, PropertyName name) {
            super(original, name);
            this.field = original.field;
            this.allOfBean = original.allOfBean;
        }

        /** Jackson renames the properties of an unwrapped bean with this. */
        @Override
        protected BeanPropertyWriter _new(PropertyName name) {
            return new HiddenFieldWriter(this, name);
        }

        @Override
        public void serializeAsField(Object bean, JsonGenerator out, SerializerProvider provider)
                throws IOException, IllegalAccessException {
            out.writeFieldName(getName());
            serializeAsElement(bean, out, provider);
        }

        @Override
        public void serializeAsElement(Object bean, JsonGenerator out, SerializerProvider provider)
                throws IOException, IllegalAccessException {
            if (provider.getAttribute(FILL_CACHES) != null
                    && field == allOfBean.get(0).field()) {
                for (HiddenField hidden : allOfBean) {
                    hidden.fillIfEmpty(bean);
                }
            }
            Object value = field.get(bean);
            provider.defaultSerializeValue(isBackReference(value, out) ? null : FieldContent.of(value), out);
        }

        /** A reference to an enclosing object has no content of its own. */
        private static boolean isBackReference(Object value, JsonGenerator out) {
            for (JsonStreamContext level = out.getOutputContext(); level != null; level = level.getParent()) {
                if (level.getCurrentValue() == value) {
                    return true;
                }
            }
            return false;
        }
    }
}
