// Opens the pages of raftsim in a browser, at the widths of a desktop and of a phone.
#include "tests/net/http/browser.hpp"

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <gmock/gmock.h>
#include <memory>
#include <nlohmann/json.hpp>
#include <regex>
#include <stdexcept>
#include <unistd.h>

namespace raftsim::in_browser {
namespace {

using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

// The name is valid for a lock, a process and a scenario.
const std::string kHostile =
    "</script><img><script>document.write('broken')</script>&" + std::string(90, 'w');

// The tests call these functions in the page.
constexpr const char* kPageFunctions = R"js(
window.all = (selector, root = document) => [...root.querySelectorAll(selector)];
// Returns the share of its width that can be seen without scrolling sideways.
window.inView = (shape) => {
  const [box, frame] = [shape, shape.closest('.scroll, .wide')].map(e => e.getBoundingClientRect());
  return (Math.min(box.right, frame.right) - Math.max(box.left, frame.left)) / box.width;
};
// Returns the elements at its middle, the topmost first.
window.stackAt = (shape) => {
  shape.scrollIntoView({block: 'center'});
  const box = shape.getBoundingClientRect();
  return document.elementsFromPoint(box.x + box.width / 2, box.y + box.height / 2);
};
// Returns the texts whose contrast is below the 4.5:1 of WCAG 2.
window.faintTexts = () => {
  const channels = (color) => color.match(/[\d.]+/g)?.map(Number) ?? [0, 0, 0, 0];
  const luminance = (color) => [.2126, .7152, .0722].reduce((sum, weight, i) => sum + weight *
    (color[i] <= 10 ? color[i] / 3294 : ((color[i] / 255 + .055) / 1.055) ** 2.4), .05);
  const over = (back, color, opacity = 1) =>
    back.map((part, i) => part + (color[i] - part) * (color[3] ?? 1) * opacity);
  const background = (e) =>
    e ? over(background(e.parentElement), channels(getComputedStyle(e).backgroundColor)) : [255, 255, 255];
  const contrast = (e) => {
    const bar = e.matches('text.on') && e.previousElementSibling;
    if (bar && !bar.matches('rect')) return contrast(bar);
    const style = getComputedStyle(bar || e);
    const back = luminance(bar ? over(background(e), channels(style.fill), style.opacity) : background(e));
    const front = luminance(channels(getComputedStyle(e)[e.matches('text') ? 'fill' : 'color']));
    return Math.max(back / front, front / back);
  };
  return all('main :not(script, title, option, select, button)')
    .filter(e => e.firstChild?.nodeValue?.trim() && contrast(e) < 4.5).map(e => e.outerHTML).slice(0, 5);
};
)js";

class PageInABrowser : public testing::TestWithParam<int> {
 protected:
  void SetUp() override {
    if (http_test::Browser::program().empty()) GTEST_SKIP() << "no Chromium is installed";
    std::filesystem::create_directories(folder_);
  }
  void TearDown() override {
    if (browser_) {
      EXPECT_THAT(text("title"), testing::ContainsRegex("^(raftsim|lockctl bench): "));
      EXPECT_EQ(value("document.images.length"), 0);
      EXPECT_LE(value("document.documentElement.scrollWidth"), GetParam());
      EXPECT_THAT(browser_->errors(), testing::IsEmpty());
      // Firefox does not report a file, but it reports a font of its own.
      EXPECT_THAT(browser_->requested_urls(),
                  testing::Each(testing::AnyOf(testing::EndsWith("/index.html"), StartsWith("data:font/"))));
    }
    std::filesystem::remove_all(folder_);
  }

  void write(const std::string& name, const std::string& content) {
    std::ofstream(folder_ / name) << content;
  }

  void shell(const std::string& commands) {
    const auto script = "cd '" + folder_.string() + "'; PATH='" LOCKD_BINARY_DIR "':$PATH; { " + commands +
                        " ; } >>log 2>&1; test -s index.html || ! cat log";
    if (std::system(script.c_str()) != 0) throw std::runtime_error("no page was written");
  }
  std::string read(const std::string& name) const {
    std::ifstream file(folder_ / name);
    return {std::istreambuf_iterator<char>(file), {}};
  }

