// Measures how long checking a history takes, without reading it. Each row is one history, with the median of
// several rounds in milliseconds of one processor.
//
// usage: checker_bench [ROUNDS [FOLDER [ROW]]]
// Each history, or only that of ROW, is also written to FOLDER for `raftsim check`, unless FOLDER is `-`.
#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <fstream>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "cli/common/huge_pages.hpp"
#include "core/base/random.hpp"
#include "sim/check/check_file.hpp"
#include "sim/check/history/history_file.hpp"
#include "tests/sim/check/writer/history_write.hpp"

namespace {

using namespace check;

struct Load {
  std::string name;
  std::uint64_t clients;
  std::uint64_t operations;
  std::uint64_t keys = 1;
  // The number of distinct values. With 0 every written value is unique.
  std::uint64_t values = 0;
};

// Each client sends one operation at a time, which takes effect between its call and its return.
class Clients {
 public:
  Clients(const Load& load, const char* kind) : load_(load), random_(1, kind), free_at_(load.clients) {}

  using Answer = std::function<void(Operation&, base::Random&)>;
  History generate(const Answer& answer) {
    struct Moment {
      std::int64_t at;
      std::size_t operation;
    };
    History history(load_.operations);
    std::vector<Moment> moments;
    for (std::size_t i = 0; i < history.size(); ++i) {
      const auto client = i % load_.clients;
      auto& operation = history[i];
      operation.client = client + 1;
      operation.start = free_at_[client] + static_cast<std::int64_t>(random_.below(1'000'000));
      const auto effect = operation.start + 1 + static_cast<std::int64_t>(random_.below(1'000'000));
      operation.end = effect + 1 + static_cast<std::int64_t>(random_.below(1'000'000));
      free_at_[client] = *operation.end + 1;
      if (load_.keys > 1) operation.key = "key/" + std::to_string(random_.below(load_.keys));
      moments.push_back({effect, i});
    }
    std::ranges::sort(moments, {}, &Moment::at);
    for (const auto& moment : moments) answer(history[moment.operation], random_);
    return history;
  }

