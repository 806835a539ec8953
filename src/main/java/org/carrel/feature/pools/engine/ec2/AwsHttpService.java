package org.carrel.feature.pools.engine.ec2;

import org.carrel.base.file.CaFile;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.http.SdkHttpService;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;

/// Makes all HTTP clients of the AWS SDK trust this node's certificate authorities. This includes the client that the
/// SDK creates internally to assume an IAM role.
public final class AwsHttpService implements SdkHttpService {
    static void install() {
        System.getProperties()
                .putIfAbsent(SdkSystemSetting.SYNC_HTTP_SERVICE_IMPL.property(), AwsHttpService.class.getName());
    }

    @Override
    public UrlConnectionHttpClient.Builder createHttpClientBuilder() {
        return UrlConnectionHttpClient.builder().tlsTrustManagersProvider(CaFile::ofMachine);
    }
}