  // Opens the page that the last of the commands writes.
  void open(const std::string& commands) {
    shell(commands + " --report .");
    open_page();
  }
  void open_page() {
    browser_ = std::make_unique<http_test::Browser>("file://" + (folder_ / "index.html").string());
    ASSERT_TRUE(
        browser_->becomes_true("document.readyState === 'complete' && !!document.querySelector('footer')"));
    browser_->call("Emulation.setDeviceMetricsOverride",
                   {{"width", GetParam()}, {"height", 800}, {"deviceScaleFactor", 1}, {"mobile", false}});
    ASSERT_TRUE(browser_->becomes_true("innerWidth === " + std::to_string(GetParam())));
    // The page reacts to its new width before the next frame is painted.
    value(std::string(kPageFunctions) +
          "requestAnimationFrame(() => requestAnimationFrame(() => { window.isPainted = true; }))");
    ASSERT_TRUE(browser_->becomes_true("window.isPainted === true"));
  }
  void expect_readable() {
    for (const std::string scheme : {"dark", "light"}) {
      const nlohmann::json feature{{"name", "prefers-color-scheme"}, {"value", scheme}};
      browser_->call("Emulation.setEmulatedMedia", {{"features", nlohmann::json::array({feature})}});
      ASSERT_TRUE(becomes_true("matchMedia('(prefers-color-scheme: " + scheme + ")').matches"));
      EXPECT_EQ(value("faintTexts()"), nlohmann::json::array()) << scheme;
    }
  }

  nlohmann::json value(const std::string& expression) { return browser_->evaluate(expression); }
  bool becomes_true(const std::string& expression) { return browser_->becomes_true(expression); }
  std::string text(const std::string& selector) {
    return value("[...document.querySelectorAll('" + selector + "')].map(e => e.textContent).join('|')");
  }
  void jump_to(const std::string& event) {
    ASSERT_EQ(value("{ const s = document.querySelector('select'); s.value = [...s.options].findLast(o => "
                    "o.text.includes('" +
                    event + "')).value; s.dispatchEvent(new Event('change')); }"),
              true)
        << event;
  }
  void click(const std::string& selector) { value("document.querySelector('" + selector + "').click()"); }
  // Clicks at the middle of the first shape with that title, and so on whatever is on top there. Returns the
  // title.
  std::string click_shape(const std::string& title) {
    return value(
        "{ const title = [...document.querySelectorAll('.overview title')].find(t => "
        "t.textContent.includes('" +
        title + R"(')); title.parentNode.scrollIntoView({block: 'center', inline: 'center'});
      const box = title.parentNode.getBoundingClientRect();
      const [clientX, clientY] = [Math.round(box.x + box.width / 2), Math.round(box.y + box.height / 2)];
      document.elementFromPoint(clientX, clientY).dispatchEvent(new MouseEvent('click', {bubbles: true, clientX, clientY}));
      title.textContent })");
  }
  // Expects that a click on a mark shows its title, and a step at its time that has this change.
  void expect_step(const std::string& mark, const std::string& change) {
    const auto title = click_shape(mark);
    EXPECT_EQ(value("document.querySelector('.told').textContent"), title);
    EXPECT_EQ(text("output"), time_in(title));
    EXPECT_THAT(text(".changes li"), HasSubstr(change));
  }
  static std::string time_in(const std::string& text) {
    std::smatch time;
    EXPECT_TRUE(std::regex_search(text, time, std::regex("[0-9]+\\.[0-9]{6}s"))) << text;
    return time.str();
  }

 private:
  std::filesystem::path folder_ =
      std::filesystem::temp_directory_path() / ("raftsim-browser-" + std::to_string(getpid()));
  std::unique_ptr<http_test::Browser> browser_;
};

TEST_P(PageInABrowser, StepsThroughAnElection) {
  open("raftsim init election && raftsim run scenario.json");
  jump_to("is candidate in term 2");
  EXPECT_THAT(text(".servers td"), HasSubstr("candidate|2|server "));
  EXPECT_THAT(text(".servers td"), HasSubstr("down|1|"));
  click(".next");
  EXPECT_THAT(text(".flying li"), HasSubstr("RequestVote, term 2, last entry "));
  EXPECT_THAT(text(".flying li"), HasSubstr("(never arrives)"));
  jump_to("is leader in term 2");
  EXPECT_THAT(text(".changes li"), HasSubstr("VoteGranted, term 2"));
  EXPECT_THAT(text("option:checked"), HasSubstr("is leader in term 2"));
  click(".next");
  EXPECT_EQ(text("option:checked"), "Jump to…");
}

