#include "net/dns/name_query.hpp"

#include <algorithm>
#include <ares.h>
#include <arpa/nameser.h>
#include <array>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/post.hpp>
#include <climits>
#include <cstdlib>
#include <cstring>
#include <fstream>
#include <iterator>
#include <map>
#include <netdb.h>
#include <netinet/in.h>
#include <sstream>
#include <string>
#include <string_view>
#include <unistd.h>
#include <utility>
#include <vector>

#include "core/base/check.hpp"
#include "core/base/parse_integer.hpp"
#include "net/os/timer.hpp"

namespace net {

namespace {

// The search domains of resolv.conf(5). Recent versions of c-ares do not reveal those that they have read.

struct SearchList {
  std::vector<std::string> domains;
  int ndots = 1;  // A name with so many dots is first tried without a domain.

  void read_line(const std::string& line) {
    std::istringstream text(line.substr(0, line.find_first_of("#;")));
    std::string keyword;
    text >> keyword;
    const std::vector<std::string> values(std::istream_iterator<std::string>(text), {});
    if (values.empty()) return;
    if (keyword == "search") domains = values;
    if (keyword == "domain") domains = {values.front()};
    for (const auto& option : values) {
      if (keyword == "options" && option.starts_with("ndots:"))
        ndots = base::parse_integer<int>(option.substr(6)).value_or(ndots);
    }
  }
};

SearchList read_search_list(const std::string& resolv_conf) {
  SearchList list;
  std::array<char, HOST_NAME_MAX + 1> host{};
  ::gethostname(host.data(), host.size() - 1);
  if (const auto dot = std::ranges::find(host, '.'); dot != host.end())
    list.read_line(std::string("domain ") + std::next(dot));
  std::ifstream file(resolv_conf);
  for (std::string line; std::getline(file, line);) list.read_line(line);
  if (const char* domains = std::getenv("LOCALDOMAIN")) list.read_line(std::string("search ") + domains);
  if (const char* options = std::getenv("RES_OPTIONS")) list.read_line(std::string("options ") + options);
  return list;
}

// Returns the names to query for `name`, in order. This applies "search", "domain" and "ndots" of the file,
// the variables LOCALDOMAIN and RES_OPTIONS, and by default the domain of this machine's name.
std::vector<std::string> names_to_query(const std::string& name, const std::string& resolv_conf) {
  if (name.ends_with('.')) return {name};
  const auto list = read_search_list(resolv_conf);
  std::vector<std::string> names;
  for (const auto& domain : list.domains) {
    // "search ." means the bare name.
    if (domain != ".") names.push_back(name + "." + domain);
  }
  names.insert(std::ranges::count(name, '.') >= list.ndots ? names.begin() : names.end(), name);
  return names;
}

// The number of rounds through all name servers.
constexpr int kRounds = 4;

Addresses addresses_in(const unsigned char* reply, int bytes, int type) {
  Addresses addresses;
  if (type == ns_t_a) {
    std::array<ares_addrttl, 32> found;
    int count = found.size();
    if (ares_parse_a_reply(reply, bytes, nullptr, found.data(), &count) != ARES_SUCCESS) return {};
    for (int i = 0; i < count; ++i)
      addresses.push_back(boost::asio::ip::address_v4(ntohl(found[i].ipaddr.s_addr)));
  } else {
    std::array<ares_addr6ttl, 32> found;
    int count = found.size();
    if (ares_parse_aaaa_reply(reply, bytes, nullptr, found.data(), &count) != ARES_SUCCESS) return {};
    for (int i = 0; i < count; ++i) {
      boost::asio::ip::address_v6::bytes_type raw;
      std::memcpy(raw.data(), &found[i].ip6addr, raw.size());
      addresses.push_back(boost::asio::ip::address_v6(raw));
    }
  }
  return addresses;
}

// RFC 6761 §6.3: localhost is loopback and is not sent to a name server. A chroot may lack a hosts file.
bool is_localhost(std::string_view name) {
  if (name.ends_with('.')) name.remove_suffix(1);
  return name == "localhost" || name.ends_with(".localhost");
}

}  // namespace

boost::asio::ip::address address_of(const sockaddr& from) {
  boost::asio::ip::tcp::endpoint endpoint;
  std::memcpy(endpoint.data(), &from, from.sa_family == AF_INET ? sizeof(sockaddr_in) : sizeof(sockaddr_in6));
  return endpoint.address();
}

// c-ares invokes callbacks from within its functions, where its channel must not be destroyed. The callbacks
// therefore only store results, and process_results() handles them after c-ares has returned.
struct NameQuery::Impl : std::enable_shared_from_this<NameQuery::Impl> {
  struct Socket {
    // A socket that cannot be registered behaves like one that never gets a reply.
    Socket(boost::asio::io_context& io, int fd) : descriptor(io) {
      boost::system::error_code ignored;
      descriptor.assign(fd, ignored);
    }
    boost::asio::posix::stream_descriptor descriptor;
    std::array<bool, 2> wanted{};   // whether c-ares wants read and write readiness
    std::array<bool, 2> awaited{};  // whether that wait is pending
  };
  // The DNS question for one candidate name and one address family.
  struct Question {
    int type;
    bool answered = true;
    int status = ARES_SUCCESS;
    Addresses addresses = {};
  };