 private:
  const Load& load_;
  base::Random random_;
  std::vector<std::int64_t> free_at_;
};

History registers(const Load& load) {
  Value value;
  std::uint64_t written = 0;
  const auto next = [&](base::Random& random) {
    return std::to_string(load.values == 0 ? ++written : random.below(load.values));
  };
  return Clients(load, "register").generate([&](Operation& o, base::Random& random) {
    switch (random.below(3)) {
      case 0:
        o.op = Read{};
        o.ret = ValueSeen{value};
        return;
      case 1:
        value = next(random);
        o.op = Write{value};
        o.ret = Done{};
        return;
      default: {
        const auto old = value && random.below(2) == 0 ? Value(next(random)) : value;
        const Cas cas{old, next(random)};
        o.op = cas;
        o.ret = Swapped{cas.from == value};
        if (cas.from == value) value = cas.to;
      }
    }
  });
}

History texts(const Load& load) {
  std::vector<std::pair<std::string, std::string>> keys;
  std::uint64_t written = 0;
  const auto text_of = [&](const std::string& key) -> std::string& {
    const auto at = std::ranges::lower_bound(keys, key, {}, &std::pair<std::string, std::string>::first);
    if (at != keys.end() && at->first == key) return at->second;
    return keys.insert(at, {key, ""})->second;
  };
  return Clients(load, "kv").generate([&](Operation& o, base::Random& random) {
    auto& text = text_of(o.key);
    const auto suffix = "x " + std::to_string(o.client) + " " + std::to_string(++written) + " y";
    const auto which = random.below(10);
    if (which < 5) {
      o.op = Get{};
      o.ret = ValueSeen{text};
    } else if (which == 5 || text.size() > 200) {
      text = suffix;
      o.op = Put{suffix};
      o.ret = Done{};
    } else {
      text += suffix;
      o.op = Append{suffix};
      o.ret = Done{};
    }
  });
}

// The clients hold the lock in turn. A grant returns after the previous hold has ended.
History locks(const Load& load) {
  base::Random random(1, "lock");
  History history;
  std::int64_t now = 0;
  std::vector<std::int64_t> requested_at(load.clients, 0);
  for (Token token = 1; history.size() < load.operations; ++token) {
    const auto client = token % load.clients;
    const auto step = [&] { return now += 1 + static_cast<std::int64_t>(random.below(1'000)); };
    Operation acquire{client + 1, "", Acquire{}, requested_at[client], step(), Granted{token}};
    Operation release{client + 1, "", Release{token}, step(), step(), Stood{true}};
    requested_at[client] = now + 1;
    history.push_back(std::move(acquire));
    history.push_back(std::move(release));
  }
  return history;
}

// Makes one read return a value that was overwritten long before.
History corrupted(History history) {
  std::vector<std::size_t> reads;
  for (std::size_t i = 0; i < history.size(); ++i) {
    if (outcome<ValueSeen>(history[i])) reads.push_back(i);
  }
  history[reads[reads.size() * 3 / 4]].ret = history[reads[reads.size() / 4]].ret;
  return history;
}

void measure(const char* name, const History& history, Model model, int rounds, const char* folder,
             int number) {
  std::vector<double> times;
  std::string verdict;
  for (int round = 0; round < rounds; ++round) {
    const auto begin = std::clock();
    const auto report = check_history(history, model);
    times.push_back(1000.0 * static_cast<double>(std::clock() - begin) / CLOCKS_PER_SEC);
    verdict = report->answer == Answer::pass        ? "right"
              : report->answer == Answer::violation ? "wrong"
                                                    : "open";
  }
  std::ranges::sort(times);
  std::printf("%-50s %8zu %10.2f  %s\n", name, history.size(), times[times.size() / 2], verdict.c_str());
  std::fflush(stdout);
  if (!folder) return;
  std::ofstream out(std::string(folder) + "/" + std::to_string(number) + ".jsonl");
  for (const auto& operation : history) out << to_json(operation) << "\n";
}

}  // namespace

int main(int argc, char** argv) {
  cli::use_huge_pages();  // as `raftsim check` does
  const int rounds = argc > 1 ? std::max(1, std::atoi(argv[1])) : 5;
  const char* folder = argc > 2 && std::string(argv[2]) != "-" ? argv[2] : nullptr;
  const int only = argc > 3 ? std::atoi(argv[3]) : 0;
  int number = 0;
  std::printf("%-50s %8s %10s  %s\n", "history", "calls", "ms", "verdict");
  const auto row = [&](const char* name, const std::function<History()>& history, Model model) {
    if (++number == only || only == 0) measure(name, history(), model, rounds, folder, number);
  };
  row(
      "register, 50 clients",
      [] {
        return registers({"", 50, 1'000});
      },
      Model::register_nil);
  row(
      "register, 50 clients",
      [] {
        return registers({"", 50, 10'000});
      },
      Model::register_nil);
  row(
      "register, 50 clients, five values",
      [] {
        return registers({"", 50, 1'000, 1, 5});
      },
      Model::register_nil);
  row(
      "register, 10 clients",
      [] {
        return registers({"", 10, 100'000});
      },
      Model::register_nil);
  row(
      "register, 10 clients, five values",
      [] {
        return registers({"", 10, 100'000, 1, 5});
      },
      Model::register_nil);
  row(
      "register, 10 clients, one read wrong",
      [] {
        return corrupted(registers({"", 10, 60'000}));
      },
      Model::register_nil);
  row(
      "kv, 50 clients, 10 keys, one read wrong",
      [] {
        return corrupted(texts({"", 50, 5'000, 10}));
      },
      Model::kv);
  row(
      "kv, 50 clients, 1,000 keys",
      [] {
        return texts({"", 50, 1'000'000, 1'000});
      },
      Model::kv);
  row(
      "lock with tokens, 50 clients",
      [] {
        return locks({"", 50, 1'000'000});
      },
      Model::lock);
}
