package org.carrel.feature.pools.engine.ec2;

import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.carrel.feature.pools.model.PoolEvent.Refusal;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkException;

/// Classifies and describes EC2 errors for a pool. Source: EC2 API reference, "Error codes for the Amazon EC2 API".
final class Ec2Errors {
    private static final Set<String> THROTTLED = Set.of(
            "RequestLimitExceeded",
            "Throttling",
            "ThrottlingException",
            "RequestThrottled",
            "Client.RequestLimitExceeded");

    /// The capacity errors, which clear over time or when other machines terminate.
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

    private static final Set<String> TRANSIENT =
            Set.of("RequestExpired", "Unavailable", "ServiceUnavailable", "InternalError", "InternalFailure");

    /// Finds the relevant error in the AWS SDK's message about missing credentials. That message lists every
    /// credential source that the SDK tried. The pattern matches only a source that is configured but failed.
    private static final Pattern PROVIDER_FAILURE =
            Pattern.compile("(?:WebIdentityToken|Profile)CredentialsProvider\\([^:]*\\): "
                    + "(?!Either the environment variable|Profile file contained no credentials)"
                    + "(.{1,500}?), \\w+CredentialsProvider\\(");

    private Ec2Errors() {}

    /// Returns whether a launch failed because its client token belongs to a terminated instance. EC2 reports this
    /// error for as long as it remembers the token.
    static boolean isTerminated(SdkException failed) {
        return failed instanceof AwsServiceException serviceError
                && code(serviceError).equals("IdempotentInstanceTerminated");
    }

    static Refusal classify(SdkException failed) {
        if (failed instanceof AwsServiceException serviceError) {
            String code = code(serviceError);
            if (code.equals("IdempotentParameterMismatch")) return Refusal.OTHERWISE;
            if (CAPACITY.contains(code)) return Refusal.CAPACITY;
            if (THROTTLED.contains(code) || serviceError.isThrottlingException()) return Refusal.THROTTLED;
            return serviceError.statusCode() >= 500 || TRANSIENT.contains(code)
                    ? Refusal.UNANSWERED
                    : Refusal.IMPOSSIBLE;
        }
        // Without credentials, the request was never sent.
        boolean lacksCredentials =
                failed instanceof SdkClientException && describe(failed).contains("credentials");
        return lacksCredentials ? Refusal.IMPOSSIBLE : Refusal.UNANSWERED;
    }

    /// Returns whether the request was not sent because no credentials were found.
    private static boolean lacksCredentials(SdkException failed) {
        return failed instanceof SdkClientException
                && String.valueOf(failed.getMessage()).startsWith("Unable to load credentials");
    }

    private static String describeMissingCredentials(String message) {
        Matcher failure = PROVIDER_FAILURE.matcher(message.replaceAll("\\p{Cntrl}", " "));
        if (!failure.find())
            return "no credentials for EC2 were found; attach an IAM role to this machine,"
                    + " or start Carrel with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY";
        return failure.group(1).contains("the 'sso' service module")
                ? "the AWS profile uses single sign-on (sso), which Carrel does not"
                        + " support; set AWS_PROFILE to a profile that has `role_arn` or"
                        + " access keys. Alternatively, attach an IAM role to this machine"
                : "could not load credentials from the AWS configuration: " + failure.group(1);
    }

    private static String code(AwsServiceException serviceError) {
        if (serviceError.awsErrorDetails() == null
                || serviceError.awsErrorDetails().errorCode() == null) return "";
        return serviceError.awsErrorDetails().errorCode();
    }

    /// Returns a one-line description of the error, without request IDs.
    static String describe(SdkException failed) {
        if (lacksCredentials(failed)) return describeMissingCredentials(String.valueOf(failed.getMessage()));
        String message = failed instanceof AwsServiceException serviceError
                        && !code(serviceError).isEmpty()
                ? code(serviceError) + ": " + serviceError.awsErrorDetails().errorMessage()
                : String.valueOf(failed.getMessage());
        return message.replaceAll("\\p{Cntrl}", " ");
    }
}
