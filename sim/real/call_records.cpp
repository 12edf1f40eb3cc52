#include "sim/real/call_records.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "sim/check/check_recording.hpp"
#include "sim/check/models/callers.hpp"
#include "sim/check/read_history.hpp"

namespace real {
namespace {

// Returns the requests for locks in the lines that contain one of the texts. It skips a line that lockctl is
// just overwriting, and sets `has_skipped`.
check::History lock_requests_in(const std::string& file, const std::vector<std::string>& texts,
                                bool& has_skipped) {
  check::History requests;
  std::ifstream lines(file);
  for (std::string line; std::getline(lines, line);) {
    const auto is_in_line = [&](const std::string& text) { return line.find(text) != std::string::npos; };
    if (is_in_line(R"("op": "expire")") || std::ranges::none_of(texts, is_in_line)) continue;
    const auto calls = check::parse_json(line, file);
    has_skipped = has_skipped || !calls;
    if (calls && check::lock_request(calls->front()) != nullptr) requests.push_back(calls->front());
  }
  return requests;
}

}  // namespace

std::string CallRecords::file_of(sim::Place place) const {
  const auto client = place - scenario_.machines() + 1;
  return folder_ + (client > scenario_.clients ? "/check" : "/client" + std::to_string(client)) + ".jsonl";
}

std::vector<sim::Place> CallRecords::recording_places() const {
  std::vector<sim::Place> places;
  for (auto place = scenario_.machines(); place <= scenario_.machines() + scenario_.clients; ++place) {
    std::error_code missing;
    if (std::filesystem::file_size(file_of(place), missing) > 0 && !missing) places.push_back(place);
  }
  return places;
}

CallRecords::Receiver CallRecords::receiver_of(const Hold& hold) const {
  const auto& [name, token] = hold;
  const std::vector<std::string> texts{"\"token\": " + std::to_string(token), "\"end\": null"};
  Receiver receiver;
  for (const auto place : recording_places()) {
    for (const auto& request : lock_requests_in(file_of(place), texts, receiver.may_follow)) {
      if (request.key.view() != name) continue;
      if (check::granted_token(request) == token) return {place};
      receiver.may_follow = receiver.may_follow || !request.ret;
    }
  }
  return receiver;
}

std::vector<CallRecords::Grant> CallRecords::grants() const {
  const auto instant = [](std::int64_t ns) { return base::Instant{base::Duration(ns)}; };
  std::vector<Grant> grants;
  bool has_skipped = false;  // check() reports such a line.
  for (const auto place : recording_places()) {
    for (const auto& request : lock_requests_in(file_of(place), {"\"token\""}, has_skipped)) {
      if (check::granted_token(request))
        grants.push_back(
            {place, std::string(request.key.view()), instant(request.start), instant(*request.end)});
    }
  }
  return grants;
}

CallRecords::Checked CallRecords::check(bool is_complete) const {
  std::vector<std::string> files;
  for (const auto place : recording_places()) files.push_back(file_of(place));
  if (files.empty() || !scenario_.checks.linearizable) return {};
  auto recording = check::read_merged(files, check::Format::json);
  if (!recording) return {.inconclusive = "cannot read the calls of lockctl: " + recording.error()};
  recording->starts_empty = true;
  const auto has_reply = [](const check::Operation& call) { return call.ret.has_value(); };
  Checked checked{static_cast<std::uint64_t>(std::ranges::count_if(recording->history, has_reply))};
  if (checked.calls == 0) return checked;
  const auto report = check::check_recording(recording.value(), {}, sim::token_order(scenario_.checks));
  if (!report) {
    checked.inconclusive = "cannot check the calls of lockctl: " + report.error();
  } else if (report->answer == check::Answer::undecided) {
    checked.inconclusive = "cannot decide the calls of lockctl: " + report->lines.front();
  } else if (report->answer == check::Answer::violation && is_complete) {
    checked.violation = {"linearizable", report->lines.front(), report->lines};
  } else if (report->answer == check::Answer::violation) {
    checked.inconclusive =
        "the calls of lockctl are not linearizable by themselves, but other clients may "
        "have used their names; give those other names, or add \"skip\": [\"linearizable\"]: " +
        report->lines.front();
  }
  return checked;
}

}  // namespace real
