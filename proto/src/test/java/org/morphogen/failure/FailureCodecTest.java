package org.morphogen.failure;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.rpc.ErrorInfo;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.morphogen.protocol.v1.Failure;

final class FailureCodecTest {
    private static final Map<String, String> FACTS = Map.of("epoch", "17", "window", "3..17");

    @ParameterizedTest
    @EnumSource(FailureReason.class)
    void everyReasonComesBackFromAStatus(FailureReason reason) {
        StatusRuntimeException status =
                FailureCodec.toStatus(reason.because("It is so.").with(FACTS));

        MorphogenException back = FailureCodec.fromStatus("node n", status);

        assertThat(status.getStatus().getCode()).isEqualTo(reason.code());
        assertThat(back.reason()).isEqualTo(reason);
        assertThat(back.facts()).isEqualTo(FACTS);
        assertThat(back).hasMessage("node n: It is so.").hasCause(status);
        assertThat(back.explain()).isEqualTo("node n: It is so. " + reason.advice());
    }

    @ParameterizedTest
    @EnumSource(value = FailureReason.class, mode = EnumSource.Mode.EXCLUDE, names = "PROOF_INVALID")
    void everyReasonComesBackFromAMessage(FailureReason reason) {
        Failure message = FailureCodec.toMessage(reason.because("It is so.").with(FACTS));

        MorphogenException back = FailureCodec.fromMessage("node n", message);

        assertThat(back.reason()).isEqualTo(reason);
        assertThat(back.facts()).isEqualTo(FACTS);
        assertThat(back).hasMessage("node n: It is so.");
    }

    @Test
    void aLostNetworkIsNotBlamedOnTls() {
        Map.of(
                        new IOException("recvAddress(..) failed: Connection reset by peer"), "it was reset",
                        new SocketException("Network is unreachable"), "is online",
                        new UnknownHostException("party.example"), "is offline")
                .forEach((cause, words) -> assertThat(FailureCodec.fromStatus(
                                "Party 0",
                                Status.UNAVAILABLE
                                        .withDescription("io exception")
                                        .withCause(cause)
                                        .asRuntimeException()))
                        .hasMessageContaining(words)
                        .hasMessageNotContaining("TLS"));
    }

    @Test
    void noServerCanClaimThatAProofIsInvalid() {
        Failure message = FailureCodec.toMessage(FailureReason.PROOF_INVALID.because("It is so."));

        assertThat(FailureCodec.fromMessage("node n", message).reason()).isEqualTo(FailureReason.INTERNAL);
    }

    @ParameterizedTest
    @EnumSource(FailureReason.class)
    void everyReasonHasAdviceAndAStatusThatFails(FailureReason reason) {
        assertThat(reason.advice()).endsWith(".");
        assertThat(reason.code()).isNotEqualTo(Status.Code.OK);
        assertThat(FailureReason.named(reason.name())).contains(reason);
    }

    @Test
    void anUnknownReasonIsADefect() {
        assertThat(FailureReason.named("SHY")).isEmpty();
        assertThat(FailureReason.named("")).isEmpty();
        assertThat(FailureCodec.fromMessage(
                                "n", Failure.newBuilder().setReason("SHY").build())
                        .reason())
                .isEqualTo(FailureReason.INTERNAL);
    }

    @ParameterizedTest
    @CsvSource({
        "UNAVAILABLE, UNAVAILABLE",
        "CANCELLED, UNAVAILABLE",
        "ABORTED, UNAVAILABLE",
        "DEADLINE_EXCEEDED, DEADLINE_PASSED",
        "RESOURCE_EXHAUSTED, BUSY",
        "PERMISSION_DENIED, NOT_ALLOWED",
        "UNAUTHENTICATED, NOT_ALLOWED",
        "INVALID_ARGUMENT, REQUEST_INVALID",
        "NOT_FOUND, REQUEST_INVALID",
        "UNIMPLEMENTED, RELEASE_TOO_OLD",
        "UNKNOWN, INTERNAL",
        "DATA_LOSS, INTERNAL"
    })
    void aForeignStatusBecomesTheNearestReason(Status.Code code, FailureReason reason) {
        MorphogenException failure =
                FailureCodec.fromStatus("n", code.toStatus().asRuntimeException());

        assertThat(failure.reason()).isEqualTo(reason);
        assertThat(failure).hasMessage("n: " + code);
    }

