// Tests the histories that `lockctl --history` records for nested calls and for renewals.
#include <gmock/gmock.h>

#include "tests/cli/lockctl/script_fixture.hpp"

namespace {

using RecordedHistory = ScriptFixture;

TEST_F(RecordedHistory, ThatANestedCallCannotWriteDoesNotStopIt) {
  const auto end =
      start("$L --history $F.h run $N -- sh -c 'rm $F.h; mkdir $F.h; $L run $N -- echo ran'").wait();
  EXPECT_EQ(end.out, "ran\n");
  EXPECT_THAT(end.err, testing::HasSubstr("the history is incomplete"));
}

// The release is not recorded, so the second grant comes during the renewed lease.
TEST_F(RecordedHistory, ShowsASecondHolderWithinARenewedLease) {
  for (const std::string flags : {"", "--max-hold 1h"}) {
    SCOPED_TRACE(flags);
    const std::string recorded = "$L -q --history $F.h ";
    const auto first = start("rm -f $F.h; t=$(" + recorded + "acquire -t 3s " + flags + " $N) && " +
                             recorded + "renew -t 10m $N --token $t")
                           .wait();
    ASSERT_EQ(first.code, 0) << first.err;
    ASSERT_TRUE(world::eventually([&] { return status()["holder"]["held_for_ms"] > 3'000; }));
    const auto release = "$L release $N --token " + status()["holder"]["token"].dump();
    const auto check =
        start(release + " && " + recorded + "run $N -- true && " LOCKD_BINARY_DIR "/raftsim check $F.h")
            .wait();
    EXPECT_EQ(check.code, 1);
    EXPECT_THAT(check.out, testing::HasSubstr("not linearizable"));
  }
}

}  // namespace
