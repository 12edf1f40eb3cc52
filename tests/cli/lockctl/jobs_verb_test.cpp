// Tests lockctl jobs, jobs in `ls --late` and `status`, and the recipes of docs/jobs.md.
#include <arpa/inet.h>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include "cli/lockctl/cluster/client.hpp"
#include "cli/lockctl/output/job_text.hpp"
#include "cli/lockctl/verbs/job_history.hpp"
#include "tests/cli/lockctl_world.hpp"

namespace jobs_verb_test {
namespace {

namespace fs = std::filesystem;
using nlohmann::json;
using testing::ContainsRegex;
using testing::HasSubstr;
using testing::Not;

// Each test has its own namespace and directory.
class JobsVerb : public testing::Test {
 protected:
  JobsVerb() { fs::create_directories(place_); }

  world::Running start(const std::string& script) const {
    const world::Environment environment{{"PATH", LOCKD_BINARY_DIR ":" + std::string(std::getenv("PATH"))},
                                         {"LOCKD_ENDPOINTS", world::endpoints()},
                                         {"LOCKD_NS", ns_}};
    return {{"bash", "-c", script}, environment, place_};
  }
  world::Outcome shell(const std::string& script) const { return start(script).wait(); }
  std::string out(const std::string& script) const {
    const auto end = shell(script);
    EXPECT_EQ(end.code, 0) << script << ": " << end.err;
    return end.out;
  }
  bool becomes_late(const std::string& name) const {
    return world::eventually([&] { return shell("lockctl jobs --late " + name).code == 1; });
  }
  // Copies a script from a page of the docs into the test's directory.
  void install_recipe(const std::string& name, const std::string& from = "jobs.md") const {
    const auto page = world::read_file(LOCKD_SOURCE_DIR "/docs/" + from);
    const auto begin = page.find("#!/bin/bash\n# " + name);
    ASSERT_NE(begin, std::string::npos) << name;
    std::ofstream(place_ + "/" + name) << page.substr(begin, page.find("```", begin) - begin);
    fs::permissions(place_ + "/" + name, fs::perms::owner_all);
  }