  Impl(boost::asio::io_context& loop, std::string host, Handlers callbacks)
      : io(loop), timer(loop), name(std::move(host)), handlers(std::move(callbacks)) {}

  void start(const ResolverSettings& settings);
  void read_hosts_file();
  void query_next_candidate();
  void process_results();
  void close();

  void watch(int fd, bool read, bool write);
  void await(const std::shared_ptr<Socket>& socket, int fd);
  void await_timeout();
  void process(int read_fd, int write_fd);

  boost::asio::io_context& io;
  Timer timer;
  std::string name;
  Handlers handlers;
  ares_channel channel = nullptr;
  std::map<int, std::shared_ptr<Socket>> sockets;
  std::vector<std::string> candidates;  // the name with each search domain; the last is tried next
  std::array<Question, 2> questions{Question{.type = ns_t_aaaa}, Question{.type = ns_t_a}};
  bool has_found = false;
  bool is_done = false;  // no further handler is called
};

void NameQuery::Impl::start(const ResolverSettings& settings) {
  ares_options options{};
  // The hosts file is the only built-in lookup of c-ares that is used.
  std::string lookups = "f", resolv_conf = settings.resolv_conf;
  options.lookups = lookups.data();
  options.resolvconf_path = resolv_conf.data();
  options.timeout = static_cast<int>(settings.timeout.count());
  options.tries = kRounds;
  options.udp_port = options.tcp_port = settings.port;
  options.sock_state_cb_data = this;
  options.sock_state_cb = [](void* self, int fd, int read, int write) {
    static_cast<Impl*>(self)->watch(fd, read != 0, write != 0);
  };
  const int status =
      ares_init_options(&channel, &options,
                        ARES_OPT_LOOKUPS | ARES_OPT_RESOLVCONF | ARES_OPT_TIMEOUTMS | ARES_OPT_TRIES |
                            ARES_OPT_UDP_PORT | ARES_OPT_TCP_PORT | ARES_OPT_SOCK_STATE_CB);
  if (status != ARES_SUCCESS) {
    channel = nullptr;
    is_done = true;
    return handlers.ended(ares_strerror(status));
  }
  read_hosts_file();
  // Each candidate is queried for both families together. With one search per family, c-ares could resolve
  // them in different domains, that is, to different machines.
  if (!has_found) candidates = names_to_query(name, resolv_conf);
  std::ranges::reverse(candidates);
  if (!is_done) process_results();
}

void NameQuery::Impl::read_hosts_file() {
  ares_addrinfo_hints hints{};
  hints.ai_flags = ARES_AI_NOSORT;
  hints.ai_family = AF_UNSPEC;
  Addresses found;
  const auto collect = [](void* into, int, int, ares_addrinfo* result) {
    if (!result) return;
    for (const auto* node = result->nodes; node; node = node->ai_next)
      static_cast<Addresses*>(into)->push_back(address_of(*node->ai_addr));
    ares_freeaddrinfo(result);
  };
  // This call only reads a file, so it invokes the callback before it returns.
  ares_getaddrinfo(channel, name.c_str(), nullptr, &hints, collect, &found);
  if (found.empty() && is_localhost(name))
    found = {boost::asio::ip::address_v6::loopback(), boost::asio::ip::address_v4::loopback()};
  if (found.empty()) return;
  has_found = true;
  handlers.found(found);
}

void NameQuery::Impl::query_next_candidate() {
  const auto candidate = std::move(candidates.back());
  candidates.pop_back();
  for (auto& question : questions) question = Question{.type = question.type, .answered = false};
  const auto keep = [](void* to, int status, int, unsigned char* reply, int bytes) {
    auto& question = *static_cast<Question*>(to);
    question.answered = true;
    question.status = status;
    if (status == ARES_SUCCESS) question.addresses = addresses_in(reply, bytes, question.type);
  };
  for (auto& question : questions)
    ares_query(channel, candidate.c_str(), ns_c_in, question.type, keep, &question);
}

void NameQuery::Impl::process_results() {
  const auto self = shared_from_this();
  for (;;) {
    for (auto& question : questions) {
      const auto found = std::exchange(question.addresses, {});
      if (found.empty()) continue;
      has_found = true;
      handlers.found(found);
      if (is_done) return;
    }
    if (!std::ranges::all_of(questions, &Question::answered)) return await_timeout();
    // After SERVFAIL for one domain the next domain may still resolve. After a timeout it would not.
    // c-ares 1.18 reports SERVFAIL from every name server as ECONNREFUSED.
    const auto failed = std::ranges::find_if(questions, [](const Question& question) {
      return question.status != ARES_SUCCESS && question.status != ARES_ENODATA &&
             question.status != ARES_ENOTFOUND && question.status != ARES_ESERVFAIL &&
             question.status != ARES_ECONNREFUSED;
    });
    if (has_found || failed != questions.end() || candidates.empty()) {
      const int status = failed != questions.end() ? failed->status : questions.back().status;
      const std::string why = has_found ? "" : ares_strerror(status ? status : ARES_ENODATA);
      close();
      is_done = true;
      return handlers.ended(why);
    }
    query_next_candidate();
  }
}

// c-ares reports each socket before it closes it.
void NameQuery::Impl::watch(int fd, bool read, bool write) {
  if (!read && !write) {
    if (const auto closing = sockets.extract(fd)) closing.mapped()->descriptor.release();
    return;
  }
  auto& socket = sockets[fd];
  if (!socket) socket = std::make_shared<Socket>(io, fd);
  socket->wanted = {read, write};
  await(socket, fd);
}

void NameQuery::Impl::await(const std::shared_ptr<Socket>& socket, int fd) {
  using Descriptor = boost::asio::posix::stream_descriptor;
  for (const int direction : {0, 1}) {
    if (!socket->wanted[direction] || std::exchange(socket->awaited[direction], true)) continue;
    socket->descriptor.async_wait(direction == 0 ? Descriptor::wait_read : Descriptor::wait_write,
                                  [weak = weak_from_this(), socket, fd, direction](const auto& error) {
                                    socket->awaited[direction] = false;
                                    const auto self = weak.lock();
                                    if (error || !self || !self->channel) return;
                                    self->process(direction == 0 ? fd : ARES_SOCKET_BAD,
                                                  direction == 1 ? fd : ARES_SOCKET_BAD);
                                    if (socket->descriptor.is_open()) self->await(socket, fd);
                                  });
  }
}

void NameQuery::Impl::await_timeout() {
  timeval left{};
  if (!ares_timeout(channel, nullptr, &left)) return;
  // c-ares truncates the timeout to milliseconds.
  const auto after = std::chrono::seconds(left.tv_sec) + std::chrono::microseconds(left.tv_usec + 1000);
  timer.start(after, [weak = weak_from_this()] {
    const auto self = weak.lock();
    if (self && self->channel) self->process(ARES_SOCKET_BAD, ARES_SOCKET_BAD);
  });
}

void NameQuery::Impl::process(int read_fd, int write_fd) {
  ares_process_fd(channel, read_fd, write_fd);
  process_results();
}

void NameQuery::Impl::close() {
  timer.cancel();
  // ares_destroy() invokes the remaining callbacks.
  if (channel) ares_destroy(std::exchange(channel, nullptr));
}

NameQuery::NameQuery(boost::asio::io_context& io, const ResolverSettings& settings, const std::string& name,
                     Handlers handlers)
    : impl_(std::make_shared<Impl>(io, name, std::move(handlers))) {
  boost::asio::post(io, [weak = std::weak_ptr(impl_), settings] {
    if (const auto impl = weak.lock()) impl->start(settings);
  });
}

NameQuery::~NameQuery() {
  impl_->is_done = true;
  impl_->close();
}

}  // namespace net
