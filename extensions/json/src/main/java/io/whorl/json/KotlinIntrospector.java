package io.whorl.json;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.databind.AnnotationIntrospector;
import com.fasterxml.jackson.databind.PropertyName;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.AnnotatedField;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.AnnotatedMethod;
import com.fasterxml.jackson.databind.introspect.AnnotationIntrospectorPair;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.databind.introspect.PotentialCreator;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Keeps Jackson's Kotlin module from changing stored JSON. Left alone, the module renames {@code "active"} to
 * {@code "isActive"} and reorders properties. Adding it to an application would then reset stored fields to their
 * defaults, and stored keys would not be found.
 *
 * <p>So a class that does not {@linkplain KotlinSupport#needsModule need the module} is written and created as it is
 * without the module. The other classes get the same names, because adding one default value can move a class from one
 * group to the other.
 */
final class KotlinIntrospector extends AnnotationIntrospectorPair {
    private static final long serialVersionUID = 1L;

    private final AnnotationIntrospector withoutModule = new JacksonAnnotationIntrospector();
    private final boolean forReading;

    KotlinIntrospector(AnnotationIntrospector withModule, boolean forReading) {
        super(withModule, nopInstance());
        this.forReading = forReading;
    }

    @Override
    public String findImplicitPropertyName(AnnotatedMember member) {
        return propertyOf(member).map(KotlinProperty::storedName).orElseGet(() -> declaredName(member));
    }

    /** Also accepts Kotlin's name, which an application's own mapper writes. */
    @Override
    public List<PropertyName> findPropertyAliases(Annotated annotated) {
        List<PropertyName> declared = super.findPropertyAliases(annotated);
        if (declared != null || !(annotated instanceof AnnotatedMember member)) {
            return declared;
        }
        // Until such a class needed the module, Jackson stored its properties without the names of the parameters.
        Class<?> owner = member.getDeclaringClass();
        boolean mayHaveBeenBean = KotlinSupport.needsModule(owner) && KotlinSupport.hasDefaultConstructor(owner);
        return propertyOf(member)
                .or(() -> KotlinProperty.ofBooleanSetter(owner, member.getName()))
                .filter(property -> mayHaveBeenBean || !property.name().equals(property.beanName()))
                .map(property -> List.of(new PropertyName(property.name()), new PropertyName(property.beanName())))
                .orElse(null);
    }

    /** Returns the property whose stored name a field, a getter or a parameter takes. */
    private Optional<KotlinProperty> propertyOf(AnnotatedMember member) {
        Class<?> owner = member.getDeclaringClass();
        if (member instanceof AnnotatedField field) {
            // For writing, a renamed field would move its property. An annotation would begin to apply to the getter.
            boolean isRenamed = forReading
                    && KotlinSupport.isKotlin(owner)
                    && Modifier.isPrivate(field.getModifiers())
                    && !field.isTransient()
                    && withoutModule.findNameForDeserialization(field) == null
                    && !withoutModule.hasIgnoreMarker(field);
            return isRenamed ? KotlinProperty.named(owner, field.getName()) : Optional.empty();
        }
        if (!KotlinSupport.needsModule(owner)) {
            return Optional.empty();
        }
        return member instanceof AnnotatedMethod method
                ? KotlinProperty.of(method.getAnnotated())
                : Optional.ofNullable(declaredName(member)).flatMap(name -> KotlinProperty.named(owner, name));
    }

    private String declaredName(AnnotatedMember member) {
        return (member instanceof AnnotatedMethod ? withoutModule : introspectorFor(member))
                .findImplicitPropertyName(member);
    }

    /**
     * Keeps the order that Jackson has without the module: first the properties that are named like their fields. Any
     * class can be stored that way as an {@code Object}, which is read back as a map.
     */
    @Override
    public String[] findSerializationPropertyOrder(AnnotatedClass type) {
        String[] declared = super.findSerializationPropertyOrder(type);
        if (declared != null || !KotlinSupport.needsModule(type.getRawType()) || hasNamedParameters(type)) {
            return declared;
        }
        return StreamSupport.stream(type.fields().spliterator(), false)
                .map(AnnotatedField::getName)
                .toArray(String[]::new);
    }

    private boolean hasNamedParameters(AnnotatedClass type) {
        return Stream.concat(type.getConstructors().stream(), type.getFactoryMethods().stream())
                .filter(creator -> creator.getParameterCount() > 0)
                .map(creator -> creator.getParameter(0))
                .anyMatch(first -> withoutModule.findNameForDeserialization(first) != null
                        || withoutModule.findImplicitPropertyName(first) != null);
    }

    @Override
    public PotentialCreator findDefaultCreator(
            MapperConfig<?> config,
            AnnotatedClass type,
            List<PotentialCreator> constructors,
            List<PotentialCreator> factories) {
        return introspectorFor(type).findDefaultCreator(config, type, constructors, factories);
    }

    /** Version 2.17 of the module chooses the constructor with this method. */
    @Override
    public JsonCreator.Mode findCreatorAnnotation(MapperConfig<?> config, Annotated annotated) {
        return introspectorFor(annotated).findCreatorAnnotation(config, annotated);
    }

    @Override
    public Object findSerializationConverter(Annotated annotated) {
        return introspectorFor(annotated).findSerializationConverter(annotated);
    }

    @Override
    public Boolean hasRequiredMarker(AnnotatedMember member) {
        return introspectorFor(member).hasRequiredMarker(member);
    }

    private AnnotationIntrospector introspectorFor(Annotated annotated) {
        Class<?> owner =
                annotated instanceof AnnotatedMember member ? member.getDeclaringClass() : annotated.getRawType();
        return KotlinSupport.needsModule(owner) ? _primary : withoutModule;
    }
}
