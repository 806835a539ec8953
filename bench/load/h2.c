/* load h2: the closed loop of http.c in HTTP/2, by nghttp2. Every stream that ends is followed by one to the next route.
 *
 *   --to HOST:PORT --tls CERTIFICATE --routes FILE --connections N --streams N [--seconds S] [--cpu PID,PID --ours PID,PID]
 *
 * It asks for --path (default: 1k) with the same headers, and checks the same: 200, one Content-Length, the origin's mark, the body.
 */
#define _GNU_SOURCE
#include "load.h"
#include <ctype.h>
#include <errno.h>
#include <nghttp2/nghttp2.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>

enum { MAX_FIELDS = 20, WINDOW_BYTES = 15 << 20 /* a connection's, as Chromium sets it */ };

typedef struct { nghttp2_nv fields[MAX_FIELDS]; size_t count; char mark; } Prepared;
typedef struct { Wire wire; nghttp2_session *session; } Connection;
typedef struct { Body body; int ok, lengths; uint64_t since; } Stream;

static Prepared *prepared;
static size_t wanted;
static int routes, next_route, ended;
static uint64_t asked, answered;
static Histogram histogram;

static void put(Prepared *request, const char *name, const char *value) {
    if (request->count == MAX_FIELDS) die("a request has more than %d headers", MAX_FIELDS);
    request->fields[request->count++] = (nghttp2_nv){(uint8_t *)name, (uint8_t *)value, strlen(name), strlen(value),
        NGHTTP2_NV_FLAG_NO_COPY_NAME | NGHTTP2_NV_FLAG_NO_COPY_VALUE};
}

/* The request of HTTP/1.1, said anew: RFC 9113, 8.2 and 8.3.1. */
static void prepare(Prepared *request, const Route *route, const char *name) {
    char text[MAX_HEAD], *path, *rest;
    request_for(route, "/", "", text, sizeof text);
    if (asprintf(&path, "%s/%s", route->prefix, name) < 0) die("out of memory");
    put(request, ":method", "GET");
    put(request, ":authority", route->host);
    put(request, ":scheme", "https");
    put(request, ":path", path);
    strtok_r(strdup(text), "\r\n", &rest);
    for (char *line; (line = strtok_r(NULL, "\r\n", &rest));) {
        char *at = line;
        for (; *at != ':'; at++) *at = (char)tolower(*at);
        *at = 0;
        if (strcmp(line, "host") != 0) put(request, line, at + 2);
    }
    request->mark = (char)route->mark;
}

static void ask(nghttp2_session *session, Stream *stream) {
    Prepared *next = &prepared[next_route = (next_route + 1) % routes];
    *stream = (Stream){.body = {.wanted = wanted, .mark = next->mark}, .since = now_ns()};
    if (nghttp2_submit_request(session, NULL, next->fields, next->count, NULL, stream) < 0) die("no more streams");
    asked++;
}

static int on_header(nghttp2_session *session, const nghttp2_frame *frame, const uint8_t *name, size_t name_length,
    const uint8_t *value, size_t value_length, uint8_t flags, void *context) {
    (void)name_length, (void)value_length, (void)flags, (void)context;
    Stream *stream = nghttp2_session_get_stream_user_data(session, frame->hd.stream_id);
    if (strcmp((char *)name, ":status") == 0 && !(stream->ok = strcmp((char *)value, "200") == 0)) die("status %s", value);
    if (strcmp((char *)name, "content-length") == 0) stream->lengths++; /* nghttp2 holds the body to its value */
    return 0;
}

static int on_data(nghttp2_session *session, uint8_t flags, int32_t id, const uint8_t *part, size_t length, void *context) {
    (void)flags, (void)context;
    Stream *stream = nghttp2_session_get_stream_user_data(session, id);
    if (!take_body(&stream->body, (const char *)part, length)) die("wrong body in stream %d", id);
    return 0;
}

static int on_close(nghttp2_session *session, int32_t id, uint32_t error, void *context) {
    (void)context;
    Stream *stream = nghttp2_session_get_stream_user_data(session, id);
    if (error) die("stream %d was reset: %s", id, nghttp2_http2_strerror(error));
    if (!stream->ok || stream->lengths != 1 || stream->body.read != wanted) die("wrong answer in stream %d", id);
    note(&histogram, (now_ns() - stream->since) / 1000);
    answered++;
    if (!ended) ask(session, stream);
    return 0;
}

