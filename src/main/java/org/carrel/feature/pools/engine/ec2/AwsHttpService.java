package org.carrel.feature.pools.engine.ec2;

import org.carrel.base.file.CaFile;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.http.SdkHttpService;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;

/// Makes all of the SDK's HTTP clients trust the machine's certificate authorities. This includes the client that the
/// SDK creates by itself to assume a role.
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
