/* The bench's own tool: backend, load and clock in one small program. Linux only; needs OpenSSL 3 and nghttp2.
 *
 *   load serve  --unix PATH | --tcp PORT [--mark M]                   answers /1k /64k /1m /ws, see origin.c
 *   load http   --to HOST:PORT --routes FILE --path 1k ...            closed loop, see http.c
 *   load h2     --to HOST:PORT --tls CERTIFICATE --routes FILE ...    the same in HTTP/2, see h2.c
 *   load ws     --to HOST:PORT --routes FILE ...                      WebSocket echoes, or idle ones, see ws.c
 *   load qap    --to HOST:PORT --do eval|get|put|turns ...               questions to R in QAP, see qap.c
 *   load ready  --unix PATH | --tcp PORT --path P [-- COMMAND ...]    milliseconds until the first 200, see start.c
 *   load start  --to HOST:PORT --token T --app A                      the same through Carrel's API, see start.c
 *   load call   --to HOST:PORT --method M --path P ...                one plain request, body to stdout, see start.c
 *
 * http and h2 compare each body with a file after --expect FILE. --encodings LIST replaces their Accept-Encoding.
 * http, ws and call speak TLS after --tls CERTIFICATE, see wire.c.
 *
 * Measuring commands print one line of JSON. They exit with 1 when a single answer was wrong: a fast wrong answer is
 * not fast.
 */
#ifndef LOAD_H
#define LOAD_H
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

enum { MAX_EVENTS = 512, MAX_HEAD = 16 * 1024, FRAME_BYTES = 100, PATIENCE_S = 10 };

/* text.c: command line, time, CPU, sockets */
const char *option(int argc, char **argv, const char *name, const char *otherwise);
long number(int argc, char **argv, const char *name, long otherwise);
void die(const char *format, ...) __attribute__((noreturn, format(printf, 1, 2)));
uint64_t now_ns(void);
int listen_unix(const char *path);
int listen_tcp(int port);
int dial_unix(const char *path);
int dial_tcp(const char *host_port);
int dial_tcp_from(int neighbour, const char *host_port); /* from 127.0.0.(1 + neighbour); 0 is as usual */
void nonblocking(int fd);
int watch(int epoll, int op, int fd, uint32_t events, void *data);

/* wire.c */
typedef struct { int fd, resumes; struct ssl_st *tls; } Wire;
void wires_use_tls(const char *certificate_file, const char *alpn);
const char *wire_scheme(void);
Wire wire_to(int neighbour, const char *host_port); /* blocks until the handshake is done; see dial_tcp_from */
Wire wire_on(int fd, const Wire *earlier);          /* before its handshake, which must resume the earlier one's, if any */
int wire_shake(Wire *wire);                         /* @return 1 done, 0 waits for the other side, -1 failed */
ssize_t wire_read(Wire *wire, void *into, size_t room);      /* as read(2); a blocking one waits PATIENCE_S at most */
int wire_send(Wire *wire, const void *bytes, size_t length); /* @return whether all of it went */
void wire_close(Wire *wire);

/* user + system seconds of processes, as the kernel counts them: fields 14 and 15 of /proc/PID/stat, ended threads
 * included, children not. pids: comma-separated; empty gives 0. */
double cpu_seconds(const char *pids);

/* A measured stretch: what the proxy used, what backend and load used, and what strangers used meanwhile; all in
 * seconds. Strangers include time stolen by the machine's host. */
typedef struct { const char *proxy, *ours; double proxy_s, ours_s, machine_s; uint64_t begun; } Clock;
typedef struct { double seconds, proxy, ours, others, machine; } Spent;
Clock begin(const char *proxy, const char *ours);
Spent spent(const Clock *clock);

/* histogram.c: latencies in microseconds, 32 steps for each doubling: at most 3 % too high */
typedef struct { uint64_t count[40 * 32], total; } Histogram;
void note(Histogram *histogram, uint64_t us);
uint64_t quantile(const Histogram *histogram, double q);

/* websocket.c: RFC 6455 */
void accept_key(const char *key, size_t length, char out[29]);
/* writes header and payload, masked when mask is given; @return bytes written */
size_t put_frame(uint8_t *out, int opcode, const uint8_t *payload, size_t length, const uint8_t *mask);
typedef struct { int opcode; size_t header, length; const uint8_t *mask; } Frame;
/* @return 1 a whole frame lies in bytes, 0 more is needed, -1 not a frame we can bear */
int get_frame(const uint8_t *bytes, size_t available, Frame *frame);

/* routes.c: one line for each route: HOST PREFIX MARK COOKIE; PREFIX is "-" for none; COOKIE is "-" for none, "Bearer:TOKEN" for a token */
typedef struct { char *host, *prefix, *cookie; int mark; } Route;
Route *read_routes(const char *file, int *count);
extern const char *accepted_encodings;
/* a browser's request: about 390 bytes beside cookie and path */
size_t request_for(const Route *route, const char *path, const char *extra, char *out, size_t room);

/* origin.c: the body of an origin's answer, as it comes in. @return 0 when this part is wrong */
typedef struct { size_t wanted, read; char mark; } Body;
int take_body(Body *body, const char *part, size_t length);
/* Makes take_body compare with the file, if there is one. @return the length of a correct body */
size_t expect_body(const char *file, size_t otherwise);

int serve(int argc, char **argv);
int http_load(int argc, char **argv);
int h2_load(int argc, char **argv);
int ws_load(int argc, char **argv);
int qap_load(int argc, char **argv);
int ready(int argc, char **argv);
int start(int argc, char **argv);
int call(int argc, char **argv);
#endif