TEST_P(PageInABrowser, ShowsEntriesBeingOverwritten) {
  open("raftsim init overwrite && raftsim run scenario.json");
  jump_to("overwrites");
  EXPECT_EQ(text(".logs .overwritten").substr(0, 1), "2");
  click(".back");
  EXPECT_EQ(text(".logs .overwritten"), "");
  EXPECT_EQ(text(".logs .open").substr(0, 1), "1");
  expect_step("overwrites its entries", " overwrites ");
  expect_step(" in term 2 at ", " votes for ");
}

TEST_P(PageInABrowser, MarksWhatTheCommandsExperienced) {
  const auto quoted = nlohmann::json("lockctl once --every 1m -t 5s \"" + kHostile + "\" -- sleep 20").dump();
  write("s.json", R"({"raftsim": 1, "name": ")" + kHostile + R"(", "about": ")" + kHostile +
                      R"(", "seeds": [7],
    "workload": [{"cron": "* * * * *", "command": )" +
                      quoted + R"(}], "expect": {"commands_killed": 0},
    "timeline": [{"at": "70s", "do": "partition", "shape": "isolate", "select": "client:1", "for": "2m"},
      {"at": "5m", "do": "heal"}]})");
  open("raftsim run s.json");
  for (const auto* mark : {"killed", "exit 0", "exit 122", "missed"})
    EXPECT_THAT(text(".overview .mark"), HasSubstr(mark));
  EXPECT_THAT(text(".overview title"), HasSubstr(kHostile));
  EXPECT_THAT(text(".failure"), HasSubstr("This is seed 7 of " + kHostile));
  EXPECT_THAT(text(".changes li"),
              testing::AllOf(HasSubstr("lockctl killed its command"), HasSubstr("the failure")));
  click(".back");
  expect_step("lockctl killed its command", "client 1: lockctl killed its command");
  EXPECT_EQ(value("document.querySelectorAll('.run').length"), 1);
}

TEST_P(PageInABrowser, DrawsALongRunInWindows) {
  write("s.json",
        R"({"raftsim": 1, "name": "long", "seeds": [1], "workload": [{"program": "locks", "hold": "5ms"}],
    "timeline": [{"at": "80s", "do": "crash", "select": "leader", "for": "2s"}, {"at": "100s", "do": "heal"}]})");
  open("raftsim run s.json");
  jump_to("is leader in term 2");
  EXPECT_THAT(text("output"), StartsWith("80."));
  EXPECT_LT(value("document.querySelector('.window').childElementCount"), 200);
  EXPECT_LT(value("document.documentElement.outerHTML.length"), 2'000'000);
}

TEST_P(PageInABrowser, ShowsTheOriginalRunAboveTheShrunkOneWithItsCrash) {
  open("raftsim init amnesia && raftsim run scenario.json");
  EXPECT_THAT(text(".why"), HasSubstr("A server lost its vote in a crash"));
  EXPECT_EQ(value("document.querySelectorAll('.run .servers').length"), 2);
  EXPECT_EQ(value("document.querySelector('.servers').querySelectorAll('tr').length"), 4);
  const std::string shrunk = ".shrunk ~ .run ";
  EXPECT_THAT(text(shrunk + ".overview .time"), HasSubstr("0s|5ms|10ms|"));
  for (const std::string picture : {".overview", ".lanes"}) {
    const auto shapes = "all('" + shrunk + picture + " :is(rect.fault, text.fault, .beside)')";
    EXPECT_THAT(value(shapes + ".map(e => e.textContent).join('|')").get<std::string>(),
                testing::ContainsRegex("\\|crash server [0-9]$"));
    EXPECT_EQ(value(shapes + ".every(e => inView(e) > .5)"), true) << picture;
  }
  EXPECT_EQ(value("all('.overview rect.fault').every(e => stackAt(e)[0] === e)"), true);
  EXPECT_EQ(value("all('.overview .name').every(e => inView(e) > .9)"), true);
  expect_readable();
}

TEST_P(PageInABrowser, DrawsAViolationWithItsNeighborsAndAPassWithItsOrder) {
  const auto rows = "process,type,f,value,key\n" + kHostile + ",invoke,write,5,k\n" + kHostile +
                    ",ok,write,5,k\n"
                    "bo,invoke,write,6,k\nbo,fail,write,6,k\nbo,invoke,read,,k\nbo,ok,read,";
  write("bad.csv", rows + "6,k\n");
  write("good.csv", rows + "5,k\n");
  open("raftsim check bad.csv good.csv");
  EXPECT_THAT(text(".failure p"), HasSubstr("the state was: 5, since client " + kHostile + "'s write 5"));
  EXPECT_EQ(text(".failure text.failed"), "write 6: failed");
  EXPECT_EQ(text(".passed .point"), "step 1|step 2");
  EXPECT_THAT(text(".passed tbody tr"), HasSubstr("client " + kHostile + "write 5line 2okline 3"));
}

