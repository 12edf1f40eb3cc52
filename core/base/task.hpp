// A coroutine that reads like a function, but may wait for events.
#pragma once

#include <coroutine>
#include <optional>
#include <type_traits>
#include <utility>

#include "core/base/check.hpp"

// In a unity build, GCC takes the frame of a coroutine for a type that is declared in a header.
#if defined(__GNUC__) && !defined(__clang__)
#pragma GCC diagnostic ignored "-Wsubobject-linkage"
#endif

namespace base {

template <class Value>
struct TaskResult {
  std::optional<Value> value;
  void return_value(Value returned) { value.emplace(std::move(returned)); }
};
template <>
struct TaskResult<void> {
  void return_void() {}
};

// It starts when it is resumed or awaited. Destroying it ends it wherever it waits. An exception passes
// through to the caller that has resumed the outermost one.
//
// GCC 12 destroys aggregate temporaries of a co_await expression twice, so give such arguments a name.
template <class Value = void>
class [[nodiscard]] Task {
 public:
  struct promise_type : TaskResult<Value> {
    std::coroutine_handle<> awaiter;

    Task get_return_object() { return Task(std::coroutine_handle<promise_type>::from_promise(*this)); }
    std::suspend_always initial_suspend() noexcept { return {}; }
    struct Final {
      bool await_ready() noexcept { return false; }
      std::coroutine_handle<> await_suspend(std::coroutine_handle<promise_type> self) noexcept {
        const auto next = self.promise().awaiter;
        return next ? next : std::coroutine_handle<>(std::noop_coroutine());
      }
      void await_resume() noexcept {}
    };
    Final final_suspend() noexcept { return {}; }
    [[noreturn]] void unhandled_exception() { throw; }
  };

  Task() = default;
  Task(Task&& other) noexcept : handle_(std::exchange(other.handle_, {})) {}
  Task& operator=(Task&& other) noexcept {
    std::swap(handle_, other.handle_);
    return *this;
  }
  ~Task() {
    if (handle_) handle_.destroy();
  }

  bool done() const { return !handle_ || handle_.done(); }
  std::coroutine_handle<> handle() const { return handle_; }
  // Runs a task that never suspends, because all that it waits for blocks.
  Value run() && {
    handle_.resume();
    CHECK(done());
    return await_resume();
  }

  bool await_ready() const noexcept { return done(); }
  // A task that does not wait returns like a call, so a loop of them needs no tail calls to keep its stack.
  bool await_suspend(std::coroutine_handle<> awaiter) {
    handle_.resume();
    handle_.promise().awaiter = awaiter;
    return !handle_.done();
  }
  Value await_resume() {
    if constexpr (!std::is_void_v<Value>) return std::move(handle_.promise().value).value();
  }

 private:
  explicit Task(std::coroutine_handle<promise_type> handle) : handle_(handle) {}

  std::coroutine_handle<promise_type> handle_;
};

}  // namespace base
