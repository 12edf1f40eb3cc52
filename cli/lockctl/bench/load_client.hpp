// The clients of a load: each has its own session and connection, and asks one thing at a time.
#pragma once

#include <memory>
#include <string>

#include "cli/lockctl/bench/history.hpp"
#include "cli/lockctl/bench/samples.hpp"
#include "cli/lockctl/cluster/client.hpp"
#include "cli/lockctl/cluster/security.hpp"
#include "net/client/client_driver.hpp"

namespace lockctl {

class LoadClient {
 public:
  LoadClient(boost::asio::io_context& io, client::Config config, Samples& samples)
      : driver_(io, std::move(config), security()), samples_(samples) {
    driver_.on_mismatch(throw_mismatch);
  }
  virtual ~LoadClient() = default;
  // Runs until Samples::stopping; counted in Samples::busy until it has stopped.
  void begin();
  // Ends its session; counted in Samples::busy as well.
  void close();

 protected:
  // Asks for the next thing, or takes itself out of Samples::busy.
  virtual void next() = 0;

  net::ClientDriver driver_;
  Samples& samples_;
};

// Asks for the same again and again: acquire and release, a status written, or read.
std::unique_ptr<LoadClient> repeating_client(boost::asio::io_context& io, client::Config config,
                                             const std::string& workload, std::string name, Samples& samples);

// What scripts do, in turn, on names that it shares with the others: it acquires one, writes its status with
// the token, reads it and releases; now and then it swaps a status by its revision alone. `prefix`: the names
// are prefix/0 to prefix/(names - 1).
std::unique_ptr<LoadClient> mixed_client(boost::asio::io_context& io, client::Config config,
                                         std::string prefix, std::uint64_t names, HistoryFile* history,
                                         Samples& samples);

}  // namespace lockctl
