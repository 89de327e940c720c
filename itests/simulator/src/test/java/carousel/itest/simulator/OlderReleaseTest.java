package carousel.itest.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.FieldRefEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The JVM links lazily, so without this test a change of the API could break only a rare simulation. */
class OlderReleaseTest {
    @Test
    void everyClassLinksAgainstTheApiOfThisBuild() throws ClassNotFoundException {
        Set<String> missing = new TreeSet<>();
        for (String name : OlderRelease.LOADER.classNames()) {
            for (PoolEntry entry :
                    ClassFile.of().parse(OlderRelease.LOADER.code(name)).constantPool()) {
                if (entry instanceof MemberRefEntry member
                        && member.owner().asInternalName().startsWith("carousel/api/")
                        && !exists(member)) {
                    missing.add(member.owner().asInternalName() + "." + member.name() + member.type());
                }
            }
            Class<?> type = OlderRelease.LOADER.loadClass(name);
            for (Method method : type.getMethods()) {
                if (Modifier.isAbstract(method.getModifiers()) && !Modifier.isAbstract(type.getModifiers())) {
                    missing.add(name + " implements no " + method);
                }
            }
        }
        assertEquals(Set.of(), missing);
    }

    private static boolean exists(MemberRefEntry member) throws ClassNotFoundException {
        Class<?> owner = Class.forName(member.owner().asInternalName().replace('/', '.'));
        String wanted = member.name().stringValue() + member.type().stringValue();
        Stream<String> present = member instanceof FieldRefEntry
                ? Stream.of(owner.getFields())
                        .map(field -> field.getName() + field.getType().descriptorString())
                : Stream.concat(
                        Stream.of(owner.getMethods(), Object.class.getMethods())
                                .flatMap(Stream::of)
                                .map(method -> method.getName()
                                        + descriptor(method.getReturnType(), method.getParameterTypes())),
                        Stream.of(owner.getConstructors())
                                .map(created -> "<init>" + descriptor(void.class, created.getParameterTypes())));
        return present.anyMatch(wanted::equals);
    }

    private static String descriptor(Class<?> result, Class<?>[] parameters) {
        return MethodType.methodType(result, parameters).descriptorString();
    }
}
