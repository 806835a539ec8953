/* A connection to a proxy, in the clear or, after --tls CERTIFICATE, by TLS 1.3.
 *
 * One cipher of 1.3 and one group are offered, so that no proxy picks cheaper ones; every handshake is checked for them, and for
 * that very certificate.
 */
#define _GNU_SOURCE
#include "load.h"
#include <errno.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#define CIPHER "TLS_AES_128_GCM_SHA256"
enum { GROUP = NID_X25519 };

static SSL_CTX *context;
static X509 *certificate;
static const char *protocol;

void wires_use_tls(const char *file, const char *alpn) {
    FILE *in = fopen(file, "r");
    if (!in || !(certificate = PEM_read_X509(in, NULL, NULL, NULL))) die("no certificate in %s", file);
    fclose(in);
    protocol = alpn;
    const char *offer = strcmp(alpn, "h2") == 0 ? "\002h2\010http/1.1" : "\010http/1.1"; /* as browsers do */
    int group = GROUP;
    context = SSL_CTX_new(TLS_client_method());
    /* TLS 1.2 is offered as browsers do, or Undertow refuses HTTP/2; CIPHER exists in 1.3 only */
    if (!context || !SSL_CTX_set_cipher_list(context, "ECDHE+AESGCM") || !SSL_CTX_set_ciphersuites(context, CIPHER) ||
        !SSL_CTX_set1_groups(context, &group, 1) || SSL_CTX_set_alpn_protos(context, (const unsigned char *)offer, strlen(offer)) != 0)
        die("this OpenSSL has no TLS 1.3 with " CIPHER " and X25519");
    SSL_CTX_set_read_ahead(context, 1);
}

const char *wire_scheme(void) { return context ? "https" : "http"; }

Wire wire_on(int fd, const Wire *earlier) {
    Wire wire = {.fd = fd};
    if (fd < 0) return wire;
    struct timeval patience = {.tv_sec = PATIENCE_S};
    setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof patience);
    if (!context) return wire;
    wire.tls = SSL_new(context);
    SSL_set_fd(wire.tls, fd);
    SSL_set_connect_state(wire.tls);
    if (earlier) SSL_set_session(wire.tls, SSL_get_session(earlier->tls));
    wire.resumes = earlier != NULL;
    return wire;
}

static void check_handshake(const Wire *wire) {
    const unsigned char *chosen;
    unsigned length;
    SSL_get0_alpn_selected(wire->tls, &chosen, &length);
    if (strcmp(SSL_get_cipher_name(wire->tls), CIPHER) != 0) die("the cipher is %s", SSL_get_cipher_name(wire->tls));
    if (SSL_get_negotiated_group(wire->tls) != GROUP) die("the key exchange was not by X25519");
    if (X509_cmp(SSL_get0_peer_certificate(wire->tls), certificate) != 0) die("the certificate is another one");
    if (SSL_session_reused(wire->tls) != wire->resumes) die("a handshake was %s", wire->resumes ? "not resumed" : "resumed");
    if (length ? length != strlen(protocol) || memcmp(chosen, protocol, length) != 0 : strcmp(protocol, "http/1.1") != 0)
        die("the proxy does not speak %s", protocol);
}

int wire_shake(Wire *wire) {
    if (!wire->tls) return 1;
    int result = SSL_do_handshake(wire->tls);
    if (result != 1) return SSL_get_error(wire->tls, result) == SSL_ERROR_WANT_READ ? 0 : -1;
    check_handshake(wire);
    return 1;
}

Wire wire_to(int neighbour, const char *host_port) {
    Wire wire = wire_on(dial_tcp_from(neighbour, host_port), NULL);
    if (wire.fd < 0) die("can't connect to %s: %s", host_port, strerror(errno));
    if (wire_shake(&wire) != 1) die("no handshake with %s: %s", host_port, ERR_error_string(ERR_get_error(), NULL));
    return wire;
}

ssize_t wire_read(Wire *wire, void *into, size_t room) {
    if (!wire->tls) return read(wire->fd, into, room);
    size_t held = 0, got;
    /* what OpenSSL has read ahead wakes nobody again */
    while (SSL_read_ex(wire->tls, (char *)into + held, room - held, &got))
        if ((held += got) == room || !SSL_has_pending(wire->tls)) break;
    if (held) return (ssize_t)held;
    if (SSL_get_error(wire->tls, 0) != SSL_ERROR_WANT_READ) return 0;
    errno = EAGAIN;
    return -1;
}

int wire_send(Wire *wire, const void *bytes, size_t length) {
    return (wire->tls ? SSL_write(wire->tls, bytes, (int)length) : write(wire->fd, bytes, length)) == (ssize_t)length;
}

void wire_close(Wire *wire) {
    if (wire->tls) SSL_shutdown(wire->tls); /* without it OpenSSL takes its session for spoilt */
    SSL_free(wire->tls);
    if (wire->fd >= 0) close(wire->fd);
    ERR_clear_error();
    *wire = (Wire){.fd = -1};
}
