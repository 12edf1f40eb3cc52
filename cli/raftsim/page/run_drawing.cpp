#include "cli/raftsim/page/run_drawing.hpp"

#include <algorithm>
#include <cctype>
#include <map>
#include <set>
#include <tuple>

#include "cli/common/svg.hpp"
#include "cli/raftsim/page/cause.hpp"
#include "cli/raftsim/page/names.hpp"
#include "cli/raftsim/page/selection.hpp"
#include "cli/raftsim/page/time_axis.hpp"

namespace raftsim {

using cli::svg::Box;
using sim::Place;
using sim::Time;

namespace {

constexpr int kNamesWidth = 96;
constexpr int kWidthMin = 760;
constexpr int kRow = 22;  // the height of a bar with its padding
constexpr int kBar = 18;
constexpr int kLane = 46;  // the height of a server's lane, with space for messages
constexpr std::size_t kRolesMax = 60;
constexpr int kMargin = 110;  // space for labels at the right edge
constexpr std::size_t kVotesNamed = 24;
const std::string kCounts = "local lease: token ";
const std::string kOver = "already ended";
const std::string kUnlocked = "works without the lock";

// Terms use the first three colors.
std::string client_color(Place client) {
  return " hue" + std::to_string(3 + client % 3);
}

// Returns whether the sentence above the picture mentions this machine.
bool is_named(const sim::Examined& run, Place place) {
  const auto name = name_of(run, place);
  auto what = cause_of(run);
  what[0] = static_cast<char>(std::tolower(static_cast<unsigned char>(what[0])));
  for (auto at = what.find(name); at != std::string::npos; at = what.find(name, at + 1)) {
    const auto next = at + name.size();
    if (next == what.size() || std::isdigit(static_cast<unsigned char>(what[next])) == 0) return true;
  }
  return false;
}

class Drawing {
 public:
  explicit Drawing(const sim::Examined& run)
      : run_(run),
        selection_(run),
        axis_(selection_.from(), selection_.to()),
        work_(work_by_hold(run.whole.record)) {}

  RunDrawing draw() {
    place_moments();
    axis_.lay(kWidthMin);
    draw_times();
    draw_faults();
    // The lanes that the violation concerns come first.
    if (lock().empty()) draw_servers();
    for (const auto client : selection_.clients()) draw_client(client);
    draw_granted();
    if (!lock().empty()) draw_servers();
    draw_failure();
    const auto size = [&](int width) {
      return " width=\"" + std::to_string(width) + "\" height=\"" + std::to_string(y_) + "\"";
    };
    return {"<svg class=\"names\"" + size(kNamesWidth) + " aria-hidden=\"true\">" + names_ + "</svg>",
            "<svg class=\"lanes\"" + size(std::max(right_, axis_.width() + kMargin)) +
                " role=\"img\" aria-label=\"" + "timeline from " + time_text(axis_.from()) + " to " +
                time_text(axis_.to()) + "\">" + under_ + lanes_ + "</svg>"};
  }

 private:
  const std::string& lock() const { return run_.name; }
  void place_moments() {
    for (const auto* operation : selection_.operations()) {
      const auto end = operation->end ? Time(*operation->end) : axis_.to();
      const auto width = selection_.is_in_conflict(*operation) || selection_.operations().size() <= 16
                             ? cli::svg::width_of(label_of(*operation))
                             : 24;
      axis_.add(Time(operation->start), end, width);
    }
    for (const auto* all : {&run_.whole.record.believed, &run_.whole.record.granted, &work_}) {
      for (const auto& hold : *all) {
        if (selection_.has(hold) && hold.to.value_or(axis_.to()) >= run_.first - std::chrono::seconds(1))
          axis_.add(hold.from, hold.to.value_or(axis_.to()),
                    cli::svg::width_of(hold.token == 0 ? kUnlocked : kCounts) + 14);
      }
    }
    for (const auto& hold : run_.whole.record.believed) {
      const auto over = selection_.has(hold) ? end_on_servers(run_.whole.record, hold) : std::nullopt;
      if (!over || *over >= hold.to.value_or(axis_.to())) continue;
      axis_.add(hold.from, *over, cli::svg::width_of(kCounts) + 14);
      axis_.add(*over, hold.to.value_or(axis_.to()), cli::svg::width_of(kOver));
    }
    for (const auto& fault : run_.whole.faults) {
      if (fault.to && fault.from <= axis_.to() && *fault.to >= axis_.from())
        axis_.add(fault.from, *fault.to, run_.whole.faults.size() <= 8 ? cli::svg::width_of(fault.what) : 20);
    }
    std::size_t placed = 0;
    for (const auto& [server, roles] : selection_.roles()) {
      for (std::size_t i = roles.size(); i-- > 0 && placed < kRolesMax; ++placed) {
        const auto next = i + 1 < roles.size() ? roles[i + 1]->at : axis_.to();
        axis_.add(roles[i]->at, next, roles[i]->part == sim::Part::leader ? 96 : 8);
      }
    }
    for (const auto* message : selection_.messages()) {
      if (weight(*message) == 3 && message->arrived) axis_.add(message->sent, *message->arrived, 16);
    }
  }

