// Runs ordinary commands bare, under flock(1) and under lockctl, and compares their files, output, exit codes
// and signals. docs/reference/processes.md lists the differences that remain.
#include <gtest/gtest.h>

#include "tests/cli/lockctl/script_fixture.hpp"

namespace {

struct Ordinary {
  const char* name;
  const char* script;
  // If set, `kill` gets these arguments once the file `ready` exists. $p is the wrapper and its process
  // group.
  const char* signal = "";
};

void PrintTo(const Ordinary& command, std::ostream* out) {
  *out << command.name;
}

// Descriptor 9 is inherited, so cat ends with the last process. flock forwards no signals unless it executes
// the command. Bash treats a signal differently while it waits for a child, so `idle` hides what it prints
// then, and no command creates `ready` in a child.
constexpr const char* kComparison = R"(
run() {
  mkdir "$F.$1" && cd "$F.$1" && shift || exit
  {
    setsid env --default-signal=INT,QUIT,HUP "$@" bash "$F.script" >out 2>err <"$F.input" &
    p=$!
    [ -z "$signal" ] || { until [ -e ready ]; do sleep 0.01; done; eval "kill $signal"; }
    wait $p
    echo $? >code
  } 9>&1 2>/dev/null | cat
}
idle() { while ((++n < 6000)); do sleep 0.01; done 2>/dev/null; }
export -f idle
seq 1000 >"$F.input"
run bare
run flock flock ${signal:+-F} "$F.lock"
for verb in run once elect; do
  run $verb "$L" -q $verb "$N-$verb" --
  # A slow machine can take a second for the background processes.
  sed -i '/^lockctl: still holding /d' err
done
# An election stops the daemons of a command that has failed.
grep -qx 0 "$F.bare/code" || sed -i '/^lockctl: terminated 1 process .* ssh-agent /d' "$F.elect/err"
# A job that gets SIGTERM runs again, so its caller reports no success.
if [[ $signal = -TERM* ]] && grep -qx 0 "$F.bare/code"; then
  grep -qx 143 "$F.once/code" && echo 0 >"$F.once/code" || exit
fi
for wrapper in flock run once elect; do diff -r "$F.bare" "$F.$wrapper" || exit; done
cd "$F.bare" && ! grep 'not found' err && [ -s out ]
)";

const Ordinary kCommands[] = {
    {"ExitCode", "echo out; echo err >&2; exit 42"},
    {"StandardInput", "read -r first; echo $first; tail -n 1"},
    {"BinaryOutput", "printf 'a\\0b\\033[1m\\377'"},
    {"LargeOutput", "seq 300000"},
    {"Pipeline", "sort -r | uniq | tee sorted | wc -l"},
    {"BrokenPipe", "set -o pipefail; yes | head -n 2"},
    {"CompressionByProcessSubstitution", "seq 400000 > >(gzip -n >dump.gz); echo dumped"},
    {"LogByProcessSubstitution", "exec > >(sleep 0.2; tee log); echo first; echo last"},
    {"InputByProcessSubstitution", "diff <(seq 3) <(seq 4)"},
    {"BackgroundJob", "(sleep 0.2; echo late | tee late) & echo early"},
    {"JobUnderNohup", "nohup sh -c 'sleep 0.2; echo late' >log 2>&1 & echo started"},
    {"JobInItsOwnSession", "setsid -f sh -c 'sleep 0.2; echo late >late'; echo started"},
    {"Coprocess", "coproc cat; echo ping >&${COPROC[1]}; read -r line <&${COPROC[0]}; echo $line"},
    {"ParallelMake",
     "printf 'all: a b c d\\na b c d:\\n\\t@echo $@ >$@\\n' >Makefile; make -s -j4; cat a b c d"},
    {"ParallelXargs", "head -n 12 | xargs -P 4 -I{} sh -c 'echo {} >{}.txt'; ls"},
    {"Tar", "mkdir a b; seq 5000 >a/f; tar cz a | tar xz -C b; cmp a/f b/a/f && echo same"},
    {"Git",
     "export GIT_CONFIG_GLOBAL=/dev/null; git init -q -b main r; cd r; seq 9 >f; git add f; "
     "git -c user.name=n -c user.email=n@example.com commit -qm first; git gc -q; git log --format=%s%T; "
     "rm -rf .git"},
    {"SshAgent", "eval $(ssh-agent -s) >/dev/null; ssh-add -l; ssh-agent -k >/dev/null"},
    {"SshAgentAsParent", "ssh-agent ssh-add -l 9>&-"},
    {"Timeout", "timeout 0.1 sleep 60; echo $?"},
    {"SignalDispositions", "grep -E '^Sig(Blk|Ign)' /proc/self/status; umask; ulimit -a"},
    {"ExitTrap", "trap 'echo clean >clean' EXIT; echo working; false"},
    {"SignalToItself", "echo dying; kill -TERM $$"},
    {"TrapOfASignalToTheWrapper", "trap 'echo TERM; exit 7' TERM; : >ready; idle", "-TERM $p"},
    {"TrapOfASignalToTheGroup", "trap 'echo TERM; n=5970' TERM; : >ready; idle", "-TERM -- -$p"},
    {"InterruptOfTheGroup", "echo working; exec tee ready <> <(:)", "-INT -- -$p"},
    {"Reload", "trap 'echo reloaded; exit' HUP; : >ready; idle", "-HUP $p"},
    {"DaemonWithWorkers",
     "worker() { trap 'sleep 0.3; echo finished >$name; exit' TERM; : >$name; idle; }; "
     "name=a worker & name=b worker & trap 'wait; echo stopped; exit' TERM; "
     "until [ -e a -a -e b ]; do sleep 0.01; done; : >ready; idle",
     "-TERM -- -$p"},
};

class SameBehavior : public ScriptFixture, public testing::WithParamInterface<Ordinary> {};

TEST_P(SameBehavior, UnderEveryWrapper) {
  if (!world::installed_or_skip("ssh-agent") || !world::installed_or_skip("make")) return;
  create("script", GetParam().script);
  const auto end = start(std::string("signal='") + GetParam().signal + "'" + kComparison).wait();
  EXPECT_EQ(end.code, 0) << end.out << end.err << read("bare/err");
}

INSTANTIATE_TEST_SUITE_P(Commands, SameBehavior, testing::ValuesIn(kCommands),
                         [](const auto& command) { return command.param.name; });

}  // namespace