// Returns a history in which `good_holds` precede the holds of several clients at once. The name of a client
// has its number between `prefix` and `suffix`.
std::string overlapping_holds(int good_holds, int clients, const std::string& prefix = "",
                              const std::string& suffix = "") {
  std::string rows = "time,process,type,f\n";
  int time = 100;
  const auto call = [&](int client, const char* what) {
    for (const auto* type : {",invoke,", ",ok,"})
      rows += std::to_string(++time) + "," + prefix + std::to_string(client) + suffix + type + what + "\n";
  };
  for (int i = 0; i < good_holds; ++i) {
    for (const auto* what : {"acquire", "release"}) call(1 + i % clients, what);
  }
  for (const auto* what : {"acquire", "release"}) {
    for (int client = 1; client <= clients; ++client) call(client, what);
  }
  return rows;
}

TEST_P(PageInABrowser, ShowsAllHoldsOfAViolationInRedAndInView) {
  write("late.csv", overlapping_holds(30, 2));
  write("short.csv", overlapping_holds(0, 2));
  write("three.csv", overlapping_holds(1, 3));
  open("raftsim check late.csv short.csv three.csv");
  EXPECT_EQ(value("all('.scroll').map(e => all('rect.hold.wrong', e).length)"), nlohmann::json({2, 2, 3}));
  EXPECT_EQ(value("all('rect.hold.granted', all('.scroll')[2]).length"), 1);
  EXPECT_GT(value("Math.min(...all('rect.hold.wrong').map(inView))"), GetParam() > 1000 ? .99 : .45);
  EXPECT_GT(value("Math.min(...all('rect.hold.wrong + text').map(inView))"), .99);
  expect_readable();
}

TEST_P(PageInABrowser, ShowsWorkAfterTheEndOfItsHoldInRedAndTheWholeRemedy) {
  write("s.json", R"({"raftsim": 1, "name": "overlap", "seeds": [1], "cluster": {"servers": 1, "clients": 2},
    "workload": [{"command": "lockctl acquire -t 2s deploy || exit; sleep 4; lockctl release deploy"}],
    "timeline": [{"at": "1s", "do": "heal"}]})");
  open("raftsim run s.json");
  EXPECT_THAT(text(".why"), HasSubstr("began its work under deploy"));
  EXPECT_THAT(text(".overview text.wrong"), StartsWith("without deploy|without deploy"));
  EXPECT_THAT(text(".lanes text.wrong"), StartsWith("works without the lock"));
  EXPECT_GT(value("inView(document.querySelector('.lanes rect.wrong'))"), .4);
  EXPECT_EQ(text(".lanes .believes"), "");
  EXPECT_THAT(text("pre"), HasSubstr("add --while-pid $$"));
  EXPECT_EQ(value("all('pre:not(.command)').every(e => e.scrollWidth <= e.clientWidth)"), true);
}

TEST_P(PageInABrowser, DrawsTwoHoldsOfALockAsOverlappingBars) {
  write("locks.csv", overlapping_holds(0, 2, "worker-in-the-eastern-zone-", ".example.com"));
  open("raftsim check locks.csv");
  EXPECT_THAT(text(".why"), HasSubstr(R"(returned "ok" at time 104 (line 5), while)"));
  EXPECT_THAT(text("rect.hold"),
              HasSubstr("-1.example.com holds the lock from time 102 (line 3) to time 105 (line 6)|"));
  EXPECT_EQ(
      value(
          "{ const [a, b] = [...document.querySelectorAll('rect.hold')].map(e => e.getBoundingClientRect());"
          "a.left < b.left && b.left + 50 < a.right && a.right < b.right }"),
      true);
  EXPECT_EQ(value("new Set([...document.querySelectorAll('text.name')].map(e => e.textContent)).size"), 2);
}

INSTANTIATE_TEST_SUITE_P(Widths, PageInABrowser, testing::Values(1280, 360));

// What these tests check does not depend on the width.
class PageOnADesktop : public PageInABrowser {
 protected:
  // Each of the `failures` commands of the scenario exits with 1.
  void write_failing(const std::string& name, int failures) {
    write(name + ".json", R"({"raftsim": 1, "name": ")" + name +
                              R"(", "seeds": [1], "cluster": {"servers": 1},
      "workload": [{"command": "lockctl run a -- false", "clients": )" +
                              std::to_string(failures) + R"(}],
      "timeline": [{"at": "3s", "do": "heal"}], "expect": {"exit_codes": [0]}})");
  }
};

