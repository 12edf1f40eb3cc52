#include "cli/common/join.hpp"
#include "cli/common/markup.hpp"
#include "cli/raftsim/figures.hpp"
#include "cli/raftsim/print.hpp"
#include "cli/raftsim/render.hpp"
#include "cli/raftsim/tables.hpp"

namespace raftsim {

namespace {

std::string seconds(std::uint64_t ns) {
  const auto ms = std::to_string(ns / 1'000'000 % 1000);
  return std::to_string(ns / 1'000'000'000) + "." + std::string(3 - ms.size(), '0') + ms;
}

std::string wrong(const char* tag, const std::string& type, const std::string& message,
                  const std::string& body) {
  return "      <" + std::string(tag) + " type=\"" + cli::markup(type) + "\" message=\"" +
         cli::markup(message) + "\">" + cli::markup(body) + "</" + tag + ">\n";
}

std::string test_case(const std::string& suite, const std::string& file, const std::string& name,
                      const std::string& time, const std::string& body) {
  const auto head = "    <testcase classname=\"" + cli::markup("raftsim." + suite) + "\" name=\"" +
                    cli::markup(name) + "\" file=\"" + cli::markup(file) + "\" time=\"" + time + "\"";
  return body.empty() ? head + "/>\n" : head + ">\n" + body + "    </testcase>\n";
}

std::string totals(std::size_t tests, std::size_t failures, std::size_t errors) {
  return " tests=\"" + std::to_string(tests) + "\" failures=\"" + std::to_string(failures) + "\" errors=\"" +
         std::to_string(errors) + "\"";
}

std::string junit_document(const std::string& its_totals, const std::string& suites) {
  return "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites name=\"raftsim\"" + its_totals + ">\n" +
         suites + "</testsuites>\n";
}

std::string suite(const sim::Results& results, std::size_t& tests, std::size_t& failures,
                  std::size_t& errors) {
  const auto& scenario = results.scenario;
  const auto& summary = results.summary;
  std::string missing;
  for (const auto& line : summary.inconclusive) missing += line + "\n";
  std::string why;
  if (results.not_deterministic) {
    why = wrong("error", "not_deterministic", *results.not_deterministic, *results.not_deterministic);
  } else if (summary.failures > 0) {
    const auto which =
        std::to_string(summary.failures) + " of " + count_of(summary.seeds, "seed") + " failed";
    why = wrong("failure", "violation", which,
                which + "; up to five different violations have their own test cases\n" + missing);
  } else if (!missing.empty()) {
    why = wrong("error", "inconclusive", summary.inconclusive.front(), missing);
  }
  auto cases = test_case(scenario.name, scenario.file, "all seeds", seconds(results.load.cpu_ns), why);
  const auto causes = summary.first_causes();
  for (const auto* cause : causes) {
    const auto& violation = cause->violation;
    cases += test_case(scenario.name, scenario.file, "seed " + std::to_string(cause->seeds.front()), "0",
                       wrong("failure", violation.check, violation.check + ": " + violation.what,
                             violation.what + "\n" + cause_details(scenario, *cause)));
  }
  const auto unchecked = results.unchecked_limits();
  for (const auto& limit : unchecked)
    cases += test_case(scenario.name, scenario.file, "expect." + limit, "0",
                       "      <skipped message=\"not checked with --no-expect\"/>\n");
  const auto its_tests = 1 + causes.size() + unchecked.size();
  const bool fails = !results.not_deterministic && summary.failures > 0;
  const std::size_t its_errors = !why.empty() && !fails ? 1 : 0;
  const auto its_failures = causes.size() + (fails ? 1 : 0);
  tests += its_tests;
  failures += its_failures;
  errors += its_errors;
  auto lines = figure_phrases(summary.figures);
  lines.insert(lines.begin(), std::string(name_of(results.verdict())) + ": " + seeds_line(results));
  for (const auto& warning : scenario.warnings) lines.push_back("warning: " + warning);
  return "  <testsuite name=\"" + cli::markup(scenario.name) + "\"" +
         totals(its_tests, its_failures, its_errors) + " skipped=\"" + std::to_string(unchecked.size()) +
         "\" time=\"" + seconds(results.load.cpu_ns) +
         "\">\n    <properties>\n      <property name=\"seeds\" value=\"" + std::to_string(summary.seeds) +
         "\"/>\n      <property name=\"failed_seeds\" value=\"" + std::to_string(summary.failures) +
         "\"/>\n    </properties>\n" + cases + "    <system-out>" + cli::markup(cli::join(lines, "\n")) +
         "</system-out>\n  </testsuite>\n";
}

}  // namespace

std::string junit(const std::vector<sim::Results>& all) {
  std::string suites;
  std::size_t tests = 0;
  std::size_t failures = 0;
  std::size_t errors = 0;
  for (const auto& results : all) suites += suite(results, tests, failures, errors);
  return junit_document(totals(tests, failures, errors), suites);
}

std::string junit(const std::string& suite, const std::vector<JunitCase>& files) {
  std::string cases;
  std::size_t failures = 0;
  std::size_t errors = 0;
  std::uint64_t ns = 0;
  for (const auto& file : files) {
    std::string body;
    if (file.result != JunitCase::Result::pass) {
      const bool is_failure = file.result == JunitCase::Result::failure;
      ++(is_failure ? failures : errors);
      body = wrong(is_failure ? "failure" : "error", file.type, file.message, file.details);
    }
    ns += file.elapsed_ns;
    cases += test_case(suite, file.file, file.file, seconds(file.elapsed_ns), body);
  }
  const auto all = totals(files.size(), failures, errors);
  return junit_document(all, "  <testsuite name=\"" + cli::markup(suite) + "\"" + all +
                                 " skipped=\"0\" time=\"" + seconds(ns) + "\">\n" + cases +
                                 "  </testsuite>\n");
}

}  // namespace raftsim
