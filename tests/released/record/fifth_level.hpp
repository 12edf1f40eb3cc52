// Generates the requests that level 5 has added: owners, pinned entries, release marks, selective
// acknowledgments, warnings, and new rules of jobs. The rule for the quota of holders is in FourthLevel.
#pragma once

#include <array>
#include <string>
#include <vector>

#include "tests/released/record/recorded_clients.hpp"

namespace released {

class FifthLevel : public RecordedClients {
 public:
  using RecordedClients::RecordedClients;

  void step() {
    name_ = "fifth/" + std::to_string(++steps_);
    const auto kind = below(10);
    if (kind < 3)
      run_job();
    else if (kind < 6)
      release_by_marks();
    else if (kind < 9)
      compete_as_owners();
    else
      pass_waiters();
    close_sessions();
  }

  // Runs the cases that random requests rarely reach. Requires the default limits and no quota on "*".
  void reach_rare_cases() {
    name_ = "fifth/rare";
    refuse_owners();
    answer_waiters_of_owner();
    exceed_allowance_of_replies();
    fill_step_of_move();
    close_sessions();
  }

 private:
  // Returns a warning or a list of processes, which may be empty or too long to be kept whole.
  std::string remark() { return std::string(one_in(12) ? lock::kRemarkBytes + 1 : below(4), 'w'); }

  // Clients of two accounts request one or two names for the same owners, and undo or release their entries.
  void compete_as_owners() {
    std::array clients{open(), open(), open("m1:1", {}, one_in(2) ? root() : lock::Identity{"alice"})};
    for (int round = 0; round < 3; ++round) {
      for (Client& client : clients) send(client, request_of_owner());
      if (one_in(6)) move_name();
      Client& client = clients.at(below(clients.size()));
      const auto entry = entry_of(client);
      const auto token = token_of(cluster_.route(client));
      if (one_in(2)) send(client, lock::Leave{entry.acquire, name_});
      if (!token) continue;
      if (one_in(2)) send(client, lock::Release{name_, token, entry});
      send(client,
           lock::Release{.name = name_, .token = token, .entry = entry, .record = lock::EndedEntry{}});
    }
  }

  lock::Acquire request_of_owner() {
    const std::array owners{"x", "x", "x", "y", ""};
    auto acquire = detached(name_, owners.at(below(owners.size())));
    if (one_in(4)) acquire.locks.front().mode = lock::Shared{};
    if (one_in(4)) acquire.locks.push_back({name_ + "b", acquire.locks.front().mode});
    if (acquire.locks.size() > 1) acquire.any = static_cast<std::uint32_t>(below(2));
    if (one_in(3)) acquire.provisional = lock::Provisional::always;
    if (one_in(4)) acquire.max_hold = lock::Millis(700);
    acquire.terms.is_pinned = one_in(6);
    return acquire;
  }

  // Inner sessions add entries to a hold, which may then be broken. Another session releases too many.
  void release_by_marks() {
    Client outer = open();
    auto acquire = detached(name_);
    if (one_in(2)) acquire.detached.reset();
    acquire.terms.is_pinned = one_in(4);
    const auto token = token_of(send(outer, acquire));
    if (!token) return;
    std::vector entries{entry_of(outer)};
    for (auto count = below(3); count > 0; --count) {
      Client inner = open("m0:2", outer.session);
      acquire = detached(name_, one_in(5) ? "x" : "");
      acquire.terms.origin = base::Bytes(std::string(below(3), 'o'));
      acquire.terms.is_pinned = one_in(5);
      send(inner, acquire);
      entries.push_back(entry_of(inner));
    }
    Client releaser = open("m0:3", one_in(4) ? lock::SessionId() : outer.session);
    send(releaser, lock::Renew{name_, token, kLease, {}, remark()});
    for (int step = 0; step < 4; ++step) {
      if (one_in(8)) send(releaser, lock::Break{name_, token, "stuck"});
      if (one_in(8)) send(releaser, lock::Downgrade{name_, token});
      if (one_in(12)) move_name();
      send(releaser, release_of(token, entries.at(below(entries.size()))));
    }
  }

  lock::Release release_of(lock::Token token, const lock::DetachedEntry& entry) {
    lock::Release release{name_, token};
    if (!one_in(3)) release.entry = entry;
    release.has_failed = one_in(4);
    release.reports_end = one_in(2);
    if (one_in(2)) release.record = {"r", lock::EntryEnd::released};
    release.sets_marks = !one_in(3);
    release.is_surplus = !release.entry && one_in(3);
    return release;
  }

  // A client acknowledges the replies that follow its waiting requests. Late copies of its requests arrive.
  void pass_waiters() {
    Client holder = open();
    const auto token = token_of(send(holder, detached(name_)));
    Client client = open();
    std::vector<Client> copies;
    lock::Passed passed;
    for (int step = 0; step < 9; ++step) {
      const bool waits = step % 4 == 0;
      const lock::SetStatus status{name_, "done", {}, "", {}, {}, kLease, remark()};
      send(client, waits ? lock::Operation(detached(name_)) : status);
      copies.push_back(client);
      if (waits) passed.waiting.push_back({client.sequence, client.sequence});
      passed.through = client.sequence;
      if (!one_in(4)) client.passed = passed;
    }
    if (one_in(2)) cluster_.apply(group(), {lock::WithdrawWaiter{client.session, lock::Sequence(5)}});
    if (one_in(2)) move_name();
    send(client, lock::Cancel{lock::Sequence(1 + below(2)), name_});
    send(holder, lock::Release{name_, token});
    send(client, lock::ClearStatus{name_, {}});
    for (const std::size_t i : {0u, 1u, 4u, 8u}) cluster_.route(copies.at(i));
  }

