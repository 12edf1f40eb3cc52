// library_bench COUNT: requests COUNT locks at once with one lockd::Client of LOCKD_ENDPOINTS, holds them all
// and releases them. Prints this process's CPU microseconds per lock, and the elapsed milliseconds.
#include <chrono>
#include <cstdlib>
#include <ctime>
#include <future>
#include <iostream>
#include <lockd/client.hpp>
#include <string>
#include <vector>

int main(int count, char** arguments) {
  const std::size_t total = count == 2 ? std::strtoul(arguments[1], nullptr, 10) : 0;
  if (total == 0) return 64;
  lockd::Client client;
  if (client.acquire("connected").index() != 0) return 1;

  const auto started = std::chrono::steady_clock::now();
  const auto cpu_before = std::clock();
  std::vector<lockd::Outcome> outcomes;
  outcomes.reserve(total);
  std::promise<void> finished;
  for (std::size_t i = 0; i < total; ++i) {
    client.acquire("lock/" + std::to_string(i), {}, [&](lockd::Outcome outcome) {
      outcomes.push_back(std::move(outcome));
      if (outcomes.size() == total) finished.set_value();
    });
  }
  finished.get_future().get();
  for (const auto& outcome : outcomes) {
    if (const auto* lock = std::get_if<lockd::Lock>(&outcome); lock != nullptr && lock->left().count() > 0)
      continue;
    std::cerr << "a lock was refused or lost\n";
    return 1;
  }
  outcomes.clear();
  // Requests keep their order, so this one follows the releases.
  if (client.acquire("released").index() != 0) return 1;
  const auto cpu_us = 1e6 * static_cast<double>(std::clock() - cpu_before) / CLOCKS_PER_SEC;
  const std::chrono::duration<double, std::milli> elapsed = std::chrono::steady_clock::now() - started;
  std::cout << cpu_us / static_cast<double>(total) << ' ' << elapsed.count() << '\n';
}
