package org.carrel.feature.acme;

import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.time.Instant;
import java.util.Base64;
import java.util.Comparator;
import java.util.function.BinaryOperator;
import org.carrel.cluster.store.RecordType;

/// The replicated record of the key that identifies the cluster's account at one authority. If two gateways each create
/// a key, the older key wins, because an external account may allow only one registration.
/// @param privateKey the key in PKCS #8 and Base64
/// @param publicKey the key in X.509 and Base64
record AccountKey(Instant createdAt, String privateKey, String publicKey) {
    private static final int MAX_RECORDS = 200;
    static final RecordType<AccountKey> TYPE = RecordType.of(
            "acme-accounts",
            AccountKey.class,
            BinaryOperator.minBy(Comparator.comparing(AccountKey::createdAt).thenComparing(AccountKey::publicKey)),
            MAX_RECORDS);

    static AccountKey create(Instant now) throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        KeyPair keys = generator.generateKeyPair();
        Base64.Encoder base64 = Base64.getEncoder();
        return new AccountKey(
                now,
                base64.encodeToString(keys.getPrivate().getEncoded()),
                base64.encodeToString(keys.getPublic().getEncoded()));
    }

    KeyPair decode() throws GeneralSecurityException {
        KeyFactory keys = KeyFactory.getInstance("EC");
        Base64.Decoder base64 = Base64.getDecoder();
        return new KeyPair(
                keys.generatePublic(new X509EncodedKeySpec(base64.decode(publicKey))),
                keys.generatePrivate(new PKCS8EncodedKeySpec(base64.decode(privateKey))));
    }

    @Override
    public String toString() {
        return "account key of " + createdAt;
    }
}