TEST_P(PageOnADesktop, NamesAnInvalidScenarioInsteadOfTheEarlierPass) {
  shell("mkdir all; raftsim init election -o all/a.json; raftsim run all --report .");
  ASSERT_THAT(read("summary.md"), StartsWith("## raftsim: pass"));
  write("all/<b>.json", "{");
  open("GITHUB_STEP_SUMMARY=step.md raftsim run all --github");
  EXPECT_EQ(text("h1"), "raftsim inconclusive");
  EXPECT_THAT(text("article"), HasSubstr("invalid file: all/<b>.json:1:"));
  for (const auto* summary : {"summary.md", "step.md"})
    EXPECT_THAT(read(summary),
                testing::AllOf(StartsWith("## raftsim: inconclusive"), HasSubstr(".json:1:2:")));
  EXPECT_THAT(read("log"), HasSubstr("::error file=all/<b>.json,"));
}

TEST_P(PageOnADesktop, DrawsAFailureAtTheTimeOfItsHeadline) {
  open("raftsim init skew && sed -i s/-400/-300000/ scenario.json && raftsim run scenario.json --seeds 1");
  const auto time = time_in(text(".why"));
  EXPECT_THAT(text(".run h4"), StartsWith("The whole run, which fails at " + time));
  EXPECT_THAT(value("document.querySelector('.lanes').textContent").get<std::string>(),
              HasSubstr(" at " + time));
  for (const std::string shape : {"rect.conflict", "rect.wrong"})
    EXPECT_EQ(value("!!document.querySelector('.lanes').querySelector('" + shape + "')"), true) << shape;
}

TEST_P(PageOnADesktop, LinksEachScenarioToACardWithItsOwnNumbers) {
  write_failing("two", 2);
  write_failing("three", 3);
  open("raftsim run two.json three.json");
  EXPECT_THAT(text("h2"), StartsWith("Scenarios|"));
  for (const auto& [row, count] : {std::pair("1", "2"), {"2", "3"}}) {
    click(std::string("section tbody tr:nth-child(") + row + ") a");
    EXPECT_TRUE(becomes_true(
        std::string("!!document.querySelector(':target .why')?.textContent.includes('exit_codes: ") + count +
        " commands exited with an unlisted code')"))
        << text(".why");
  }
}

TEST_P(PageOnADesktop, SaysOnEachCardWithoutAPictureWhyItHasNone) {
  for (int i = 1; i <= 12; ++i) write_failing("s" + std::to_string(i), 1);
  open("raftsim run s*.json");
  EXPECT_EQ(value("all('article:has(.overview)').length"), 5);
  EXPECT_EQ(value("all('article:not(:has(.overview)) .undrawn').length"), 7);
  EXPECT_THAT(text(".undrawn"), HasSubstr("only the first 5 failures are drawn; run this scenario"));
  shell("mkdir run; mv results.jsonl run; rm s1.json; raftsim report run -o .");
  EXPECT_THAT(read("index.html"), HasSubstr("no picture: s1.json is missing, or has changed since the run"));
}

TEST_P(PageOnADesktop, SaysThatAFailureHadRealProcesses) {
  write("s.json", R"({"raftsim": 1, "name": "own", "cluster": {"servers": 1}})");
  shell("TMPDIR=$PWD raftsim run --real s.json --report . -- false");
  open_page();
  EXPECT_THAT(text("article p"), HasSubstr("of own with real processes"));
  EXPECT_THAT(text("article .undrawn"), HasSubstr("only simulated runs are drawn"));
}

TEST_P(PageOnADesktop, NamesTheCommandThatALeaseHasKilledAndTheStartOfItsFault) {
  open(
      "raftsim init lease && sed -i 's/\"ttl\": \"[0-9a-z]*\"/\"ttl\": \"15s\"/' scenario.json && "
      "raftsim run scenario.json --seeds 1");
  EXPECT_THAT(text(".why"), HasSubstr("`lockctl run -t 15s deploy -- sleep 50` on client "));
  EXPECT_THAT(text("article pre"), HasSubstr(") from 25s on"));
  // What comes later is drawn on top.
  EXPECT_EQ(value("all('.overview :is(.culprit, .now)').every(line => all('.overview :is(.on, .mark)').every("
                  "label => line.compareDocumentPosition(label) & Node.DOCUMENT_POSITION_FOLLOWING))"),
            true);
  expect_readable();
}