  void name(int y, const std::string& text, const std::string& classes = "name") {
    names_ += cli::svg::text(2, y + kBar / 2 + 4, classes, text);
  }
  Box box(Time from, Time to, int y, int height) const {
    const auto x = axis_.x(from);
    return {x, y, std::max(2, axis_.x(to) - x), height};
  }

  // Labels the clock if its drift is large enough to matter, and returns whether it did.
  bool name_clock(int y, Place place) {
    const auto drift = run_.whole.record.drift_ppm[place];
    if (std::abs(drift) < 10'000) return false;
    name(y + 14, "clock " + std::to_string(std::abs(drift) / 10'000) + " % " + (drift < 0 ? "slow" : "fast"),
         "name small");
    return true;
  }

  void draw_times() {
    constexpr int kApart = 84;
    int last = -kApart;
    for (const auto& [time, x] : axis_.places()) {
      if (x - last < kApart || x > axis_.width() - kApart / 2) continue;
      last = x;
      ticks_.push_back(x);
      lanes_ += cli::svg::text(x, 12, "time", time_text(time));
    }
    y_ = 20;
  }

  // Places the bar in the first row that is free there. `ends` holds the end of each row's last bar. Returns
  // false if no row is free.
  bool put_in_row(Box& place, std::vector<int>& ends, std::size_t rows_max = 1000) const {
    std::size_t row = 0;
    while (row < ends.size() && ends[row] > place.x) ++row;
    if (row == rows_max) return false;
    if (row == ends.size()) ends.push_back(0);
    ends[row] = place.x + place.width;
    place.y = y_ + static_cast<int>(row) * kRow;
    return true;
  }

  void draw_faults() {
    constexpr std::size_t kRowsMax = 6;
    std::vector<int> ends;
    for (const auto& fault : run_.whole.faults) {
      const auto to = fault.to.value_or(fault.from);
      if (fault.from > axis_.to() || to < axis_.from() || (fault.what == "heal" && !fault.to)) continue;
      auto place = box(fault.from, to, 0, kBar);
      if (to == fault.from) place.width = cli::svg::width_of(fault.what);
      if (!put_in_row(place, ends, kRowsMax)) continue;
      right_ = std::max(right_, place.x + place.width);
      lanes_ += cli::svg::bar(
          place, "fault", fault.what,
          fault.what + ", at " + time_text(fault.from) + (fault.to ? " until " + time_text(*fault.to) : ""));
    }
    if (!ends.empty()) name(y_, "faults");
    y_ += static_cast<int>(ends.size()) * kRow + 6;
  }

  std::string label_of(const check::Operation& operation) const {
    return (lock().empty() ? operation.key + " " : "") + request_text(operation) + " → " +
           reply_text(operation);
  }

  void draw_client(Place client) {
    const auto top = y_;
    std::vector<int> ends;
    under_ += lane(y_ - 2);
    name(y_, name_of(run_, client), is_named(run_, client) ? "name named" : "name");
    const bool errs = name_clock(y_, client);
    for (const auto* operation : selection_.operations()) {
      if (selection_.client_of(*operation) != client) continue;
      const auto end = operation->end ? Time(*operation->end) : axis_.to();
      auto place = box(Time(operation->start), end, 0, kBar);
      (void)put_in_row(place, ends);
      const std::string kind = selection_.is_in_conflict(*operation) ? "asked conflict" : "asked";
      lanes_ += cli::svg::bar(place, kind + (operation->end ? "" : " open"), label_of(*operation),
                              name_of(run_, client) + ", " + operation->key + ": " +
                                  request_text(*operation) + " at " + time_text(Time(operation->start)) +
                                  "; reply: " + reply_text(*operation) +
                                  (operation->end ? " at " + time_text(Time(*operation->end)) : ""));
    }
    y_ += static_cast<int>(ends.size()) * kRow;
    draw_local_leases(client);
    draw_work(client);
    y_ = std::max(y_, top + kRow + (errs ? 8 : 0)) + 8;
  }

  // A plain `acquire` exits after its grant, and then no process relies on the lease.
  static bool is_momentary(const sim::RecordedHold& hold) {
    return hold.to && *hold.to - hold.from < std::chrono::microseconds(1);
  }

  void draw_local_leases(Place client) {
    bool has_row = false;
    for (const auto& hold : run_.whole.record.believed) {
      if (hold.client != client || !selection_.has(hold) || is_momentary(hold)) continue;
      has_row = true;
      const auto to = hold.to.value_or(axis_.to());
      const auto over = end_on_servers(run_.whole.record, hold);
      const auto token = "token " + std::to_string(hold.token);
      const auto title = name_of(run_, client) + " relies on " + hold.name + " (" + token + ") from " +
                         time_text(hold.from) + " to " + time_text(to);
      lanes_ += cli::svg::bar(box(hold.from, over ? std::min(*over, to) : to, y_, kBar),
                              "believes" + client_color(client), kCounts + std::to_string(hold.token), title);
      if (over && *over < to)
        lanes_ += cli::svg::bar(box(*over, to, y_, kBar), "wrong", kOver,
                                title + "; the servers ended the hold at " + time_text(*over));
    }
    if (has_row) y_ += kRow;
  }

  void draw_work(Place client) {
    std::vector<int> ends;
    for (const auto& work : work_) {
      if (work.client != client || !selection_.has(work)) continue;
      const std::string label = work.token != 0 ? "works" : kUnlocked;
      auto place = box(work.from, work.to.value(), 0, kBar);
      (void)put_in_row(place, ends);
      lanes_ += cli::svg::bar(place, work.token != 0 ? "granted" + client_color(client) : "wrong", label,
                              name_of(run_, client) + " " + label + " from " + time_text(work.from) + " to " +
                                  time_text(*work.to));
    }
    y_ += static_cast<int>(ends.size()) * kRow;
  }

  void draw_granted() {
    if (!selection_.has_holds()) return;
    under_ += lane(y_ - 2);
    name(y_, "holder");
    name(y_ + 13, "on the servers", "name soft");
    std::vector<int> ends;
    for (const auto& hold : run_.whole.record.granted) {
      if (!selection_.has(hold)) continue;
      const auto who = hold.client == sim::kNobody ? "unknown client" : name_of(run_, hold.client);
      const auto to = hold.to.value_or(axis_.to());
      auto place = box(hold.from, to, 0, kBar);
      (void)put_in_row(place, ends);
      lanes_ += cli::svg::bar(
          place, "granted" + client_color(hold.client), who + ": token " + std::to_string(hold.token),
          "the servers record " + hold.name + " held by " + who + " (token " + std::to_string(hold.token) +
              ") from " + time_text(hold.from) + " to " + time_text(to));
    }
    y_ += std::max(34, static_cast<int>(ends.size()) * kRow + 8);
  }

  void draw_servers() {
    const auto top = y_;
    const auto lane_of = [&](Place server) { return top + static_cast<int>(server) * kLane; };
    for (Place server = 0; server < run_.scenario.machines(); ++server) {
      const auto y = lane_of(server);
      under_ += lane(y - 2);
      name(y, name_of(run_, server), is_named(run_, server) ? "name named" : "name");
      name_clock(y, server);
      if (!selection_.roles().contains(server)) continue;
      const auto& roles = selection_.roles().at(server);
      for (std::size_t i = 0; i < roles.size(); ++i) {
        const auto to = i + 1 < roles.size() ? roles[i + 1]->at : axis_.to();
        const auto text = role_text(*roles[i]);
        lanes_ += cli::svg::bar(box(roles[i]->at, to, y, kBar), role_classes(*roles[i]), text,
                                name_of(run_, server) + ": " + text + ", from " + time_text(roles[i]->at) +
                                    " to " + time_text(to));
      }
    }
    for (const auto* message : selection_.messages()) draw_message(*message, lane_of);
    y_ = top + static_cast<int>(run_.scenario.machines()) * kLane;
  }

  template <class LaneOf>
  void draw_message(const sim::RecordedMessage& message, LaneOf lane_of) {
    // A message sent shortly before the end may still be in flight.
    constexpr auto kLongest = std::chrono::milliseconds(100);
    const bool down = message.to > message.from;
    const auto y1 = lane_of(message.from) + (down ? kBar : 0);
    const auto y2 = lane_of(message.to) + (down ? 0 : kBar);
    const auto x1 = axis_.x(message.sent);
    const bool lost = !message.arrived && message.sent + kLongest < axis_.to();
    const auto title = message.kind + " (" + message.details + ")" + " from " + name_of(run_, message.from) +
                       " to " + name_of(run_, message.to) + ", sent at " + time_text(message.sent) +
                       (message.arrived ? ", received at " + time_text(*message.arrived)
                        : lost          ? ", lost"
                                        : ", in flight");
    // The message that caused a violation was sent at the time of the violation.
    const bool wrong = !run_.conflict && !message.arrived && message.sent == run_.last;
    const std::string kind = wrong ? "message culprit" : weight(message) == 3 ? "message vote" : "message";
    name_vote(message, x1 + 3, down ? y1 + 11 : y1 - 4);
    if (message.arrived) {
      const auto x2 = std::max(x1 + 2, axis_.x(*message.arrived));
      lanes_ += cli::svg::line(x1, y1, x2, y2, kind, title) +
                cli::svg::rect({x2 - 2, y2 - (down ? 4 : 0), 4, 4}, kind + " tip");
      return;
    }
    const auto half = y1 + (y2 - y1) / 3;
    lanes_ += cli::svg::line(x1, y1, x1 + 8, half, kind, title);
    if (wrong && weight(message) < 3) lanes_ += cli::svg::text(x1 + 10, half + 4, "said", message.kind);
    if (lost) lanes_ += cli::svg::text(x1 + 5, half + 4, "lost", "×");
  }

  // A message that one server sends to several at the same time is labelled once.
  void name_vote(const sim::RecordedMessage& message, int x, int y) {
    static const std::map<std::string, std::string> kWords = {{"RequestVote", "vote request"},
                                                              {"VoteGranted", "vote granted"},
                                                              {"VoteRefused", "vote refused"},
                                                              {"TimeoutNow", "transfer"}};
    const auto word = kWords.find(message.kind);
    if (word == kWords.end() || votes_named_.size() >= kVotesNamed) return;
    if (votes_named_.emplace(message.from, x / 8, message.kind).second)
      lanes_ += cli::svg::text(x, y, "said", word->second);
  }

  void draw_failure() {
    const auto from = axis_.x(run_.first);
    const auto to = axis_.x(run_.last);
    under_ =
        cli::svg::rect({std::max(0, from - 1), 16, std::max(3, to - from + 2), y_ - 16}, "focus") + under_;
    for (const auto x : ticks_) under_ += cli::svg::line(x, 16, x, y_, "tick");
    under_ += cli::svg::line(to, 16, to, y_, "message culprit");
    const auto label = "failure at " + time_text(run_.last);
    lanes_ += cli::svg::text(std::max(to, cli::svg::width_of(label) / 2), y_ + 12, "verdict", label);
    y_ += kBar;
  }

  std::string lane(int y) const { return cli::svg::line(0, y, axis_.width(), y, "edge"); }

  const sim::Examined& run_;
  Selection selection_;
  TimeAxis axis_;
  const std::vector<sim::RecordedHold> work_;
  std::vector<int> ticks_;
  std::set<std::tuple<Place, int, std::string>> votes_named_;
  std::string names_;
  std::string under_;
  std::string lanes_;
  int right_ = 0;  // of the last fault
  int y_ = 0;
};

}  // namespace

RunDrawing draw_run(const sim::Examined& run) {
  return Drawing(run).draw();
}

}  // namespace raftsim