  lock::Once catch_up_at(std::int64_t now, std::int64_t length_ms = kPeriodMs) {
    auto once = call_at(now, length_ms);
    for (auto begins = once.period->begins - 3 * length_ms; begins < once.period->begins; begins += length_ms)
      once.claim->missed.push_back({begins, begins + length_ms});
    return once;
  }

  void end_run(Client& client, lock::Token token) {
    if (!token) return;
    if (one_in(3)) {
      lock::Leave leave{client.sequence, name_, true, {}, remark(), "error"};
      if (one_in(4)) leave.stop = lock::RunStop{static_cast<lock::StopReason>(1 + below(3)), 127};
      send(client, leave);
      return;
    }
    const auto code = static_cast<std::int64_t>(below(2));
    send(client, lock::FinishOnce{name_, token, code, base::Bytes("out"), false, "error", remark()});
  }

  // The second call arrives during the run of the first one, and its clock is a little ahead.
  void call_twice(std::array<Client, 2>& clients, const lock::Once& first, lock::Once second) {
    second.called_at += 30;
    const auto token = token_of(send(clients[0], first));
    send(clients[1], second);
    let_time_pass();
    end_run(clients[0], token);
    end_run(clients[1], token_of(cluster_.route(clients[1])));
  }

  void run_job() {
    std::array clients{open(), open()};
    const std::int64_t start = 100 * kPeriodMs + 100;
    call_twice(clients, call_at(start), call_at(start));
    if (one_in(2)) {
      send(clients[0], lock::PauseJob{name_, lock::JobPause{}, {}, start - 100});
      send(clients[0], lock::PauseJob{name_, {}, {}});
    }
    if (one_in(4)) move_name();
    const auto kind = below(4);
    if (kind == 0) {
      auto rerun = call_at(start);
      rerun.claim->again = lock::PeriodSpan{rerun.period->begins, rerun.period->ends};
      call_twice(clients, rerun, call_at(start));
    } else if (kind == 1) {
      // The shorter periods of a new schedule overlap the last one of the old schedule.
      call_twice(clients, catch_up_at(start + 5'000, 1'000), catch_up_at(start + 5'000, 1'000));
    } else if (kind == 2) {
      // The clock of another machine is minutes ahead.
      clients[0] = open("m1:1");
      call_twice(clients, catch_up_at(start + 50 * kPeriodMs), call_at(start));
    } else {
      call_twice(clients, catch_up_at(start + 3 * kPeriodMs), catch_up_at(start + 3 * kPeriodMs));
    }
    end_run(clients[0], token_of(send(clients[0], call_at(start))));
    send(clients[0], lock::RemoveJob{name_});
  }

  void refuse_owners() {
    Client client = open();
    for (const auto bytes : {lock::kOwnerBytesMax + 1, lock::kOwnerBytesMax})
      send(client, detached(name_ + "/long", std::string(bytes, 'x')));
    auto attached = detached(name_, "x");
    attached.detached.reset();
    send(client, attached);
  }

  // An owner waits, and gets its entry when an inner session of the holder re-acquires the lock for it.
  void answer_waiters_of_owner() {
    Client holder = open(), waiter = open(), inner = open("m0:2", holder.session);
    send(holder, detached(name_));
    send(waiter, detached(name_, "x"));
    send(inner, detached(name_, "x"));
  }

  void exceed_allowance_of_replies() {
    Client client = open();
    client.passed.emplace();
    std::vector<lock::Command> commands;
    while (commands.size() <= lock::Limits().replies_per_session + lock::kPassedWaitersMax)
      commands.emplace_back(next(client, lock::ClearStatus{"p", {}}));
    cluster_.move(lock::only("p"), group());
    cluster_.apply(group(), commands);
    close_sessions();
  }

  // The names need two steps of a move, so the size of each new field affects where the first step ends.
  void fill_step_of_move() {
    const auto names = lock::beginning_with("size/");
    cluster_.move(names, group());
    Client client = open(), waiter = open();
    const std::string text(lock::kRemarkBytes, 't');
    for (const char* name : {"size/a", "size/b"}) {
      const auto token = token_of(send(client, detached(name, text)));
      send(client, lock::Renew{name, token, kLease, {}, text});
      send(client, lock::SetStatus{name, "done", {}, "", token, {}, kLease, text});
      send(waiter, detached(name, std::string(lock::kOwnerBytesMax, 'u')));
    }
    fail_past_periods(client, "size/c", text);
    send(client, detached("size/c"));
    // Each entry of this hold counts once for each name.
    auto wide = detached("size/d");
    for (char last = 'a'; wide.locks.size() < lock::Limits().names_per_request; ++last)
      wide.locks.push_back({std::string("size/d") + last, lock::Exclusive{}});
    for (int entry = 0; entry < 25; ++entry) send(client, wide);
    std::vector<lock::Command> commands;
    commands.reserve(60);
    for (int i = 0; i < 60; ++i) commands.emplace_back(next(waiter, detached("size/e" + std::to_string(i))));
    cluster_.apply(group(), commands);
    cluster_.move(names, GroupId((group().value + 1) % kGroupsRecorded));
    send(client, lock::RemoveJob{"size/c"});
  }

  void fail_past_periods(Client& client, const std::string& job, const std::string& warning) {
    auto once = call_at(100 * kPeriodMs);
    once.name = job;
    for (std::int64_t number = 0; number < 8; ++number) {
      once.claim->again = lock::PeriodSpan{number * kPeriodMs, (number + 1) * kPeriodMs};
      const auto token = token_of(send(client, once));
      send(client, lock::FinishOnce{job, token, 1, {}, false, "", number < 6 ? "" : warning});
    }
  }
};

}  // namespace released
