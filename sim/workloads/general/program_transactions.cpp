// This client sends random transactions, range reads and watches of keys.
#include "sim/workloads/general/keys.hpp"
#include "sim/workloads/rounds.hpp"

namespace sim {

namespace {

class Transactions : public Rounds {
 public:
  Transactions(const ProgramTuning& tuning, std::uint32_t number)
      : Rounds(tuning), requests_(number, "transactions/", tuning.keys) {}

 private:
  // Without a pause between two requests, the conditions of the second often hold.
  Task round(Agent& agent) override {
    co_await requests_.send(agent);
    co_await requests_.send(agent);
  }

  KeyRequests requests_;
};

}  // namespace

std::unique_ptr<Program> make_transactions(const ProgramTuning& tuning, std::uint32_t number) {
  return std::make_unique<Transactions>(tuning, number);
}

}  // namespace sim
