package org.carrel.feature.pools.engine.ec2;

import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.carrel.feature.pools.model.PoolEvent.Refusal;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkException;

/// What EC2's errors mean for a pool. Source: EC2 API reference, "Error codes for the Amazon EC2 API".
final class Ec2Errors {
    private static final Set<String> THROTTLED = Set.of(
            "RequestLimitExceeded",
            "Throttling",
            "ThrottlingException",
            "RequestThrottled",
            "Client.RequestLimitExceeded");

    /// what passes by itself, or when other machines end
    private static final Set<String> CAPACITY = Set.of(
            "InsufficientInstanceCapacity",
            "InsufficientHostCapacity",
            "InsufficientReservedInstanceCapacity",
            "InsufficientCapacity",
            "InsufficientFreeAddressesInSubnet",
            "InsufficientVolumeCapacity",
            "InstanceLimitExceeded",
            "VcpuLimitExceeded",
            "VolumeLimitExceeded",
            "MaxSpotInstanceCountExceeded",
            "SpotMaxPriceTooLow");

    private static final Set<String> PASSING =
            Set.of("RequestExpired", "Unavailable", "ServiceUnavailable", "InternalError", "InternalFailure");

    /// Of all places that were looked at, one that isn't empty and gave nothing all the same.
    private static final Pattern GAP = Pattern.compile("(?:WebIdentityToken|Profile)CredentialsProvider\\([^:]*\\): "
            + "(?!Either the environment variable|Profile file contained no credentials)"
            + "(.{1,500}?), \\w+CredentialsProvider\\(");

    private Ec2Errors() {}

    /// The token's machine has ended. EC2 says so for as long as it remembers the token.
    static boolean isOver(SdkException failed) {
        return failed instanceof AwsServiceException told && code(told).equals("IdempotentInstanceTerminated");
    }

    static Refusal of(SdkException failed) {
        if (failed instanceof AwsServiceException told) {
            String code = code(told);
            if (code.equals("IdempotentParameterMismatch")) return Refusal.OTHERWISE;
            if (CAPACITY.contains(code)) return Refusal.CAPACITY;
            if (THROTTLED.contains(code) || told.isThrottlingException()) return Refusal.THROTTLED;
            return told.statusCode() >= 500 || PASSING.contains(code) ? Refusal.UNANSWERED : Refusal.IMPOSSIBLE;
        }
        // nothing was sent
        boolean isUnsigned =
                failed instanceof SdkClientException && words(failed).contains("credentials");
        return isUnsigned ? Refusal.IMPOSSIBLE : Refusal.UNANSWERED;
    }

    /// Nothing was sent.
    private static boolean isUnsigned(SdkException failed) {
        return failed instanceof SdkClientException
                && String.valueOf(failed.getMessage()).startsWith("Unable to load credentials");
    }

    private static String unsigned(String said) {
        Matcher gap = GAP.matcher(said.replaceAll("\\p{Cntrl}", " "));
        if (!gap.find())
            return "no credentials for EC2 were found; attach an IAM role to this machine,"
                    + " or start Carrel with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY";
        return gap.group(1).contains("the 'sso' service module")
                ? "the AWS profile uses single sign-on (sso), which Carrel does not"
                        + " support; set AWS_PROFILE to a profile that has `role_arn` or"
                        + " access keys. Alternatively, attach an IAM role to this machine"
                : "could not load credentials from the AWS configuration: " + gap.group(1);
    }

    private static String code(AwsServiceException told) {
        if (told.awsErrorDetails() == null || told.awsErrorDetails().errorCode() == null) return "";
        return told.awsErrorDetails().errorCode();
    }

    /// For people: one line, without request ids.
    static String words(SdkException failed) {
        if (isUnsigned(failed)) return unsigned(String.valueOf(failed.getMessage()));
        String said = failed instanceof AwsServiceException told && !code(told).isEmpty()
                ? code(told) + ": " + told.awsErrorDetails().errorMessage()
                : String.valueOf(failed.getMessage());
        return said.replaceAll("\\p{Cntrl}", " ");
    }
}