    @Test
    void aForeignErrorInfoIsIgnored() {
        ErrorInfo foreign = ErrorInfo.newBuilder()
                .setDomain("example.org")
                .setReason(FailureReason.STALE_TERM.name())
                .build();
        MorphogenException failure = FailureCodec.fromStatus("n", withDetail(Any.pack(foreign)));

        assertThat(failure.reason()).isEqualTo(FailureReason.REQUEST_INVALID);
        assertThat(failure.facts()).isEmpty();
    }

    @Test
    void brokenDetailsDoNotHideTheFailure() {
        Any broken = Any.pack(ErrorInfo.getDefaultInstance()).toBuilder()
                .setValue(ByteString.copyFrom(new byte[] {-1, -1, -1}))
                .build();
        Metadata garbage = new Metadata();
        garbage.put(
                Metadata.Key.of("grpc-status-details-bin", Metadata.BINARY_BYTE_MARSHALLER), new byte[] {-1, -1, 7});

        assertThat(FailureCodec.fromStatus("n", withDetail(broken)).reason()).isEqualTo(FailureReason.REQUEST_INVALID);
        assertThat(FailureCodec.fromStatus("n", Status.NOT_FOUND.asRuntimeException(garbage))
                        .reason())
                .isEqualTo(FailureReason.REQUEST_INVALID);
    }

    @Test
    void anythingElseThatIsThrownIsADefect() {
        MorphogenException known = FailureReason.BUSY.because("It is so.");

        assertThat(FailureCodec.fromStatus("n", new IllegalStateException("x")).reason())
                .isEqualTo(FailureReason.INTERNAL);
        assertThat(FailureCodec.fromStatus("n", known)).isSameAs(known);
    }

    @Test
    void textFromElsewhereIsShortAndPrintable() {
        Failure wild = Failure.newBuilder()
                .setReason("BUSY")
                .setMessage("a\u0000b\u001b[2J\nc\u202Ed\u2028e" + "x".repeat(1_000_000))
                .putFacts("k\n", "v\r\u0007")
                .putFacts("zz", "x".repeat(1_000_000))
                .build();

        MorphogenException failure = FailureCodec.fromMessage("n", wild);

        assertThat(failure.getMessage())
                .startsWith("n: a b [2J c d e")
                .hasSizeLessThan(1100)
                .endsWith("...");
        assertThat(failure.facts()).containsExactlyEntriesOf(Map.of("k ", "v  "));
    }

    @Test
    void textThatIsSentIsShort() {
        Map<String, String> facts = new HashMap<>();
        for (int i = 0; i < 10_000; i++) {
            facts.put("fact-" + i, "value");
        }
        MorphogenException failure =
                FailureReason.BUSY.because("\u4e16".repeat(10_000)).with(facts);

        assertThat(FailureCodec.toMessage(failure).getSerializedSize()).isLessThan(6000);
        assertThat(FailureCodec.toMessage(failure).getFactsMap()).isNotEmpty();
        assertThat(FACTS)
                .containsAllEntriesOf(
                        FailureCodec.toMessage(FailureReason.BUSY.because("x").with(FACTS))
                                .getFactsMap());
    }

    private static StatusRuntimeException withDetail(Any detail) {
        return StatusProto.toStatusRuntimeException(com.google.rpc.Status.newBuilder()
                .setCode(Status.Code.NOT_FOUND.value())
                .addDetails(detail)
                .build());
    }

    @Test
    void aCallThatTheOtherSideIsTooOldForSaysSo() {
        Throwable thrown = Status.UNIMPLEMENTED
                .withDescription("Method not found: morphogen.v1.AdminService/Plan")
                .asRuntimeException();

        assertThat(FailureCodec.fromStatus("Coordinator c", thrown).explain())
                .contains("too old for this call", "AdminService/Plan", "Upgrade")
                .doesNotContain("bug");
    }

    @Test
    void aRefusedConnectionIsNotBlamedOnTls() {
        Throwable thrown = Status.UNAVAILABLE
                .withDescription("io exception")
                .withCause(new ConnectException("Connection refused"))
                .asRuntimeException();

        assertThat(FailureCodec.fromStatus("Coordinator c", thrown).getMessage())
                .contains("nothing is listening there")
                .doesNotContain("TLS");
    }
}
