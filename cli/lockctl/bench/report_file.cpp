#include "cli/lockctl/bench/report_file.hpp"

#include <cerrno>
#include <cstring>
#include <filesystem>

#include "cli/common/output_kind.hpp"
#include "cli/lockctl/bench/page.hpp"

namespace lockctl {

namespace {

base::Status status_of_report(const std::ofstream& out, const std::string& path) {
  if (out.good()) return base::Done{};
  return base::Error{"--report: cannot write " + path + ": " + std::strerror(errno), base::ErrorCode::system};
}

constexpr cli::OutputKind kReportOutput{"a report of lockctl bench", "<!DOCTYPE html>",
                                        "<title>lockctl bench: "};

}  // namespace

base::Status ReportFile::begin() {
  if (auto free = cli::check_replaceable(path_, kReportOutput); !free) return free;
  if (std::error_code absent; !std::filesystem::is_other(path_, absent))
    return finish(page_without_result("The benchmark is still running, or it has ended early."));
  pipe_.open(path_);
  return status_of_report(pipe_, path_);
}

base::Status ReportFile::finish(const std::string& page) {
  if (path_.empty()) return base::Done{};
  auto out = pipe_.is_open() ? std::move(pipe_) : std::ofstream(path_);
  out << page << std::flush;
  return status_of_report(out, path_);
}

void report_usage_error(const std::vector<std::string>& arguments, const std::string& why) {
  const std::string joined = "--report=";
  for (std::size_t i = 0; i < arguments.size(); ++i) {
    const auto path = arguments[i].starts_with(joined)          ? arguments[i].substr(joined.size())
                      : i > 0 && arguments[i - 1] == "--report" ? arguments[i]
                                                                : "";
    if (cli::is_earlier_output(path, kReportOutput)) (void)ReportFile(path).finish(page_without_result(why));
  }
}

}  // namespace lockctl