TEST_P(PageOnADesktop, PlaysFromTheStartAtTheLastStep) {
  write_failing("s", 1);
  open("raftsim run s.json");
  EXPECT_EQ(value("{ const [slider, play] = all('.slider input, .play').reverse(); slider.value = slider.max;"
                  "play.click(); [slider.value, play.textContent] }"),
            nlohmann::json::array({"0", "Pause"}));
  EXPECT_TRUE(becomes_true("document.querySelector('.slider input').value > 0"));
}

TEST_P(PageOnADesktop, ShowsEveryUsageErrorInsteadOfARunningCommand) {
  write_failing("s", 1);
  write("mine", "notes");
  for (const std::string option : {"--budget x", "--shard x", "--trace mine", "--junit mine"}) {
    shell("raftsim run s.json --report . " + option);
    EXPECT_THAT(read("index.html"), Not(HasSubstr("still running"))) << option;
  }
  open("raftsim run s.json --seeds x");
  EXPECT_THAT(text("article"), StartsWith("--seeds x: expected a seed"));
}

TEST_P(PageOnADesktop, ShowsTheAffectedOneOfManyClients) {
  write("s.json", R"({"raftsim": 1, "name": "many", "seeds": [1], "cluster": {"servers": 1},
    "workload": [{"command": "lockctl run -t 2s --shared other -- sleep 6", "clients": 20},
      {"command": "lockctl run -t 2s own -- sleep 6", "clients": 1},
      {"command": "lockctl run -t 2s --shared other -- sleep 6", "clients": 3}],
    "timeline": [{"at": "2s", "do": "partition", "shape": "isolate", "select": "client:21", "for": "3s"},
      {"at": "7s", "do": "heal"}], "expect": {"commands_killed": 0}})");
  open("raftsim run s.json");
  EXPECT_THAT(text(".overview .name"), HasSubstr("|client 15|client 21|"));
  EXPECT_THAT(text(".overview .mark"), HasSubstr("killed"));
  EXPECT_THAT(text(".names .name"), HasSubstr("|client 21|"));
}

TEST_P(PageOnADesktop, ShowsTheClocksAsAReplayDoes) {
  write("s.json", R"({"raftsim": 1, "name": "clocks", "seeds": [1], "cluster": {"servers": 1, "clients": 1},
    "clock": {"drift_ppm": 400}, "workload": [{"program": "locks", "hold": "1s"}],
    "timeline": [{"at": "1s", "do": "clock_jump", "of": "monotonic", "by": "20ms", "select": "server:1"},
      {"at": "6s", "do": "clock_jump", "by": "1s", "select": "client:1"}, {"at": "7s", "do": "heal"}]})");
  open("raftsim replay s.json --seed 1 --until 6s >state; raftsim run s.json");
  jump_to("clock_jump client 1");
  std::smatch replayed;
  const auto state = read("state");
  ASSERT_TRUE(std::regex_search(state, replayed, std::regex("off by\n.* ([0-9]+)ms *\n"))) << state;
  EXPECT_THAT(text(".servers td:last-child"), StartsWith("+0.0" + replayed.str(1)));
}

TEST_P(PageOnADesktop, OfABenchmarkThroughAFollowerShadesAPauseAndDoesNotDenyTheLeader) {
  shell(R"sh(export LOCKCTL_CONFIG=none LOCKD_ENDPOINTS=
    lockctl dev up --dir . --servers 3
    follower=$(lockctl dev status | awk '$4 != "leader" { address = $2 } END { print address }')
    lockctl bench --endpoints "$follower" --workload status --clients 1 --warmup 0s --secs 2s --report index.html &
    until lockctl ls | grep -q bench/ || ! kill -0 $!; do :; done
    lockctl dev pause leader
    wait
    lockctl dev resume all
    lockctl dev down)sh");
  open_page();
  EXPECT_THAT(text("text.leader, rect.unknown"), HasSubstr("leader "));
  EXPECT_THAT(text("svg"), Not(HasSubstr("no leader")));
  EXPECT_THAT(text("rect.stall"), StartsWith("no operation finished for "));
  expect_readable();
}

INSTANTIATE_TEST_SUITE_P(Widths, PageOnADesktop, testing::Values(1280));

}  // namespace
}  // namespace raftsim::in_browser
