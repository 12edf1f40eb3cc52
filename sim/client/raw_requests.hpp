// Sends requests that the client protocol would never send. They are not part of the history.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "core/wire/frame.hpp"
#include "sim/client/client_machine.hpp"

namespace sim {

class RawRequests {
 public:
  explicit RawRequests(ClientMachine& machine) : machine_(machine) {}

  // Sends the request to every server, over new connections that last until the next call or close().
  void broadcast(const lock::Request& request);
  void close();
  // Returns the replies of all servers to the last request.
  const std::vector<lock::Reply>& replies() const { return replies_; }

  // Returns false if the connection is not one of these.
  bool on_segment(ConnectionNumber connection, const std::string& bytes);
  void on_reset(ConnectionNumber connection) { readers_.erase(connection); }
  void on_crash();

 private:
  ClientMachine& machine_;
  std::map<ConnectionNumber, wire::FrameReader> readers_;
  std::vector<lock::Reply> replies_;
};

}  // namespace sim
