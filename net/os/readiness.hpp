// Waits until a descriptor can be read. Asio may report a readiness that is not there, for example one of an
// earlier descriptor whose state it has reused.
#pragma once

#include <boost/asio/error.hpp>
#include <poll.h>
#include <utility>

#include "core/base/lifeline.hpp"

namespace net {

// Calls `ready` with an error, or when the descriptor has input or has ended. It is not called if `lifeline`
// has been destroyed, which must not outlive the descriptor.
template <class Descriptor, class Handler>
void await_input(Descriptor& descriptor, const base::Lifeline& lifeline, Handler ready) {
  auto check = [&descriptor, &lifeline,
                ready = std::move(ready)](const boost::system::error_code& error) mutable {
    pollfd state{error ? -1 : descriptor.native_handle(), POLLIN, 0};
    if (state.fd >= 0 && ::poll(&state, 1, 0) <= 0)
      return await_input(descriptor, lifeline, std::move(ready));
    ready(error);
  };
  descriptor.async_wait(Descriptor::wait_read, lifeline.guard(std::move(check)));
}

}  // namespace net
