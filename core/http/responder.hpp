// The port through which a request gets its response: a connection in lockd, or a client in the simulator.
#pragma once

#include <cstddef>
#include <string_view>

#include "core/http/message.hpp"

namespace http {

// The methods do nothing if the connection is closed.
class Responder {
 public:
  virtual ~Responder() = default;
  // Responds to the current request, once.
  virtual void respond(const Response& response) = 0;
  // Appends to a streamed response.
  virtual void push(std::string_view text) = 0;
  // Closes the connection too.
  virtual void end_stream() = 0;
  // Sets the memory that the current request keeps. Returns false if the sender's account has no room.
  virtual bool reserve(std::size_t /*bytes*/) { return true; }
};

}  // namespace http
