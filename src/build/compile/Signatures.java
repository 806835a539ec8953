import java.lang.classfile.Attribute;
import java.lang.classfile.AttributedElement;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.FieldModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.attribute.AnnotationDefaultAttribute;
import java.lang.classfile.attribute.ConstantValueAttribute;
import java.lang.classfile.attribute.ExceptionsAttribute;
import java.lang.classfile.attribute.InnerClassesAttribute;
import java.lang.classfile.attribute.PermittedSubclassesAttribute;
import java.lang.classfile.attribute.RecordAttribute;
import java.lang.classfile.attribute.RuntimeVisibleAnnotationsAttribute;
import java.lang.classfile.attribute.SignatureAttribute;
import java.lang.classfile.constantpool.ClassEntry;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// Describes what the compiler of other sources can see of a class. The bodies of methods are not part of it.
final class Signatures {
    private static final int HIDDEN = ClassFile.ACC_PRIVATE | ClassFile.ACC_SYNTHETIC;

    private Signatures() {}

    /// Returns one line for each visible class, field and method.
    static Set<String> of(List<ClassModel> classes) {
        Set<String> lines = new HashSet<>();
        for (ClassModel type : classes) {
            if (isLocal(type)) continue;
            String name = type.thisClass().asInternalName();
            lines.add(describe(name, type.flags().flagsMask(), names(supertypes(type)), type));
            for (FieldModel field : type.fields()) {
                int flags = field.flags().flagsMask();
                if ((flags & HIDDEN) == 0)
                    lines.add(describe(name + "." + field.fieldName(), flags, field.fieldType(), field));
            }
            for (MethodModel method : type.methods()) {
                int flags = method.flags().flagsMask();
                if ((flags & HIDDEN) == 0 && !method.methodName().equalsString("<clinit>"))
                    lines.add(describe(name + "." + method.methodName(), flags, method.methodType(), method));
            }
        }
        return lines;
    }

    /// @param topLevelNames the simple names of top-level types, which stand for their nested types too
    static boolean inheritsFrom(ClassModel type, Set<String> topLevelNames) {
        return !isLocal(type)
                && supertypes(type).stream()
                        .map(entry -> entry.asInternalName().replaceAll(".*/|\\$.*", ""))
                        .anyMatch(topLevelNames::contains);
    }

    private static boolean isLocal(ClassModel type) {
        return type.findAttribute(Attributes.enclosingMethod()).isPresent();
    }

    private static List<ClassEntry> supertypes(ClassModel type) {
        return Stream.concat(type.superclass().stream(), type.interfaces().stream())
                .toList();
    }

    private static String describe(String name, int flags, Object type, AttributedElement element) {
        StringBuilder line = new StringBuilder(name + " " + flags + " " + type);
        for (Attribute<?> attribute : element.attributes()) line.append(visiblePart(name, attribute));
        return line.toString();
    }

    private static Object visiblePart(String owner, Attribute<?> attribute) {
        return switch (attribute) {
            case SignatureAttribute generics -> generics.signature();
            case ConstantValueAttribute constant -> constant.constant().constantValue();
            case ExceptionsAttribute thrown -> names(thrown.exceptions());
            case PermittedSubclassesAttribute sealed -> names(sealed.permittedSubclasses());
            case RuntimeVisibleAnnotationsAttribute annotations -> annotations.annotations();
            case AnnotationDefaultAttribute _ -> "default";
            case RecordAttribute record ->
                record.components().stream().map(each -> each.name().toString()).toList();
            // The modifiers of a nested class are stored here.
            case InnerClassesAttribute nested ->
                nested.classes().stream()
                        .filter(each -> each.innerClass().asInternalName().equals(owner))
                        .mapToInt(each -> each.flagsMask())
                        .mapToObj(Integer::toString)
                        .findFirst()
                        .orElse("");
            default -> "";
        };
    }

    private static List<String> names(List<ClassEntry> types) {
        return types.stream().map(ClassEntry::asInternalName).toList();
    }
}