  std::string ns_ = world::fresh_name();
  std::string place_ = world::folder() + "/" + ns_;
};

TEST_F(JobsVerb, ListsEachJobWithItsLastResult) {
  EXPECT_EQ(out("lockctl jobs"), "");
  out("lockctl once --every year a/good -- true; ! lockctl once --every year bad -- sh -c 'exit 3'");
  out("lockctl once unscheduled -- true");
  const auto all = out("lockctl jobs");
  EXPECT_THAT(all, ContainsRegex("\na/good +done +[0-9.a-z]+ ago +[0-9.a-z]+ +in [^-]* - .*once true\n"));
  EXPECT_THAT(all, ContainsRegex("\nbad +failed, code 3 "));
  EXPECT_THAT(all, Not(HasSubstr("unscheduled")));
  EXPECT_THAT(out("lockctl jobs a/"), testing::AllOf(HasSubstr("a/good"), Not(HasSubstr("bad"))));
  EXPECT_THAT(out("lockctl status bad"), ContainsRegex("result    failed, code 3, .*no success yet\n"));

  const auto failed = shell("lockctl -o json jobs --failed --late");
  EXPECT_EQ(failed.code, 1);
  const auto row = json::parse(failed.out);
  EXPECT_EQ(row["name"], "bad");
  EXPECT_EQ(row["job"]["result"]["code"], 3);
  EXPECT_EQ(row.at("late_ms"), nullptr);
  EXPECT_EQ(out("lockctl jobs --late; lockctl jobs --failed a/good"), "");
  EXPECT_EQ(shell("lockctl jobs --failed bad").code, 1);
}

TEST_F(JobsVerb, ShowsARunInProgressAndOneThatWasLost) {
  const auto end = shell(
      "lockctl once --every year job -- sh -c 'lockctl jobs; lockctl break job --token $LOCKD_TOKEN "
      "--reason test --now'");
  EXPECT_THAT(end.out, ContainsRegex("job +running .* running for "));
  EXPECT_THAT(shell("lockctl jobs --failed").out, ContainsRegex("job +lost "));
}

TEST_F(JobsVerb, AJobWithoutARecordStaysLateUntilItIsRemoved) {
  out("lockctl once --every 1s job -- true && lockctl status job --clear");
  ASSERT_TRUE(becomes_late("job"));
  const auto listed = shell("lockctl ls --late");
  EXPECT_EQ(listed.code, 1);
  EXPECT_THAT(listed.out, ContainsRegex("LATE\njob .* [0-9.]+m?s\n"));
  EXPECT_THAT(shell("lockctl status job").out, HasSubstr("late by "));
  EXPECT_GT(json::parse(out("lockctl -o json jobs job"))["late_ms"], 0);
  EXPECT_THAT(out("lockctl jobs job"), ContainsRegex("missed .*no run in any period since then"));

  EXPECT_EQ(json::parse(out("lockctl -o json jobs job --remove")),
            json({{"name", "job"}, {"existed", true}}));
  EXPECT_EQ(shell("lockctl jobs --late; lockctl ls --late").out, "");
  EXPECT_EQ(shell("lockctl jobs job --remove").code, 1);
  EXPECT_THAT(out("lockctl audit job"), ContainsRegex("job .*removed"));
}

TEST_F(JobsVerb, TheRecordOfARemovedJobIsNotLate) {
  out("lockctl once --every 1s gone -- true && lockctl jobs gone --remove");
  out("lockctl once --every 1s kept -- true");
  ASSERT_TRUE(becomes_late("kept"));
  EXPECT_THAT(shell("lockctl ls --late").out, testing::AllOf(HasSubstr("kept"), Not(HasSubstr("gone"))));
}

TEST_F(JobsVerb, ThePrintedCommandRunsThePeriodAgain) {
  for (const std::string schedule : {"8760h30m", "'0 0 1 1,7 *' --zone Asia/Kolkata", "year"}) {
    const auto name = world::fresh_name();
    out("export TZ=JST-9; ! lockctl once --every " + schedule + " " + name + " -- false && " +
        "eval \"$(TZ=America/St_Johns lockctl jobs " + name +
        " | sed -n 's/^command *//; s/COMMAND$/true/p' | " + "tail -n 1)\"");
    EXPECT_THAT(out("lockctl jobs " + name), ContainsRegex("failed, code 1 .*\n.* done .*rerun"));
  }
  EXPECT_EQ(out("lockctl jobs --failed"), "");
}

TEST_F(JobsVerb, AFirstRunWithAgainDeclaresTheTimeOfFiveFields) {
  const auto name = world::fresh_name();
  ASSERT_EQ(world::ctl({"once", "--every", "0 0 1 * *", "--again", name, "--", "true"}).code, 0);
  const auto server = world::endpoints().substr(0, world::endpoints().find(','));
  lockctl::ClusterClient cluster({server}, lockctl::kSessionTtl, "test");
  const auto status = cluster.ask(lock::Query(lock::GetStatus{name}), std::chrono::seconds(30));
  const auto& view = base::get<lock::NameView>(base::get<lock::Reply>(status.outcome));
  EXPECT_EQ(view.job.value().options.value().delay_max, std::chrono::hours(1));
}

TEST_F(JobsVerb, ThePrintedCommandKeepsTheOptionsOfTheJob) {
  const std::string line = "lockctl -q once --every year --on-fail next --retries 5 --input-hash a job -- ";
  out("! " + line +
      "false && eval \"$(lockctl jobs job | sed -n 's/^command *//; s/COMMAND$/echo new/p' | tail -n 1)\"");
  EXPECT_EQ(out(line + "echo twice"), "new\n");
}

TEST_F(JobsVerb, ThePrintedCommandRepeatsTheOptionsOfARun) {
  out("! lockctl -q once --every year --max-hold 2h --keep-stderr job -c 'echo full >&2; false' "
      "2>/dev/null");
  EXPECT_THAT(out("lockctl jobs job"), HasSubstr(" --max-hold 2h --keep-stderr --again "));
}

TEST_F(JobsVerb, APausedJobIsSkippedAndNotLate) {
  out("lockctl once --every 1s job -- true");
  ASSERT_TRUE(becomes_late("job"));
  out("lockctl jobs job --pause --reason migration");
  EXPECT_EQ(out("lockctl jobs --late --failed; lockctl -q once --every 1s job -- echo ran"), "");
  EXPECT_THAT(out("lockctl jobs job"),
              testing::AllOf(ContainsRegex("paused    until it is resumed, by .*: migration"),
                             HasSubstr("skipped, paused")));
  out("lockctl jobs job --resume");
  EXPECT_EQ(shell("lockctl jobs --late").code, 1) << "it was late before the pause";
  EXPECT_THAT(out("lockctl audit job"), ContainsRegex("resumed\n.*paused: migration"));
  EXPECT_EQ(out("lockctl -q once --every 1s job -- echo ran"), "ran\n");
}

TEST_F(JobsVerb, ARunThatHangsIsOverlongAndSkipsThePeriodsAfterIt) {
  auto hanging = start("exec lockctl once --every 1s job -- sleep 300");
  ASSERT_TRUE(world::eventually([&] { return shell("lockctl jobs --late --failed").code == 1; }));
  EXPECT_EQ(json::parse(out("lockctl -o json jobs job"))["health"], "overlong");
  EXPECT_TRUE(world::eventually([&] {
    return out("! lockctl once -n --every 1s job -- true && lockctl jobs job").find("skipped, overlap") !=
           std::string::npos;
  }));
  hanging.signal(SIGTERM);
  EXPECT_NE(hanging.wait().code, 0);
}

TEST_F(JobsVerb, OnlyTheCallersOfItsOwnPeriodWaitForARunThatHangs) {
  auto hanging = start("exec lockctl once --every 1s job -- sleep 300");
  ASSERT_TRUE(world::eventually(
      [&] { return shell("lockctl jobs --failed job").out.find("overlong") != std::string::npos; }));
  const auto next = shell("lockctl once --every 1s job -- echo ran");
  EXPECT_EQ(next.code, 124);
  EXPECT_THAT(next.err, HasSubstr("its period ended"));
  EXPECT_THAT(out("lockctl jobs job"), HasSubstr("skipped, overlap"));
  hanging.signal(SIGTERM);
  EXPECT_NE(hanging.wait().code, 0);
}

TEST_F(JobsVerb, TheCurrentOutcomeIsThatOfTheCurrentPeriod) {
  out("lockctl once --every year --again --period 2020-01-01 job -- true");
  EXPECT_EQ(shell("lockctl status job --wait -w 0").code, 124);
  auto waiter = start("exec lockctl status job --wait");
  out("lockctl once --every year --again --period 2021-01-01 job -- true");
  EXPECT_EQ(shell("lockctl status job --wait --current -w 300ms").code, 124);
  out("! lockctl once --every year job -- false");
  EXPECT_EQ(waiter.wait().code, 1);
}

TEST_F(JobsVerb, AFailureOfAnEarlierPeriodCountsUntilItIsRepaired) {
  const std::string earlier = "lockctl once --every year --again --period 2020-01-01 job -- ";
  out("! " + earlier + "false && lockctl once --every year job -- true");
  const auto check = shell("lockctl jobs --failed");
  EXPECT_EQ(check.code, 1);
  EXPECT_THAT(check.out, HasSubstr("done; 1 earlier period failed"));
  out(earlier + "true && lockctl jobs --failed");
}

TEST_F(JobsVerb, ACheckWithoutJobsFails) {
  out("lockctl once --every year cron/job -- true");
  for (const std::string check : {"lockctl -q jobs --late --failed ", "lockctl -q ls --late "}) {
    EXPECT_EQ(shell(check + "cron/").err, "");
    const auto end = shell(check + "corn/");
    EXPECT_EQ(end.code, 125);
    EXPECT_THAT(end.err, HasSubstr("nothing was checked"));
  }
}

TEST_F(JobsVerb, TheDeployRecipeSkipsAnOlderBuild) {
  install_recipe("deploy-newest.sh", "locks.md");
  const auto deploy = [&](const std::string& build, const std::string& command = "echo") {
    return shell("lockctl run production -- ./deploy-newest.sh " + build + " " + command + " " + build);
  };
  EXPECT_EQ(deploy("9").out, "9\n");
  EXPECT_EQ(deploy("11", "false").code, 1);
  const auto older = deploy("10");
  EXPECT_EQ(older.code, 0);
  EXPECT_EQ(older.out + deploy("v12").out, "");
  EXPECT_EQ(deploy("11").out, "11\n");
  out("lockctl kv del deployed/production");
  EXPECT_EQ(deploy("3").out, "3\n");
}

TEST_F(JobsVerb, ExplainsWrongInput) {
  out("lockctl once --every year a/job -- true");
  for (const auto& [arguments, code, message] : std::vector<std::tuple<std::string, int, std::string>>{
           {"jobs b", 1, "there is no job b; "},
           {"jobs a", 1, "add --prefix"},
           {"jobs --remove", 2, "--remove needs the name of one job"},
           {"jobs a/ --remove", 2, "--remove needs the name of one job"},
           {"jobs a/job --remove --late", 2, "--remove cannot be used with"},
           {"jobs b --pause", 1, "there is no job b; "},
           {"jobs --resume", 2, "--resume needs the name of one job"},
           {"jobs a/job --for 1h", 2, "require --pause"},
           {"jobs a/job --pause --resume", 2, "--pause cannot be used with --resume"},
           {"jobs a,b", 2, "expected one lock name"},
           {"jobs rm a/job", 2, "unexpected argument"},
           {"cron", 2, "`lockctl jobs`"}}) {
    const auto end = shell("lockctl " + arguments);
    EXPECT_EQ(end.code, code) << arguments;
    EXPECT_THAT(end.err, HasSubstr(message)) << arguments;
  }
}

// A webhook on a loopback port.
class Receiver {
 public:
  Receiver() {
    sockaddr_in address{
        .sin_family = AF_INET, .sin_port = 0, .sin_addr = {htonl(INADDR_LOOPBACK)}, .sin_zero = {}};
    socklen_t size = sizeof address;
    EXPECT_EQ(::bind(socket_, reinterpret_cast<sockaddr*>(&address), size), 0);
    EXPECT_EQ(::listen(socket_, 4), 0);
    EXPECT_EQ(::getsockname(socket_, reinterpret_cast<sockaddr*>(&address), &size), 0);
    url = "http://127.0.0.1:" + std::to_string(ntohs(address.sin_port));
  }
  ~Receiver() { ::close(socket_); }

