// What raftsim can be asked to do. Each answers the exit code: 0 pass, 1 violation, 2 inconclusive, 3 not
// deterministic, 64 usage or a bad file, 70 internal error.
#pragma once

#include <cstdint>
#include <cstdio>
#include <iosfwd>
#include <optional>
#include <string>
#include <vector>

#include "cli/raftsim/publish.hpp"
#include "sim/campaign/report.hpp"
#include "sim/explore/bounds.hpp"

namespace raftsim {

constexpr int kPass = 0;
constexpr int kViolation = 1;
constexpr int kInconclusive = 2;
constexpr int kNotDeterministic = 3;
constexpr int kUsage = 64;
constexpr int kInternal = 70;

struct RunAsked {
  std::vector<std::string> files;
  std::string seeds;  // A..B, or one; empty: the scenario's own
  unsigned jobs = 0;  // 0: one a processor
  bool json = false;
  std::string trace;   // a file for a picture of a seed
  std::string budget;  // wall time; empty: the seeds that are named, once
  std::string shard;   // i/n; empty: all
  bool swarm = false;
  sim::Switches with;
  bool ignores_expect = false;
  bool skips_repeat = false;
  Outlets outlets;
  bool real = false;     // against lockd processes
  std::string lockd;     // the program; empty: beside this one, or on PATH
  std::string released;  // of 0.7.0; empty: there is none
  std::string until;
  bool allow_unplayed = false;
  std::vector<std::string> program;  // the words after `--`
  std::uint32_t copies = 0;          // of the program; 0 if the flag is missing
  std::string check;                 // a shell command that checks their outcome
  std::vector<std::string> vary;     // each PATH=A,B,C or PATH=LOW..HIGH
};
int run(const RunAsked& asked);
// Runs the first seed of each scenario, or those of --seeds, and prints the results. `file` and `trace` may
// be null.
base::Status run_real(const RunAsked& asked, std::vector<sim::Results>& all, sim::ResultsFile* file,
                      std::ostream* trace);

struct ReplayAsked {
  std::string file;
  std::optional<std::uint64_t> seed;  // none for a file with a schedule
  std::string until;
  bool state = false;
  std::string trace;
  std::string history;
  bool messages = false;
  bool swarm = false;
  sim::Switches with;
  std::vector<std::string> vary;  // each PATH=VALUE
  std::optional<std::uint32_t> client;
  std::string lock;  // may be empty
};
int replay(const ReplayAsked& asked);

struct ReportAsked {
  std::vector<std::string> runs;  // folders of --report, or their results.jsonl
  Outlets outlets;
};
int report(const ReportAsked& asked);
// Replaces each directory by its results.jsonl.
std::vector<std::string> results_files(std::vector<std::string> runs);

struct CheckAsked {
  std::vector<std::string> files;
  std::string model;
  std::vector<std::string> assumptions;
  std::string isolation;
  std::uint64_t permits = 0;
  std::string format;
  std::string write;  // a file for the same history in the binary form
  std::string budget;
  std::uint64_t memory = 0;  // in bytes; 0 selects the default
  bool groups = false;
  bool merge = false;
  std::string clock_error;
  std::string time_unit;  // s, ms, us or ns; may be empty
  bool json = false;
  Outlets outlets{.is_of_check = true};
};
int check(const CheckAsked& asked);

struct ExploreAsked {
  explore::Bounds bounds;
  std::string duplicates = "0";
  std::string disk = "slow";
  std::string from;
  std::string budget = "600s";
  std::uint64_t memory_mib = 4096;
};
int explore(const ExploreAsked& asked);

struct ShrinkAsked {
  std::string file;
  std::optional<std::uint64_t> seed;
  std::string out;
  std::string budget;  // empty for the default
  unsigned jobs = 0;  // 0: one a processor
  bool swarm = false;
  sim::Switches with;
  std::vector<std::string> vary;  // each PATH=VALUE
  RunAsked real;  // Only its options for real processes are set.
};
int shrink(const ShrinkAsked& asked);
int shrink_real(const ShrinkAsked& asked, const sim::Scenario& scenario, base::Duration budget);

struct SweepAsked {
  std::string file;
  std::string what = "all";
  std::optional<std::uint64_t> seed;  // the scenario's first otherwise
  std::string budget = "60s";
  std::uint64_t every = 1;
  std::string out;  // a directory
  unsigned jobs = 0;
};
int sweep(const SweepAsked& asked);

// Writes an example scenario to a new file.
int init(const std::string& example, const std::string& file);
std::vector<std::string> example_names();

// Reads the scenario files, and runs nothing.
int validate(const std::vector<std::string>& paths);

int selftest();
int schema();

int code_of(sim::Verdict verdict);

// Console output, escaped on a terminal. `stream` is stdout or stderr.
bool is_terminal(std::FILE* stream);
void write_console(std::FILE* stream, const std::string& text);
// These write to standard output.
[[gnu::format(printf, 1, 2)]] void print_out(const char* format, ...);
std::ostream& out_stream();
// One line on standard error.
void complain(const std::string& line);

}  // namespace raftsim
