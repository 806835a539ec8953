package org.carrel.cluster.trust;

import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Set;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.carrel.domain.Defaults;
import org.carrel.domain.machine.NodeId;

/// Creates a cluster's X.509 certificates (RFC 5280).
///
/// The CA certificate has the subject `CN=<cluster>` and is valid for 20 years. It can sign only node certificates
/// (path length 0). Since version 0.11, its alternative name `urn:carrel:defaults:<version>` gives the cluster's
/// [Defaults].
///
/// A node certificate has the subject `CN=<node id>,O=<cluster>` and is valid for 90 days. It authenticates the node as
/// both server and client, and has these alternative names:
///
/// - `urn:carrel:node:<node id>`
/// - `urn:carrel:role:<role>` for each current role
/// - `urn:carrel:invited:<role>` for each role that the node's join token allowed, which the node may request on
///   renewal
///
/// Certificates are backdated by a day, because a small machine's clock is wrong until it has contacted a time server.
final class Certificates {
    static final String NODE_NAME = "urn:carrel:node:";
    static final String ROLE_NAME = "urn:carrel:role:";
    static final String INVITED_NAME = "urn:carrel:invited:";
    static final String DEFAULTS_NAME = "urn:carrel:defaults:";
    static final Duration NODE_VALIDITY = Duration.ofDays(90);
    private static final Duration CLUSTER_VALIDITY = Duration.ofDays(20 * 365);
    private static final Duration BACKDATING = Duration.ofDays(1);
    private static final SecureRandom RANDOM = new SecureRandom();

    private Certificates() {}

    static KeyPair newKeys() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            return generator.generateKeyPair();
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException(impossible); // Every Java runtime supports P-256.
        }
    }

    static X509Certificate ofCluster(ClusterName cluster, Defaults defaults, KeyPair keys, Instant now)
            throws IOException {
        X500Principal name = new X500Principal("CN=" + cluster);
        var builder = new JcaX509v3CertificateBuilder(
                name, serial(), at(now.minus(BACKDATING)), at(now.plus(CLUSTER_VALIDITY)), name, keys.getPublic());
        builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(0));
        builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
        builder.addExtension(
                Extension.subjectAlternativeName,
                false,
                new GeneralNames(
                        new GeneralName(GeneralName.uniformResourceIdentifier, DEFAULTS_NAME + defaults.version())));
        return sign(builder, keys.getPrivate());
    }

    /// Creates a certificate that no authority has signed, such as that of a [PinnedServerKey].
    static X509Certificate selfSigned(KeyPair keys, Instant now) throws IOException {
        X500Principal name = new X500Principal("CN=carrel");
        var builder = new JcaX509v3CertificateBuilder(
                name, serial(), at(now.minus(BACKDATING)), at(now.plus(CLUSTER_VALIDITY)), name, keys.getPublic());
        return sign(builder, keys.getPrivate());
    }

    /// Creates the certificate of a node that has the cluster's private key.
    static X509Certificate ofNode(ClusterKey issuer, NodeId node, Set<Role> roles, PublicKey key, Instant now)
            throws IOException {
        return ofNode(issuer, node, roles, key, now.minus(BACKDATING), now.plus(NODE_VALIDITY));
    }

    /// Creates the certificate of a node that joined with a token. Such a node does not have the cluster's private
    /// key.
    static X509Certificate ofInvited(ClusterKey issuer, Peer invited, PublicKey key, Instant now) throws IOException {
        GeneralNames names = names(invited.node(), invited.roles(), invited.invitedFor());
        return ofNode(issuer, invited.node(), names, key, now.minus(BACKDATING), now.plus(NODE_VALIDITY));
    }

    static X509Certificate ofNode(
            ClusterKey issuer, NodeId node, Set<Role> roles, PublicKey key, Instant notBefore, Instant notAfter)
            throws IOException {
        return ofNode(issuer, node, names(node, roles, Set.of()), key, notBefore, notAfter);
    }

    private static X509Certificate ofNode(
            ClusterKey issuer, NodeId node, GeneralNames names, PublicKey key, Instant notBefore, Instant notAfter)
            throws IOException {
        var builder = new JcaX509v3CertificateBuilder(
                issuer.certificate().getSubjectX500Principal(),
                serial(),
                at(notBefore),
                at(notAfter),
                new X500Principal("CN=" + node + ",O=" + issuer.cluster()),
                key);
        builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
        builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
        builder.addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(new KeyPurposeId[] {
            KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth
        }));
        builder.addExtension(Extension.subjectAlternativeName, false, names);
        return sign(builder, issuer.key());
    }

    private static GeneralNames names(NodeId node, Set<Role> roles, Set<Role> invitedFor) {
        List<GeneralName> names = new ArrayList<>();
        names.add(new GeneralName(GeneralName.uniformResourceIdentifier, NODE_NAME + node));
        for (Role role : roles)
            names.add(new GeneralName(GeneralName.uniformResourceIdentifier, ROLE_NAME + role.word()));
        for (Role role : invitedFor)
            names.add(new GeneralName(GeneralName.uniformResourceIdentifier, INVITED_NAME + role.word()));
        return new GeneralNames(names.toArray(GeneralName[]::new));
    }

    private static X509Certificate sign(JcaX509v3CertificateBuilder builder, PrivateKey key) throws IOException {
        try {
            return new JcaX509CertificateConverter()
                    .getCertificate(builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(key)));
        } catch (GeneralSecurityException | OperatorCreationException broken) {
            throw new IOException("could not sign a certificate: " + broken.getMessage(), broken);
        }
    }

    private static BigInteger serial() {
        return new BigInteger(120, RANDOM).add(BigInteger.ONE);
    }

    private static Date at(Instant instant) {
        return Date.from(instant);
    }
}
