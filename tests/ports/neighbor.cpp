#include "tests/ports/neighbor.hpp"

#include <memory>
#include <stdexcept>
#include <utility>

#include "tests/ports/tls_client.hpp"

namespace ports_test {

Neighbor::Neighbor(const Server& server) {
  const auto connect = [&](Port port) { return std::make_shared<TlsClient>(server.port(port), "blue"); };
  const auto redis = connect(Port::redis), http = connect(Port::http), native = connect(Port::native);
  redis->call_redis(redis_command({"SET", "blue/redis", "me", "PX", "3000"}));
  keep(Port::redis, [redis] {
    return redis->call_redis(redis_command({"PEXPIRE", "blue/redis", "3000"})) == ":1\r\n";
  });

  const auto grant = http->call_http(http_request("POST", "/v1/locks/blue/http?lease=3s"));
  const auto token = std::stoull(grant.substr(grant.find(':', grant.find("\"token\"")) + 1));
  const auto renewal = http_request("PUT", "/v1/locks/blue/http?lease=3s&token=" + std::to_string(token));
  keep(Port::http, [http, renewal] { return http->call_http(renewal).starts_with("HTTP/1.1 200"); });

  native->say_hello();
  const auto opened =
      native->call_native(native_frame(1, lock::Command(lock::OpenSession{lock::Millis(3'000), "blue", {}})));
  const auto session = base::get<lock::SessionOpened>(opened).session;
  lock::Acquire acquire;
  acquire.locks = {{"blue/native"}};
  native->call_native(
      native_frame(1, lock::Command(lock::Sequenced{session, lock::Sequence(1), {}, acquire})));
  keep(Port::native, [native, frame = native_frame(1, lock::Command(lock::KeepAlive{session}))] {
    return base::holds_alternative<lock::KeptAlive>(native->call_native(frame));
  });
}

void Neighbor::keep(Port port, std::function<bool()> renew) {
  threads_.emplace_back([this, port = static_cast<std::size_t>(port),
                         renew = std::move(renew)](const std::stop_token& stop) {
    for (std::string failure; failure.empty() && !stop.stop_requested();) {
      std::this_thread::sleep_for(std::chrono::milliseconds(50));
      const auto begin = std::chrono::steady_clock::now();
      try {
        if (!renew()) failure = "the renewal was refused";
      } catch (const std::runtime_error& error) {
        failure = error.what();
      }
      const std::chrono::duration<double, std::milli> time = std::chrono::steady_clock::now() - begin;
      const std::lock_guard lock(mutex_);
      times_.at(port).push_back(time.count());
      if (!failure.empty())
        failure_ = std::string("blue has lost its ") + name_of(static_cast<Port>(port)) + " lock: " + failure;
      renewed_.notify_all();
    }
  });
}

Neighbor::Times Neighbor::take_times() {
  std::unique_lock lock(mutex_);
  for (const auto& times : times_)
    renewed_.wait(lock, [&, before = times.size()] { return times.size() > before || !failure_.empty(); });
  if (!failure_.empty()) throw std::runtime_error(failure_);
  return std::exchange(times_, {});
}

}  // namespace ports_test
