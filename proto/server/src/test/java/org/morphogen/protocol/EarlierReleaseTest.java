package org.morphogen.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumValueDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.DescriptorProtos.MethodDescriptorProto;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import com.google.protobuf.Descriptors.FileDescriptor;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.morphogen.protocol.v1.ChangeListId;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.DescribeJoinRequest;
import org.morphogen.protocol.v1.FetchBlockRequest;
import org.morphogen.protocol.v1.FetchRequest;
import org.morphogen.protocol.v1.GetReadinessRequest;
import org.morphogen.protocol.v1.HoldRequest;
import org.morphogen.protocol.v1.HoldRoundRequest;
import org.morphogen.protocol.v1.PartyStatus;
import org.morphogen.protocol.v1.QueryRequest;
import org.morphogen.protocol.v1.RosterRecord;
import org.morphogen.protocol.v1.SharedRequest;

/**
 * Processes of the supported releases and of this version work together. So whatever they can say is still there, with
 * the same numbers and forms. New fields and calls may be added.
 */
class EarlierReleaseTest {
    @ParameterizedTest
    @ValueSource(strings = "0.8.0")
    void everythingThatAReleaseSaysHasTheSameForm(String release) throws IOException {
        Map<String, String> then;
        try (InputStream in = Objects.requireNonNull(
                EarlierReleaseTest.class.getResourceAsStream("/releases/" + release + ".protoset"))) {
            then = forms(FileDescriptorSet.parseFrom(in).getFileList());
        }

        // Only a supervisor made this call, to its own machine's coordinator, which runs the same release.
        then = Maps.filterKeys(then, name -> !name.matches(".*\\W(ListFallbacks|Fallback \\d|FallbackList \\d)"));

        assertThat(then).hasSizeGreaterThan(100);
        assertThat(forms(files())).containsAllEntriesOf(then);
    }

    @Test
    void aRecordCoversEveryFileOfTheProtocol() throws IOException {
        try (Stream<Path> own = Files.list(Path.of("src/main/protobuf/morphogen/v1"));
                Stream<Path> shared = Files.list(Path.of("../src/main/protobuf/morphogen/v1"))) {
            Stream<Path> sources = Stream.concat(own, shared);
            assertThat(files().stream().map(FileDescriptorProto::getName))
                    .containsExactlyInAnyOrderElementsOf(sources.map(file -> "morphogen/v1/" + file.getFileName())
                            .toList());
        }
    }

    /** Records this version's protocol. CONTRIBUTING.md says when. */
    @Test
    @EnabledIfSystemProperty(named = "record.release", matches = ".+")
    @Tag("record")
    void record() throws IOException {
        Path file = Path.of("../src/test/resources/releases/" + System.getProperty("record.release") + ".protoset");
        Files.write(
                file, FileDescriptorSet.newBuilder().addAllFile(files()).build().toByteArray());
    }

    private static List<FileDescriptorProto> files() {
        return Stream.of(
                        QueryRequest.getDescriptor(),
                        DescribeJoinRequest.getDescriptor(),
                        GetReadinessRequest.getDescriptor(),
                        RosterRecord.getDescriptor(),
                        ChangeListId.getDescriptor(),
                        ClusterView.getDescriptor(),
                        PartyStatus.getDescriptor(),
                        HoldRequest.getDescriptor(),
                        SharedRequest.getDescriptor(),
                        FetchRequest.getDescriptor(),
                        FetchBlockRequest.getDescriptor(),
                        HoldRoundRequest.getDescriptor())
                .flatMap(message -> withImports(message.getFile()))
                .distinct()
                .map(FileDescriptor::toProto)
                .filter(file -> file.getPackage().startsWith("morphogen"))
                .toList();
    }

    private static Stream<FileDescriptor> withImports(FileDescriptor file) {
        return Stream.concat(Stream.of(file), file.getDependencies().stream().flatMap(EarlierReleaseTest::withImports));
    }

    /** Returns how each field, value and call looks on the wire, by its name. */
    private static Map<String, String> forms(List<FileDescriptorProto> files) {
        Map<String, String> forms = new TreeMap<>();
        for (FileDescriptorProto file : files) {
            file.getMessageTypeList().forEach(message -> addMessage(forms, file.getPackage(), message));
            file.getEnumTypeList().forEach(type -> addEnum(forms, file.getPackage(), type));
            for (ServiceDescriptorProto service : file.getServiceList()) {
                for (MethodDescriptorProto call : service.getMethodList()) {
                    forms.put(
                            file.getPackage() + "." + service.getName() + "/" + call.getName(),
                            call.getInputType() + " " + call.getClientStreaming() + " " + call.getOutputType() + " "
                                    + call.getServerStreaming());
                }
            }
        }
        return forms;
    }

    private static void addMessage(Map<String, String> forms, String parent, DescriptorProto message) {
        String name = parent + "." + message.getName();
        for (FieldDescriptorProto field : message.getFieldList()) {
            forms.put(
                    name + " " + field.getNumber(),
                    field.getType() + " " + field.getTypeName() + " " + field.getLabel());
        }
        message.getNestedTypeList().forEach(nested -> addMessage(forms, name, nested));
        message.getEnumTypeList().forEach(nested -> addEnum(forms, name, nested));
    }

    private static void addEnum(Map<String, String> forms, String parent, EnumDescriptorProto type) {
        for (EnumValueDescriptorProto value : type.getValueList()) {
            forms.put(parent + "." + type.getName() + " " + value.getNumber(), value.getName());
        }
    }
}
