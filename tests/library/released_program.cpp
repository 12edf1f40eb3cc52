// Is compiled with the header of 0.7.0, and runs with the current library. It uses every entry point
// that takes options, and prints whether it got NAME, and then further locks. Usage: released_program NAME
#include <future>
#include <iostream>
#include <lockd/client.hpp>

int main(int, char** arguments) {
  using namespace std::chrono_literals;
  const std::string name = arguments[1];
  lockd::Client client({.purpose = "released", .lease = 5s});
  const auto print = [](const lockd::Outcome& outcome) {
    const auto* lock = std::get_if<lockd::Lock>(&outcome);
    std::cout << (lock && lock->left() > 1s && lock->left() <= 5s ? "held" : "not held") << '\n';
  };
  std::promise<lockd::Outcome> second;
  print(client.acquire(name, {.wait = 0ms}));
  client.acquire(name + "-2", {.shared = true},
                 [&](lockd::Outcome outcome) { second.set_value(std::move(outcome)); });
  print(second.get_future().get());
  lockd::Refusal refusal;
  std::promise<lockd::Outcome> fourth;
  print(client.acquire(name + "-3", {}, refusal));
  client.acquire(name + "-4", {}, refusal,
                 [&](lockd::Outcome outcome) { fourth.set_value(std::move(outcome)); });
  print(fourth.get_future().get());
}