/* All that is due in one record. */
static void flush(Connection *connection) {
    static uint8_t out[1 << 18];
    size_t held = 0;
    const uint8_t *frame;
    for (ssize_t length; (length = nghttp2_session_mem_send(connection->session, &frame)) != 0; held += (size_t)length) {
        if (length < 0 || held + (size_t)length > sizeof out) die("could not make frames");
        memcpy(out + held, frame, (size_t)length);
    }
    if (held && !wire_send(&connection->wire, out, held)) die("could not send");
}

static void turn(Connection *connection) {
    static uint8_t in[1 << 20];
    ssize_t got = wire_read(&connection->wire, in, sizeof in);
    if (got < 0 && (errno == EAGAIN || errno == EINTR)) return;
    if (got <= 0) die("the proxy closed a connection");
    ssize_t used = nghttp2_session_mem_recv(connection->session, in, (size_t)got);
    if (used != got) die("not HTTP/2: %s", nghttp2_strerror((int)used));
    flush(connection);
}

static void dial(Connection *connection, const char *to, int epoll) {
    nghttp2_session_callbacks *callbacks;
    nghttp2_session_callbacks_new(&callbacks);
    nghttp2_session_callbacks_set_on_header_callback(callbacks, on_header);
    nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks, on_data);
    nghttp2_session_callbacks_set_on_stream_close_callback(callbacks, on_close);
    nghttp2_session_client_new(&connection->session, callbacks, NULL);
    nghttp2_session_callbacks_del(callbacks);
    nghttp2_submit_settings(connection->session, 0, &(nghttp2_settings_entry){NGHTTP2_SETTINGS_ENABLE_PUSH, 0}, 1);
    nghttp2_session_set_local_window_size(connection->session, 0, 0, WINDOW_BYTES);
    connection->wire = wire_to(0, to);
    nonblocking(connection->wire.fd);
    watch(epoll, EPOLL_CTL_ADD, connection->wire.fd, EPOLLIN, connection);
    flush(connection);
}

int h2_load(int argc, char **argv) {
    long n = number(argc, argv, "--connections", 8), each = number(argc, argv, "--streams", 8);
    if (!option(argc, argv, "--tls", NULL)) die("h2 needs --tls CERTIFICATE");
    Route *all = read_routes(option(argc, argv, "--routes", NULL), &routes);
    prepared = calloc((size_t)routes, sizeof *prepared);
    for (int i = 0; i < routes; i++) prepare(&prepared[i], &all[i], option(argc, argv, "--path", "1k"));
    wanted = expect_body(option(argc, argv, "--expect", NULL), 1024);
    int epoll = epoll_create1(EPOLL_CLOEXEC);
    Connection *connections = calloc((size_t)n, sizeof *connections);
    Stream *streams = calloc((size_t)(n * each), sizeof *streams);
    for (long i = 0; i < n; i++) dial(&connections[i], option(argc, argv, "--to", "127.0.0.1:8080"), epoll);

    Clock clock = begin(option(argc, argv, "--cpu", ""), option(argc, argv, "--ours", ""));
    uint64_t stop = clock.begun + (uint64_t)number(argc, argv, "--seconds", 2) * 1000000000u;
    for (long i = 0; i < n * each; i++) ask(connections[i % n].session, &streams[i]);
    for (long i = 0; i < n; i++) flush(&connections[i]);
    struct epoll_event events[MAX_EVENTS];
    while (answered < asked) {
        int ready = epoll_wait(epoll, events, MAX_EVENTS, PATIENCE_S * 1000);
        if (ready == 0) die("no answer for %d s", PATIENCE_S);
        for (int i = 0; i < ready; i++) turn(events[i].data.ptr);
        ended = now_ns() > stop;
    }
    Spent used = spent(&clock);
    printf("{\"test\":\"http\",\"connections\":%ld,\"streams\":%ld,\"requests\":%llu,\"seconds\":%.3f,\"cpu_s\":%.2f,"
           "\"load_cpu_s\":%.2f,\"others_s\":%.2f,\"p50_us\":%llu,\"p99_us\":%llu}\n",
        n, each, (unsigned long long)answered, used.seconds, used.proxy, used.ours, used.others,
        (unsigned long long)quantile(&histogram, .5), (unsigned long long)quantile(&histogram, .99));
    return 0;
}