  // Returns the next request, whose body is a flat JSON object, or "" if none arrives.
  std::string next() const {
    if (pollfd ready{socket_, POLLIN, 0}; ::poll(&ready, 1, 20'000) != 1) return "";
    const int connection = ::accept(socket_, nullptr, nullptr);
    std::string request;
    for (char byte = 0; byte != '}' && ::read(connection, &byte, 1) == 1;) request += byte;
    const std::string_view response = "HTTP/1.1 204 No Content\r\n\r\n";
    EXPECT_GT(::send(connection, response.data(), response.size(), MSG_NOSIGNAL), 0);
    ::close(connection);
    return request;
  }

  std::string url;

 private:
  int socket_ = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
};

TEST_F(JobsVerb, TheNotificationRecipePostsEachFailureOnce) {
  if (!world::installed_or_skip("jq") || !world::installed_or_skip("curl")) return;
  install_recipe("notify.sh");
  out("sed -i 's/sleep 5/sleep 0.1/' notify.sh");
  const Receiver receiver;
  const auto start_notifier = [&] {
    return start("no_proxy='*' exec lockctl elect notifier -- ./notify.sh cron/ " + receiver.url);
  };
  const std::string retried = "lockctl once --every year --on-fail next cron/retried -- ";
  out("! " + retried + "sh -c 'exit 4'");
  auto first = start_notifier();
  EXPECT_THAT(receiver.next(), HasSubstr(R"({"text":"cron/retried failed with exit code 4 on )"))
      << first.err();
  // Neither the attempt of another machine nor another notifier repeats that message.
  ASSERT_TRUE(world::eventually([&] { return shell("lockctl kv get notified/cron/retried").code == 0; }));
  auto notifier = start_notifier();
  first.signal(SIGTERM);
  out("! " + retried + "sh -c 'exit 5'; lockctl once --every year cron/good -- true");
  out("! lockctl once --every year --retries 0 cron/was-lost -- sh -c "
      "'lockctl break cron/was-lost --token $LOCKD_TOKEN --reason test --now'");
  EXPECT_THAT(receiver.next(), HasSubstr("cron/was-lost ended without a result on "));
  out(retried + "true");
  EXPECT_THAT(receiver.next(), HasSubstr("cron/retried has recovered"));
  out("! lockctl once --every year --max-hold 9s cron/slow -- sleep 30");
  EXPECT_THAT(receiver.next(), HasSubstr("cron/slow was stopped by --max-hold on "));
  out("lockctl once --every 1s cron/late -- true");
  EXPECT_THAT(receiver.next(), HasSubstr("cron/late is late"));
  notifier.signal(SIGTERM);
  EXPECT_THAT(notifier.wait().err, Not(HasSubstr("not delivered")));
}

TEST_F(JobsVerb, ADeclaredJobBecomesLateWithoutARun) {
  out("lockctl once --every 1s --declare absent; lockctl once --every year --declare j -- touch ran");
  EXPECT_TRUE(becomes_late("absent"));
  const auto declared = json::parse(out("lockctl -o json jobs j"));
  EXPECT_EQ(declared["job"]["runs"], json::array());
  EXPECT_EQ(declared["job"]["result"], json());
  EXPECT_EQ(declared["record"], json());
  EXPECT_THAT(out("lockctl jobs j"), Not(HasSubstr("skipped")));
  EXPECT_FALSE(fs::exists(place_ + "/ran"));
  EXPECT_EQ(out("lockctl once --every year --retries 0 j -- printenv LOCKD_ATTEMPT"), "1\n");
  EXPECT_THAT(shell("lockctl once --every year --declare j").err, HasSubstr("is a job already"));
  EXPECT_EQ(json::parse(out("lockctl -o json jobs j"))["job"]["runs"][0]["rerun"], false);
}

TEST_F(JobsVerb, ADryRunSaysWhatACallWouldDo) {
  const auto forecast = [&] {
    const auto shown = json::parse(out("lockctl -o json once --every year --dry-run j -- touch ran"));
    EXPECT_EQ(shown["next_ms"].size(), 5u);
    EXPECT_EQ(shown["next_ms"][0], shown["period_ends_ms"]);
    return shown["would_run"].dump() + ": " + shown.value("reason", "");
  };
  EXPECT_EQ(forecast(), "true: this period has no result");
  EXPECT_EQ(out("lockctl -o json audit j; lockctl -o json jobs"), "");
  out("lockctl once --every year --declare j && lockctl jobs j --pause");
  EXPECT_EQ(forecast(), "false: the job is paused");
  out("lockctl jobs j --resume && lockctl once --every year j -- true");
  EXPECT_EQ(forecast(), "false: this period has a result");
  const auto refused = shell("lockctl once --every year --dry-run --retries 1 j");
  EXPECT_EQ(refused.code, 125);
  EXPECT_THAT(refused.out, HasSubstr("another --retries"));
  EXPECT_EQ(shell("lockctl once --every year --dry-run j -- ./missing").code, 127);
  EXPECT_THAT(shell("TZ=UTC lockctl once --every '15 3 * * *' --zone Asia/Tokyo --dry-run z").err,
              HasSubstr("comes 9h after"));
  EXPECT_FALSE(fs::exists(place_ + "/ran"));
  const auto offline = shell("lockctl --endpoints 127.0.0.1:1 --timeout 100ms once --every day --dry-run j");
  EXPECT_EQ(offline.code, 125);
  EXPECT_THAT(offline.out, HasSubstr("next      "));
}

TEST_F(JobsVerb, WarnsOfACallByTheCronOfAnotherZone) {
  const auto call = [&](const std::string& zone, const std::string& name) {
    return shell("export TZ=" + zone +
                 "; lockctl -q once --every \"$(date '+%-M %-H * * *')\" --zone Etc/GMT+5 " + name +
                 " -- true")
        .err;
  };
  EXPECT_EQ(call("Etc/GMT+5", "here"), "");
  EXPECT_THAT(call("Etc/GMT-1", "there"), HasSubstr("after that time in the job's zone"));
  EXPECT_THAT(out("TZ=UTC lockctl jobs there"), ContainsRegex(":00-05:00 +done"));
}

TEST_F(JobsVerb, AWaitForTheCurrentPeriodEndsWithIt) {
  out("lockctl once --every 2s --declare j");
  const auto end = shell("timeout -s KILL 15 lockctl status j --wait --current");
  EXPECT_EQ(end.code, 124);
  EXPECT_THAT(end.err, HasSubstr("has not run in its period"));
}

TEST_F(JobsVerb, ATakeoverAfterSigkillNamesTheOptionThatPreventsIt) {
  out("! lockctl once j -- sh -c 'kill -KILL $$'");
  EXPECT_THAT(shell("lockctl once j -- true").err, ContainsRegex("SIGKILL.*--on-fail replay"));
}

TEST_F(JobsVerb, TheBackupRecipeKeepsTheNewestBackups) {
  install_recipe("backup.sh");
  out("lockctl backup first && mkdir -p store/lost && touch store/lost/lockd-20000101T000000Z.backup");
  const auto own = "store/" + out(R"(lockd check first | awk '$1 == "cluster" { printf "%s", $2 }')");
  out("mkdir " + own + " && touch " + own + "/{other,lockd-200{1,2,3}0101T000000Z.backup}");
  out("for machine in 1 2; do lockctl once --every year cron/backup -- ./backup.sh store 2 || exit; done");
  EXPECT_THAT(out("LC_ALL=C ls " + own),
              testing::MatchesRegex("lockd-20030101T000000Z.backup\nlockd-[0-9TZ]+.backup\nother\n"));
  EXPECT_THAT(out("lockd check $(ls " + own + "/lockd-* | tail -n 1)"), HasSubstr("intact"));
  EXPECT_EQ(out("ls store/lost"), "lockd-20000101T000000Z.backup\n") << "the backup of another cluster";
  // A backup that fails deletes nothing.
  EXPECT_NE(shell("lockctl once --every year cron/failing -- env LOCKD_TIMEOUT=x ./backup.sh store 1").code,
            0);
  EXPECT_EQ(out("ls " + own + " | wc -l"), "3\n");
  EXPECT_THAT(shell("lockctl jobs --failed").out, HasSubstr("cron/failing"));
}

TEST_F(JobsVerb, StatusWaitsForARerun) {
  const auto start_rerun = [&] {
    out("rm -f gate started");
    return start(
        "exec lockctl once --every year --again j -- "
        "sh -c 'touch started; until [ -e gate ]; do sleep 0.02; done; exit 7'");
  };
  out("lockctl once --every year j -- true");
  for (const bool has_result : {false, true}) {
    auto rerun = start_rerun();
    ASSERT_TRUE(world::eventually([&] { return fs::exists(place_ + "/started"); }));
    auto waiter = start("exec lockctl status j --wait -w 20s");
    EXPECT_EQ(shell("lockctl status j --wait -w 0").code, 124);
    EXPECT_EQ(shell("lockctl status j --wait -w 500ms").code, 124);
    if (has_result) out("touch gate");
    if (!has_result) rerun.signal(SIGTERM);
    EXPECT_EQ(waiter.wait().code, has_result ? 1 : 0);
    EXPECT_EQ(rerun.wait().code, has_result ? 7 : 128 + SIGTERM);
  }
}

TEST_F(JobsVerb, AnInterruptedRunPromisesARetryOnlyIfThereIsOne) {
  const auto notice = [&](const std::string& arguments) {
    out("rm -f started");
    auto run =
        start("exec lockctl once --every year " + arguments + " -- sh -c 'touch started; exec sleep 300'");
    EXPECT_TRUE(world::eventually([&] { return fs::exists(place_ + "/started"); }));
    run.signal(SIGTERM);
    return run.wait().err;
  };
  EXPECT_THAT(notice("--retries 1 j"), HasSubstr("the next caller will run it"));
  EXPECT_THAT(notice("--retries 1 j"), HasSubstr("its outcome is lost"));
  EXPECT_THAT(notice("--again j"), HasSubstr("stays as it was"));
}

constexpr std::int64_t kHour = 3'600'000;

lock::JobRun run_of_hour(std::int64_t hour, std::int64_t code = 0, bool is_rerun = false) {
  lock::JobRun run{hour * kHour, (hour + 1) * kHour, hour * kHour, {}, code == 0 ? "done" : "failed", code};
  run.is_rerun = is_rerun;
  return run;
}

// Returns the history at the start of hour 19, when that is the job's period.
std::string history_of(std::vector<lock::JobRun> runs) {
  lock::NameView view;
  view.name = "job";
  view.job = lock::Job{{19 * kHour, 20 * kHour, 0, "every 1h"}, std::move(runs)};
  return lockctl::job_history_text({}, view, 19 * kHour);
}

std::string hour_text(std::int64_t hour) {
  return lockctl::local_time_text(hour * kHour);
}

TEST(JobHistoryText, ShowsGapsUntilRerunsFillThem) {
  const auto gap = history_of({run_of_hour(16), run_of_hour(19)});
  EXPECT_THAT(gap, HasSubstr(hour_text(17) + "  missed"));
  EXPECT_THAT(gap, HasSubstr("no run in any period until " + hour_text(19)));
  EXPECT_THAT(gap.substr(gap.find("--period")), HasSubstr(hour_text(18)));
  EXPECT_THAT(history_of({run_of_hour(16), run_of_hour(19), run_of_hour(17, 0, true)}),
              HasSubstr(hour_text(18) + "  missed"));
  EXPECT_THAT(history_of({run_of_hour(17), run_of_hour(19), run_of_hour(18, 0, true)}),
              Not(HasSubstr("missed")));
}

TEST(JobHistoryText, DoesNotCallTheGapBeforeANewScheduleMissed) {
  lock::NameView view;
  view.name = "job";
  view.job = lock::Job{{24 * kHour, 48 * kHour, 0, "every 1d"}, {run_of_hour(16), run_of_hour(24)}};
  EXPECT_THAT(lockctl::job_history_text({}, view, 25 * kHour), Not(HasSubstr("missed")));
}

TEST(JobHistoryText, DoesNotCallPeriodsBeforeTheHistoryMissed) {
  EXPECT_THAT(history_of({run_of_hour(18), run_of_hour(19), run_of_hour(2, 0, true)}),
              Not(HasSubstr("missed")));
}

TEST(JobHistoryText, SuggestsTheNewestFailureThatWasNotRepaired) {
  const auto text =
      history_of({run_of_hour(17, 1), run_of_hour(18, 1), run_of_hour(19), run_of_hour(18, 0, true)});
  EXPECT_THAT(text.substr(text.find("--period")), HasSubstr(hour_text(17)));
}

TEST(JobHistoryText, AcceptsAnyTimesAndTextsThatAClientSent) {
  lock::JobRun run{INT64_MIN, INT64_MIN + 1, INT64_MIN, lock::Millis::max(), "failed", 1};
  run.who = "a\x1b[2J\nb";
  lock::NameView view;
  view.name = "job";
  view.job = lock::Job{{INT64_MIN, INT64_MIN + 1, 0, "\x1b[2J"}, {run}, run, INT64_MAX};
  const auto text = lockctl::job_history_text({}, view, kHour);
  EXPECT_THAT(text, testing::AllOf(HasSubstr("late by "), HasSubstr("a?[2J?b"), Not(HasSubstr("\x1b"))));
}

}  // namespace
}  // namespace jobs_verb_test
